using Sluice.Metadata.Images;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.SickNodes;

/// <summary>
/// What must hold while at most one node is sick, and while it returns: no client waits for long, the other brokers name the node, no other
/// node is blamed or loses its roles, and no record expires.
/// </summary>
internal sealed class ProgressChecker(ClusterWorld world, IReadOnlyList<ClusterPartition> partitions)
{
    public const int LongestWaitMs = 8_000;
    public const int LongestVerdictMs = 10_000;

    private readonly List<Watch> _watches = [];
    private readonly FindingsReader[] _readers = [.. world.Brokers.Select(broker => new FindingsReader(world, broker))];
    private readonly HashSet<FindingsReader> _unaware = [];
    private Episode? _episode; // the last one, also after it was healed
    private long _beganMs;
    private bool _wasDemoted;

    /// <summary>True if each healthy broker has named the sick node.</summary>
    public bool IsNamed => _unaware.Count == 0;

    /// <summary>True if no broker is demoted or has a finding.</summary>
    public bool IsQuiet => Demoted.IsEmpty && _readers.All(static reader => reader.Findings.Count == 0);

    private DemotedBrokers Demoted => DemotedBrokers.Of(world.NewestImage!.Configs);

    /// <summary>Demands that a client's counter keeps changing.</summary>
    public void Follow(string client, Func<long> readProgress) =>
        _watches.Add(new Watch(client, readProgress) { ChangedMs = world.Cluster.NowMs });

    /// <summary>Returns true if all clients have made progress since then.</summary>
    public bool HaveProgressedSince(long timeMs) => _watches.TrueForAll(watch => watch.ChangedMs > timeMs);

    /// <summary>The clients are about to end their work.</summary>
    public void StopFollowing() => _watches.Clear();

    public void Begin(Episode episode)
    {
        (_episode, _beganMs, _wasDemoted) = (episode, world.Cluster.NowMs, false);
        _unaware.UnionWith(_readers.Where(reader => !episode.Culprits.Contains(reader.Broker.Id)));
    }

    public void Check()
    {
        CheckClients();
        CheckFindings();
        CheckRoles();
        CheckNothingExpired();
    }

    public string Describe() => $"{_episode?.Description ?? "no node was sick"}\n{string.Join<FindingsReader>('\n', _readers)}";

    private bool IsInnocent(int nodeId) => _episode?.Culprits.Contains(nodeId) != true;

    private ViolationException Violation(string kind, string what) => new(kind, $"{what}; {Describe()}");

    private void CheckClients()
    {
        foreach (Watch watch in _watches)
        {
            long progress = watch.Read();
            if (progress != watch.Progress) (watch.Progress, watch.ChangedMs) = (progress, world.Cluster.NowMs);
            if (world.Cluster.NowMs - watch.ChangedMs > LongestWaitMs)
                throw Violation("no-progress", $"{watch.Client} has waited for more than {LongestWaitMs} ms");
        }
    }

    /// <summary>What the sick node itself reports is not judged, because all others may be silent for it.</summary>
    private void CheckFindings()
    {
        foreach (FindingsReader reader in _readers)
        {
            reader.Turn();
            if (!IsInnocent(reader.Broker.Id) || reader.Findings.Count == 0) continue;
            if (reader.Findings.FirstOrDefault(finding => IsInnocent(finding.NodeId)) is { } wrong)
                throw Violation("innocent-named", $"broker {reader.Broker.Id} blames node {wrong.NodeId}");
            _unaware.Remove(reader);
        }
        if (!IsNamed && world.Cluster.NowMs - _beganMs > LongestVerdictMs)
            throw Violation("not-named", $"not all brokers have named the node within {LongestVerdictMs} ms");
    }

    private void CheckRoles()
    {
        DemotedBrokers demoted = Demoted;
        foreach (SteppedMember broker in world.Brokers.Where(broker => IsInnocent(broker.Id)))
        {
            if (demoted.Contains(broker.Id)) throw Violation("innocent-demoted", $"node {broker.Id} is demoted");
            if (world.NewestImage!.Cluster.Broker(broker.Id)!.Fenced) throw Violation("innocent-fenced", $"node {broker.Id} is fenced");
        }
        if (demoted.Sick.Length > 1) throw Violation("two-demoted", $"the nodes {string.Join(", ", demoted.Sick)} are demoted");
        if (!demoted.IsEmpty && !_wasDemoted) world.Tally.Count(Counter.Demotions);
        _wasDemoted |= !demoted.IsEmpty;
    }

    private void CheckNothingExpired()
    {
        foreach (SteppedMember broker in world.Brokers)
        {
            foreach (ClusterPartition partition in partitions)
            {
                if (ClusterChecker.Find(broker, partition)?.Log is { LogStartOffset: > 0 and long start })
                    throw Violation("expired", $"{partition.Model.Name} on {broker.Id} begins at {start}");
            }
        }
    }

    private sealed record Watch(string Client, Func<long> Read)
    {
        public long Progress { get; set; }

        public long ChangedMs { get; set; }
    }
}
