namespace Sluice.Streams.Topologies;

/// <summary>What an application reads, keeps and writes.</summary>
internal sealed class Topology
{
    public required string ApplicationId { get; init; }

    public required IReadOnlyList<Subtopology> Subtopologies { get; init; }

    /// <summary>The topics that are read, without the repartition topics.</summary>
    public required IReadOnlyList<string> InputTopics { get; init; }

    /// <summary>The topics that are written, without the internal ones.</summary>
    public required IReadOnlyList<string> OutputTopics { get; init; }

    /// <summary>Each comes after those upstream of it.</summary>
    public required IReadOnlyList<RepartitionTopic> RepartitionTopics { get; init; }

    /// <summary>Disjoint sets of topics whose keys meet in a store or a join.</summary>
    public required IReadOnlyList<IReadOnlySet<string>> CopartitionGroups { get; init; }

    /// <summary>The topics that reach each join.</summary>
    public required IReadOnlyList<IReadOnlySet<string>> JoinedTopics { get; init; }

    public required IReadOnlyList<DerivedStore> DerivedStores { get; init; }

    /// <summary>For each internal topic or output that can't hold its keys or values, the reason and the remedy.</summary>
    public required IReadOnlyDictionary<string, string> TypeProblems { get; init; }

    /// <summary>The windows of each store that has some.</summary>
    public required IReadOnlyDictionary<string, TimeWindows> Windows { get; init; }

    /// <summary>For each store that can be queried, its two <see cref="ISerde{T}"/>.</summary>
    public required IReadOnlyDictionary<string, (object Keys, object Values)> StoreSerdes { get; init; }

    /// <summary>For each global table that a join reads, what waits until it is loaded. No task may run before that.</summary>
    public required IReadOnlyList<Func<CancellationToken, Task>> GlobalTables { get; init; }

    public string DroppedRecordsTopic => field ??= NameDroppedRecordsTopic(ApplicationId);

    public static string NameDroppedRecordsTopic(string application) => $"{application}-dropped-records";

    public Step FindStep(string store) =>
        Subtopologies.SelectMany(static part => part.Steps).First(step => step.Stores.Exists(one => one.Name == store));

    /// <summary>Returns the topics, and those whose records reach them through repartitions.</summary>
    public HashSet<string> AddUpstream(IEnumerable<string> topics)
    {
        HashSet<string> all = [.. topics];
        foreach (RepartitionTopic topic in RepartitionTopics.Reverse())
        {
            if (all.Contains(topic.Name)) all.UnionWith(topic.Upstream);
        }
        return all;
    }

    /// <summary>Returns the inputs and repartition topics whose records reach a store or a join with one.</summary>
    public HashSet<string> FindStateSources() =>
        AddUpstream(from part in Subtopologies from source in part.Sources where source.IsKeyed select source.Name);

    /// <summary>Returns the numbers of partitions of all input and repartition topics.</summary>
    /// <param name="existing">The number for each of <see cref="InputTopics"/>, and for the repartition topics that exist.</param>
    /// <exception cref="InvalidOperationException">Topics that must be co-partitioned are not.</exception>
    public Dictionary<string, int> CountPartitions(IReadOnlyDictionary<string, int> existing)
    {
        Dictionary<string, int> counts = InputTopics.ToDictionary(topic => topic, topic => existing[topic]);
        foreach (RepartitionTopic topic in RepartitionTopics)
        {
            if (topic.Partitions is { } partitions) counts[topic.Name] = partitions;
        }
        foreach (IReadOnlySet<string> group in CopartitionGroups) SpreadFixedCount(group, counts);

        // A repartition topic keeps its number when its input grows, so that no key moves. New topics that it meets get the same.
        foreach (RepartitionTopic topic in RepartitionTopics.Where(topic => existing.ContainsKey(topic.Name)))
        {
            IEnumerable<string>? group = CopartitionGroups.FirstOrDefault(one => one.Contains(topic.Name));
            foreach (string name in group ?? [topic.Name]) counts.TryAdd(name, existing[topic.Name]);
        }
        foreach (RepartitionTopic topic in RepartitionTopics) counts.TryAdd(topic.Name, topic.Upstream.Max(name => counts[name]));

        // Only groups that consist of repartition topics can still differ.
        foreach (IReadOnlySet<string> group in CopartitionGroups)
        {
            int most = group.Max(topic => counts[topic]);
            foreach (string topic in group) counts[topic] = most;
        }
        return counts;
    }

    private void SpreadFixedCount(IReadOnlySet<string> group, Dictionary<string, int> counts)
    {
        string[] known = [.. group.Where(counts.ContainsKey).Order(StringComparer.Ordinal)];
        if (known.Length == 0) return;
        int count = counts[known[0]];
        if (known.Any(topic => counts[topic] != count))
        {
            throw new InvalidOperationException(
                $"The application {ApplicationId} combines topics by key that have different numbers of partitions: "
                + string.Join(", ", known.Select(topic => $"{topic} has {counts[topic]}"))
                + ". Equal keys would not meet. Call Repartition(\"name\") on one of the streams before the join or after the merge, "
                + "or use topics with equal numbers of partitions. For a table, that is From(topic).Repartition(name).ToTable(name).");
        }
        foreach (string topic in group) counts[topic] = count;
    }
}
