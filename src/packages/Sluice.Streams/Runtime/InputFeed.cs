using Sluice.Base;
using Sluice.Hosting.Listeners;
using Sluice.Streams.Operators;
using Sluice.Streams.State;
using Sluice.Streams.Tasks;
using Sluice.Streams.Watermarks;

namespace Sluice.Streams.Runtime;

/// <summary>Brings the records and watermarks of a partition to its task, and pauses the partition while too many records wait.</summary>
internal sealed class InputFeed
{
    private const int MaxRecords = 4096;
    private const int MaxBytes = 512 << 10;
    private const int MinSortMemoryBytes = 256 << 10;

    private readonly RawConsumer _consumer;
    private readonly WatermarkPolls _polls;
    private readonly string _group;
    private readonly bool _needsSorting;
    private readonly bool _hasBursts;
    private readonly long _capacityBytes;
    private readonly long _sortMemoryBytes;
    private readonly int _slackRecords; // The last record of each writer can exceed its share, however large it is.
    private (long End, PollNumber Poll) _known; // The records before this end were written before this poll began.
    private long _recordBytes; // the average size of the waiting records
    private bool _isPaused;
    private long? _firstOrderHeader; // Records before this offset are not sorted, and keep the order of their offsets.

    public InputFeed(StreamsContext context, RawConsumer consumer, TaskInput input, TopicPartitionOffset start)
    {
        (_consumer, _polls, Input, Id) = (consumer, context.Watermarks, input, start.TopicPartition);
        IsInternal = !context.Topology.InputTopics.Contains(input.Topic);
        _group = context.Id;
        _needsSorting = _polls.Plan.IsSorted(input.Topic);
        _hasBursts = _needsSorting && _polls.Plan.HasBursts(input.Topic, isConcurrent: context.Options.Concurrency > 1);
        _capacityBytes = LeadBudget.FindCapacity(context.PartitionCounts[input.Topic]);
        _sortMemoryBytes = ChooseSortMemory(context);
        _slackRecords = 16 * context.PartitionCounts.Values.Max();
        Committed = start.Offset.Value;
        FedTopics = new FedTopics(context, start);
        input.Resume(Committed, start.Metadata);
        input.HasLag = true;

        // Whatever the topology and the options are now, the records that an earlier owner has taken out of turn must not come again.
        SortCursor cursor = SortCursor.Read(start.Metadata);
        if (cursor.Time.IsKnown) _firstOrderHeader = Committed;
        if (cursor.Time.IsKnown || cursor.Reach > Committed) Sorter = new RecordSorter(Committed, cursor, _sortMemoryBytes);
        consumer.Seek(start);
        consumer.Resume(Id);
    }

    public TopicPartition Id { get; }

    public TaskInput Input { get; }

    /// <summary>True for a repartition topic.</summary>
    public bool IsInternal { get; }

    public long Committed { get; set; }

    public FedTopics FedTopics { get; }

    /// <summary>The offsets that are not processed yet, or null before the first fetch.</summary>
    public long? Lag { get; private set; }

    public InputWatermarks Watermarks { get; } = new();

    /// <summary>Null while records go to the task in the order of their offsets.</summary>
    public RecordSorter? Sorter { get; private set; }

    /// <summary>The time of the oldest record that waits for the watermark, or <see cref="EventTime.EndOfInput"/>.</summary>
    public EventTime OldestHeldTime => Sorter?.OldestTime ?? EventTime.EndOfInput;

    /// <summary>True if clearly more records wait than the writers' <see cref="LeadBudget"/>s allow together.</summary>
    public bool IsOverfull => Sorter is { } sorter && sorter.Count > _slackRecords && sorter.Bytes > 2 * _capacityBytes;

    public bool IsAtEnd => Unprocessed == 0 && !Input.HasLag && Watermarks.Next is null;

    /// <summary>While records wait in the sorter, only their processing moves the offset.</summary>
    public bool HasMoved => (Sorter is null || Unprocessed == 0) && Input.NextOffset != Committed;

    private long Unprocessed => Input.Count + (Sorter?.Count ?? 0);

    private bool Sorts => _needsSorting && _polls.AllKnowWatermarks;

    /// <summary>Returns what to commit for the partition.</summary>
    public (long Offset, SortCursor Cursor) FindPosition()
    {
        (long offset, SortCursor cursor) = Sorter?.FindPosition(Input.Count) ?? (Input.NextOffset, SortCursor.None);
        Check.That(Input.Waiting == 0 || offset <= Input.Head.Offset); // Nothing is committed that is still held.
        return (offset, cursor);
    }

