using System.Collections.Immutable;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Metadata.Images;
using Sluice.Server.Network;

namespace Sluice.Stepped.Pretended;

/// <summary>
/// Hundreds of brokers without logs, in three zones, for real nodes and for simulated ones. Each has connections of its own, so the real
/// nodes have the work of a large cluster. They share one image of the metadata and two lanes. One thread directs them.
/// <para>They replicate nothing, catch up at once, and use no TLS. They send no audit entries or load reports, download no snapshots, and
/// don't probe one another. While topics are created, a single metadata fetch serves them all.</para>
/// </summary>
internal sealed class PretendedBrokers : ILaneOwner, IDisposable
{
    public const int Zones = 3;
    public const int FirstId = 100;
    public const string Listener = "PLAINTEXT";

    private const int RequestTimeoutMs = 10_000;

    private volatile Exception? _failure;
    private volatile bool _areFetching = true;

    public PretendedBrokers(IScheduler scheduler, PretendedSetup setup)
    {
        Setup = setup;
        QuickLane = scheduler.Create(new LaneSettings("pretended"), this, setup.Transport, OnFault);
        LogLane = scheduler.Create(new LaneSettings("pretended-log"), this, setup.Transport, OnFault);
        Metadata = new SharedMetadata(this);
        Topics = new PretendedTopics(this);
        Answers = new PretendedAnswers(this);
        IsrRequests = new IsrRequests(this);
        LogLane.Post(Metadata.Fire);
        LogLane.Post(IsrRequests.Fire);
    }

    public PretendedSetup Setup { get; }

    /// <summary>For heartbeats, probes and clients, which must not wait while the log is decoded.</summary>
    public Lane QuickLane { get; }

    /// <summary>For fetches of the metadata log, and for requests that follow from it.</summary>
    public Lane LogLane { get; }

    public BufferPool Buffers { get; } = new(keepLargeBytes: 256 << 20);

    public SharedMetadata Metadata { get; }

    public PretendedTopics Topics { get; }

    public PretendedAnswers Answers { get; }

    public IsrRequests IsrRequests { get; }

    public ImmutableArray<PretendedBroker> All { get; private set; } = [];

    public MetadataImage Image => Metadata.Image;

    /// <summary>
    /// While this is false, the log is fetched only once for all. That saves gigabytes while the topics of a test are created.
    /// </summary>
    public bool AreFetching { get => _areFetching; set => _areFetching = value; }

    /// <summary>How often the quick lane has been late for a broker's tick. Only for that lane.</summary>
    public long LateTicks { get; set; }

    public bool AreAllActive => All.All(static broker => broker.IsActive);

    /// <summary>Starts further brokers, until there are so many.</summary>
    public void GrowTo(int count)
    {
        while (All.Length < count)
        {
            All = All.Add(new PretendedBroker(this, FirstId + All.Length));
            All[^1].Start();
        }
    }

    /// <summary>Returns null for a real node.</summary>
    public PretendedBroker? Find(int id) => id >= FirstId && id - FirstId < All.Length ? All[id - FirstId] : null;

    public List<PretendedBroker> InZone(int zone) => [.. All.Where(broker => broker.Zone == zone)];

    public int CountPartitions(Func<PartitionImage, bool> matches) =>
        Image.Topics.ByName.Values.Sum(topic => topic.Partitions.Count(matches));

    public int CountUnderReplicated() => CountPartitions(static partition => partition.Isr.Length < partition.Replicas.Length);

    /// <summary>Counts the partitions whose first replica is pretended, and doesn't lead.</summary>
    public int CountLeadersAway() =>
        CountPartitions(static partition => partition.Leader != partition.PreferredReplica && partition.PreferredReplica >= FirstId);

    /// <summary>Returns true if all brokers of the zone are fenced, and none of them leads or is in an ISR with others.</summary>
    public bool IsReplaced(int zone)
    {
        if (InZone(zone).Exists(broker => Image.Cluster.IsAlive(broker.Id))) return false;
        Func<int, bool> isLost = id => Find(id)?.Zone == zone;
        return CountPartitions(partition => isLost(partition.Leader) || (partition.Isr.Length > 1 && partition.Isr.Any(isLost))) == 0;
    }

    public PeerConnection Connect(Lane lane, string host, int port) => new(
        Setup.Transport, lane, host, port, new PeerSettings { ClientId = "pretended", RequestTimeoutMs = RequestTimeoutMs }, Buffers);

    public void ThrowIfFailed()
    {
        if (_failure is { } failure) throw new InvalidOperationException($"The pretended brokers have failed: {failure}", failure);
    }

    /// <summary>Must be called after the lanes have stopped.</summary>
    public void Dispose()
    {
        foreach (PretendedBroker broker in All) broker.Close();
        Buffers.Dispose();
    }

    void ILaneOwner.OnReady(Lane lane, in ReadyEvent ready) => ((ISocketOwner)ready.Token).OnReady(ready.Readiness);

    bool ILaneOwner.EndOfStep(Lane lane) => false;

    private void OnFault(Lane lane, Exception failure) => _failure ??= failure;
}
