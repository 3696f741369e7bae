using System.Net;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Schemas;
using Sluice.Cli.Support.Terminals;
using Sluice.Inspection.Schemas;
using Record = Sluice.ConsumeResult<byte[]?, byte[]?>;

namespace Sluice.Cli.Commands.Records;

/// <summary>Decodes the keys and values that a command prints or searches, each once, and says why some stay as they are.</summary>
internal sealed class RecordDecoding(CommandRun run) : IAsyncDisposable
{
    private const int MaxWarnings = 5;

    private readonly ChosenRegistry _registry = new(run);
    private readonly Dictionary<(string Topic, MessageComponentType Part), FieldDecoder> _decoders = [];
    private readonly HashSet<string> _warned = [];
    private readonly Side _keys = new(MessageComponentType.Key, "key");
    private readonly Side _values = new(MessageComponentType.Value, "value");
    private readonly HashSet<string> _withPlainValues = [];
    private readonly HashSet<string> _withDecodedValues = [];
    private SchemaCache? _cache;
    private string _fateOfRest = "The group keeps what was not printed.";

    /// <summary>True for a group, which would otherwise get past records that nobody has been able to read.</summary>
    public bool NeedsRegistry { get; init; }

    public bool HasUndecodedValues => _values.Failures > 0;

    /// <summary>Returns the JSON of a field, or else its bytes.</summary>
    public static ReadOnlySpan<byte> Choose(DecodedField? decoded, byte[]? stored) =>
        decoded is { Problem: null } field ? field.Json.Span : stored;

    /// <summary>Returns null if the key names no schema. The result is valid until the next record.</summary>
    public DecodedField? DecodeKey(in Record record) => Decode(record, record.Key, _keys);

    public DecodedField? DecodeValue(in Record record)
    {
        DecodedField? value = Decode(record, record.Value, _values);
        if (record.Value is not null && value?.Problem is null) (value is null ? _withPlainValues : _withDecodedValues).Add(record.Topic);
        return value;
    }

    /// <summary>A share group counts each delivery, so no record is taken while a registry that is needed fails.</summary>
    public async Task PrepareForShareGroupAsync()
    {
        if (!NeedsRegistry) return;
        _fateOfRest = "Records that were taken and not printed have used up one delivery. They come again unless it was their last.";
        try
        {
            await _registry.UseAsync(static registry => registry.SendAsync(HttpMethod.Get, "schemas/types"));
        }
        catch (SchemaRegistryException e) when (e.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            // It responds, and may still give this user the schemas of the records.
        }
        catch (KafkaException e)
        {
            throw new CommandFailedException($"{RegistryAccess.Explain(e)}\nNo record was taken.") { Code = ExitCode.Unreachable };
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Side side in (Side[])[_keys, _values])
        {
            if (side.Failures > 1) run.Warn($"In all, {HumanText.FormatCount(side.Failures, side.Name)} could not be decoded.");
        }
        foreach (string topic in _withPlainValues.Intersect(_withDecodedValues))
            run.Warn($"Some values of \"{topic}\" have no schema, and were taken as they are. Deserializers will fail on them.");
        await _registry.DisposeAsync();
    }

    private DecodedField? Decode(in Record record, byte[]? data, Side side)
    {
        if (data is null) return null;
        if (side.Place == (record.TopicPartition, record.Offset.Value) && side.Data == data) return side.Result;
        ReadOnlySpan<byte> frame = record.Headers.TryGetLast(SchemaFrame.HeaderFor(side.Part), out Header header) ? header.Value.Span : [];
        if (frame.IsEmpty && data is not [0, ..]) return null;
        if (!_decoders.TryGetValue((record.Topic, side.Part), out FieldDecoder? decoder))
        {
            _cache ??= new SchemaCache(_registry.Access, TimeProvider.System);
            _decoders[(record.Topic, side.Part)] = decoder = _cache.CreateDecoder(record.Topic, side.Part);
        }
        (side.Place, side.Data, side.Result) = ((record.TopicPartition, record.Offset.Value), data, decoder.Decode(data, frame));
        while (decoder.MustLoad)
        {
            // This happens once for a schema, on a thread that also waits for the output.
            using IDisposable waiting = run.Terminal.Waits.For("the schema registry");
            decoder.LoadAsync(CancellationToken.None).GetAwaiter().GetResult();
            side.Result = decoder.Decode(data, frame);
        }
        if (NeedsRegistry && side.Result is { IsRegistryFault: true } failed)
            throw new CommandFailedException($"{failed.Problem}\n{_fateOfRest}") { Code = ExitCode.Unreachable };
        if (side.Result?.Problem is { } problem) Warn(side, problem);
        return side.Result;
    }

    private void Warn(Side side, string problem)
    {
        side.Failures++;
        if (side.Warnings == MaxWarnings || !_warned.Add(problem)) return;
        string last = ++side.Warnings == MaxWarnings ? "\nFurther causes are left out. --decode --json has that of each record." : "";
        run.Warn($"The {side.Name} at offset {side.Place.Offset} of {side.Place.Partition} is not decoded.\n{problem}{last}");
    }

    /// <summary>The keys or the values, with the last one.</summary>
    private sealed record Side(MessageComponentType Part, string Name)
    {
        public (TopicPartition Partition, long Offset) Place { get; set; }

        public byte[]? Data { get; set; }

        public DecodedField? Result { get; set; }

        public long Failures { get; set; }

        public int Warnings { get; set; }
    }
}
