using System.Buffers;

namespace Sluice.Serialization;

/// <summary>A serde in a registry. It also writes values whose type is known only at run time.</summary>
internal sealed class SerdeEntry
{
    private readonly Action<object, IBufferWriter<byte>, SerializationContext> _serialize;

    private SerdeEntry(object serde, Action<object, IBufferWriter<byte>, SerializationContext> serialize) =>
        (Serde, _serialize) = (serde, serialize);

    /// <summary>The <see cref="ISerde{T}"/>.</summary>
    public object Serde { get; }

    public static SerdeEntry For<T>(ISerde<T> serde) => new(serde, (data, writer, context) => serde.Serialize((T)data, writer, context));

    public void Serialize(object data, IBufferWriter<byte> writer, SerializationContext context) => _serialize(data, writer, context);
}