    public void Add(ReadOnlySpan<RawResult> records)
    {
        if (Sorter is null && Sorts && Input.Count == 0) Sorter = new RecordSorter(Input.NextOffset, SortCursor.None, _sortMemoryBytes);
        if (records[^1].Offset.Value >= _known.End) _known = (_consumer.GetProgress(Id)!.Value.End.Value, _polls.NextNumber);
        bool wasRereading = Sorter?.Rereading is not null;
        long waiting = Input.Count;
        long bytes = _recordBytes * waiting;
        foreach (ref readonly RawResult record in records)
        {
            // As in a listener, a dead letter that is replayed has the time of its event again.
            long timestamp = (IsInternal ? null : FailureHeaders.FindOriginalTime(record.Headers)) ?? record.Timestamp.UnixMilliseconds;
            Headers headers = record.Headers;
            if (FailureHeaders.IsReplayForOthers(ref headers, Id.Topic, _group)) continue;
            int headerCount = headers.Count;
            EventTime order = IsInternal ? OrderHeader.Take(ref headers, new(timestamp)) : new(timestamp);
            if (headers.Count < headerCount) _firstOrderHeader ??= record.Offset.Value;
            var input = new InputRecord(record.Offset.Value, timestamp, record.Key, record.Value, headers) { Poll = _known.Poll };
            if (Sorter is null) Input.Add(input);
            else Sorter.Add(input, input.Offset >= _firstOrderHeader ? order : EventTime.None);
            bytes += record.SerializedSize;
        }
        _recordBytes = bytes / (waiting + records.Length);

        // Only the next refresh knows which offset is needed now.
        if (wasRereading && Sorter!.Rereading is null) SetPaused(true);
    }

    /// <summary>Gives the task what the watermark has passed, and tells it whether more records are known to come.</summary>
    public void Refresh()
    {
        PartitionProgress progress = _consumer.GetProgress(Id)!.Value;
        Input.HasLag = !progress.IsAtEnd;
        Sorter?.SkipTo(progress.Position.Value);
        long readUpTo = Sorter?.End ?? progress.Position.Value;

        Watermark before = Watermarks.Current;
        Watermarks.OnRead(readUpTo);
        Check.That(Watermarks.Current.Min(before) == before); // A watermark never moves back.
        if (Sorter is { } sorter) AdvanceSorter(sorter, progress.Position.Value);
        if (!IsInternal || _polls.AllKnowWatermarks) Input.NextWatermark = EventTime.Min(Watermarks.Current.ClosedUpTo, OldestHeldTime);

        // Markers and aborted records count as done. Otherwise, the lag of the group would never reach zero.
        if (Unprocessed == 0) Input.NextOffset = Math.Max(Input.NextOffset, readUpTo);
        long done = Sorter is null ? Input.NextOffset : readUpTo - Unprocessed;
        Lag = progress.End.IsSpecial ? null : Math.Max(0, progress.End.Value - done);
    }

    /// <summary>Pauses the partition when the task has enough records, and resumes it when the task has taken them all.</summary>
    public void Throttle()
    {
        bool hasEnough = Input.Waiting >= MaxRecords || Input.Waiting * _recordBytes >= MaxBytes;
        bool isFull = _isPaused ? Input.Waiting > 0 : hasEnough;

        // Sorting begins and ends only while the task has no record.
        bool waitsToSwitch = Sorts != (Sorter is not null) && Input.Count > 0;
        SetPaused(isFull || waitsToSwitch);
    }

    /// <summary>Behind writers without bursts, up to four capacities and one fetch wait. With a large heap, all of that fits.</summary>
    private long ChooseSortMemory(StreamsContext context)
    {
        int partitions = _polls.Plan.Topics.Sum(topic => context.PartitionCounts[topic.Name]);
        return Math.Clamp(context.SortMemoryBytes / Math.Max(1, partitions), MinSortMemoryBytes, 5 * _capacityBytes);
    }

    private void SetPaused(bool isPaused)
    {
        if (isPaused == _isPaused) return;
        _isPaused = isPaused;
        if (isPaused) _consumer.Pause(Id);
        else _consumer.Resume(Id);
    }

    /// <summary>Releases the records that are due, and moves the consumer to the offset that the sorter needs next.</summary>
    private void AdvanceSorter(RecordSorter sorter, long position)
    {
        if (sorter.Rereading is { } range)
        {
            if (position <= range.LastOffset) return;
            throw new StateException(
                $"{Id} no longer has all the records that it had at the offsets {range.FirstOffset} to {range.LastOffset}. "
                + "The task starts again at its committed offset. Check whether the topic was truncated or compacted.");
        }

        EventTime dueUpTo = Release(sorter);
        long needed = sorter.BeginReread(dueUpTo) ?? sorter.End;
        if (needed != position) _consumer.Seek(new TopicPartitionOffset(Id.Topic, Id.Partition, needed));

        // The task's other inputs must not overtake the records that are being read again.
        if (sorter.Rereading is not null) Input.HasLag = true;
        if (!Sorts && !sorter.IsResuming && Unprocessed == 0) Sorter = null;
    }

    /// <summary>Gives the task the due records that are in memory. Returns the time up to which further records are due.</summary>
    private EventTime Release(RecordSorter sorter)
    {
        EventTime upTo = Sorts ? Watermarks.Current.ReleasedUpTo : EventTime.EndOfInput;
        while (sorter.TryTake(upTo, out InputRecord record)) Input.Add(record);
        if (_hasBursts || !IsOverfull || Watermarks.Next is not { } next) return upTo;

        // A task that starts with a backlog has missed the watermarks in it. But writers without bursts were never further apart than the
        // capacity, so the oldest of more records than that is due. This spares the task reading its backlog twice.
        long bytesToWatermark = (next.End - sorter.End) * (sorter.Bytes / sorter.Count);
        if (bytesToWatermark <= 2 * _capacityBytes) return upTo;
        while (IsOverfull && sorter.TryTake(next.Watermark.ReleasedUpTo, out InputRecord record)) Input.Add(record);
        return IsOverfull ? EventTime.Max(upTo, next.Watermark.ReleasedUpTo) : upTo;
    }
}
