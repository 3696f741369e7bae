using Sluice.WebConsole.Watching;

namespace Sluice.WebConsole.Topics;

/// <summary>A topic with its partitions, and the groups that are furthest behind in it.</summary>
internal sealed record TopicPage(TopicRow Topic, string Id, TopicPage.Partition[] Partitions, GroupRow[] Groups, Freshness Freshness)
{
    internal sealed record Partition(
        int Id, int? Leader, IReadOnlyList<int> Replicas, IReadOnlyList<int> InSync, long? Start, long? End, long? SizeBytes)
    {
        public long? TieredBytes { get; init; }
    }
}
