using System.Text;
using Sluice.Operations.Schemas;
using Sluice.Schemas;

namespace Sluice.Operations.Records;

/// <summary>
/// Turns the records of a topic into what people read, for one reader. All commands and screens use this, so what one shows, the others
/// show and find too. Decoding never waits: while <see cref="MustLoad"/> is true, the reader awaits <see cref="LoadAsync"/> and decodes the
/// same records again.
/// </summary>
internal sealed class RecordDecoder
{
    private const string ScheduleNoteHeader = "sluice-schedule-note";

    private static readonly string KeyHeader = SchemaFrame.HeaderFor(MessageComponentType.Key);
    private static readonly string ValueHeader = SchemaFrame.HeaderFor(MessageComponentType.Value);

    private readonly InternalTopicDecoder? _internal;
    private readonly FieldReader _keys;
    private readonly FieldReader _values;

    /// <param name="topic">The topic whose subjects have the schemas. For a dead letter, that is the topic in which it has failed.</param>
    /// <param name="topicId">Its id, if that is known.</param>
    /// <param name="schemas">Is called when the first record names a schema.</param>
    /// <param name="keys">How to show keys.</param>
    /// <param name="values">How to show values.</param>
    /// <param name="view">How much the JSON of a key or value with a schema spells out.</param>
    public RecordDecoder(
        string topic, Uuid topicId, Func<SchemaCache> schemas, FieldFormat keys, FieldFormat values, JsonView view = JsonView.Shown)
    {
        _internal = InternalTopicDecoder.For(topic);
        _keys = new FieldReader(keys, view, () => schemas().CreateDecoder(topic, MessageComponentType.Key, topicId, view));
        _values = new FieldReader(values, view, () => schemas().CreateDecoder(topic, MessageComponentType.Value, topicId, view));
    }

    /// <summary>True if what was decoded is worthless, and must be decoded again after <see cref="LoadAsync"/>.</summary>
    public bool MustLoad => _keys.MustLoad || _values.MustLoad;

    public async Task LoadAsync(CancellationToken cancellation)
    {
        await _values.LoadAsync(cancellation);
        await _keys.LoadAsync(cancellation);
    }

    /// <summary>Loads the schemas of a record, so that decoding it needs no second try.</summary>
    public async ValueTask PrepareAsync(ConsumeResult<byte[]?, byte[]?> record, CancellationToken cancellation)
    {
        for (Decode(StoredRecord.Of(record)); MustLoad; Decode(StoredRecord.Of(record))) await LoadAsync(cancellation);
    }

    /// <summary>The result is valid until the next call.</summary>
    public DecodedRecord Decode(StoredRecord record)
    {
        var key = new ShownField(record.Key, record.KeyIsNull);
        var value = new ShownField(record.Value, record.ValueIsNull);

        // The bookkeeping records of a schedule topic begin with a version, which would look like the id of a schema.
        if (record.KeyIsNull && record.Headers.Contains(ScheduleNoteHeader))
            return new DecodedRecord(record, key, _values.IsOfSchema ? value : _values.Read(value, frameInHeader: default));
        if (_internal is null)
        {
            key = _keys.Read(key, record.Headers.FindLast(KeyHeader));
            return new DecodedRecord(record, key, _values.Read(value, record.Headers.FindLast(ValueHeader)));
        }
        (string Key, string? Value)? json = _internal.Decode(record.Key, record.Value, record.ValueIsNull);
        return new DecodedRecord(record, ReadInternal(_keys, key, json?.Key), ReadInternal(_values, value, json?.Value));
    }

    /// <summary>A coordinator's records begin with a version, which would look like the id of a schema.</summary>
    private static ShownField ReadInternal(FieldReader reader, ShownField stored, string? json)
    {
        if (!reader.IsAuto) return reader.Read(stored, frameInHeader: default);
        return json is null || stored.IsNull ? stored : stored with { Kind = ShownAs.InternalJson, Text = Encoding.UTF8.GetBytes(json) };
    }
}
