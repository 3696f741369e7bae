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

    /// <summary>A tombstone removes only a key with the same bytes.</summary>
    public async Task WarnOfPlainKeysAsync()
    {
        string subject = SchemaChoice.SubjectOf(topic, MessageComponentType.Key);
        if (keySchema is null && await TryListIdsAsync(subject) is [_, ..])
            run.Warn($"The keys of \"{topic}\" have a schema, so a plain key removes none of them. Add --key-schema {subject}");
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
    private FieldEncoder Load(string schema, MessageComponentType part) => LoadAsync(schema, part).GetAwaiter().GetResult();

    private async Task<FieldEncoder> LoadAsync(string schema, MessageComponentType part)
    {
        string subject = SchemaChoice.SubjectOf(topic, part);
        try
        {
            FieldEncoder encoder = await _registry.UseAsync(registry => FieldEncoder.CreateAsync(registry, schema, topic, part));
            bool isIdOfLine = schema != keySchema && schema != valueSchema && schema.StartsWith("id:", StringComparison.Ordinal);
            if (isIdOfLine && encoder.Id is { Guid: null, Number: int id } && (await TryListIdsAsync(subject))?.Contains(id) == false)
            {
                run.Warn($"The schema {id} is not one of \"{subject}\". If the lines come from another registry, it may be unrelated.\n"
                    + "--encode, --value-schema and --key-schema choose the schemas.");
            }
            return encoder;
        }
        catch (SchemaRegistryException failure) when (schema is "" && failure.RegistryCode == 40401)
        {
            throw CommandFailedException.NotFound($"The topic has no schema.\n'sluice schema register {subject} FILE' gives it one.");
        }
    }

    /// <summary>Returns null if no registry tells them, because they serve only for warnings.</summary>
    private async Task<IReadOnlyList<int>?> TryListIdsAsync(string subject)
    {
        try
        {
            return await _registry.Access.UseAsync(registry => registry.Subjects.ListIdsAsync(subject))
                .WaitAsync(_registry.Access.Patience);
        }
        catch (Exception e) when (e is KafkaException or TimeoutException)
        {
            return null;
        }
    }
}
