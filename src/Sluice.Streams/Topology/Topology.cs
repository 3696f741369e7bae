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

    /// <summary>For each store of windows with a fixed size, that size.</summary>
    public required IReadOnlyDictionary<string, long> WindowSizesMs { get; init; }

    /// <summary>For each store that can be queried, its two <see cref="ISerde{T}"/>.</summary>
    public required IReadOnlyDictionary<string, (object Keys, object Values)> StoreSerdes { get; init; }

    /// <summary>For each global table that a join reads, what waits until it is loaded. No task may run before that.</summary>
    public required IReadOnlyList<Func<CancellationToken, Task>> GlobalTables { get; init; }

    /// <summary>Returns the numbers of partitions of all input and repartition topics.</summary>
    /// <param name="inputs">The number for each of <see cref="InputTopics"/>.</param>
    /// <exception cref="InvalidOperationException">Topics that must be co-partitioned are not.</exception>
    public Dictionary<string, int> CountPartitions(IReadOnlyDictionary<string, int> inputs)
    {
        Dictionary<string, int> counts = InputTopics.ToDictionary(topic => topic, topic => inputs[topic]);
        foreach (RepartitionTopic topic in RepartitionTopics)
        {
            if (topic.Partitions is { } partitions) counts[topic.Name] = partitions;
        }
        foreach (IReadOnlySet<string> group in CopartitionGroups) SpreadFixedCount(group, counts);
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
