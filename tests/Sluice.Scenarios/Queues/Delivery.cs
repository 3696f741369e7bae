namespace Sluice.Scenarios.Queues;

/// <summary>A member has got a record. Times are those of <see cref="Worker.Now"/>.</summary>
internal sealed class Delivery(int member, double gotAt, int count, long value)
{
    public int Member => member;

    public double GotAt { get; } = gotAt;

    public int Count => count;

    public long Value => value;

    /// <summary>When the member last asked for a renewal.</summary>
    public double RenewedAt { get; set; }

    /// <summary>When the member got the record, or asked for the last renewal that was confirmed.</summary>
    public double LockedAt { get; set; } = gotAt;

    public AcknowledgeType Said { get; set; }

    public double SaidAt { get; set; } = double.PositiveInfinity;

    public ErrorCode? Result { get; set; }

    /// <summary>The member got the record again before it said anything. What it says then can count for the later delivery.</summary>
    public bool IsReplaced { get; set; }

    public bool IsConfirmed => Result == ErrorCode.None && !IsReplaced;

    public bool IsFinal => Said is AcknowledgeType.Accept or AcknowledgeType.Reject;

    public override string ToString() => $"[delivery {count} to {member} at {GotAt:0}, {Said} at {SaidAt:0}: {Result}]";
}
