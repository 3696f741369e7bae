#nullable disable
using Google.Protobuf;

namespace Sluice.Confluent.SchemaRegistry.Serdes;

/// <summary>Reads messages of Protobuf, which needs neither a registry nor settings.</summary>
public class ProtobufDeserializer<T> : IAsyncDeserializer<T>
    where T : class, IMessage<T>, new()
{
    // The serde asks its registry only when it writes.
    private static readonly ProtobufSerde<T> Serde = new(new SchemaRegistryClient("unused.invalid"));

    public ProtobufDeserializer(IEnumerable<KeyValuePair<string, string>> config = null) { }

    public ProtobufDeserializer(ISchemaRegistryClient schemaRegistryClient, IEnumerable<KeyValuePair<string, string>> config = null) { }

    public Task<T> DeserializeAsync(ReadOnlyMemory<byte> data, bool isNull, SerializationContext context) =>
        Serde.ReadAsync(data, isNull, context);
}
