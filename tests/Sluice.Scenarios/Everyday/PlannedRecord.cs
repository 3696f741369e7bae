using System.Buffers.Binary;

namespace Sluice.Scenarios.Everyday;

/// <summary>A record that a producer must send. Its value begins with its id.</summary>
/// <param name="Id">The number among all records of the campaign. Each producer sends its records in this order.</param>
/// <param name="Producer">The number of the producer.</param>
/// <param name="Partition">The number in the <see cref="Layout"/>.</param>
/// <param name="Bytes">The size of the value.</param>
internal readonly record struct PlannedRecord(int Id, int Producer, int Partition, int Bytes)
{
    public static int ReadId(ReadOnlySpan<byte> value) => BinaryPrimitives.TryReadInt32BigEndian(value, out int id) ? id : -1;

    public byte[] CreateValue()
    {
        byte[] value = new byte[Bytes];
        BinaryPrimitives.WriteInt32BigEndian(value, Id);
        return value;
    }
}
