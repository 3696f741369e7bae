using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// Keeps a task with several inputs from running ahead of a repartition topic. That has no lag while its records are still upstream, so
/// with a backlog a join would miss its partners. The other inputs wait until all that was upstream when they were read has arrived.
/// </summary>
internal sealed class UpstreamBarrier
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly StreamsContext _context;
    private readonly InputFeed[] _feeds;
    private readonly InputFeed[] _guarded;
    private readonly RepartitionTopic[] _stages;
    private readonly HashSet<(TopicPartition, long)> _givenUp = []; // not awaited again while they stay at these offsets
    private Task<Dictionary<TopicPartition, long>>? _round; // gives the ends up to which the guarded feeds must be read

    public UpstreamBarrier(StreamsContext context, InputFeed[] feeds)
    {
        (_context, _feeds) = (context, feeds);

        // A task that feeds its own input would wait for itself.
        string[] own = Array.ConvertAll(feeds, static feed => feed.Id.Topic);
        bool waits = feeds.Length > 1 && context.Options.PaceTimeout > TimeSpan.Zero;
        _guarded = Array.FindAll(feeds, feed =>
            waits && feed.IsInternal && !FindStages([feed]).Any(stage => stage.Upstream.Overlaps(own)));
        _stages = FindStages(_guarded);
        foreach (InputFeed feed in feeds) feed.Input.OnCoveredRecordsDone = HoldLaterRecords;
    }

    public bool IsWaiting => _round is { IsCompleted: false };

    /// <summary>Marks the repartition topics as lagging for which records may be on their way. Call it after the feeds' refresh.</summary>
    public void Apply(CancellationToken cancellationToken)
    {
        if (_guarded.Length == 0 || Array.TrueForAll(_feeds, static feed => feed.Input.Count == 0)) return;
        if (_round is { IsCompleted: true } && !CoversWaitingRecords()) _round = null;
        if (_round is null && Array.Exists(_guarded, static feed => feed.Input is { Count: 0, HasLag: false }))
        {
            foreach (InputFeed feed in _feeds) feed.Input.CoveredEnd = feed.End;
            _round = WaitForUpstreamAsync(cancellationToken);
        }
        Dictionary<TopicPartition, long>? ends = _round is { IsCompleted: true } ? _round.GetAwaiter().GetResult() : null;
        foreach (InputFeed feed in _guarded) feed.Input.HasLag |= ends is null || feed.Input.NextOffset < ends.GetValueOrDefault(feed.Id);
    }

    private bool CoversWaitingRecords() => Array.Exists(_feeds, static feed => feed.Input.HasCoveredRecords);

    /// <summary>Records that arrived during a round need a round of their own, although the time slice goes on.</summary>
    private void HoldLaterRecords()
    {
        if (CoversWaitingRecords() || Array.TrueForAll(_feeds, static feed => feed.Input.Count == 0)) return;
        foreach (InputFeed feed in _guarded) feed.Input.HasLag = true;
    }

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
        catch (KafkaException failure)
        {
            _context.OnTrouble($"wait for the records that are on their way to {_guarded[0].Id}", failure);
            return [];
        }
    }

    /// <summary>It asks the group, because the tasks upstream can be on any instance.</summary>
    private async Task WaitForCommitsAsync(RepartitionTopic stage, CancellationToken cancellationToken)
    {
        var ends = await GroupProgress.ListEndsAsync(_context, stage.Upstream, cancellationToken).ConfigureAwait(false);
        (long reached, TimeSpan movedAt) = (0, _context.Now);
        while (true)
        {
            await Task.Delay(PollInterval, _context.Time, cancellationToken).ConfigureAwait(false);
            var committed = await GroupProgress.ListCommittedAsync(_context, ends.Keys, cancellationToken).ConfigureAwait(false);
            TopicPartition[] behind =
            [
                .. ends.Keys.Where(id => committed[id].Offset.Value < ends[id] && !_givenUp.Contains((id, committed[id].Offset.Value))),
            ];
            if (behind.Length == 0) return;
            long reachedNow = ends.Sum(end => Math.Min(end.Value, committed[end.Key].Offset.Value));
            if (reachedNow > reached) (reached, movedAt) = (reachedNow, _context.Now);
            if (_context.Now - movedAt < _context.Options.PaceTimeout) continue;
            _context.OnPaceTimeout(behind);
            _givenUp.UnionWith(behind.Select(id => (id, committed[id].Offset.Value)));
        }
    }
}
