using System.Buffers;
using System.Collections.Concurrent;
using Avro;
using Avro.Generic;
using Avro.IO;
using Avro.Specific;

namespace Sluice;

/// <summary>
/// Writes and reads classes that were generated from an Avro schema, and <see cref="GenericRecord"/>s. The bytes are those of Confluent's
/// serializers.
/// </summary>
/// <example><code>
/// var orders = new AvroSerde&lt;Order&gt;(registry);
/// </code></example>
public sealed class AvroSerde<T> : SchemaSerde<T>
    where T : class
{
    /// <summary>The largest buffer that is kept for the next record, so that one large record doesn't occupy memory for ever.</summary>
    private const int MaxKeptBytes = 1 << 20;

    private readonly Schema? _schema;
    private readonly GenericWriter<T>? _writer;
    private readonly ConcurrentDictionary<int, Reader> _readers = new();

    // A buffer that no thread uses at the moment.
    private MemoryStream? _spare;

    /// <param name="registry">The registry that has the schemas.</param>
    /// <param name="schema">
    /// The schema of generic records. A consumer can leave it out, and gets records as they were written. Generated classes know theirs.
    /// </param>
    /// <param name="options">How the ID of the schema is found.</param>
    public AvroSerde(SchemaRegistryClient registry, Schema? schema = null, SchemaSerdeOptions? options = null) : base(registry, options)
    {
        if (IsGeneric)
        {
            _schema = schema;
            if (schema is not null) _writer = new GenericWriter<T>(schema);
            return;
        }
        if (!typeof(ISpecificRecord).IsAssignableFrom(typeof(T)))
        {
            throw new InvalidOperationException(
                $"{typeof(T)} is neither a GenericRecord nor a class that was generated from an Avro schema. Generate one with avrogen.");
        }
        _schema = ((ISpecificRecord)Activator.CreateInstance<T>()).Schema;
        _writer = new SpecificWriter<T>(_schema);
    }

    protected override string RecordName => KnownSchema.Fullname;

    private static bool IsGeneric => typeof(T) == typeof(GenericRecord);

    private Schema KnownSchema => _schema ?? throw new InvalidOperationException(
        "To write generic records, an AvroSerde needs their schema. Pass it to the constructor.");

    protected override Task<RegistrySchema> GetSchemaAsync() =>
        Task.FromResult(new RegistrySchema(KnownSchema.ToString(), SchemaFormat.Avro));

    protected override bool Fits(RegistrySchema latest)
    {
        if (latest.Format != SchemaFormat.Avro) return false;
        Schema other = Schema.Parse(latest.Text);
        // The parsing form has no comments and default values, on which the bytes don't depend. But it also lacks what logical types are
        // based on, such as int or long. If these differ, one schema can't read the other.
        return SchemaNormalization.ToParsingForm(other) == SchemaNormalization.ToParsingForm(KnownSchema)
            && other.CanRead(KnownSchema) && KnownSchema.CanRead(other);
    }

    protected override void Write(T data, IBufferWriter<byte> writer)
    {
        MemoryStream buffer = Interlocked.Exchange(ref _spare, null) ?? new MemoryStream();
        _writer!.Write(data, new BinaryEncoder(buffer)); // a serde without a schema can't be prepared
        writer.Write(buffer.GetBuffer().AsSpan(0, (int)buffer.Length));
        if (buffer.Capacity > MaxKeptBytes) return;
        buffer.SetLength(0);
        _spare = buffer;
    }

    protected override T Read(ReadOnlySpan<byte> data, int schemaId)
    {
        if (!_readers.TryGetValue(schemaId, out Reader? reader))
            reader = _readers.GetOrAdd(schemaId, CreateReader(Schema.Parse(GetWriterSchema(schemaId).Text)));
        var bytes = new MemoryStream(data.ToArray());
        AvroLimits.Check(reader.Written, bytes);
        // Without an object to fill, Avro would look for a class with the full name of the schema.
        T? empty = IsGeneric ? null : Activator.CreateInstance<T>();
        return reader.Read(empty!, new BinaryDecoder(bytes));
    }

    private Reader CreateReader(Schema written) =>
        new(written, IsGeneric ? new GenericReader<T>(written, _schema ?? written).Read : new SpecificReader<T>(written, _schema).Read);

    private sealed record Reader(Schema Written, Func<T, Decoder, T> Read);
}
