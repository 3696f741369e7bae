using Sluice.Streams.Tasks;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// Tells a <see cref="Pacer"/> whether a record must wait for the tasks that this instance doesn't have. Each of them must be near enough
/// in time, or be done with all that its partitions had after the record was written. Tasks commit the times of their next records, so the
/// oldest record of the group can always go.
/// </summary>
internal sealed class RemoteTasks(StreamsContext context, Subtopology part, ClosingTimes[] downstream)
{
    /// <summary>The group is asked this much event time before the answer is needed, so that live traffic doesn't wait for it.</summary>
    private const long LookAheadMs = 2000;

    /// <summary>
    /// The instance of a blocked task must give it up first, so that its healthy tasks catch up before the others go on. These must in turn
    /// go on before that instance's wait for them ends.
    /// </summary>
    private const double TimeoutFactor = 1.5;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly Dictionary<TopicPartition, Peer> _peers = [];
    private StreamTask[] _local = [];
    private Snapshot? _snapshot;
    private Task<Answer?>? _poll;
    private TimeSpan _polledAt = -PollInterval;
    private long _horizon;
    private long _coveredHorizon; // for records that are older than the snapshot
    private bool _hasGivenUp;

    /// <summary>Since when a record has waited without a move of the partition that is furthest behind, or null.</summary>
    public TimeSpan? StalledSince { get; set; }

    /// <summary>Takes the group's answer, if one has come. Call it before each time slice.</summary>
    public void Refresh(StreamTask[] tasks)
    {
        if (!ReferenceEquals(tasks, _local)) FindPeers(tasks);
        if (_poll is not { IsCompleted: true } poll) return;
        (_poll, _polledAt) = (null, context.Now);
        if (poll.GetAwaiter().GetResult() is not { } answer) return;

        _snapshot = answer.Snapshot;
        Peer? slowest = _peers.Values.Where(static peer => peer.IsAwaited).MinBy(static peer => peer.Position.NextTime);
        foreach ((TopicPartition id, Peer peer) in _peers)
        {
            if (!answer.Committed.TryGetValue(id, out TopicPartitionOffset committed)) continue;
            (long Offset, long NextTime) position = (committed.Offset.Value, TaskMarks.Find(committed.Metadata, TaskRun.NextTimeMark));
            peer.IsDone = position.Offset >= _snapshot.Ends[id];
            if (peer.IsDone) peer.DoneUpTo = _snapshot.Time;
            if (position != peer.Position && peer == slowest) StalledSince = null;
            if (position != peer.Position || peer.IsDone) peer.IsGivenUp = false;
            peer.Position = position;
            peer.Horizon = downstream.Min(step => step.FindHorizon(Math.Max(position.NextTime, peer.DoneUpTo)));
        }
        FindHorizons();
    }

    /// <summary>Returns true if the next record of a task, which is the oldest of this instance, may go now.</summary>
    public bool Admit(TaskRun run, CancellationToken cancellationToken)
    {
        long time = run.NextTime;
        if (time + LookAheadMs > _horizon || _hasGivenUp)
        {
            bool isCovered = IsCovered(run);
            long horizon = isCovered ? _coveredHorizon : _horizon;
            if (time > horizon) Wait(time, isCovered);

            // The longer nothing moves, the less often it asks.
            TimeSpan pause = time > horizon && StalledSince is { } since ? (_polledAt - since) / 8 : PollInterval;
            bool needsNews = time + LookAheadMs > horizon || _hasGivenUp;
            if (_poll is null && needsNews && context.Now - _polledAt >= (pause < PollInterval ? pause : PollInterval))
                _poll = PollAsync(isCovered ? _snapshot : null, time, cancellationToken);
            if (time > horizon) return false;
        }
        StalledSince = null;
        return true;
    }

