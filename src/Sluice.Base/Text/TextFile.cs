using System.Text;
using System.Text.Unicode;

namespace Sluice.Base.Text;

/// <summary>
/// Turns the bytes of any file that a person has saved into text. Excel and Notepad begin UTF-8 with a byte order mark, Windows PowerShell
/// writes UTF-16, and Java's properties are ISO-8859-1. Line ends stay as they are, so whoever reads the text must accept all three kinds.
/// </summary>
public static class TextFile
{
    /// <summary>Returns the text without byte order marks. Never fails: what is not Unicode is ISO-8859-1.</summary>
    public static string Decode(ReadOnlySpan<byte> content)
    {
        string text = FindWideEncoding(content) is { } wide ? wide.GetString(content) : DecodeUnmarked(content);

        // Files that were joined have a mark at the start of each part.
        return text.TrimStart('\uFEFF').Replace("\n\uFEFF", "\n", StringComparison.Ordinal);
    }

    /// <summary>Returns the text of <see cref="Decode"/> as UTF-8, for readers of bytes.</summary>
    public static byte[] ToUtf8(ReadOnlySpan<byte> content) => Encoding.UTF8.GetBytes(Decode(content));

    /// <summary>Returns the UTF-16 or UTF-32 whose byte order mark the bytes begin with, or null.</summary>
    public static Encoding? FindWideEncoding(ReadOnlySpan<byte> start) => start switch
    {
        [0xFF, 0xFE, 0, 0, ..] => Encoding.UTF32,
        [0xFF, 0xFE, ..] => Encoding.Unicode,
        [0xFE, 0xFF, ..] => Encoding.BigEndianUnicode,
        _ => null,
    };

    /// <summary>Returns true if the bytes, which are all from the start of a file on, end with a line feed.</summary>
    public static bool EndsLine(ReadOnlySpan<byte> content)
    {
        byte[] feed = (FindWideEncoding(content) ?? Encoding.UTF8).GetBytes("\n");
        return content.Length % feed.Length == 0 && content.EndsWith(feed);
    }

    /// <summary>
    /// Text has zero bytes only in UTF-16. That may begin in the middle, because Windows PowerShell appends it to any file.
    /// </summary>
    private static string DecodeUnmarked(ReadOnlySpan<byte> content)
    {
        if (content is [0, not 0, 0, not 0, ..] && content.Length % 2 == 0) return Encoding.BigEndianUnicode.GetString(content);
        int start = content.IndexOf((byte)0) - 1;
        if (start < 0 || content[start..] is not [_, 0, not 0, 0, ..] || content[^1] != 0 || (content.Length - start) % 2 != 0)
            return DecodeNarrow(content);
        if (content[..start] is [.., 0xFF, 0xFE]) start -= 2;
        return DecodeNarrow(content[..start]) + Encoding.Unicode.GetString(content[start..]);
    }

    private static string DecodeNarrow(ReadOnlySpan<byte> content)
    {
        while (content.StartsWith("\uFEFF"u8)) content = content[3..];
        return Utf8.IsValid(content) ? Encoding.UTF8.GetString(content) : Encoding.Latin1.GetString(content);
    }
}
