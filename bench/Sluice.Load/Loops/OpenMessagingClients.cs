using System.Globalization;
using Sluice.Load.Measuring;

namespace Sluice.Load.Loops;

/// <summary>
/// The producers and consumer groups that <c>OpenMessaging.java</c> runs for one topic of one server. A method that sends returns when all
/// its records are acknowledged and have reached every group. It throws if a record is lost, repeated, changed or out of order.
/// </summary>
internal sealed class OpenMessagingClients(JavaProgram java, string topic) : IDisposable
{
    /// <summary>Creates the clients, and waits until each member of each group has its partitions.</summary>
    public void Open(string settingsFile, int partitions, int producers, int groups, int groupSize) =>
        Ask("open", settingsFile, partitions, producers, groups, groupSize);

    /// <summary>Writes a backlog to another topic.</summary>
    public void FillBacklog(string backlog, int records) => Ask("fill", backlog, records);

    /// <summary>Creates only a consumer, for a topic that <see cref="FillBacklog"/> has written.</summary>
    public void OpenBacklog(string settingsFile, int partitions, int producers, int records) =>
        Ask("open-backlog", settingsFile, partitions, producers, records);

    /// <summary>Stops the consumers' fetches, which would otherwise disturb the runs of other servers.</summary>
    public void Pause() => Ask("pause");

    public void Resume() => Ask("resume");

    /// <summary>Sends at a fixed rate. If a backlog is drained meanwhile, only the latencies of that time count.</summary>
    public Traffic Pace(int recordsPerSecond, double seconds, OpenMessagingClients? backlog = null)
    {
        Task<double>? drain = backlog is null ? null : Task.Run(backlog.Drain);
        string result = Ask("pace", recordsPerSecond, (int)(recordsPerSecond * seconds));
        return drain is null ? Parse(result) : Parse(result, counted: (int)(recordsPerSecond * drain.GetAwaiter().GetResult()) + 1);
    }

    /// <summary>Sends as fast as possible, but at most <paramref name="window"/> records ahead of the slowest group.</summary>
    public Traffic Saturate(int window, double seconds) => Parse(Ask("saturate", window, (int)(seconds * 1000)));

    public void Dispose() => Ask("close");

    private static Traffic Parse(string result, int counted = int.MaxValue)
    {
        if (result.Split(';') is not [string records, string nanoseconds, string acknowledgements, string deliveries])
            throw new InvalidDataException("OpenMessaging.java has answered in an unknown format");
        return new Traffic(
            ParseNumber(records), ParseNumber(nanoseconds) / 1e9, ParseLatencies(acknowledgements, counted),
            ParseLatencies(deliveries, counted));
    }

    private static LatencyHistogram ParseLatencies(string list, int counted)
    {
        var latencies = new LatencyHistogram();
        foreach (string microseconds in list.Split(',', StringSplitOptions.RemoveEmptyEntries).Take(counted))
            latencies.Add(ParseNumber(microseconds));
        return latencies;
    }

    private static long ParseNumber(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Reads the whole backlog, and returns how many seconds that took.</summary>
    private double Drain() => ParseNumber(Ask("drain")) / 1e9;

    private string Ask(string command, params object[] arguments) => java.Ask(string.Join('\t', [command, topic, .. arguments]));
}
