using Sluice.Base.Lanes;
using Sluice.Replication.Isr;
using Sluice.Server.Replicas.Tiering;
using Sluice.Storage.Remote;

namespace Sluice.Server.Replicas.Partitions;

/// <content>How a replica that may know less than tiered storage becomes the leader.</content>
internal sealed partial class Partition
{
    /// <summary>The last epoch in which the replica was free to lead, or −1. Owned by the replica lane.</summary>
    private int _clearedEpoch = -1;

    /// <summary>What the store has told this leader, or null if it was not asked.</summary>
    public StoreEnd? StoreEnd { get; private set; }

    /// <summary>Returns true if the replica asks the store first. It then calls <see cref="Lead"/> again. On the replica lane.</summary>
    private bool WaitsForStore(int localId, PartitionAssignment assignment, int roleChange, Lane lane)
    {
        if (_leader is not null || _clearedEpoch == assignment.LeaderEpoch) return false;
        StoreEnd = null;
        StoreCheck check = ChooseStoreCheck(assignment);
        if (check == StoreCheck.None)
        {
            _clearedEpoch = assignment.LeaderEpoch;
            return false;
        }

        new StoreCatchUp(Services.Tiering!, this, assignment.LeaderEpoch, check, lane, IsWanted, OnDone).Begin();
        return true;

        bool IsWanted() => Volatile.Read(ref _roleChanges) == roleChange;

        void OnDone(StoreEnd? end)
        {
            (StoreEnd, _clearedEpoch) = (end, assignment.LeaderEpoch);
            Lead(localId, assignment, lane);
        }
    }

    private StoreCheck ChooseStoreCheck(PartitionAssignment assignment)
    {
        if (Services.Tiering is null || !_rules.Log.IsTiered || Role == PartitionRole.Offline) return StoreCheck.None;
        var leader = new NewLeader(assignment.LeaderEpoch, assignment.IsRecovering, IsConfirmed: HasReachedLeader || _clearedEpoch >= 0);
        using var held = _lock.EnterScope();
        return StoreEndRules.Choose(leader.With(_log!));
    }
}
