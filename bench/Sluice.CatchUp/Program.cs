using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Sluice.CatchUp;
using Sluice.TestKit;

const string Usage = """
    Measures how fast a new follower copies a log from a leader that is far away. It needs Linux, unshare, ip and access to /dev/net/tun.

    usage: Sluice.CatchUp SLUICE SERVER [--round-trips 2,20] [--partitions 1,16] [--mib 384] [--rounds 3] [SETTING=VALUE ...]

    SLUICE is the program whose tools are used. SERVER is what is measured: a program of Sluice, or tests/Sluice.TestKit/apache-kafka.sh.
    Round trips are in milliseconds. With only 0, the brokers use the loopback interface. The settings go to both brokers.
    """;
const string InsideVariable = "SLUICE_CATCH_UP_INSIDE";

if (args.Length < 2)
{
    Console.Error.WriteLine(Usage);
    return 2;
}

// The device and the addresses exist only in a network namespace, which ends with this program.
if (Environment.GetEnvironmentVariable(InsideVariable) is null)
{
    string[] self = [Path.Combine(AppContext.BaseDirectory, "Sluice.CatchUp"), .. args];
    var start = new ProcessStartInfo("unshare", ["--map-root-user", "--net", .. self]) { Environment = { [InsideVariable] = "1" } };
    using Process inside = Process.Start(start)!;
    inside.WaitForExit();
    return inside.ExitCode;
}

int[] roundTrips = Numbers("--round-trips", "2,20");

// This machine appears once more at the far address. Packets of the usual size would cost this program more time than the brokers.
const int PacketBytes = 32 << 10;
var line = new DelayLine(PacketBytes, swapsAddresses: true);
line.Start();
Command.Run("ip", "link", "set", "lo", "up");
Command.Run("ip", "address", "add", $"{TwoBrokers.Near}/30", "dev", DelayLine.Device);
Command.Run("ip", "link", "set", DelayLine.Device, "mtu", $"{PacketBytes}", "txqueuelen", "10000", "up");
using var brokers = new TwoBrokers(args[0], args[1]);
AppDomain.CurrentDomain.UnhandledException += (_, _) => brokers.Dispose();
using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => brokers.Dispose());
using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => brokers.Dispose());
brokers.Start(roundTrips is [0] ? TwoBrokers.Near : TwoBrokers.Far, [.. args.Skip(2).Where(static word => word.Contains('='))]);
Console.WriteLine("| Partitions | Round trip, ms | MiB/s | CPU-seconds of both brokers per GiB |\n|---|---|---|---|");
foreach (int partitions in Numbers("--partitions", "1,16"))
{
    var topic = new FilledTopic(brokers, partitions, Numbers("--mib", "384")[0]);
    line.RoundTripMs = 0;
    for (int i = 0; i < 3; i++) topic.Copy(); // warms both brokers up
    foreach (int roundTripMs in roundTrips)
    {
        line.RoundTripMs = roundTripMs;
        var rounds = Enumerable.Range(0, Numbers("--rounds", "3")[0]).Select(_ => topic.Copy()).ToList();
        string speed = Spread(rounds.Select(static round => round.MibPerSecond), "F0");
        string cost = Spread(rounds.Select(static round => round.CpuSecondsPerGib), "F2");
        Console.WriteLine($"| {partitions} | {roundTripMs} | {speed} | {cost} |");
    }
}

return 0;

int[] Numbers(string flag, string usual)
{
    string text = args.SkipWhile(argument => argument != flag).ElementAtOrDefault(1) ?? usual;
    return [.. text.Split(',').Select(static number => int.Parse(number, CultureInfo.InvariantCulture))];
}

// The median, with the lowest and the highest value.
static string Spread(IEnumerable<double> values, string format)
{
    string[] sorted = [.. values.Order().Select(value => value.ToString(format, CultureInfo.InvariantCulture))];
    return $"{sorted[sorted.Length / 2]} ({sorted[0]}–{sorted[^1]})";
}
