using Sluice.Streams.State;
using Sluice.Streams.Tasks;

namespace Sluice.Streams.Runtime;

/// <summary>A task from one start to the next. All that it has not committed goes with this object.</summary>
internal sealed class TaskRun
{
    /// <summary>The name under which <see cref="NextTime"/> is committed.</summary>
    public const string NextTimeMark = "/next";

    private readonly StreamsContext _context;
    private readonly TaskCore _core;
    private readonly UpstreamBarrier _barrier;
    private readonly Dictionary<string, long> _lastWritten = []; // by changelog
    private long _committedNextTime = -1;
    private bool _hasWorked; // since the last commit

    public TaskRun(StreamsContext context, RawConsumer consumer, StreamTask task, TaskStart start)
    {
        (_context, Owner) = (context, task);
        Output = new TaskOutput(context, consumer, task);
        task.State.CheckSizesWith((changelog, bytes) => Output.ThrowIfTooLarge(changelog, bytes));
        _core = new TaskCore(task.Part, task.State, Output, context.Services, context.Time);
        Failures = new FailedUnits(context, task, _core, Output);
        Feeds =
        [
            .. from offset in start.Offsets
               join input in _core.Inputs on offset.Topic equals input.Topic
               select new InputFeed(consumer, input, offset, isInternal: !context.Topology.InputTopics.Contains(input.Topic)),
        ];
        Output.Tally.Counts[Counter.OutOfRange] = start.Deleted;
        _barrier = new UpstreamBarrier(context, Feeds);
        IsPaced = Pacer.IsNeeded(context, task.Part);
        _hasWorked = !start.IsCommitted;
    }

    public StreamTask Owner { get; }

    public InputFeed[] Feeds { get; }

    public TaskOutput Output { get; }

    public FailedUnits Failures { get; }

    /// <summary>True if a <see cref="Pacer"/> says when its records have their turn.</summary>
    public bool IsPaced { get; }

    /// <summary>The time of the last record that its pacer has seen at the front, or -1. Other instances keep pace with it.</summary>
    public long NextTime { get; set; } = -1;

    /// <summary>The first <see cref="NextTime"/> since the last commit, or null.</summary>
    public long? FirstUncommittedTime { get; set; }

    /// <summary>True while it waits for the tasks before a repartition.</summary>
    public bool AwaitsUpstream => _barrier.IsWaiting;

    public bool NeedsCommit => HasMoved || NextTime != _committedNextTime;

    private bool HasMoved => _hasWorked || Array.Exists(Feeds, static feed => feed.Input.NextOffset != feed.Committed);

    /// <summary>True if records wait, for example until another input is known to be at its end.</summary>
    public bool HasRecords => Array.Exists(Feeds, static feed => feed.Input.Count > 0);

    public bool IsAtEnd => _core.Failure is null && Array.TrueForAll(Feeds, static feed => feed.Input is { Count: 0, HasLag: false });

    /// <summary>Works for one time slice. Returns false if there was nothing to do.</summary>
    public async ValueTask<bool> WorkAsync(CancellationToken cancellationToken)
    {
        foreach (InputFeed feed in Feeds) feed.Refresh();
        _barrier.Apply(cancellationToken);
        Output.BeginSlice();
        bool hasWorked = false;
        do
        {
            if (IsPaced && FindNextTime() is not null) break;
            hasWorked |= await _core.RunAsync(IsPaced && HasRecords ? 1 : int.MaxValue, cancellationToken).ConfigureAwait(false) > 0;
            if (_core.Failure is null) break;
            hasWorked |= await Failures.HandleAsync(cancellationToken).ConfigureAwait(false);
        }
        while (_core.Failure is null && !Output.ShouldYield);
        if (hasWorked) OnWorked();
        return hasWorked;
    }

    /// <summary>Runs one unit, and returns 1 if that is done. <see cref="WorkAsync"/> deals with a failure.</summary>
    public ValueTask<int> StepAsync(CancellationToken cancellationToken) => _core.RunAsync(1, cancellationToken);

    public void OnWorked()
    {
        _hasWorked = true;
        if (_core.Failure is null) Failures.OnProgress();
    }

    /// <summary>Returns the time of the record that is next, or null if there is none that could run now.</summary>
    public long? FindNextTime()
    {
        if (_core.Failure is not null) return null;
        long? oldest = null;
        foreach (InputFeed feed in Feeds)
        {
            if (feed.Input is { Count: 0, HasLag: false }) continue;
            if (feed.FindNextTime() is not { } time) return null;
            oldest = Math.Min(oldest ?? time, time);
        }
        return oldest;
    }

    /// <summary>Notes where the broker has put the last of so many records of the open transaction.</summary>
    public void OnChangesWritten(string changelog, int records, long lastOffset)
    {
        CommittedStore store = Owner.State.Stores.First(store => store.Partition.Topic == changelog);
        if (lastOffset + 1 - records < store.Position.Offset)
            throw RuntimeErrors.ChangelogLost(_context.Id, $"{store.Partition}", "was truncated or created again");
        _lastWritten[changelog] = lastOffset;
    }

    /// <summary>
    /// Returns the offsets of all inputs, also if they have not moved. Only with offsets does the group check that this instance still has
    /// the task, and does the next owner wait for the outcome. A timer's transaction needs both.
    /// </summary>
    public TopicPartitionOffset[] GetOffsets()
    {
        foreach (CommittedStore store in Owner.State.Stores)
        {
            string changelog = store.Partition.Topic;
            _core.SetMark(changelog, _lastWritten.TryGetValue(changelog, out long last) ? last + 1 : store.Position.Offset);
        }
        if (IsPaced) _core.SetMark(NextTimeMark, NextTime);
        return Array.ConvertAll(Feeds, feed =>
            new TopicPartitionOffset(feed.Id.Topic, feed.Id.Partition, feed.Input.NextOffset, Metadata: _core.GetMetadata(feed.Input)));
    }

    public void OnCommitted()
    {
        bool hasMoved = HasMoved; // A task whose results are refused can still commit its next time.
        (_hasWorked, _committedNextTime, FirstUncommittedTime) = (false, NextTime, null);
        foreach (InputFeed feed in Feeds) feed.Committed = feed.Input.NextOffset;
        Output.OnCommitted();
        Owner.State.Commit(changelog => _lastWritten[changelog.Topic]);
        Owner.State.Maintain();
        if (hasMoved) Owner.OnProgress();
    }
}
