using System.Diagnostics;
using System.Globalization;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>Counts the bytes that a start reads after a kill, if four logs have 200 MB from before a clean stop, and little more.</summary>
internal sealed record RescanCell(string Name) : Cell(Name)
{
    public override string Unit => "MiB read";

    public override IWorkload Open(Server server, RunPlace place) => server.Source.IsRunning
        ? throw new NotSupportedException("a server that runs already cannot be started")
        : new Workload(Server.Start(server.Source, place.Directory, place.Settings(server.Source)), place.NextTopic());

    private sealed class Workload(Server server, string topic) : IWorkload
    {
        private const int Partitions = 4;

        public void Warm(double seconds)
        {
            server.Topics.Create([topic], Partitions);
            Append(batches: 200, bytes: 1_000_000);
            server.Node.StopInOrder();
        }

        public void Prepare()
        {
            StartAndAppend();
            server.Node.Kill();
        }

        public Sample Run()
        {
            long start = Stopwatch.GetTimestamp();
            StartAndAppend();
            string readChars = File.ReadLines($"/proc/{server.Node.ProcessId}/io").First().Split(' ')[1];
            return new Sample
            {
                Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
                Count = 1,
                Cost = double.Parse(readChars, CultureInfo.InvariantCulture) / (1 << 20),
                Server = ServerReading.SinceStart(server.Nodes),
            };
        }

        public void Clean() => server.Node.StopInOrder();

        public void Dispose() => server.Dispose();

        private void StartAndAppend()
        {
            server.Node.Launch(isProbed: false);
            server.AwaitReady();
            Append(Partitions, bytes: 1024);
        }

        private void Append(int batches, int bytes)
        {
            using var admin = new AdminConnection(server.Endpoint);
            byte[] batch = Requests.Batch(bytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            for (int i = 0; i < batches; i++) admin.Produce(topic, i % Partitions, batch);
        }
    }
}
