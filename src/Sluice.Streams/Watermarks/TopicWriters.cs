namespace Sluice.Streams.Watermarks;

/// <summary>Follows the writers of one repartition topic from poll to poll.</summary>
internal sealed class TopicWriters(string topic)
{
    private readonly Dictionary<TopicPartition, Tracked> _tracked = [];
    private Tracked? _slowest;
    private TimeSpan _movedAt;

    public string Topic => topic;

    /// <summary>Empty before the first poll. It is only ever replaced, so tasks on other threads may read it.</summary>
    public Writer[] Writers { get; private set; } = [];

    public Watermark Watermark { get; private set; } = Watermark.None;

    /// <summary>The last moment whose records all writers have committed.</summary>
    public Moment Done { get; private set; } = Moment.Never;

    /// <summary>The partition with lag that is furthest behind in time, or null.</summary>
    public Holder? Holder { get; private set; }

    public IEnumerable<WriterReport> Reports => _tracked.Values.Select(static writer => writer.Report);

    /// <summary>Takes what the writers have committed. Returns true if any has moved.</summary>
    public bool ReadReports(IEnumerable<TopicPartition> partitions, GroupPoll poll)
    {
        bool hasMoved = false;
        foreach (TopicPartition id in partitions)
        {
            if (!_tracked.TryGetValue(id, out Tracked? writer)) _tracked[id] = writer = new Tracked(id);
            if (!poll.Committed.TryGetValue(id, out TopicPartitionOffset committed)) continue;
            WriterReport report = committed.Metadata == writer.Metadata ? writer.Report : WriterReport.Read(committed.Metadata, topic);
            writer.Metadata = committed.Metadata;
            if (committed.Offset.Value == writer.Offset && report == writer.Report) continue;
            (writer.Offset, writer.Report, writer.IsGivenUp, hasMoved) = (committed.Offset.Value, report, false, true);
            if (writer == _slowest) _movedAt = poll.At;
        }
        return hasMoved;
    }

    /// <summary>Finds the watermark.</summary>
    /// <param name="earlier">The repartition topics. Those before this one have seen the poll.</param>
    public void Advance(GroupPoll poll, Moment now, IReadOnlyDictionary<string, TopicWriters> earlier)
    {
        foreach (Tracked writer in _tracked.Values)
        {
            TopicWriters? input = earlier.GetValueOrDefault(writer.Id.Topic);
            if (poll.Ends.TryGetValue(writer.Id, out long end))
                writer.Pursue(new Goal(end, input?.Watermark.Close ?? -1, input?.Done ?? now));
            if (writer.IsGivenUp) writer.Done = now;
            writer.IsBehind = writer.Done.Poll < now.Poll && (input is null || input.Done.Poll > writer.Done.Poll);
        }
        Writers = [.. _tracked.Values.Select(writer => new Writer(writer.Id, writer.Report, writer.Done[topic], writer.IsGivenUp))];
        Watermark = WatermarkRule.Combine(Writers);

        // Delayed results have yet to pass the later repartitions too, whose writers look idle meanwhile.
        long delayed = Writers.Min(static writer => writer.IsGivenUp ? WriterReport.Nothing : writer.Report.Delayed);
        Done = _tracked.Values.MinBy(static writer => writer.Done.Poll)!.Done.LimitTo(delayed);

        // Faster writers can stand still too, because they wait for this one.
        Tracked? slowest = _tracked.Values.Where(static writer => writer.IsBehind).MinBy(static writer => writer.Report.Time);
        bool holdsOthers = poll.IsAwaited || now[topic].Close > Watermark.Close;
        if (slowest != _slowest || !holdsOthers) (_slowest, _movedAt) = (slowest, poll.At);
        Holder = slowest is null ? null : new Holder(slowest.Id, slowest.Report.Time, poll.At - _movedAt);
    }

    /// <summary>Goes on without <see cref="Holder"/> until it moves.</summary>
    public void GiveUp() => _slowest!.IsGivenUp = true;

    /// <summary>Makes the next poll begin a new wait.</summary>
    public void ForgetStall() => _slowest = null;

    private sealed record Goal(long End, long Watermark, Moment Moment);

    private sealed class Tracked(TopicPartition id)
    {
        private Goal? _goal;

        public TopicPartition Id => id;

        public long Offset { get; set; }

        public string? Metadata { get; set; }

        public WriterReport Report { get; set; } = WriterReport.None;

        public Moment Done { get; set; } = Moment.Never;

        /// <summary>True if it has lag for which no earlier task is to blame.</summary>
        public bool IsBehind { get; set; }

        public bool IsGivenUp { get; set; }

        /// <summary>An older goal stays until it is reached. With only the newest, steady traffic would never be done.</summary>
        public void Pursue(Goal newest)
        {
            if (HasReached(newest)) (Done, _goal) = (newest.Moment, null);
            else if (_goal is null) _goal = newest;
            else if (HasReached(_goal)) (Done, _goal) = (_goal.Moment, newest);
        }

        private bool HasReached(Goal goal) => WatermarkRule.HasReached(Offset, Report, goal.End, goal.Watermark);
    }
}
