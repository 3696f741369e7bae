using Sluice.Cli.Commands.Records;
using Record = Sluice.ProducerRecord<System.ReadOnlyMemory<byte>?, System.ReadOnlyMemory<byte>?>;

namespace Sluice.Cli.Commands.Producing;

/// <summary>Makes a record of each line, as the flags of <c>sluice produce</c> say. Without any, the line is the value.</summary>
internal sealed class RecordMaker(string topic)
{
    private readonly JsonRecordReader _json = new();

    public string Topic => topic;

    /// <summary>The key of all records. It replaces those of the lines.</summary>
    public byte[]? Key { get; init; }

    /// <summary>Headers for all records. They follow those of the lines.</summary>
    public Headers? Headers { get; init; }

    public int? Partition { get; init; }

    /// <summary>What stands between the key and the value, or null.</summary>
    public byte[]? KeySeparator { get; init; }

    public required RecordEncoding Schemas { get; init; }

    /// <summary>True if each line is the JSON of a value.</summary>
    public bool SkipsBlankLines { get; init; }

    public bool IsJson { get; init; }

    /// <summary>True if a line is the key of a record without a value.</summary>
    public bool IsTombstone { get; init; }

    /// <summary>The partition of each of the next records, or null. It takes the place of <see cref="Partition"/>.</summary>
    public Queue<int?>? Partitions { get; set; }

    /// <summary>Returns a record that is valid until the next call, or null for a blank line where that can be no record.</summary>
    /// <exception cref="FormatException">The line has the wrong form.</exception>
    public Record? Make(ReadOnlyMemory<byte> line)
    {
        if (IsJson && line.Span.StartsWith("\uFEFF"u8)) line = line[3..];
        bool isBlank = !line.Span.ContainsAnyExcept(" \t"u8);
        if (isBlank && (IsJson || SkipsBlankLines || (KeySeparator is not null && line.Span.IndexOf(KeySeparator) < 0))) return null;
        Record record = IsJson ? _json.Read(topic, line)
            : IsTombstone ? new(topic, line, null)
            : KeySeparator is null ? new(topic, null, line)
            : Split(line, KeySeparator);
        if (Key is not null) record = record with { Key = Key };
        if (Headers is not null) record = record with { Headers = record.Headers is null ? Headers : [.. record.Headers, .. Headers] };
        record = Schemas.Encode(record, Key is null ? _json.Key : default, _json.Value);
        return record with { Partition = Partitions is null ? Partition : Partitions.Dequeue() };
    }

    private Record Split(ReadOnlyMemory<byte> line, byte[] separator) => line.Span.IndexOf(separator) is >= 0 and int end
        ? new(topic, line[..end], line[(end + separator.Length)..])
        : throw new FormatException("It has no key separator.");
}
