using Sluice.Cli.Terminals;
using Sluice.Cli.Terminals.Tables;

namespace Sluice.Cli.Commands.Clusters;

/// <summary>What is wrong with a cluster.</summary>
/// <param name="Problems">Each with a word for scripts, such as <c>no-leader</c>, and a sentence for people.</param>
internal sealed record HealthReport(IReadOnlyList<(string Kind, string Text)> Problems)
{
    private const int MostNamed = 5;

    public bool IsHealthy => Problems.Count == 0;

    private int? BrokersUp { get; init; }

    private int? Partitions { get; init; }

    private int? Controller { get; init; }

    public static HealthReport OfUnreachable(string reason) => new([("unreachable", reason.ReplaceLineEndings(" "))]);

    /// <param name="cluster">The brokers.</param>
    /// <param name="partitions">The partitions of all topics.</param>
    /// <param name="quorum">The controllers, or null if none has answered.</param>
    public static HealthReport Judge(ClusterDescription cluster, PartitionHealth partitions, MetadataQuorum? quorum)
    {
        List<(string, string)> problems = [];
        if (quorum is null) problems.Add(("no-controller", "No controller answers. More than half of them must run."));
        else Add("controller-silent", "Controllers that do not follow the leader", QuorumHealth.FindLagging(quorum));
        Add("broker-down", "Brokers that are down or starting", from one in cluster.Brokers where one.IsFenced select one.Id);
        Add("no-leader", "Partitions that cannot be read or written", partitions.Offline);
        Add("under-replicated", "Partitions with replicas that are not in sync", partitions.UnderReplicated);
        return new HealthReport(problems)
        {
            BrokersUp = cluster.Brokers.Count(static one => !one.IsFenced), Partitions = partitions.Count, Controller = quorum?.LeaderId,
        };

        void Add<T>(string kind, string what, IEnumerable<T> names)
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
}
