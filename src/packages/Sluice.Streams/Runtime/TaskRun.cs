using Sluice.Base;
using Sluice.Streams.State;
using Sluice.Streams.Tasks;
using Sluice.Streams.Watermarks;

namespace Sluice.Streams.Runtime;

/// <summary>A task from one start to the next. All that it has not committed goes with this object.</summary>
internal sealed class TaskRun
{
    private readonly StreamsContext _context;
    private readonly TaskCore _core;
    private readonly Dictionary<string, long> _lastWritten = []; // by changelog
    private bool _hasWorked; // since the last commit
    private TopicPartitionOffset[] _offsets; // of the last transaction
    private int _readVersion = -1; // The committed offsets name the read partitions of this version.

    public TaskRun(StreamsContext context, RawConsumer consumer, StreamTask task, TaskStart start)
    {
        (_context, Owner) = (context, task);
        Output = new TaskOutput(context, consumer, task);
        task.State.CheckSizesWith((changelog, bytes) => Output.ThrowIfTooLarge(changelog, bytes));
        _core = new TaskCore(task.Part, task.State, Output, context.Services, context.Time);
        if (context.Options.Concurrency > 1 && _core.HasAsyncHandlers) _core.AllowOverlap(context.Slots, CountOpenUnits());
        Failures = new FailedUnits(context, task, _core, Output);
        Feeds =
        [
            .. from offset in start.Offsets
               join input in _core.Inputs on offset.Topic equals input.Topic
               select new InputFeed(context, consumer, input, offset),
        ];
        Check.That(Feeds.Length == start.Offsets.Length);
        Output.Tally.Counts[Counter.OutOfRange] = start.Deleted;
        Watermarks = new TaskWatermarks(context, this, _core, start);

        // Even an idle task must commit that it has accepted a gap, because the next deploy no longer has the option.
        // It must also copy the marks of other inputs, whose offsets may expire.
        bool hasOldMarks = Array.Exists(Feeds, static feed => feed.FedTopics.ClosesGap || feed.FedTopics.LacksInputMarks);
        _hasWorked = !start.IsCommitted || hasOldMarks;
        _offsets = start.Offsets;
        CheckReadMarks();
    }

    public StreamTask Owner { get; }

    public InputFeed[] Feeds { get; }

    public TaskOutput Output { get; }

    public FailedUnits Failures { get; }

    public TaskWatermarks Watermarks { get; }

    public bool NeedsCommit => HasMoved || HasNewMarks;

    private bool HasNewMarks => Watermarks.HasNewReport || _readVersion != _context.ReadPartitions.Version;

    private bool HasMoved => _hasWorked || Array.Exists(Feeds, static feed => feed.HasMoved);

    /// <summary>True if records wait, for example until another input is known to be at its end.</summary>
    public bool HasRecords => Array.Exists(Feeds, static feed => feed.Input.Count > 0);

    public bool HasWaitingRecords => Array.Exists(Feeds, static feed => feed.Input.Waiting > 0);

    /// <inheritdoc cref="TaskCore.Overlap"/>
    public OverlappingUnits? Overlap => _core.Overlap;

    private bool HasUnfinishedUnits => _core.Failure is not null || Overlap is { Order.IsEmpty: false };

    public bool IsAtEnd => !HasUnfinishedUnits && Array.TrueForAll(Feeds, static feed => feed.IsAtEnd);

    /// <summary>Works for one time slice. Returns false if there was nothing to do.</summary>
    public async ValueTask<bool> WorkAsync(CancellationToken cancellationToken)
    {
        // While it drains, the consumer may have given up its partitions.
        if (Overlap is not { IsDraining: true }) Array.ForEach(Feeds, static feed => feed.Refresh());
        Watermarks.BeforeSlice();
        Output.BeginSlice();
        bool hasWorked = false;
        do
        {
            hasWorked |= await _core.RunAsync(int.MaxValue, cancellationToken).ConfigureAwait(false) > 0;
            if (_core.Failure is null || Overlap is { IsDraining: true }) break;
            hasWorked |= await Failures.HandleAsync(cancellationToken).ConfigureAwait(false);
        }
        while (_core.Failure is null && !Output.ShouldYield);
        Watermarks.AfterSlice(isBusy: HasUnfinishedUnits || (hasWorked && Output.ShouldYield));
        _hasWorked |= hasWorked;
        if (hasWorked && (_core.Failure is null || Overlap is not null)) Failures.OnProgress();
        return hasWorked;
    }

    /// <inheritdoc cref="TaskCore.ReleaseMergedUpdates"/>
    public bool ReleaseMergedUpdates() => _core.ReleaseMergedUpdates();

    /// <summary>Notes where the broker has put the last of so many records of the open transaction.</summary>
    public void OnChangesWritten(string changelog, int records, long lastOffset)
    {
        CommittedStore store = Owner.State.Stores.First(store => store.Partition.Topic == changelog);
        if (!store.Position.CanGrowTo(lastOffset + 1, records))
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
            _core.Marks.Set(changelog, _lastWritten.TryGetValue(changelog, out long last) ? last + 1 : store.Position.Offset);
        }
        Func<string, bool> isReadNow = topic => Array.Exists(Feeds, feed => feed.Id.Topic == topic && feed.FindPosition().Offset > 0);
        return _offsets = Array.ConvertAll(Feeds, feed =>
        {
            (long offset, SortCursor cursor) = feed.FindPosition();
            cursor.Write(_core.Marks);
            Watermarks.WriteMarks(feed);
            feed.FedTopics.WriteMarks(_core.Marks, offset);
            _context.ReadPartitions.WriteMarks(_core.Marks, feed.Id, isReadNow);
            string metadata = _core.GetMetadata(feed.Input);
            _context.ReadPartitions.RemoveMarks(_core.Marks, feed.Id);
            return new TopicPartitionOffset(feed.Id.Topic, feed.Id.Partition, offset, Metadata: metadata);
        });
    }

    public void OnCommitted()
    {
        bool hasMoved = HasMoved; // A task whose results are refused can still commit its watermark.
        _hasWorked = false;
        Watermarks.OnCommitted();
        foreach (InputFeed feed in Feeds) feed.Committed = feed.FindPosition().Offset;
        _context.ReadPartitions.Add(_offsets);
        CheckReadMarks();
        Output.OnCommitted();
        Owner.State.Commit(changelog => _lastWritten[changelog.Topic]);
        Owner.State.Maintain();
        if (hasMoved) Owner.OnProgress();
    }

    /// <summary>Even an idle task commits when more partitions have been read, because only its offsets may remain.</summary>
    private void CheckReadMarks()
    {
        int version = _context.ReadPartitions.Version;
        if (version != _readVersion && _context.ReadPartitions.AreUpToDate(_offsets)) _readVersion = version;
    }

    /// <summary>With one open unit, its calls still run beside those of other tasks.</summary>
    private int CountOpenUnits()
    {
        if (OverlapRule.FindObstacle(_context.Topology, Owner.Part) is not { } step)
            return Owner.HasSharedKeys ? 1 : _context.Slots.MaxOpenUnits;
        _context.Log.KeysRunInTurn(Owner.Name, step.Stores[0].Name);
        return 1;
    }
}
