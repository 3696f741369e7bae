namespace Sluice.Hosting.Listeners;

/// <summary>A record that a share group has locked for the listener.</summary>
internal sealed class HeldRecord(Action<AcknowledgeType> acknowledge, int deliveryCount, TimeSpan arrival)
{
    private TimeSpan _lockedAt = arrival;
    private volatile bool _isDone;

    public int DeliveryCount => deliveryCount;

    public bool IsDone => _isDone;

    /// <summary>Accepts, releases or rejects the record. Only the first call counts.</summary>
    public void End(AcknowledgeType type)
    {
        _isDone = true;
        acknowledge(type);
    }

    /// <summary>Renews the lock after a third of its time, so that one renewal may be late or lost.</summary>
    public void RenewIfDue(TimeSpan now, TimeSpan lockDuration)
    {
        if (now - _lockedAt < lockDuration / 3) return;
        _lockedAt = now;
        acknowledge(AcknowledgeType.Renew);
    }
}
