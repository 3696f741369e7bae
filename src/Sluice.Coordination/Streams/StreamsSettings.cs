namespace Sluice.Coordination.Streams;

/// <summary>The settings that apply to a streams group. The defaults are those of Kafka.</summary>
public sealed record StreamsSettings
{
    /// <summary><c>group.streams.max.size</c></summary>
    public int MaxSize { get; init; } = int.MaxValue;

    /// <summary><c>streams.session.timeout.ms</c></summary>
    public int SessionTimeoutMs { get; init; } = 45_000;

    /// <summary><c>streams.heartbeat.interval.ms</c></summary>
    public int HeartbeatIntervalMs { get; init; } = 5_000;

    /// <summary><c>streams.assignment.interval.ms</c>: the least time between two computations of the target assignment.</summary>
    public int AssignmentIntervalMs { get; init; } = 1_000;

    /// <summary><c>streams.initial.rebalance.delay.ms</c>: how long a group waits for more members after the first one.</summary>
    public int InitialRebalanceDelayMs { get; init; } = 3_000;

    /// <summary><c>streams.num.standby.replicas</c>: how many other processes keep a copy of a task's state.</summary>
    public int StandbyReplicas { get; init; }
}
