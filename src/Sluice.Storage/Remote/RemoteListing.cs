namespace Sluice.Storage.Remote;

/// <summary>
/// The objects in the folder of a partition, also those that don't belong to this replica's log. Unknown names are left out.
/// </summary>
internal sealed class RemoteListing
{
    /// <param name="entries">The objects.</param>
    /// <param name="before">An earlier listing. Its segments are used again, so that their cached chunks stay.</param>
    public RemoteListing(IReadOnlyList<RemoteEntry> entries, RemoteListing? before)
    {
        Dictionary<SegmentName, RemoteSegment> known = before?.Complete.ToDictionary(static one => one.Name) ?? [];
        RemoteEntry[] sorted = [.. entries.DistinctBy(static one => one.Name).OrderBy(static one => one.Name, StringComparer.Ordinal)];
        HashSet<SegmentName> done = [.. sorted.Select(static one => SegmentName.Parse(one.Name, ObjectNames.Done)).OfType<SegmentName>()];
        foreach ((string key, long bytes) in sorted)
        {
            if (StartMark.Parse(key) is { } mark) Starts.Add(mark);
            if (SegmentName.Parse(key, ObjectNames.Segment) is not { } name) continue;
            if (done.Remove(name) && bytes == name.TotalBytes) Complete.Add(known.GetValueOrDefault(name) ?? new RemoteSegment(name));
            else Incomplete.Add(name);
        }

        Incomplete.AddRange(done);
    }

    /// <summary>The segments that can be read, in the order of their base offsets.</summary>
    public List<RemoteSegment> Complete { get; } = [];

    /// <summary>Uploads and deletions that were interrupted, or are still under way.</summary>
    public List<SegmentName> Incomplete { get; } = [];

    public List<StartMark> Starts { get; } = [];

    /// <summary>The newest leader epoch in which something was written, or −1.</summary>
    public int LatestEpoch => Complete.Select(static one => one.Name).Concat(Incomplete).Select(static one => one.Author)
        .Concat(Starts.Select(static one => one.Author)).Select(static one => one.LeaderEpoch).DefaultIfEmpty(-1).Max();
}
