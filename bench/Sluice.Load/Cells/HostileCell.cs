using System.Diagnostics;
using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>
/// The p99 of a producer while a <see cref="HostileCrowd"/> is at its listener, divided by its p99 just before. A new client must be able
/// to log in meanwhile. The node has the heap that .NET allows in a container of 1 GiB, and its peak memory is reported.
/// </summary>
/// <param name="Addresses">How many addresses the crowd has. A single one is that of the good client.</param>
/// <param name="VariesHellos">
/// True if no two hellos are the same. A new client can't be told from such a crowd at its own address, so none is tried.
/// </param>
internal sealed record HostileCell(string Name, int Connections, int Addresses, bool VariesHellos = false) : Cell(Name)
{
    private const int MemoryMiB = 1024;

    public override string Unit => "× p99";

    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => new Workload(
        this, new Server(server.Source, place.Directory, [.. SecureListener.Settings(hasLogins: true), .. place.Settings(server.Source)]));

    private sealed class Workload(HostileCell cell, Server server) : IWorkload
    {
        private const string TopicName = "good";
        private const int PerSecond = 500;
        private const int QuietSeconds = 6;
        private const int GatheringSeconds = 5;
        private const int HostileSeconds = 12; // The time for a login runs out once.
        private const int LoginAttempts = 6;
        private const double P99 = 0.99;

        public void Warm(double seconds)
        {
            server.Node.Launch(isProbed: false, heapBytes: (MemoryMiB * 3L / 4) << 20);
            server.AwaitReady();
            server.Topics.Create([TopicName], 1);
            using QuietClient client = LogIn();
            Measure(client, seconds);
        }

        // The node closes the connections of the last run.
        public void Clean() => Thread.Sleep(1000);

        public Sample Run()
        {
            int node = server.Node.ProcessId;
            ProcessReading before = ProcessReading.Of(node);
            using QuietClient client = LogIn();
            double usual = Measure(client, QuietSeconds).Percentile(P99);

            using Process crowd = HostileCrowd.Start(server.Node.SecureEndpoint.Port, cell.Addresses, cell.Connections, cell.VariesHellos);
            using StreamWriter keepsCrowd = crowd.StandardInput;
            Measure(client, GatheringSeconds);
            LatencyHistogram latencies = Measure(client, HostileSeconds);
            double loginMs = cell.VariesHellos ? 0 : MeasureLogin();
            ProcessReading cpu = ProcessReading.Of(node) - before, crowdCpu = ProcessReading.Of(crowd.Id);

            keepsCrowd.Close();
            string done = crowd.StandardOutput.ReadToEnd();
            crowd.WaitForExit();
            if (crowd.ExitCode != 0) throw new InvalidOperationException($"the hostile process failed: {done}");
            Progress.Say($"{cell.Name}: p99 {Figures.Short(usual)} µs, then {Figures.Short(latencies.Percentile(P99))} µs; {done}; "
                + $"CPU-s of the node {Figures.Short(cpu.Seconds)}, of the crowd {Figures.Short(crowdCpu.Seconds)}");
            return new Sample
            {
                Seconds = HostileSeconds,
                Count = HostileSeconds * PerSecond,
                Latencies = latencies,
                Cost = latencies.Percentile(P99) / usual,
                Also = loginMs,
                // The crowd is included, so that it doesn't count as another program.
                Server = new ServerReading(cpu + crowdCpu, MemoryReading.ResidentMiB(node), MemoryReading.PeakMiB(node), double.NaN),
            };
        }

        public void Dispose() => server.Dispose();

        private static LatencyHistogram Measure(QuietClient client, double seconds)
        {
            var latencies = new LatencyHistogram();
            client.Run((int)(seconds * PerSecond), PerSecond, latencies);
            return latencies;
        }

        private double MeasureLogin()
        {
            long start = Stopwatch.GetTimestamp();
            for (int attempt = 1; ; attempt++)
            {
                try
                {
                    using QuietClient newcomer = LogIn();
                    newcomer.Run(1, PerSecond, new LatencyHistogram());
                    return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
                }
                catch (IOException) when (attempt < LoginAttempts)
                {
                    Progress.Say($"{cell.Name}: the new client was closed, and connects again");
                }
            }
        }

        private QuietClient LogIn()
        {
            byte[] frame = Requests.Produce(TopicName, 0, Requests.Batch(1024, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds()));
            Endpoint endpoint = server.Node.SecureEndpoint with { Login = SecureListener.PlainLogin() };
            return new QuietClient(endpoint, FrameRing.Repeat(frame, 1, ResponseCheck.ForProduce(TopicName)));
        }
    }
}
