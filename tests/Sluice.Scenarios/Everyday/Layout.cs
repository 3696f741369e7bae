namespace Sluice.Scenarios.Everyday;

/// <summary>Divides the partitions into topics. The campaign numbers them through, from 0.</summary>
internal sealed record Layout(int Partitions)
{
    public const string Prefix = "everyday-";
    public const int PartitionsPerTopic = 300;

    public int Topics => ((Partitions - 1) / PartitionsPerTopic) + 1;

    public IEnumerable<TopicPartition> All => Enumerable.Range(0, Partitions).Select(Find);

    public static TopicPartition Find(int number) => new($"{Prefix}{number / PartitionsPerTopic}", number % PartitionsPerTopic);

    public int SizeOf(int topic) => Math.Min(PartitionsPerTopic, Partitions - (topic * PartitionsPerTopic));
}
