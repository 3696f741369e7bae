using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// Keeps a task with several inputs from running ahead of a repartition topic. That has no lag while its records are still upstream, so
/// with a backlog a join would miss its partners. The other inputs wait until all that was upstream when they were read has arrived.
/// </summary>
internal sealed class UpstreamBarrier
{
    /// <summary>The wait ends if the tasks upstream commit nothing for this long.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly StreamsContext _context;
    private readonly InputFeed[] _feeds;
    private readonly InputFeed[] _guarded;
    private readonly RepartitionTopic[] _stages;
    private long[] _covered = []; // the ends of the feeds when the round began
    private Task<Dictionary<TopicPartition, long>>? _round; // gives the ends up to which the guarded feeds must be read

    public UpstreamBarrier(StreamsContext context, InputFeed[] feeds)
    {
        (_context, _feeds) = (context, feeds);

        // A task that feeds its own input would wait for itself.
        string[] own = Array.ConvertAll(feeds, static feed => feed.Id.Topic);
        _guarded = Array.FindAll(feeds, feed =>
            feed.IsInternal && feeds.Length > 1 && !FindStages([feed]).Any(stage => stage.Upstream.Overlaps(own)));
        _stages = FindStages(_guarded);
    }

    /// <summary>Marks the repartition topics as lagging for which records may be on their way. Call it after the feeds' refresh.</summary>
    public void Apply(CancellationToken cancellationToken)
    {
        if (_guarded.Length == 0 || Array.TrueForAll(_feeds, static feed => feed.Input.Count == 0)) return;
        if (_round is { IsCompleted: true } && !CoversWaitingRecords()) _round = null;
        if (_round is null && Array.Exists(_guarded, static feed => feed.Input is { Count: 0, HasLag: false }))
        {
            _covered = Array.ConvertAll(_feeds, static feed => feed.Input.NextOffset + Math.Max(feed.Lag ?? 0, feed.Input.Count));
            _round = WaitForUpstreamAsync(cancellationToken);
        }
        Dictionary<TopicPartition, long>? ends = _round is { IsCompleted: true } ? _round.GetAwaiter().GetResult() : null;
        foreach (InputFeed feed in _guarded) feed.Input.HasLag |= ends is null || feed.Input.NextOffset < ends.GetValueOrDefault(feed.Id);
    }

    private bool CoversWaitingRecords() => _feeds.Where((feed, i) => feed.Input.Count > 0 && feed.Input.NextOffset < _covered[i]).Any();

    /// <summary>Returns the repartition topics through which records reach some feeds, in the order of the flow.</summary>
    private RepartitionTopic[] FindStages(InputFeed[] feeds)
    {
        HashSet<string> needed = [.. feeds.Select(static feed => feed.Id.Topic)];
        foreach (RepartitionTopic topic in _context.Topology.RepartitionTopics.Reverse())
        {
            if (needed.Contains(topic.Name)) needed.UnionWith(topic.Upstream);
        }
        return [.. _context.Topology.RepartitionTopics.Where(topic => needed.Contains(topic.Name))];
    }

    private async Task<Dictionary<TopicPartition, long>> WaitForUpstreamAsync(CancellationToken cancellationToken)
    {
        try
        {
            foreach (RepartitionTopic stage in _stages) await WaitForCommitsAsync(stage, cancellationToken).ConfigureAwait(false);
            return await TaskStart.ListAsync(_context, _guarded.Select(static feed => feed.Id), OffsetSpec.Latest, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is KafkaException or TimeoutException)
        {
            _context.OnTrouble($"wait for the records that are on their way to {_guarded[0].Id}", failure);
            return [];
        }
    }

    /// <summary>It asks the group, because the tasks upstream can be on any instance.</summary>
    private async Task WaitForCommitsAsync(RepartitionTopic stage, CancellationToken cancellationToken)
    {
        IEnumerable<TopicPartition> upstream =
            from topic in stage.Upstream
            from number in Enumerable.Range(0, _context.PartitionCounts[topic])
            select new TopicPartition(topic, number);
        var ends = await TaskStart.ListAsync(_context, upstream, OffsetSpec.Latest, cancellationToken).ConfigureAwait(false);
        (long left, TimeSpan movedAt) = (long.MaxValue, _context.Now);
        while (left > 0)
        {
            await Task.Delay(PollInterval, _context.Time, cancellationToken).ConfigureAwait(false);
            var committed = await _context.Client.Admin.ListGroupOffsetsAsync(_context.Id, ends.Keys, cancellationToken)
                .ConfigureAwait(false);
            long leftNow = ends.Values.Sum() - committed.Sum(offset => Math.Min(offset.Offset.Value, ends[offset.TopicPartition]));
            if (leftNow < left) (left, movedAt) = (leftNow, _context.Now);
            if (_context.Now - movedAt > Patience)
                throw new TimeoutException($"The tasks that write {stage.Name} make no progress. The other inputs go on without them.");
        }
    }
}
