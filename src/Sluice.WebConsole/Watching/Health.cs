using Sluice.Inspection;

namespace Sluice.WebConsole.Watching;

/// <summary>What <c>sluice cluster health</c> would say, and since when the watch has seen it so.</summary>
internal sealed record Health(string Level, string Sentence, long Since, IReadOnlyList<string> Problems)
{
    public bool LacksController { get; private init; }

    /// <summary>Sorts out the many topics that need no closer look.</summary>
    public static bool IsSuspect(TopicDescription topic) =>
        topic.Partitions.Any(static one => one.Leader is null || one.InSync.Count < one.Replicas.Count);

    public static async Task<Health> ReadAsync(
        Reading reading, IAdminClient controllers, ClusterDescription cluster, IReadOnlyCollection<WatchedTopic> topics,
        StorageHealth storage)
    {
        bool isRefused = false;
        MetadataQuorum? quorum = await reading.TryAsync("the controllers", ReadQuorumAsync);
        TopicDescription[] suspects = [.. topics.Select(static one => one.Description).Where(IsSuspect)];
        IReadOnlyList<PartitionReassignment>? moves = suspects is [] || quorum is null
            ? null
            : await reading.TryAsync("the reassignments", limit => controllers.ListPartitionReassignmentsAsync(null, limit));
        PartitionHealth partitions = PartitionHealth.Judge(suspects, moves ?? []);
        HealthReport report = HealthReport.Judge(cluster, partitions, quorum, storage);
        string[] problems = [.. from one in report.Problems where !isRefused || one.Kind != "no-controller" select one.Text];
        WatchedTopic? refusing = topics.FirstOrDefault(static one => one.CountBelowMinimum() > 0);
        if (refusing is not null)
            problems = [.. problems, $"Topics below min.insync.replicas refuse writes with acks=all, such as {refusing.Description.Name}."];
        bool lacksController = quorum is null && !isRefused;
        string brokers = report.BrokersUp < cluster.Brokers.Count
            ? $"{report.BrokersUp} of {cluster.Brokers.Count} brokers {(report.BrokersUp == 1 ? "is" : "are")} up"
            : report.BrokersUp == 1 ? "The broker is up" : $"All {report.BrokersUp} brokers are up";
        bool hurtsClients = partitions.Offline.Length > 0 || refusing is not null || storage.Problems.Any(static one => one.HurtsClients);
        string sentence = $"{brokers}, {Describe(partitions, storage)}.";
        return new Health(
            lacksController || hurtsClients ? "error" : problems.Length > 0 ? "warning" : "ok",
            lacksController ? "No controller responds, so it is unknown which brokers are up." : sentence,
            reading.Now,
            problems)
        {
            LacksController = lacksController,
        };

        // A missing permission, or a cluster with ZooKeeper, says nothing against the controllers.
        async Task<MetadataQuorum> ReadQuorumAsync(CancellationToken limit)
        {
            try
            {
                return await controllers.DescribeMetadataQuorumAsync(limit);
            }
            catch (KafkaException e) when (!e.IsRetriable)
            {
                isRefused = true;
                throw;
            }
        }
    }

    public Health Continue(Health before) =>
        (Level, Sentence) == (before.Level, before.Sentence) ? this with { Since = before.Since } : this;

    private static string Describe(PartitionHealth partitions, StorageHealth storage) =>
        partitions is { Offline: [], UnderReplicated: [] } && storage.Problems.Count > 0
            ? $"but {NameTrouble(storage.Problems[0])} attention"
            : $"and {Describe(partitions)}";

    private static string NameTrouble(StorageProblem worst) =>
        worst.Kind.StartsWith("dead-letters", StringComparison.Ordinal) ? "dead letters need" : "the storage needs";

    private static string Describe(PartitionHealth partitions) => (partitions.Offline.Length, partitions.UnderReplicated.Length) switch
    {
        (0, 0) => "all partitions are in sync",
        (0, 1) => "1 partition is under-replicated",
        (0, int count) => $"{count} partitions are under-replicated",
        (1, _) => "1 partition has no leader",
        (int count, _) => $"{count} partitions have no leader",
    };
}
