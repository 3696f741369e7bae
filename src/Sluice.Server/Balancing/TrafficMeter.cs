using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Runtime;

namespace Sluice.Server.Balancing;

/// <summary>
/// What clients have written to each leader here and read from it, as a mean over the last minute. After an election, the old leader's
/// figure falls as the new leader's rises, so the sum over a partition's replicas stays the same, and the next plan has nothing to undo.
/// It only reads counters that exist anyway.
/// </summary>
internal sealed class TrafficMeter(PublishedView view)
{
    private const int SampleMs = 10_000;
    private const int Samples = 6;

    private readonly Dictionary<Partition, History> _histories = []; // only of partitions that have had traffic
    private readonly long[] _durationsMs = [.. Enumerable.Repeat((long)SampleMs, Samples)];
    private volatile Dictionary<Partition, long> _rates = []; // never changed once it is here
    private Instant _sampledAt;
    private int _slot;

    /// <summary>Measures on this lane from now on. Can be called from any lane.</summary>
    public void Start(Lane lane) => lane.Post(_ =>
    {
        _sampledAt = lane.Now;
        new ActionTimer(Sample, SampleMs).Begin(lane);
    });

    /// <summary>For any lane.</summary>
    public long BytesPerSecondOf(Partition partition) => _rates.GetValueOrDefault(partition);

    /// <summary>Adds the traffic to the replicas of a response that was made from this view. For any lane.</summary>
    public void Describe(DescribeLogDirsResponse response, BrokerView described)
    {
        foreach (DescribeLogDirsResponseTopic topic in response.Results.SelectMany(static directory => directory.Topics))
        {
            HostedTopic? hosted = described.Topics.Find(topic.Name);
            foreach (DescribeLogDirsResponsePartition replica in topic.Partitions)
                replica.BytesPerSecond = !replica.IsFutureKey && hosted?[replica.PartitionIndex] is { } found ? BytesPerSecondOf(found) : 0;
        }
    }

    private void Sample(Lane lane)
    {
        _slot = (_slot + 1) % Samples;
        _durationsMs[_slot] = lane.Now.MsSince(_sampledAt);
        _sampledAt = lane.Now;
        long windowMs = Math.Max(1, _durationsMs.Sum());
        Dictionary<Partition, long> rates = [];
        foreach (HostedTopic topic in view.Current.Topics.Topics)
        {
            for (int i = 0; i < topic.PartitionCount; i++)
            {
                if (topic[i] is not { } partition) continue;
                long bytes = CountRecentBytes(partition);
                if (bytes > 0) rates[partition] = bytes * 1000 / windowMs;
            }
        }
        foreach (Partition partition in _histories.Keys)
            if (partition.IsRetired) _histories.Remove(partition);
        _rates = rates;
    }

    private long CountRecentBytes(Partition partition)
    {
        (long written, long read) = (Volatile.Read(ref partition.Traffic.BytesIn), partition.Traffic.BytesOut);
        if (written + read == 0) return 0;
        if (!_histories.TryGetValue(partition, out History? history)) _histories[partition] = history = new History();

        // Consumers that read from a follower stay there, whoever leads.
        bool hasLed = partition.Leader is not null || written > history.Written;
        history.Bytes[_slot] = hasLed ? written - history.Written + read - history.Read : 0;
        (history.Written, history.Read) = (written, read);
        return history.Bytes.Sum();
    }

    private sealed class History
    {
        public long[] Bytes { get; } = new long[Samples];

        public long Written { get; set; }

        public long Read { get; set; }
    }
}
