using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Sluice.Scenarios.Outages;

/// <summary>Runs <c>sluice cluster health</c> during a fault, as an operator would, until it names the culprit.</summary>
internal sealed partial class HealthWatch(OutageCluster cluster)
{
    private const int Unhealthy = 1;

    /// <summary>Each run costs processor time that the nodes need, and nothing is expected earlier.</summary>
    private static readonly TimeSpan FirstAfter = TimeSpan.FromSeconds(4);

    /// <summary>When the first answer came that named the culprit, from the beginning of the fault.</summary>
    public TimeSpan? NamedAfter { get; private set; }

    /// <summary>The longest time that one run has taken.</summary>
    public TimeSpan SlowestAnswer { get; private set; }

    /// <summary>What the last run that ended has printed.</summary>
    public string LastAnswer { get; private set; } = "";

    public static bool Names(string problems, int node) => NodeName().Matches(problems).Any(name => name.Groups[1].Value == $"{node}");

    public async Task WatchAsync(Func<string, bool> namesCulprit, CancellationToken end)
    {
        long start = Stopwatch.GetTimestamp();
        try
        {
            for (TimeSpan pause = FirstAfter; NamedAfter is null; pause = TimeSpan.FromSeconds(1))
            {
                await Task.Delay(pause, end);
                if (await AskAsync(end) == Unhealthy && namesCulprit(LastAnswer)) NamedAfter = Stopwatch.GetElapsedTime(start);
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The fault is over.
        }
    }

    [GeneratedRegex(@"\b(?:node|broker) (\d+)\b", RegexOptions.IgnoreCase)]
    private static partial Regex NodeName();

    private async Task<int> AskAsync(CancellationToken end)
    {
        long start = Stopwatch.GetTimestamp();
        using var command = new ChildProcess(
            cluster.Options.Program, "cluster", "health", "-b", cluster.Servers, "--command-config", cluster.ClientSettingsFile)
        {
            LogFile = $"{cluster.Folder}/health.log",
        };
        command.Start();
        try
        {
            await command.Process.WaitForExitAsync(end);
            LastAnswer = command.Output;
            return command.Process.ExitCode;
        }
        finally
        {
            if (Stopwatch.GetElapsedTime(start) is var taken && taken > SlowestAnswer) SlowestAnswer = taken;
        }
    }
}
