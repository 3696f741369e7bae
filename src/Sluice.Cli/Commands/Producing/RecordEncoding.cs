using System.Text;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Records;
using Sluice.Cli.Commands.Schemas;
using Sluice.Inspection.Schemas;
using Record = Sluice.ProducerRecord<System.ReadOnlyMemory<byte>?, System.ReadOnlyMemory<byte>?>;

namespace Sluice.Cli.Commands.Producing;

/// <summary>Encodes keys and values by the schemas that the flags name, or else their lines.</summary>
/// <param name="run">Chooses the registry.</param>
/// <param name="topic">The topic that gets the records.</param>
/// <param name="keySchema">The schema of all keys, as <see cref="FieldEncoder.CreateAsync"/> takes it, or null.</param>
/// <param name="valueSchema">That of all values, or null.</param>
internal sealed class RecordEncoding(CommandRun run, string topic, string? keySchema, string? valueSchema) : IAsyncDisposable
{
    private readonly ChosenRegistry _registry = new(run);
    private readonly Dictionary<(string Schema, MessageComponentType Part), FieldEncoder> _encoders = [];

    /// <summary>Finds the schemas of the flags, so that a wrong name shows before anything is typed.</summary>
    public void Prepare()
    {
        if (keySchema is not null) Find(keySchema, MessageComponentType.Key);
        if (valueSchema is not null) Find(valueSchema, MessageComponentType.Value);
    }

    /// <summary>Returns the bytes of a key on the command line.</summary>
    public byte[] EncodeKey(string key)
    {
        byte[] text = Encoding.UTF8.GetBytes(key);
        try
        {
            return keySchema is null ? text : Find(keySchema, MessageComponentType.Key).Encode(text).ToArray();
        }
        catch (FormatException wrong)
        {
            throw CommandFailedException.Usage(wrong.Message);
        }
    }

    /// <summary>Returns a record that is valid until the next call.</summary>
    public Record Encode(Record record, WrittenField key, WrittenField value)
    {
        if ((keySchema ?? key.Schema) is { } ofKey && ChooseText(record.Key, key) is { } keyText)
        {
            FieldEncoder encoder = Find(ofKey, MessageComponentType.Key);
            record = record with { Key = encoder.Encode(keyText), Headers = encoder.Mark(record.Headers) };
        }
        if ((valueSchema ?? value.Schema) is { } ofValue && ChooseText(record.Value, value) is { } valueText)
        {
            FieldEncoder encoder = Find(ofValue, MessageComponentType.Value);
            record = record with { Value = encoder.Encode(valueText), Headers = encoder.Mark(record.Headers) };
        }
        return record;
    }

    public ValueTask DisposeAsync() => _registry.DisposeAsync();

    /// <summary>Beside the name of its schema, JSON is meant exactly. Otherwise null is no value, and a string has the text.</summary>
    private static ReadOnlyMemory<byte>? ChooseText(ReadOnlyMemory<byte>? bytes, WrittenField written) =>
        written is { Schema: not null, Json.IsEmpty: false } ? written.Json : bytes;

    private FieldEncoder Find(string schema, MessageComponentType part) =>
        _encoders.GetValueOrDefault((schema, part)) ?? (_encoders[(schema, part)] = Load(schema, part));

    /// <summary>It waits once for each schema. The producer goes on sending meanwhile.</summary>
    private FieldEncoder Load(string schema, MessageComponentType part) =>
        _registry.UseAsync(registry => FieldEncoder.CreateAsync(registry, schema, topic, part)).GetAwaiter().GetResult();
}
