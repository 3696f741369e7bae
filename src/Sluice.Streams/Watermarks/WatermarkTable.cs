using Sluice.Streams.Topologies;

namespace Sluice.Streams.Watermarks;

/// <summary>Turns polls of the group into the watermarks of repartition topics. It does no I/O.</summary>
/// <param name="topics">In the order of the flow.</param>
internal sealed class WatermarkTable(IReadOnlyList<RepartitionTopic> topics, TimeSpan? clockDelay)
{
    /// <summary>Older times are history. Its producer can be hours of event time ahead in one partition, if only for a moment.</summary>
    private const long HistoryAgeMs = TimeSpan.MillisecondsPerMinute;

    /// <summary>The length of that moment.</summary>
    private static readonly TimeSpan ProducerSkew = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, TopicWriters> _topics =
        topics.ToDictionary(static topic => topic.Name, static topic => new TopicWriters(topic.Name));

    private readonly Dictionary<TopicPartition, long> _ends = [];
    private readonly Queue<(TimeSpan At, Moment Moment)> _recent = [];
    private Moment _aged = Moment.Never; // the last one before the recent ones
    private TimeSpan? _inputGrewAt;

    public IReadOnlyDictionary<string, TopicWriters> Topics => _topics;

    /// <summary>True if a later poll can give higher watermarks although nobody commits.</summary>
    public bool IsProvisional { get; private set; }

    public static IEnumerable<TopicPartition> ListWriters(RepartitionTopic topic, IReadOnlyDictionary<string, int> counts) =>
        from name in topic.Upstream from number in Enumerable.Range(0, counts[name]) select new TopicPartition(name, number);

    /// <summary>Returns true if anything has moved since the last poll.</summary>
    public bool Apply(GroupPoll poll, IReadOnlyDictionary<string, int> counts)
    {
        bool hasMoved = ReadEnds(poll);
        foreach (RepartitionTopic topic in topics) hasMoved |= _topics[topic.Name].ReadReports(ListWriters(topic, counts), poll);

        IsProvisional = false;
        var fastest = _topics.ToDictionary(static pair => pair.Key, pair => FindFastest(pair.Value, poll));
        Moment now = DelayHistory(poll, new Moment(poll.Number, fastest));
        foreach (RepartitionTopic topic in topics) _topics[topic.Name].Advance(poll, now, _topics);
        return hasMoved;
    }

    private bool ReadEnds(GroupPoll poll)
    {
        bool hasMoved = false;
        foreach ((TopicPartition id, long end) in poll.Ends)
        {
            bool hasGrown = _ends.GetValueOrDefault(id, end) != end;
            if (hasGrown && !_topics.ContainsKey(id.Topic)) _inputGrewAt = poll.At;
            hasMoved |= hasGrown;
            _ends[id] = end;
        }
        return hasMoved;
    }

    private Watermark FindFastest(TopicWriters writers, GroupPoll poll)
    {
        // After a reset of their offsets, the writers no longer know what they have written.
        long release = poll.Read.GetValueOrDefault(writers.Topic, -1);
        long close = WatermarkRule.FollowClock(poll.ClockMs, clockDelay);
        foreach (WriterReport report in writers.Reports)
        {
            long trusted = WatermarkRule.Distrust(report.Progress, poll.ClockMs);
            IsProvisional |= trusted != report.Progress;
            (release, close) = (Math.Max(release, report.Written), Math.Max(close, trusted));
        }
        return new Watermark(release, close, poll.Number, poll.ClockMs);
    }

    /// <summary>While a history is being written, a partition at its end is only as far as the others were a moment ago.</summary>
    private Moment DelayHistory(GroupPoll poll, Moment now)
    {
        _recent.Enqueue((poll.At, now));
        while (poll.At - _recent.Peek().At >= ProducerSkew) _aged = _recent.Dequeue().Moment;
        bool isBeingWritten = poll.At - _inputGrewAt < ProducerSkew;
        if (poll.IsHurried || !isBeingWritten) return now;

        IsProvisional = true;
        return now with { Fastest = now.Fastest.ToDictionary(static pair => pair.Key, pair => Delay(pair.Value, _aged[pair.Key])) };

        Watermark Delay(Watermark fastest, Watermark aged) =>
            fastest.Close < poll.ClockMs - HistoryAgeMs ? fastest with { Release = aged.Release, Close = aged.Close } : fastest;
    }
}
