using System.Globalization;
using System.Text;

namespace Sluice.Security;

/// <summary>Makes what a peer has sent fit for a line of a log.</summary>
public static class PeerText
{
    private const int MaxLength = 200;

    /// <summary>Returns the beginning of the text in quotation marks. What could end the quotation or the line is escaped.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder("'");
        foreach (char c in text.AsSpan(0, Math.Min(text.Length, MaxLength)))
        {
            if (c is >= ' ' and <= '~' and not '\'' || char.IsLetter(c)) quoted.Append(c);
            else quoted.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
        }

        return quoted.Append(text.Length > MaxLength ? "'..." : "'").ToString();
    }
}
