using System.Buffers;

namespace Sluice;

/// <summary>A serde that can do without its schema registry, because a <see cref="StateSerde{T}"/> keeps the schema.</summary>
public interface IEmbeddableSerde<T>
{
    /// <summary>Writes the data without a frame. Returns the schema that reading needs, which may be empty.</summary>
    string WriteEmbedded(T data, IBufferWriter<byte> writer);

    T ReadEmbedded(ReadOnlySpan<byte> data, string schema);
}
