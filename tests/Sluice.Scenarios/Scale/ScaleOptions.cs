namespace Sluice.Scenarios.Scale;

/// <summary>The options of <c>./campaign scale</c>. Each size is the larger of the two at which its cell runs.</summary>
internal sealed class ScaleOptions(Campaign campaign)
{
    public string Program { get; } = campaign.Program;

    public string[] Cells { get; } = campaign.Choices("--cells", ["idle", "storm", "commands", "leaders", "zone", "compaction"]);

    /// <summary>More settings of all nodes.</summary>
    public string[] Settings { get; } = campaign.All("--set");

    public bool RunsSluice { get; } = !campaign.Flag("--only-kafka");

    public bool RunsKafka { get => field || !RunsSluice; } = campaign.Flag("--kafka");

    public bool KeepsFiles { get; } = campaign.Flag("--keep");

    /// <summary>By what the sizes are divided, for one run of a cell after the other.</summary>
    public int[] Divisors { get; } = campaign.Flag("--one-size") ? [1] : [10, 1];

    public int Brokers { get; } = campaign.Number("--brokers", 200, least: 10);

    public int Partitions { get; } = campaign.Number("--partitions", 1_000_000, least: 10 * ScaleCluster.SmallTopic);

    /// <summary>Apache Kafka leaves out the cells with more partitions.</summary>
    public int KafkaPartitions { get => Math.Min(field, Partitions); } = campaign.Number("--kafka-partitions", int.MaxValue);

    public int Topics { get => Math.Min(field, Partitions / ScaleCluster.SmallTopic); } = campaign.Number("--topics", 10_000, least: 10);

    public int Groups { get; } = campaign.Number("--groups", 10_000, least: 10);

    public int Clients { get; } = campaign.Number("--clients", 500, least: 1);

    public int Logs { get; } = campaign.Number("--logs", 2_000, least: 10);

    /// <summary>The limit of each wait.</summary>
    public TimeSpan Patience { get; } = TimeSpan.FromSeconds(campaign.Number("--seconds", 180));

    public TimeSpan Hold { get; } = TimeSpan.FromSeconds(campaign.Number("--hold", 0));
}
