#nullable disable

namespace Sluice.Confluent;

/// <summary>What a client shares with those that depend on it.</summary>
public class Handle
{
    public bool IsInvalid => Kafka is null;

    internal KafkaClient Kafka { get; init; }
}
