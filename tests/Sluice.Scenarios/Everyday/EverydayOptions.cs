namespace Sluice.Scenarios.Everyday;

/// <summary>The size of a run, and what follows from it.</summary>
internal sealed record EverydayOptions(int Minutes, Layout Layout, int Seed, int Port)
{
    /// <summary>How often each node is restarted.</summary>
    public int RestartRounds => Math.Max(1, Minutes / 15);

    /// <summary>How often each kind of consumer reads everything again.</summary>
    public int LateRounds => Math.Max(1, Minutes / 10);

    public TimeSpan Whole => TimeSpan.FromMinutes(Minutes);

    /// <summary>A restart frees all that a node has leaked. So they are all in the first part of the run.</summary>
    public TimeSpan RestartTime => Whole * 0.4;

    /// <summary>The time from the last restart on. It is as long on a busy machine, where the whole run takes longer.</summary>
    public TimeSpan QuietTime => Whole - RestartTime;

    /// <summary>Where a node shows its metrics. The ports lie behind those of the cluster.</summary>
    public string MetricsListener(int node) => $"http://127.0.0.1:{Port + 20 + node}";
}
