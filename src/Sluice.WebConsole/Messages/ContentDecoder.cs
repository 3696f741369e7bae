using System.Text;
using Sluice.Inspection;
using Sluice.Inspection.Schemas;
using Sluice.Protocol.Records;

namespace Sluice.WebConsole.Messages;

/// <summary>Decodes the records of one scan.</summary>
internal sealed class ContentDecoder(SchemaCache schemas, TopicDescription topic, CancellationToken cancellation)
{
    private readonly InternalTopicDecoder? _internal = InternalTopicDecoder.For(topic.Name);
    private readonly FieldDecoder _keys = schemas.CreateDecoder(topic.Name, MessageComponentType.Key, topic.Id);
    private readonly FieldDecoder _values = schemas.CreateDecoder(topic.Name, MessageComponentType.Value, topic.Id);

    /// <summary>True if what was decoded is worthless, and must be decoded again after <see cref="LoadAsync"/>.</summary>
    public bool MustLoad => _keys.MustLoad || _values.MustLoad;

    /// <summary>Why a search has seen only the bytes of a value with a schema, or null.</summary>
    public string? SearchProblem { get; set; }

    public async Task LoadAsync()
    {
        await _values.LoadAsync(cancellation);
        await _keys.LoadAsync(cancellation);
    }

    /// <summary>The result is valid until the next call.</summary>
    public Content Decode(scoped in RecordReader record)
    {
        if (_internal is not null)
        {
            return _internal.Decode(record.Key, record.Value, record.ValueIsNull) is { } json
                ? new() { Key = Encoding.UTF8.GetBytes(json.Key), Value = Encoding.UTF8.GetBytes(json.Value ?? ""), IsInternal = true }
                : new() { Key = record.Key, Value = record.Value };
        }
        cancellation.ThrowIfCancellationRequested(); // One batch can have very many records that are costly to decode.
        DecodedField? key = record.KeyIsNull ? null : _keys.Decode(record.Key, FindLast(record.Headers, "__key_schema_id"u8));
        DecodedField? value = record.ValueIsNull ? null : _values.Decode(record.Value, FindLast(record.Headers, "__value_schema_id"u8));
        return new Content
        {
            Key = key is { Problem: null } ? key.Value.Json.Span : record.Key,
            Value = value is { Problem: null } ? value.Value.Json.Span : record.Value,
            KeyBySchema = key,
            ValueBySchema = value,
        };
    }

    private static ReadOnlySpan<byte> FindLast(RecordHeaderReader header, scoped ReadOnlySpan<byte> name)
    {
        ReadOnlySpan<byte> found = default;
        while (header.Read())
        {
            if (header.Key.SequenceEqual(name)) found = header.Value;
        }
        return found;
    }
}
