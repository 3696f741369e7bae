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

    /// <summary>Writes the records that <see cref="Pace"/> can drain to another topic.</summary>
    public void FillBacklog(string backlog, int partitions, int records) => Ask("fill", backlog, partitions, records);

    /// <summary>Stops the consumers' fetches, which would otherwise disturb the runs of other servers.</summary>
    public void Pause() => Ask("pause");

    public void Resume() => Ask("resume");

    /// <summary>Sends at a fixed rate. If the backlog is drained meanwhile, only the latencies of that time count.</summary>
    public Traffic Pace(int recordsPerSecond, double seconds, bool drainsBacklog = false) =>
        Parse(Ask("pace", recordsPerSecond, (int)(recordsPerSecond * seconds), drainsBacklog));

    /// <summary>Sends as fast as possible, but at most <paramref name="window"/> records ahead of the slowest group.</summary>
    public Traffic Saturate(int window, double seconds) => Parse(Ask("saturate", window, (int)(seconds * 1000)));

    public void Dispose() => Ask("close");

    private static Traffic Parse(string result)
    {
        if (result.Split(';') is not [string records, string nanoseconds, string acknowledgements, string deliveries])
            throw new InvalidDataException("OpenMessaging.java has answered in an unknown format");
        return new Traffic(
            ParseNumber(records), ParseNumber(nanoseconds) / 1e9, ParseLatencies(acknowledgements), ParseLatencies(deliveries));
    }

    private static LatencyHistogram ParseLatencies(string list)
    {
        var latencies = new LatencyHistogram();
        foreach (string microseconds in list.Split(',', StringSplitOptions.RemoveEmptyEntries)) latencies.Add(ParseNumber(microseconds));
        return latencies;
    }

    private static long ParseNumber(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private string Ask(string command, params object[] arguments) => java.Ask(string.Join('\t', [command, topic, .. arguments]));
}
