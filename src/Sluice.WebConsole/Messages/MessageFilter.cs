using System.Text;
using Sluice.Protocol.Records;

namespace Sluice.WebConsole.Messages;

/// <summary>Which messages are wanted. All conditions must hold, and ranges include both of their ends.</summary>
internal sealed class MessageFilter
{
    private const int MaxTextLength = 200;

    /// <summary>Large values are searched in pieces. They overlap by more than the longest text has in UTF-8.</summary>
    private const int PieceBytes = 8192;
    private const int OverlapBytes = 4 * MaxTextLength;

    private readonly byte[]? _key;
    private readonly byte[][]? _header; // the name, and perhaps the value
    private readonly string? _text; // in upper case
    private char[]? _piece;

    public MessageFilter(Call call)
    {
        FromOffset = call.Number("fromOffset", 0, 0, long.MaxValue - 1);
        ToOffset = call.Number("toOffset", long.MaxValue - 1, 0, long.MaxValue - 1);
        Since = ReadTime(call, "since");
        Until = ReadTime(call, "until");
        if (call.Query("key") is { Length: > 0 } key) _key = Encoding.UTF8.GetBytes(key);
        if (call.Query("header") is { Length: > 0 } header) _header = [.. header.Split('=', 2).Select(Encoding.UTF8.GetBytes)];
        if (call.Query("text") is { Length: > 0 } text) _text = text.ToUpperInvariant();
        if (_text?.Length > MaxTextLength)
            throw new ProblemException(400, $"The text is too long. Search for at most {MaxTextLength} characters.");
    }

    public long FromOffset { get; }

    public long ToOffset { get; }

    public long? Since { get; }

    public long? Until { get; }

    public OffsetRange Narrow(OffsetRange range) =>
        range with { Start = Math.Max(range.Start, FromOffset), End = Math.Min(range.End, ToOffset + 1) };

    public bool Matches(in RecordReader record) =>
        !(record.Timestamp < Since || record.Timestamp > Until)
        && (_key is null || record.Key.SequenceEqual(_key))
        && (_header is null || HasHeader(record.Headers, _header))
        && (_text is null || HasText(record.Key) || HasText(record.Value) || HasText(record.Headers));

    private static long? ReadTime(Call call, string name) =>
        string.IsNullOrEmpty(call.Query(name)) ? null : call.Number(name, 0, 0, OffsetRange.LastTime);

    private static bool HasHeader(RecordHeaderReader header, byte[][] wanted)
    {
        while (header.Read())
        {
            if (header.Key.SequenceEqual(wanted[0]) && (wanted.Length == 1 || header.Value.SequenceEqual(wanted[1]))) return true;
        }
        return false;
    }

    private bool HasText(RecordHeaderReader header)
    {
        while (header.Read())
        {
            if (HasText(header.Key) || HasText(header.Value)) return true;
        }
        return false;
    }

    /// <summary>A search that ignores case by itself takes seconds for a batch that almost matches everywhere.</summary>
    private bool HasText(ReadOnlySpan<byte> bytes)
    {
        _piece ??= new char[2 * PieceBytes];
        for (int at = 0; at < bytes.Length; at += PieceBytes - OverlapBytes)
        {
            int length = Encoding.UTF8.GetChars(bytes.Slice(at, Math.Min(PieceBytes, bytes.Length - at)), _piece);
            new ReadOnlySpan<char>(_piece, 0, length).ToUpperInvariant(_piece.AsSpan(PieceBytes));
            if (new ReadOnlySpan<char>(_piece, PieceBytes, length).Contains(_text, StringComparison.Ordinal)) return true;
        }
        return false;
    }
}
