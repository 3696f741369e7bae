using System.Numerics;
using System.Text;
using Sluice.Schemas;
using Sluice.Schemas.Avro;

namespace Sluice.SchemaTests.Avro;

/// <summary>Makes a payload without the encoder. Many of its values look like those of other types in JSON.</summary>
internal sealed class PayloadGenerator(Random random)
{
    private static readonly string[] Strings = ["", "A", "NaN", "int", "null", "map", "f0", "1.5", "1970-01-02", "é😀\n"];
    private static readonly double[] Floats = [0, -0.0, 1, 0.1, 1e21, double.Epsilon, float.MaxValue, double.NegativeInfinity];

    public static string HexOf(ParsedSchema schema, int seed) =>
        Convert.ToHexString(new PayloadGenerator(new Random(seed)).Value(((AvroSchema)schema).Root, depth: 0));

    private static byte[] Long(long number)
    {
        using var bytes = new MemoryStream();
        using (var writer = new BinaryWriter(bytes)) writer.Write7BitEncodedInt64((number << 1) ^ (number >> 63));
        return bytes.ToArray();
    }

    private static byte[] Sized(byte[] bytes) => [.. Long(bytes.Length), .. bytes];

    private long Number(int bits) => random.NextInt64(long.MinValue, long.MaxValue) >> (63 - random.Next(bits));

    private byte[] String() => Sized(Encoding.UTF8.GetBytes(Strings[random.Next(Strings.Length)]));

    private byte[] Value(AvroType type, int depth)
    {
        int index = depth > 6 ? 0 : random.Next(type.Indexes.Count);
        return type.Kind switch
        {
            AvroKind.Null => [],
            AvroKind.Boolean => [(byte)random.Next(2)],
            AvroKind.Int => Long(Number(32)),
            AvroKind.Long => Long(Number(64)),
            AvroKind.Float => BitConverter.GetBytes((float)Floats[random.Next(Floats.Length)]),
            AvroKind.Double => BitConverter.GetBytes(Floats[random.Next(Floats.Length)]),
            AvroKind.String => String(),
            AvroKind.Bytes => Sized(new BigInteger(Number(16)).ToByteArray(isBigEndian: true)),
            AvroKind.Fixed => random.GetItems<byte>([0, 1, (byte)'A', 0xFF], type.Size),
            AvroKind.Enum => Long(index),
            AvroKind.Union => [.. Long(index), .. Value(type.Branches[index], depth + 1)],
            AvroKind.Record => [.. type.Fields.Values.SelectMany(field => Value(field.Type, depth + 1))],
            _ when random.Next(4) == 0 => [0],
            AvroKind.Array => [.. Long(2), .. Value(type.Element!, depth + 1), .. Value(type.Element!, depth + 1), 0],
            _ => [.. Long(1), .. String(), .. Value(type.Element!, depth + 1), 0],
        };
    }
}
