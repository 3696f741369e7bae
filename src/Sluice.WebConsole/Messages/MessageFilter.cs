using System.Text;
using Sluice.Protocol.Records;

namespace Sluice.WebConsole.Messages;

/// <summary>Which messages are wanted. All conditions must hold, and ranges include both of their ends.</summary>
internal sealed class MessageFilter
{
    private readonly byte[]? _key;
    private readonly byte[][]? _header; // the name, and perhaps the value
    private readonly TextSearch? _text;
    private readonly FieldCondition[] _fields;

    public MessageFilter(Call call)
    {
        FromOffset = call.Number("fromOffset", 0, 0, long.MaxValue - 1);
        ToOffset = call.Number("toOffset", long.MaxValue - 1, 0, long.MaxValue - 1);
        Since = ReadTime(call, "since");
        Until = ReadTime(call, "until");
        if (call.Query("key") is { Length: > 0 } key) _key = Encoding.UTF8.GetBytes(key);
        if (call.Query("header") is { Length: > 0 } header) _header = [.. header.Split('=', 2).Select(Encoding.UTF8.GetBytes)];
        if (call.Query("text") is { Length: > 0 } text) _text = new TextSearch(text);
        _fields = FieldCondition.Parse(call.Query("fields") ?? "");
    }

    public long FromOffset { get; }

    public long ToOffset { get; }

    public long? Since { get; }

    public long? Until { get; }

    public OffsetRange Narrow(OffsetRange range) =>
        range with { Start = Math.Max(range.Start, FromOffset), End = Math.Min(range.End, ToOffset + 1) };

    public bool Matches(in RecordReader record, ContentDecoder decoder) =>
        !(record.Timestamp < Since || record.Timestamp > Until)
        && (_header is null || HasHeader(record.Headers, _header))
        && ((_key is null && _text is null && _fields is []) || MatchesContent(in record, decoder));

    private static long? ReadTime(Call call, string name) =>
        string.IsNullOrEmpty(call.Query(name)) ? null : call.Number(name, 0, 0, OffsetRange.LastTime);

    private static bool HasHeader(RecordHeaderReader header, byte[][] wanted)
    {
        while (header.Read())
        {
            if (header.Key.SequenceEqual(wanted[0]) && (wanted.Length == 1 || TextSearch.IsSame(header.Value, wanted[1]))) return true;
        }
        return false;
    }

    private static bool HasText(RecordHeaderReader header, TextSearch text)
    {
        while (header.Read())
        {
            if (text.IsIn(header.Key) || text.IsIn(header.Value)) return true;
        }
        return false;
    }

    /// <summary>A key whose schema is a string is found without its quotes too.</summary>
    private static bool HasKey(Content content, byte[] key) => TextSearch.IsSame(content.Key, key)
        || (content is { IsKeyDecoded: true, Key: [(byte)'"', .. var text, _] } && TextSearch.IsSame(text, key));

    private bool MatchesContent(in RecordReader record, ContentDecoder decoder)
    {
        Content content = decoder.Decode(in record);
        RecordHeaderReader headers = record.Headers;
        if (!decoder.MustLoad) decoder.SearchProblem ??= content.ValueBySchema?.Problem;
        if (_key is not null && !HasKey(content, _key)) return false;
        if (_text is not null && !(_text.IsIn(content.Key) || _text.IsIn(content.Value) || HasText(headers, _text))) return false;
        foreach (FieldCondition field in _fields)
        {
            if (!field.Matches(content)) return false;
        }
        return true;
    }
}
