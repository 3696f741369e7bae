using System.Globalization;

namespace Sluice.Load.Servers;

/// <summary>A server on the command line: <c>NAME=DIR</c> starts one, and <c>NAME=HOST:PORT:PID</c> uses a running one.</summary>
/// <param name="Name">The name in the results. Names of Kafka and of the floor begin with "kafka" and "floor".</param>
/// <param name="Kind">The kind of server.</param>
/// <param name="Place">The directory of the program, or empty for a running server.</param>
internal sealed record ServerSource(string Name, ServerKind Kind, string Place)
{
    /// <summary>Kafka with <c>flush.messages=1</c>. It uses the nodes of the first Kafka, so that only one must be warmed up.</summary>
    public const string FlushingKafka = "kafka-flush";

    /// <summary>The program of the first Sluice, which acknowledges without flushing.</summary>
    public const string UnflushedSluice = "sluice-noflush";

    public const string FlushSetting = "sluice.log.flush.before.ack";

    public bool IsFlushingKafka => Name == FlushingKafka;

    public Endpoint RunningAt { get; private init; }

    public int RunningProcessId { get; private init; }

    public bool IsRunning => RunningProcessId > 0;

    /// <summary>The floor and a server that is already running have one node.</summary>
    public bool CanHave(int nodes) => nodes == 1 || (!IsRunning && Kind != ServerKind.Floor);

    public static ServerSource Parse(string text)
    {
        string[] parts = text.Split('=', 2);
        if (parts.Length != 2 || parts[0].Length == 0) throw new ArgumentException($"{text}: NAME=DIRECTORY or NAME=HOST:PORT:PID");
        ServerKind kind = KindOf(parts[0]);
        string[] address = parts[1].Split(':');
        if (address.Length != 3) return new ServerSource(parts[0], kind, Path.GetFullPath(parts[1]));
        int port = int.Parse(address[1], CultureInfo.InvariantCulture);
        return new ServerSource(parts[0], kind, "")
        {
            RunningAt = new Endpoint(address[0], port, kind == ServerKind.Floor),
            RunningProcessId = int.Parse(address[2], CultureInfo.InvariantCulture),
        };
    }

    public static ServerKind KindOf(string name)
    {
        if (name.StartsWith("kafka", StringComparison.Ordinal)) return ServerKind.Kafka;
        return name.StartsWith("floor", StringComparison.Ordinal) ? ServerKind.Floor : ServerKind.Sluice;
    }
}
