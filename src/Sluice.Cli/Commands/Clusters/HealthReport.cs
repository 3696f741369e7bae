using Sluice.Cli.Terminals;
using Sluice.Cli.Terminals.Tables;

namespace Sluice.Cli.Commands.Clusters;

/// <summary>What is wrong with a cluster.</summary>
/// <param name="Problems">Each with a word for scripts, such as <c>no-leader</c>, and a sentence for people.</param>
internal sealed record HealthReport(IReadOnlyList<(string Kind, string Text)> Problems)
{
    private const int MostNamed = 5;

    /// <summary>Followers fetch twice a second, even if nothing changes.</summary>
    private static readonly TimeSpan LongSilence = TimeSpan.FromSeconds(10);

    public bool IsHealthy => Problems.Count == 0;

    private int? BrokersUp { get; init; }

    private int? Partitions { get; init; }

    private int? Controller { get; init; }

    public static HealthReport OfUnreachable(string reason) => new([("unreachable", reason.ReplaceLineEndings(" "))]);

    /// <param name="cluster">The brokers.</param>
    /// <param name="topics">All topics.</param>
    /// <param name="quorum">The controllers, or null if none has answered.</param>
    public static HealthReport Judge(ClusterDescription cluster, IEnumerable<TopicDescription> topics, MetadataQuorum? quorum)
    {
        (string Name, PartitionDescription State)[] partitions =
            [.. topics.SelectMany(static topic => topic.Partitions.Select(one => ($"{topic.Name}-{one.Id}", one)))];
        List<(string, string)> problems = [];
        if (quorum is null) problems.Add(("no-controller", "No controller answers. More than half of them must run."));
        else Add("controller-silent", "Controllers that do not follow the leader", FindSilent(quorum).Select(static id => $"{id}"));
        Add("broker-down", "Brokers that are down or starting", from one in cluster.Brokers where one.IsFenced select $"{one.Id}");
        Add("no-leader", "Partitions that cannot be read or written", Select(static one => one.Leader is null));
        Add("under-replicated", "Partitions with replicas that are not in sync", Select(IsUnderReplicated));
        return new HealthReport(problems)
        {
            BrokersUp = cluster.Brokers.Count(static one => !one.IsFenced), Partitions = partitions.Length, Controller = quorum?.LeaderId,
        };

        IEnumerable<string> Select(Func<PartitionDescription, bool> isMeant) =>
            partitions.Where(one => isMeant(one.State)).Select(static one => one.Name);

        void Add(string kind, string what, IEnumerable<string> names)
        {
            if (names.ToArray() is not [_, ..] all) return;
            string more = all.Length > MostNamed ? $" and {HumanText.FormatCount(all.Length - MostNamed)} more" : "";
            problems.Add((kind, $"{what}: {string.Join(", ", all.Take(MostNamed))}{more}."));
        }
    }

    public Table ToTable()
    {
        var problems = new Table("kind", "problem");
        foreach ((string kind, string text) in Problems) problems.Add(kind, text);
        return Table.OfDetails(
            ("healthy", (Cell)IsHealthy with { Tint = IsHealthy ? Tint.Green : Tint.Red }),
            ("activeController", Controller),
            ("brokersUp", BrokersUp),
            ("partitions", Cell.Count(Partitions)),
            ("problems", problems));
    }

    private static bool IsUnderReplicated(PartitionDescription one) => one.Leader is not null && one.InSync.Count < one.Replicas.Count;

    /// <summary>All times are from the leader's clock, so the newest one stands for now. This machine's clock may differ.</summary>
    private static IEnumerable<int> FindSilent(MetadataQuorum quorum)
    {
        DateTimeOffset? now = quorum.Voters.Concat(quorum.Observers).Max(static node => node.LastFetch);
        return quorum.Voters.Where(voter => voter.Id != quorum.LeaderId && (voter.LastFetch is null || now - voter.LastFetch > LongSilence))
            .Select(static voter => voter.Id).Order();
    }
}
