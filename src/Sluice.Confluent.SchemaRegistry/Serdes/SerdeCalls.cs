using System.Buffers;

namespace Sluice.Confluent.SchemaRegistry.Serdes;

/// <summary>Calls a serde of Sluice. If it needs something from the registry, this waits for it and calls again.</summary>
internal static class SerdeCalls
{
    public static async Task<byte[]?> WriteAsync<T>(this Sluice.ISerializer<T> serde, T value, SerializationContext context)
    {
        if (value is null) return null;
        var bytes = new ArrayBufferWriter<byte>();
        try
        {
            serde.Serialize(value, bytes, Convert(context));
        }
        catch (NotReadyException missing)
        {
            await PrepareAsync(missing).ConfigureAwait(false);
            serde.Serialize(value, bytes, Convert(context));
        }
        return bytes.WrittenSpan.ToArray();
    }

    public static async Task<T?> ReadAsync<T>(this ISerde<T> serde, ReadOnlyMemory<byte> data, bool isNull, SerializationContext context)
    {
        if (isNull) return default;
        ReadId(data);
        while (true)
        {
            try
            {
                return serde.Deserialize(data.Span, isNull, Convert(context));
            }
            catch (NotReadyException missing)
            {
                await PrepareAsync(missing).ConfigureAwait(false);
            }
            catch (Sluice.SchemaRegistryException failure)
            {
                throw SchemaRegistryException.From(failure);
            }
        }
    }

    /// <summary>Returns the ID of the schema with which a record begins.</summary>
    public static int ReadId(ReadOnlyMemory<byte> data)
    {
        try
        {
            return SchemaFrame.ReadId(data.Span);
        }
        catch (FormatException failure)
        {
            throw new InvalidDataException($"Cannot read the record: {failure.Message}", failure);
        }
    }

    private static async Task PrepareAsync(NotReadyException missing)
    {
        try
        {
            await missing.PrepareAsync().ConfigureAwait(false);
        }
        catch (Sluice.SchemaRegistryException failure)
        {
            throw SchemaRegistryException.From(failure);
        }
    }

    private static Sluice.SerializationContext Convert(SerializationContext context) => new(
        context.Component == MessageComponentType.Key ? Sluice.MessageComponentType.Key : Sluice.MessageComponentType.Value, context.Topic);
}
