using System.Globalization;
using System.Text;

namespace Sluice.WebConsole.Messages;

/// <summary>
/// Looks for a text in UTF-8, whatever its case, and also where its letters are written as escapes of JSON. A search that ignores case by
/// itself takes seconds for a batch that almost matches everywhere, so both sides are turned into upper case.
/// </summary>
internal sealed class TextSearch
{
    private const int MaxTextLength = 200;
    private const int EscapeLength = 6;

    /// <summary>Large values are searched in pieces. They overlap by as much as the longest text has if all of it is escaped.</summary>
    private const int PieceBytes = 8192;
    private const int StepBytes = PieceBytes - (EscapeLength * MaxTextLength);

    private readonly string _text;
    private char[]? _chars;

    public TextSearch(string text) => _text = text.Length <= MaxTextLength
        ? text.ToUpperInvariant()
        : throw new ProblemException(400, $"The text is too long. Search for at most {MaxTextLength} characters.");

    /// <summary>True if the bytes are the wanted ones, or are JSON that is shown as these.</summary>
    public static bool IsSame(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> wanted)
    {
        if (bytes.SequenceEqual(wanted)) return true;
        if (bytes is not [(byte)'{' or (byte)'[' or (byte)'"', ..] || wanted.IsEmpty || wanted[0] != bytes[0]) return false;
        return bytes.Length <= EscapeLength * wanted.Length && bytes.Contains((byte)'\\') && Read(bytes).SequenceEqual(Read(wanted));

        static ReadOnlySpan<char> Read(ReadOnlySpan<byte> json) => Unescape(Encoding.UTF8.GetString(json).ToCharArray());
    }

    public bool IsIn(ReadOnlySpan<byte> bytes)
    {
        _chars ??= new char[2 * PieceBytes];
        while (true)
        {
            Span<char> piece = _chars.AsSpan(0, Encoding.UTF8.GetChars(bytes[..Math.Min(PieceBytes, bytes.Length)], _chars));
            if (IsIn(piece) || (piece.Contains('\\') && IsIn(Unescape(piece)))) return true;
            if (bytes.Length <= PieceBytes) return false;

            // A piece must not begin with the second half of an escaped backslash, which would look like the start of an escape.
            int backslashes = StepBytes - 1 - bytes[..StepBytes].LastIndexOfAnyExcept((byte)'\\');
            bytes = bytes[(StepBytes - (backslashes % 2))..];
        }
    }

    /// <summary>Works in place. What is no escape stays, because the text may be a piece of JSON, or no JSON at all.</summary>
    private static ReadOnlySpan<char> Unescape(Span<char> text)
    {
        int length = 0;
        for (int at = 0; at < text.Length; at++)
        {
            char letter = text[at];
            if (letter == '\\' && at + 1 < text.Length)
            {
                int known = "\"\\/bfnrt".IndexOf(text[at + 1], StringComparison.Ordinal);
                if (known >= 0) (letter, at) = ("\"\\/\b\f\n\r\t"[known], at + 1);
                else if (ReadCode(text[(at + 1)..]) is { } code) (letter, at) = (code, at + EscapeLength - 1);
            }
            text[length++] = letter;
        }
        return text[..length];
    }

    private static char? ReadCode(ReadOnlySpan<char> text) => text is ['u', _, _, _, _, ..]
        && ushort.TryParse(text[1..5], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ushort code) ? (char)code : null;

    private bool IsIn(ReadOnlySpan<char> piece)
    {
        Span<char> upper = _chars.AsSpan(PieceBytes, piece.Length);
        piece.ToUpperInvariant(upper);
        return upper.IndexOf(_text) >= 0;
    }
}
