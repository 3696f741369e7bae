namespace Sluice.Scenarios.Outages;

/// <summary>One way in which a node is sick. Healing is the same for all of them.</summary>
/// <param name="Name">Its name in <c>--faults</c>.</param>
/// <param name="Description">What happens to the sick node, S.</param>
/// <param name="PlayAsync">Causes the fault. It may go on until the token is cancelled, and returns what it has found wrong.</param>
internal sealed record OutageFault(string Name, string Description, Func<Cast, CancellationToken, Task<string?>> PlayAsync)
{
    public OutageFault(string name, string description, Action<Cast> begin)
        : this(name, description, (cast, _) =>
        {
            begin(cast);
            return Task.FromResult<string?>(null);
        })
    {
    }

    /// <summary>True if S silently drops what clients send. Then foreign clients may wait, but leaders must move.</summary>
    public bool DropsClients { get; init; }

    /// <summary>True if a separate controller can't have it.</summary>
    public bool NeedsBroker { get; init; }

    /// <summary>True if the harm would show only late, so that the fault must not end early.</summary>
    public bool LastsWhole { get; init; }

    /// <summary>The least size of plain records.</summary>
    public int RecordBytes { get; init; }

    /// <summary>Says whether the problems that <c>cluster health</c> has printed name the culprit.</summary>
    public Func<Cast, string, bool> IsNamedIn { get; init; } = static (cast, problems) => HealthWatch.Names(problems, cast.Sick.Id);
}
