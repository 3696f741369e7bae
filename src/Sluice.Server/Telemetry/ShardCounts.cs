namespace Sluice.Server.Telemetry;

/// <summary>The shards that one processor loop has of a coordinator, by their state.</summary>
internal readonly record struct ShardCounts(int Loading, int Active, int Failed)
{
    /// <summary>Returns Kafka's metric <c>num-partitions</c> for the coordinator of a topic.</summary>
    public static MetricDefinition Define(string bean, string topic, Func<CoordinatorReading, ShardCounts> read) => MetricDefinition.Gauge(
        bean + "num-partitions", $"Partitions of {topic} that this node coordinates.", ["state"], reading =>
        [
            new Sample(reading.Coordinators.Sum(lane => read(lane).Loading), "loading"),
            new Sample(reading.Coordinators.Sum(lane => read(lane).Active), "active"),
            new Sample(reading.Coordinators.Sum(lane => read(lane).Failed), "failed"),
        ]);
}
