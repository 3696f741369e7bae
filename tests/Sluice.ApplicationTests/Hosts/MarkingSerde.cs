using System.Buffers;
using System.Text;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>Like the serde of a registry, it adds a header, such as <c>Key=orders</c>, and may have to get a schema first.</summary>
internal sealed class MarkingSerde<T> : ISerde<T>
{
    public bool HasSchema { get; set; } = true;

    public void Serialize(T data, IBufferWriter<byte> writer, SerializationContext context)
    {
        context.Headers?.Add($"{context.Component}", context.Topic);
        if (!HasSchema) throw new MissingSchemaException(this);
        writer.Write(Encoding.UTF8.GetBytes($"marked {data}"));
    }

    public T Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) => throw new NotSupportedException();

    private sealed class MissingSchemaException(MarkingSerde<T> serde) : NotReadyException(new Error(ErrorCode.UnknownServerError, "", ""))
    {
        public override Task PrepareAsync(CancellationToken cancellationToken = default) => Task.FromResult(serde.HasSchema = true);
    }
}
