using System.Buffers;
using Avro.Generic;
using Avro.IO;
using Avro.Specific;

namespace Sluice.Confluent.SchemaRegistry.Serdes;

/// <summary>Creates the serde for a type that may be known only when the first record comes.</summary>
internal static class AvroSerdes
{
    private static readonly Dictionary<Type, string> Primitives = new()
    {
        [typeof(string)] = "string",
        [typeof(byte[])] = "bytes",
        [typeof(bool)] = "boolean",
        [typeof(int)] = "int",
        [typeof(long)] = "long",
        [typeof(float)] = "float",
        [typeof(double)] = "double",
    };

    public static ISerde<object> Create(Type type, SchemaRegistryClient registry, Avro.Schema? schema, SchemaSerdeOptions? options)
    {
        if (Primitives.TryGetValue(type, out string? name)) return new Primitive(registry, name, options);
        if (type != typeof(GenericRecord) && (type.IsAbstract || !type.IsAssignableTo(typeof(ISpecificRecord))))
            throw new InvalidOperationException($"{type} is not a GenericRecord, a class from avrogen or a primitive type of Avro.");
        return (ISerde<object>)Activator.CreateInstance(typeof(Record<>).MakeGenericType(type), registry, schema, options)!;
    }

    private sealed class Record<T>(SchemaRegistryClient registry, Avro.Schema? schema, SchemaSerdeOptions? options) : ISerde<object>
        where T : class
    {
        private readonly AvroSerde<T> _serde = new(registry, schema, options);

        public void Serialize(object data, IBufferWriter<byte> writer, Sluice.SerializationContext context) =>
            _serde.Serialize((T)data, writer, context);

        public object Deserialize(ReadOnlySpan<byte> data, bool isNull, Sluice.SerializationContext context) =>
            _serde.Deserialize(data, isNull, context);
    }

    /// <summary>Bytes are written as they are, without Avro's length.</summary>
    private sealed class Primitive(SchemaRegistryClient registry, string name, SchemaSerdeOptions? options)
        : SchemaSerde<object>(registry, options)
    {
        private readonly Avro.Schema _schema = Avro.Schema.Parse(name);
        private readonly System.Collections.Concurrent.ConcurrentDictionary<string, Avro.Schema> _written = new();

        protected override string RecordName => name;

        protected override Task<RegistrySchema> GetSchemaAsync() => Task.FromResult(new RegistrySchema($"\"{name}\"", SchemaFormat.Avro));

        protected override bool Fits(RegistrySchema latest) =>
            latest.Format == SchemaFormat.Avro && Avro.Schema.Parse(latest.Text).Tag == _schema.Tag;

        protected override void Write(object data, IBufferWriter<byte> writer)
        {
            if (data is not byte[] bytes)
            {
                var stream = new MemoryStream();
                new DefaultWriter(_schema).Write(data, new BinaryEncoder(stream));
                bytes = stream.ToArray();
            }
            writer.Write(bytes);
        }

        protected override object Read(ReadOnlySpan<byte> data, int schemaId)
        {
            if (_schema.Tag == Avro.Schema.Type.Bytes) return data.ToArray();
            Avro.Schema written = _written.GetOrAdd(GetWriterSchema(schemaId).Text, static text => Avro.Schema.Parse(text));
            return new DefaultReader(written, _schema).Read<object>(null!, new BinaryDecoder(new MemoryStream(data.ToArray())));
        }
    }
}
