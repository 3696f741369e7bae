using System.Buffers;
using System.Text;

namespace Sluice.Tests.Client.Serialization;

/// <summary>Short calls of serdes for tests.</summary>
internal static class SerdeExtensions
{
    public static readonly SerializationContext Value = new(MessageComponentType.Value, "orders");

    public static readonly SerializationContext Key = new(MessageComponentType.Key, "orders");

    public static byte[] Serialize<T>(this ISerde<T> serde, T data)
    {
        var writer = new ArrayBufferWriter<byte>();
        serde.Serialize(data, writer, Value);
        return writer.WrittenSpan.ToArray();
    }

    public static T Deserialize<T>(this ISerde<T> serde, params byte[] data) => serde.Deserialize(data, isNull: false, Value);

    public static T DeserializeNull<T>(this ISerde<T> serde) => serde.Deserialize(default, isNull: true, Value);

    public static string ToText<T>(this ISerde<T> serde, T data) => Encoding.UTF8.GetString(serde.Serialize(data));

    public static T FromText<T>(this ISerde<T> serde, string text) => serde.Deserialize(Encoding.UTF8.GetBytes(text));
}