    private void FindPeers(StreamTask[] tasks)
    {
        (_local, _snapshot, StalledSince) = (tasks, null, null);
        foreach (SourceTopic source in part.Sources)
        {
            for (int number = 0; number < context.PartitionCounts[source.Name]; number++) _peers.TryAdd(new(source.Name, number), new());
        }
        foreach (TopicPartition id in tasks.SelectMany(static task => task.Inputs)) _peers.Remove(id);
        FindHorizons();
    }

    private void FindHorizons()
    {
        _horizon = _coveredHorizon = long.MaxValue;
        _hasGivenUp = _peers.Values.Any(static peer => peer.IsGivenUp);
        foreach (Peer peer in _peers.Values)
        {
            _horizon = Math.Min(_horizon, peer.FindLimit(isCovered: false));
            _coveredHorizon = Math.Min(_coveredHorizon, peer.FindLimit(isCovered: true));
        }
    }

    private bool IsCovered(TaskRun run)
    {
        foreach (InputFeed feed in run.Feeds)
        {
            if (feed.Input.HeadTime == run.NextTime) return feed.Input.Head.Offset < _snapshot?.LocalEnds.GetValueOrDefault(feed.Id);
        }
        return false;
    }

    /// <summary>All awaited partitions share one timeout, because one that stands still may itself be waiting for another.</summary>
    private void Wait(long time, bool isCovered)
    {
        StalledSince ??= context.Now;
        foreach (Peer peer in _peers.Values) peer.IsAwaited = time > peer.FindLimit(isCovered);
        if (context.Now - StalledSince < context.Options.PaceTimeout * TimeoutFactor) return;
        context.OnPaceTimeout(from peer in _peers where peer.Value.IsAwaited select peer.Key);
        foreach (Peer peer in _peers.Values) peer.IsGivenUp |= peer.IsAwaited;
        FindHorizons();
    }

    /// <summary>A snapshot is kept while it covers the record. With new ends each time, steady traffic would never be done.</summary>
    private async Task<Answer?> PollAsync(Snapshot? snapshot, long time, CancellationToken cancellationToken)
    {
        try
        {
            snapshot ??= new Snapshot(
                time,
                _local.SelectMany(static task => task.Run?.Feeds ?? []).ToDictionary(static feed => feed.Id, static feed => feed.End),
                await GroupProgress.ListEndsAsync(context, part.Sources.Select(static source => source.Name), cancellationToken)
                    .ConfigureAwait(false));
            var committed = await GroupProgress.ListCommittedAsync(context, snapshot.Ends.Keys, cancellationToken).ConfigureAwait(false);
            return new Answer(snapshot, committed);
        }
        catch (KafkaException failure)
        {
            context.OnTrouble($"find out how far other instances have read {part.Name}", failure);
            await Task.Delay(TimeSpan.FromSeconds(1), context.Time, cancellationToken).ConfigureAwait(false);
            return null;
        }
    }

    /// <summary>The record with this time, and all before the local ends, were written before the ends were listed.</summary>
    private sealed record Snapshot(long Time, Dictionary<TopicPartition, long> LocalEnds, Dictionary<TopicPartition, long> Ends);

    private sealed record Answer(Snapshot Snapshot, Dictionary<TopicPartition, TopicPartitionOffset> Committed);

    /// <summary>What is known of a partition that another instance reads, or none.</summary>
    private sealed class Peer
    {
        public (long Offset, long NextTime) Position { get; set; }

        /// <summary>True if it has committed all that it had in the snapshot.</summary>
        public bool IsDone { get; set; }

        /// <summary>The time of the last snapshot with which it was done. What it gets in order afterwards is not older.</summary>
        public long DoneUpTo { get; set; }

        public long Horizon { get; set; } = -1;

        public bool IsAwaited { get; set; }

        /// <summary>True from a timeout until it moves.</summary>
        public bool IsGivenUp { get; set; }

        public long FindLimit(bool isCovered) => IsGivenUp || (isCovered && IsDone) ? long.MaxValue : Horizon;
    }
}
