using System.Text;
using Sluice.Base.Text;

namespace Sluice.Cli.Support.Terminals;

/// <summary>
/// Reads a stream of lines as <see cref="TextFile"/> reads a file: without a byte order mark, and UTF-16 as UTF-8. Records may be binary,
/// so all other bytes stay as they are.
/// </summary>
internal sealed class Utf8Input(Stream input)
{
    /// <summary>What to say of a line that <see cref="LooksWide"/>.</summary>
    public const string WideAdvice = "It seems to be UTF-16, but the input doesn't begin with the mark of that. Save all of it as UTF-8.";

    private const int PieceBytes = 64 * 1024;

    private readonly byte[] _piece = new byte[PieceBytes];
    private ReadOnlyMemory<byte> _ready;
    private Decoder? _decoder;
    private bool _hasBegun;
    private bool _hasEnded;

    /// <summary>The encoding of input that has no byte order mark, or null to leave its bytes as they are.</summary>
    public Encoding? Unmarked { get; init; }

    /// <summary>
    /// True for a line that begins and ends like UTF-16, which Windows PowerShell's <c>&gt;&gt;</c> appends to any file. It could be
    /// binary too, so it is not converted.
    /// </summary>
    public static bool LooksWide(ReadOnlySpan<byte> line)
    {
        if (line is [0, ..]) line = line[1..]; // big-endian, or the rest of the last line's end
        else if (line is [0xFF, 0xFE, ..]) line = line[2..];
        return line is [>= 0x20 and < 0x7F, 0, >= 0x20, 0, >= 0x0D, 0, ..] && line.Length % 2 == 0 && line[^2..] is [>= 0x0D, 0];
    }

    /// <summary>Waits for input, but for no more than a line. Returns 0 at its end.</summary>
    public int Read(Span<byte> into)
    {
        if (!_hasBegun) Begin();
        while (_ready.IsEmpty)
        {
            if (_hasEnded) return 0;
            if (_decoder is null) return input.Read(into);
            _ready = Convert(_decoder, _piece.AsSpan(0, Fill(0)));
        }
        int count = Math.Min(into.Length, _ready.Length);
        _ready.Span[..count].CopyTo(into);
        _ready = _ready[count..];
        return count;
    }

    private void Begin()
    {
        _hasBegun = true;
        int count = Fill(0);
        while (!_hasEnded && count < PieceBytes && IsUndecided(_piece.AsSpan(0, count))) count = Fill(count);
        ReadOnlySpan<byte> start = _piece.AsSpan(0, count);

        // Binary data may begin like a mark too. But then its line ends with a single byte.
        if (TextFile.FindWideEncoding(start) is { } wide && (HasLine(start, wide) || !_hasEnded || (count % 2 == 0 && start[^1] != '\n')))
            _decoder = wide.GetDecoder();
        else if (!start.StartsWith("\uFEFF"u8)) _decoder = Unmarked?.GetDecoder();
        _ready = _decoder is null ? _piece.AsMemory(0, count) : Convert(_decoder, start);
        while (_ready.Span.StartsWith("\uFEFF"u8)) _ready = _ready[3..];
    }

    private static bool IsUndecided(ReadOnlySpan<byte> start) => TextFile.FindWideEncoding(start) is { } wide
        ? !HasLine(start, wide)
        : start is [0xFF or 0xFE or 0xEF] or [0xEF, 0xBB];

    private static bool HasLine(ReadOnlySpan<byte> start, Encoding wide) => wide.GetString(start).AsSpan().ContainsAny('\n', '\r');

    private int Fill(int count)
    {
        int added = input.Read(_piece.AsSpan(count));
        _hasEnded = added == 0;
        return count + added;
    }

    private byte[] Convert(Decoder decoder, ReadOnlySpan<byte> bytes)
    {
        char[] text = new char[decoder.GetCharCount(bytes, flush: _hasEnded)];
        return Encoding.UTF8.GetBytes(text, 0, decoder.GetChars(bytes, text, flush: _hasEnded));
    }
}
