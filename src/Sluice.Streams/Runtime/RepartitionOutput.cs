using Sluice.Streams.Tasks;
using Sluice.Streams.Topologies;
using Sluice.Streams.Watermarks;

namespace Sluice.Streams.Runtime;

/// <summary>A task as a writer of one repartition topic with watermarks.</summary>
internal sealed class RepartitionOutput
{
    private readonly StreamsContext _context;
    private readonly TopicWriters _writers;
    private readonly ClosingTimes[] _closings;
    private readonly LeadBudget? _budget; // null unless the topic is sorted
    private readonly int _partitions;
    private readonly int _ownPartition;
    private readonly bool[] _hasHeader; // for each partition, in this transaction
    private int _partitionsWithHeader;
    private (Writer[]? Writers, long Poll, long Time) _slowest;
    private Headers? _onlyOrder; // for all records without headers of their own, until a newer one is written

    public RepartitionOutput(StreamsContext context, StreamTask task, RepartitionTopic topic, IEnumerable<TopicPartitionOffset> start)
    {
        (_context, _ownPartition, Topic) = (context, task.Partition, topic.Name);
        _writers = context.Watermarks.Table.Topics[Topic];
        _closings = context.Watermarks.Plan.FindClosings(Topic);
        _partitions = context.PartitionCounts[Topic];
        _hasHeader = new bool[_partitions];
        Sink = task.Part.Steps.First(step => step.Output == Topic);
        Committed = start.Select(offset => WriterReport.Read(offset.Metadata, Topic)).MaxBy(static report => report.Written);
        (Written, Held, Delayed) = (Committed.Written, Committed.Held, Committed.Delayed);
        if (!context.Watermarks.Plan.IsSorted(Topic)) return;

        // An earlier owner may have used up the share.
        long shareBytes = LeadBudget.FindCapacity(_partitions) / topic.Upstream.Max(name => context.PartitionCounts[name]);
        _budget = new LeadBudget(_partitions, shareBytes);
        _budget.Spend(partition: 0, shareBytes, Committed.Time);
    }

    public string Topic { get; }

    public Step Sink { get; }

    public WriterReport Committed { get; private set; }

    public long Written { get; private set; }

    /// <summary>It is read from the stores after each time slice, so that a commit needs none.</summary>
    public long Held { get; set; }

    /// <inheritdoc cref="Held"/>
    public long Delayed { get; set; }

    /// <summary>Counts a record against the task's share. The producer may put all records without a key into one partition.</summary>
    public void Spend(in OutputRecord record, long taskTime)
    {
        if (_budget is null || taskTime <= _slowest.Time) return;
        int partition = FindPartition(record) ?? 0;
        _budget.Spend(partition, RecordSorter.RecordBytes + (long)(record.Key?.Length ?? 0) + (record.Value?.Length ?? 0), taskTime);
    }

    public bool IsTooFarAhead(long time, long poll)
    {
        Writer[] writers = _writers.Writers;
        if (writers != _slowest.Writers || poll != _slowest.Poll)
            _slowest = (writers, poll, writers.Length == 0 ? -1 : FindSlowestOther(writers, poll));
        bool isSpent = _budget?.IsSpent(_slowest.Time) == true;
        if (time <= _slowest.Time) return false;
        if (_context.Watermarks.AllKnowWatermarks) return isSpent;

        // A reader of release 0.4.0 holds nothing back, so a record must not close the windows of the slowest writer.
        foreach (ClosingTimes step in _closings)
        {
            if (time > step.FindHorizon(_slowest.Time)) return true;
        }
        return false;
    }

    /// <summary>Returns the headers with which the task's next record is written.</summary>
    public Headers Stamp(in OutputRecord record)
    {
        if (record.Timestamp > Written) (Written, _onlyOrder) = (record.Timestamp, null);
        if (_budget is null || !_context.Watermarks.AllKnowWatermarks) return record.Headers;
        if (!MayBeFirstInPartition(record) && record.Timestamp == Written) return record.Headers;
        if (record.Headers.Count > 0) return OrderHeader.Add(record.Headers, Written);
        return _onlyOrder ??= OrderHeader.Add(Headers.Empty, Written);
    }

    public void OnCommitted(WriterReport report)
    {
        (Committed, _partitionsWithHeader) = (report, 0);
        Array.Clear(_hasHeader);
    }

    private bool MayBeFirstInPartition(in OutputRecord record)
    {
        if (_partitionsWithHeader == _partitions) return false;
        if (FindPartition(record) is not { } partition) return true;
        if (_hasHeader[partition]) return false;
        _hasHeader[partition] = true;
        _partitionsWithHeader++;
        return true;
    }

    private int? FindPartition(in OutputRecord record) =>
        record.Key is { } key ? _context.FindPartition(key.Span[..^record.WindowBytes], _partitions) : null;

    private long FindSlowestOther(Writer[] writers, long poll)
    {
        Writer[] awaited = Array.FindAll(writers, writer => !_context.Watermarks.Plan.ClosesCycle(writer.Id.Topic));
        return WatermarkRule.FindSlowestOther(awaited, _ownPartition, poll);
    }
}
