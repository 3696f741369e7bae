using Sluice.Base;
using Sluice.Coordination.ShareStates;

namespace Sluice.Coordination.Sharing;

/// <summary>Neighbouring offsets of a share partition about which the same is known. Both offsets belong to it.</summary>
internal record struct DeliveryRange(long First, long Last, DeliveryState State = DeliveryState.Available, short Deliveries = 0)
{
    /// <summary>Who holds the records, or null.</summary>
    public string? Member { get; set; }

    public Instant LockEnd { get; set; }

    /// <summary>How many records were delivered together, before they had failed so often that they are divided.</summary>
    public int DeliveredTogether { get; set; }

    /// <summary>True if the next write must have this range.</summary>
    public bool IsChanged { get; set; }

    public readonly int Count => (int)Math.Min(Last - First + 1, int.MaxValue);

    public readonly bool IsDone => State > DeliveryState.Acquired;

    /// <summary>Locks are not stored, so a delivery counts there only when it has ended.</summary>
    public readonly StateBatch Stored => State == DeliveryState.Acquired
        ? new StateBatch(First, Last, DeliveryState.Available, (short)(Deliveries - 1))
        : new StateBatch(First, Last, State, Deliveries);

    public readonly bool IsLike(in DeliveryRange other) =>
        State == other.State && Deliveries == other.Deliveries && LockEnd == other.LockEnd && Member == other.Member;

    /// <summary>Sets a state in which no member holds the records.</summary>
    public void Settle(DeliveryState state) => (State, Member, LockEnd, IsChanged) = (state, null, default, true);
}
