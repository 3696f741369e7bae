namespace Sluice.Cli.Engines.Membership;

/// <summary>What a broker that is being drained still does for one partition.</summary>
internal enum DrainState
{
    /// <summary>It neither leads nor is in the ISR.</summary>
    Released,

    /// <summary>The partition can do with less of the broker, and the controller has yet to act.</summary>
    Pending,

    /// <summary>It leads, because there is no other replica.</summary>
    OnlyReplica,

    /// <summary>It leads, because the other replicas are out of sync, demoted or drained.</summary>
    NoOtherLeader,

    /// <summary>It follows, and stays in the ISR for <c>min.insync.replicas</c>.</summary>
    NeededInSync,
}
