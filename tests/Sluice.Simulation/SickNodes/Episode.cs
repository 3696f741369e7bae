using Sluice.Base;
using Sluice.Metadata.Health;
using Sluice.Metadata.Images;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Disks.Memory;

namespace Sluice.Simulation.SickNodes;

/// <summary>One sickness of one node, from its beginning until <see cref="Heal"/>. Clients reach the node all the time.</summary>
internal sealed class Episode : IDisposable
{
    private const int TwoHoursS = 7200;
    private const int ThirtyDaysS = 30 * 86_400;
    private const int TenYearsS = 3650 * 86_400;

    private readonly ClusterWorld _world;
    private readonly SteppedMember _sick;
    private SickDisk? _disk;

    /// <summary>Makes any node sick. The active controller is chosen more often.</summary>
    public Episode(ClusterWorld world, Prng random)
    {
        _world = world;
        SteppedMember any = world.Cluster.Members[random.NextInt(world.Cluster.Size)];
        _sick = random.NextInt(4) == 0 ? world.Cluster.Leader ?? any : any;
        Culprits = [_sick.Id];
        List<Func<Prng, string>> kinds = [HangAllDisks, HangFlushes, CutOneWay, Isolate, SetClock];
        if (_sick.IsBroker) kinds.AddRange([HangDataDisk, SlowDown, CutOneLink, SetClock]);
        string role = _sick == world.Cluster.Leader ? "the active controller" : _sick.IsBroker ? "a broker" : "a controller";
        Description = $"node {_sick.Id} ({role}) {kinds[random.NextInt(kinds.Count)](random)}, from {NowMs} ms on";
        world.Trace.Add($"{Description}");
    }

    public string Description { get; }

    /// <summary>The nodes that may be blamed: the sick one, and of a single link also the other end.</summary>
    public List<int> Culprits { get; }

    public bool HasWrongClock { get; private set; }

    private long NowMs => _world.Cluster.Time.Now.Nanoseconds / 1_000_000;

    private IEnumerable<SteppedMember> Others => _world.Cluster.Members.Where(member => member != _sick);

    public void Heal()
    {
        _world.Trace.Add($"node {_sick.Id} is healthy again, from {NowMs} ms on");
        _disk?.Heal();
        _disk = null;
        _sick.Process!.SetWallClock(TimeSpan.Zero, rate: 1);
        foreach (SteppedMember other in Others)
        {
            _world.Cluster.Links.Repair(_sick.Host, other.Host);
            _world.Cluster.Links.Repair(other.Host, _sick.Host);
        }
    }

    public void Dispose() => _disk?.Dispose();

    private string HangAllDisks(Prng _) => Hinder("has only hung disks", static _ => true);

    private string HangDataDisk(Prng _) =>
        Hinder("has a hung log directory", static operation => operation.Path.StartsWith(SickPlan.DataDirectory, StringComparison.Ordinal));

    private string HangFlushes(Prng _) =>
        Hinder("can't flush", static operation => operation.Kind is DiskOperationKind.Flush or DiskOperationKind.SyncDirectory);

    private string SlowDown(Prng random)
    {
        int delayMs = 200 + random.NextInt(300);
        return Hinder($"needs {delayMs} ms for each write", static _ => true, delayMs);
    }

    private string Hinder(string description, Func<DiskOperation, bool> isHit, int? delayMs = null)
    {
        _world.Tally.Count(delayMs is null ? FaultKind.HungDisk : FaultKind.DiskStall);
        _disk = new SickDisk(_world.Cluster, _sick, isHit, delayMs);
        return description;
    }

    private string CutOneWay(Prng random)
    {
        bool isDeaf = random.NextInt(2) == 0;
        foreach (SteppedMember other in Others) Cut(other, isInbound: isDeaf);
        return isDeaf ? "hears no node" : "is heard by no node";
    }

    private string Isolate(Prng _)
    {
        foreach (SteppedMember other in Others)
        {
            Cut(other, isInbound: true);
            Cut(other, isInbound: false);
        }
        return "is cut off from all nodes";
    }

    private string CutOneLink(Prng random)
    {
        SteppedMember[] peers = [.. Others.Where(other => other.IsBroker && UsesLinkTo(other))];
        SteppedMember peer = peers[random.NextInt(peers.Length)];
        Culprits.Add(peer.Id);
        Cut(peer, isInbound: false);
        return $"is not heard by node {peer.Id}";
    }

    /// <summary>Nobody notices a cut between brokers that neither probe nor follow each other.</summary>
    private bool UsesLinkTo(SteppedMember other)
    {
        MetadataImage image = _world.NewestImage!;
        return ProbeGroups.Of(image.Cluster).AreTogether(_sick.Id, other.Id)
            || image.Topics.Find(ClusterPlan.Topic)!.Partitions.Any(partition =>
                (partition.Leader == _sick.Id && partition.Replicas.Contains(other.Id))
                || (partition.Leader == other.Id && partition.Replicas.Contains(_sick.Id)));
    }

    private void Cut(SteppedMember other, bool isInbound)
    {
        _world.Tally.Count(FaultKind.CutLink);
        if (isInbound) _world.Cluster.Links.Cut(other.Host, _sick.Host);
        else _world.Cluster.Links.Cut(_sick.Host, other.Host);
    }

    private string SetClock(Prng random)
    {
        int seconds = random.NextInt(3) == 0 ? -TwoHoursS - random.NextInt(ThirtyDaysS) : ThirtyDaysS + random.NextInt(TenYearsS);
        HasWrongClock = true;
        _world.Tally.Count(FaultKind.ClockJump);
        _sick.Process!.SetWallClock(TimeSpan.FromSeconds(seconds), rate: 1);
        return $"has a clock that is wrong by {TimeSpan.FromSeconds(seconds)}";
    }
}
