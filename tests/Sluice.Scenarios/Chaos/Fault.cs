namespace Sluice.Scenarios.Chaos;

/// <summary>What happens to a node.</summary>
internal enum FaultKind
{
    /// <summary>The process is killed and later started again.</summary>
    Kill,

    /// <summary>The process is asked to end, and started again.</summary>
    Restart,

    /// <summary>The process stands still.</summary>
    Pause,

    /// <summary>Nobody can reach the node, and it reaches nobody.</summary>
    Isolate,

    /// <summary>The node and the other nodes don't reach each other, but clients reach all of them.</summary>
    Split,

    /// <summary>What the node sends to other nodes is lost.</summary>
    LoseSent,

    /// <summary>What other nodes send to the node is lost.</summary>
    LoseReceived,

    /// <summary>The disk of the node has no free space.</summary>
    FullDisk,

    /// <summary>Every use of the node's disk fails, and what was not flushed is lost.</summary>
    FailingDisk,

    /// <summary>All nodes are restarted, one after the other.</summary>
    RollingRestart,
}

/// <summary>Which node a fault hits. Who leads is only known when the fault begins.</summary>
internal enum Victim
{
    Leader,
    Controller,
    Node1,
    Node2,
    Node3,
}

/// <summary>A fault of one round.</summary>
/// <param name="Kind">What happens.</param>
/// <param name="Victim">To which node.</param>
/// <param name="LastsMs">How long it lasts.</param>
/// <param name="BeginsInSync">True if the round begins when all replicas are in sync.</param>
/// <param name="Second">Another fault at the same time, which is rare.</param>
internal sealed record Fault(FaultKind Kind, Victim Victim, int LastsMs, bool BeginsInSync, Fault? Second = null)
{
    private const int LongestMs = 12_000;

    /// <summary>Draws the faults of all rounds. The same seed gives the same faults.</summary>
    public static Fault[] Draw(Random random, int rounds)
    {
        var faults = new Fault[rounds];
        for (int i = 0; i < rounds; i++)
        {
            Fault first = DrawOne(random), second = DrawOne(random);

            // Three replicas promise nothing if two of them lose what they have not flushed, and a rolling restart needs all nodes.
            bool goTogether = first.Kind != FaultKind.RollingRestart
                && second.Kind is not (FaultKind.FailingDisk or FaultKind.RollingRestart);
            faults[i] = random.Next(8) == 0 && goTogether ? first with { Second = second } : first;
        }
        return faults;
    }

    public override string ToString() => $"{Kind} {Victim} {LastsMs / 1000.0:0.0} s{(BeginsInSync ? "" : " (not in sync)")}"
        + (Second is null ? "" : $" and {Second.Kind} {Second.Victim}");

    private static Fault DrawOne(Random random)
    {
        // Killing nodes finds most, so more than a third of the faults do that.
        FaultKind kind = random.Next(3) == 0 ? FaultKind.Kill : Pick<FaultKind>(random);
        bool beginsInSync = random.Next(4) > 0 || kind == FaultKind.FailingDisk;
        return new Fault(kind, Pick<Victim>(random), random.Next(LongestMs), beginsInSync);
    }

    private static T Pick<T>(Random random)
        where T : struct, Enum
    {
        T[] all = Enum.GetValues<T>();
        return all[random.Next(all.Length)];
    }
}
