using System.Globalization;
using System.Text;

namespace Sluice.Server.Hosting;

/// <summary>Prepares texts that clients have chosen for the node's log.</summary>
internal static class LogMessageText
{
    private const int MaxChars = 255;

    /// <summary>Shortens a text and puts it in quotation marks. Escapes what could end these or the line, or control a terminal.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (char c in text.AsSpan(0, Math.Min(text.Length, MaxChars)))
        {
            if (char.IsLetterOrDigit(c) || c is >= ' ' and <= '~' and not ('"' or '\\')) quoted.Append(c);
            else quoted.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
        }

        return quoted.Append(text.Length > MaxChars ? "\"..." : "\"").ToString();
    }
}
