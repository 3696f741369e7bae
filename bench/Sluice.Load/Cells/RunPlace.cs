using Sluice.Load.Loops;
namespace Sluice.Load.Cells;

/// <summary>What all cells need to know about the run.</summary>
/// <param name="Directory">A directory on the same file system as the log directories.</param>
/// <param name="Settings">Returns the settings of the command line, for cells that start servers.</param>
/// <param name="Rate">Records per second, for cells with a fixed rate.</param>
internal sealed record RunPlace(string Directory, Func<Servers.ServerSource, string[]> Settings, int Rate)
{
    private int _topics;

    public required JavaProducers Java { get; init; }

    public required JavaProgram Consumers { get; init; }

    public required JavaProgram OpenMessaging { get; init; }

    /// <summary>Drains backlogs in a JVM of its own, so that collecting its garbage doesn't pause the measured producers.</summary>
    public required JavaProgram BacklogReader { get; init; }

    /// <summary>Returns a new name. All names have the same length, so that all requests have the same size.</summary>
    public string NextTopic() => string.Create(
        System.Globalization.CultureInfo.InvariantCulture, $"load-{Environment.ProcessId % 100_000:D5}-{++_topics:D5}");
}
