using System.Text;

namespace Sluice.TestKit;

/// <summary>A record that a producer must send. Its value is its id in digits, filled up with x.</summary>
/// <param name="Id">The number among all records of a judge. Each producer sends its records in this order.</param>
/// <param name="Producer">The name of the producer.</param>
/// <param name="Partition">Where it must go.</param>
/// <param name="Bytes">The size of the value.</param>
public readonly record struct PlannedRecord(int Id, string Producer, TopicPartition Partition, int Bytes = PlannedRecord.LeastBytes)
{
    /// <summary>Room for any id.</summary>
    public const int LeastBytes = 10;

    public byte[] CreateValue() => Encoding.ASCII.GetBytes($"{Id}".PadRight(Bytes, 'x'));

    public ProducerRecord<Null, byte[]> ToProducerRecord() => new(Partition.Topic, null, CreateValue()) { Partition = Partition.Partition };

    public override string ToString() => $"record {Id} of {Producer} for {Partition}";
}
