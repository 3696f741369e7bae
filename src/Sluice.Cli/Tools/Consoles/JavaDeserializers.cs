using System.Buffers.Binary;
using Sluice.Cli.Clients;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Consoles;

/// <summary>Prints bytes as Java prints what one of Kafka's built-in deserializers makes of them.</summary>
internal static class JavaDeserializers
{
    private const string Package = "org.apache.kafka.common.serialization.";

    /// <summary>Returns the printer for the class that a property names. Without one that Sluice has, bytes stay as they are.</summary>
    public static BytesPrinter Choose(ClientProperties properties, string property, Output warnings)
    {
        if (properties.Values.TryGetValue(property, out string? name))
        {
            if (Find(name) is { } printer) return printer;
            warnings.Warn($"Unable to instantiate a deserializer from {name}. The bytes are printed as they are.");
        }
        return static (bytes, output) => output.Write(bytes);
    }

    private static BytesPrinter? Find(string name) => name switch
    {
        $"{Package}StringDeserializer" => JavaUtf8.WriteRepaired,
        $"{Package}ShortDeserializer" => static (b, output) => output.WriteNumber(BinaryPrimitives.ReadInt16BigEndian(Sized(b, 2))),
        $"{Package}IntegerDeserializer" => static (b, output) => output.WriteNumber(BinaryPrimitives.ReadInt32BigEndian(Sized(b, 4))),
        $"{Package}LongDeserializer" => static (b, output) => output.WriteNumber(BinaryPrimitives.ReadInt64BigEndian(Sized(b, 8))),
        _ => null,
    };

    private static ReadOnlySpan<byte> Sized(ReadOnlySpan<byte> bytes, int size) =>
        bytes.Length == size ? bytes : throw new FormatException($"Size of data is not {size}");
}
