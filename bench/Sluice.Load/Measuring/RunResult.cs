namespace Sluice.Load.Measuring;

/// <summary>The results of a run. Values that could not be measured are NaN.</summary>
internal sealed record RunResult
{
    /// <summary>The cost in the unit of the cell. Less is better.</summary>
    public required double Cost { get; init; }

    public required double Seconds { get; init; }

    public required double CountPerSecond { get; init; }

    public required double MiBPerSecond { get; init; }

    public required double P50Ms { get; init; }

    public required double P99Ms { get; init; }

    public required double P999Ms { get; init; }

    public required double Also { get; init; }

    /// <summary>The part of the server's CPU time in which Java compiled. The cost is without it.</summary>
    public required double CompilingShare { get; init; }

    /// <summary>The CPU time of the <see cref="FileSystemJournal"/>. The cost includes it.</summary>
    public required double JournalSeconds { get; init; }

    public required ServerReading Server { get; init; }

    /// <summary>The bytes that the server allocated, divided by what the cell counts.</summary>
    public required double AllocatedPerCount { get; init; }

    public required double DirtyMiB { get; init; }

    public required double WritebackMiB { get; init; }

    /// <summary>The cores that this tool used.</summary>
    public required double LoadCores { get; init; }

    /// <summary>The cores that other programs used.</summary>
    public required double ForeignCores { get; init; }

    /// <summary>True if this run does not count, because other programs were too busy or the machine stood still.</summary>
    public required bool IsDisturbed { get; init; }
}
