using Sluice.Inspection;

namespace Sluice.WebConsole.Watching;

/// <summary>Reads groups, many in each request, and finds out how far they are behind.</summary>
internal sealed class GroupReader(Reading reading, ClusterSnapshot before, EndOffsetHistory ends)
{
    private const int GroupsPerRequest = 100;
    private const int ShareGroupsAtOnce = 16;
    private const int FewestLookups = 8;
    private const int MostLookups = 100;

    public async Task<Dictionary<string, WatchedGroup>> ReadAllAsync()
    {
        // The list needs all brokers. Without it, the known groups stay, but without figures.
        IReadOnlyList<GroupListing>? listed = await reading.TryAsync("the groups", reading.Admin.ListGroupsAsync);
        return listed is null && !reading.LacksMemory
            ? before.Groups.ToDictionary(static one => one.Key, static one => new WatchedGroup(one.Value.Listing, null, []))
            : await ReadAsync(listed ?? []);
    }

    public async Task<Dictionary<string, WatchedGroup>> ReadAsync(IReadOnlyList<GroupListing> listed)
    {
        Dictionary<string, WatchedGroup> groups = listed.ToDictionary(
            static one => one.Id, static one => new WatchedGroup(one, one.State == GroupState.Empty ? 0 : null, []));
        foreach (GroupListing[] portion in listed.Chunk(GroupsPerRequest))
        {
            IEnumerable<string> committing = from one in portion where one.Kind != GroupKind.Share select one.Id;
            IEnumerable<string> active = from one in portion where one.State != GroupState.Empty select one.Id;
            bool responds = await reading.TryEachAsync(
                "the offsets of all groups",
                limit => reading.Admin.ListOffsetsOfGroupsAsync(committing, limit),
                (id, offsets) => groups[id] = WatchedGroup.Create(groups[id].Listing, groups[id].Members, offsets));
            responds = responds && await reading.TryEachAsync(
                "the members of all groups",
                limit => reading.Admin.DescribeGroupsAsync(active, limit),
                (id, found) => groups[id] = groups[id].WithMembers(found.Members));
            if (!responds) break;
        }
        foreach (GroupListing[] portion in listed.Where(static one => one.Kind == GroupKind.Share).Chunk(ShareGroupsAtOnce))
        {
            WatchedGroup?[] found = await Task.WhenAll(portion.Select(one => ReadStartsAsync(groups[one.Id])));
            foreach (WatchedGroup one in found.OfType<WatchedGroup>()) groups[one.Listing.Id] = one;
            if (reading.LacksMemory || Array.TrueForAll(found, static one => one is null)) break;
        }
        return groups;
    }

    /// <summary>
    /// Fills in the lags. The ends must have been read after the committed offsets. The age of a record comes from the history of the ends.
    /// Only records from before that history are fetched, a few each time, and only once while a group stands still.
    /// </summary>
    public async Task MeasureAsync(IReadOnlyCollection<WatchedGroup> groups, TopicReader topics)
    {
        List<(GroupPosition[] Positions, int Index)> unknown = [];
        foreach (WatchedGroup group in groups)
        {
            WatchedGroup? earlier = before.Groups.GetValueOrDefault(group.Listing.Id);
            group.Uncommitted = Array.FindAll(group.Uncommitted, partition => LagSum.MayHideLag(topics.GetContents(partition).End));
            for (int i = 0; i < group.Positions.Length; i++)
            {
                if (!TryMeasure(ref group.Positions[i], earlier, topics)) unknown.Add((group.Positions, i));
            }
        }

        // The order is random so that records that cannot be read do not keep the others from their turn.
        int lookups = Math.Clamp(groups.Count / 10, FewestLookups, MostLookups);
        foreach ((GroupPosition[] positions, int index) in unknown.Shuffle().Take(lookups))
        {
            if (!await FetchOldestAsync(positions, index, topics)) break;
        }
    }

    private async Task<WatchedGroup?> ReadStartsAsync(WatchedGroup group) =>
        await reading.ReadStartsAsync(group.Listing.Id) is { } offsets ? WatchedGroup.Create(group.Listing, group.Members, offsets) : null;

    private static long FindOldest(GroupPosition position, TopicReader topics) =>
        Math.Max(position.Committed, topics.GetContents(position.Partition).Start ?? 0);

    /// <summary>Returns false if the oldest record must be fetched. Until then, the position keeps the one that was known.</summary>
    private bool TryMeasure(ref GroupPosition position, WatchedGroup? earlier, TopicReader topics)
    {
        if (topics.GetContents(position.Partition).End is not { } end)
        {
            reading.Note("the whole lag", "Partitions whose end is not known are left out.");
            return true;
        }
        position = position with { Lag = position.Lag ?? Math.Max(0, end - position.Committed) };
        long oldest = FindOldest(position, topics);
        if (oldest >= end || position.Lag == 0) return true;
        (long Offset, long Time)? known = earlier?.Find(position.Partition)?.Oldest;
        if (known?.Offset != oldest && ends.Estimate(position.Partition, oldest, (end, reading.Now)) is { } time) known = (oldest, time);
        position = position with { Oldest = known?.Offset <= oldest ? known : null };
        return known?.Offset == oldest;
    }

    private Task<bool> FetchOldestAsync(GroupPosition[] positions, int index, TopicReader topics)
    {
        TopicPartition partition = positions[index].Partition;
        long offset = FindOldest(positions[index], topics);
        return reading.TryEachAsync(
            "the age of all waiting records",
            limit => reading.Admin.DescribeBatchesAsync(
                topics.FindLeader(partition)!.Value, [new(partition.Topic, partition.Partition, offset)], maxBytes: 1, limit),
            (_, found) =>
            {
                if (found.Batches is not [{ Time: { } time }, ..]) return;
                positions[index] = positions[index] with { Oldest = (offset, time.ToUnixTimeMilliseconds()) };
            });
    }
}
