namespace Sluice.PipeLoad;

/// <summary>The CPU time of a process, and its peak of resident memory.</summary>
internal sealed record Cost(double Seconds, int MemoryMiB);
