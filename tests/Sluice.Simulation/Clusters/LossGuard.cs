using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>Keeps faults from taking the last copy of an acknowledged record, which no cluster could survive.</summary>
internal sealed class LossGuard(ClusterWorld world, LossRule rule)
{
    private (int Id, long Epoch)? _loser; // the broker that has lost records, and its epoch then

    public bool AllowsDamage => rule == LossRule.AnythingOnOne;

    public bool MayAllLosePower => rule == LossRule.Unflushed;

    /// <summary>False if the records that this broker has may not be on the disk of any other one.</summary>
    public bool MayEnd(SteppedMember one)
    {
        if (one.IsBroker && world.Damage.Loser is { } id && id != one.Id) return false;
        if (_loser is not { } loser || !one.IsBroker || one.Id == loser.Id) return true;
        if (AreAllInSync()) _loser = null;
        return _loser is null;
    }

    /// <summary>Returns true if the machine may lose power. Then the caller must cut it.</summary>
    public bool TryLosePower(SteppedMember one) => rule switch
    {
        LossRule.Nothing => false,
        LossRule.Unflushed => true,
        _ => !one.IsBroker || TryLose(one),
    };

    /// <summary>Returns true if the broker may lose records that it has flushed. Then the caller must kill it.</summary>
    public bool TryLoseFiles(SteppedMember one) => rule == LossRule.AnythingOnOne && one.IsBroker && TryLose(one);

    /// <summary>True if a broker may not have the records that it had when it ran last.</summary>
    public bool HasLost(int broker) => _loser?.Id == broker && !IsHealthy();

    /// <summary>True if the logs of a broker may be harmed so that they end early after its next start.</summary>
    public bool MayLoseEnd(int broker) => (world.Damage.Loser ?? broker) == broker && !IsAnyHeld()
        && !world.Disks.Any(static disk => disk.IsBroken) && (_loser is not { } loser || loser.Id == broker || IsHealthy())
        && world.Brokers.All(one => one.Id == broker || one is { IsServing: true, IsStopping: false })
        && world.Partitions.All(one => one.HasLeader && !one.IsReassigning && one.Replicas.Except(one.Isr).All(id => id == broker));

    private bool IsAnyHeld() => world.Cluster.Members.Any(static other => other.Process?.Held is not null);

    private bool TryLose(SteppedMember one)
    {
        if (!AreAllInSync() || IsAnyHeld()) return false;
        _loser = (one.Id, EpochOf(one.Id));
        return true;
    }

    /// <summary>True if all brokers serve clients, and records are on all of their replicas before they are acknowledged.</summary>
    public bool IsHealthy() => !world.Disks.Any(static disk => disk.IsBroken)
        && world.Brokers.All(static one => one.IsServing) && (_loser is not { } loser || EpochOf(loser.Id) > loser.Epoch)
        && world.AreAllInSync;

    public bool AreAllInSync() => !world.Damage.IsOpen && IsHealthy();

    private long EpochOf(int broker) => world.NewestImage?.Cluster.Broker(broker)?.Epoch ?? -1;
}
