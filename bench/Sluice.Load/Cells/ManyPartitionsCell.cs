using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>
/// Measures the start of a node until all partitions are served, its memory when it is idle after that, and its orderly stop after a write
/// to each partition.
/// </summary>
internal sealed record ManyPartitionsCell(string Name, int Topics, int PartitionsPerTopic) : Cell(Name)
{
    /// <summary>True if the files are removed from the page cache before each start.</summary>
    public bool IsCold { get; init; }

    public override string Unit => "s to start";

    // The cell stops and starts its server, so it shares it with no other.
    public override string Mode => Name;

    // Apache Kafka needs more file descriptors for so many logs than a process may have.
    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    // A slow stop is a result, and no failure.
    public override string[] Settings(ServerKind kind) => ["sluice.stop.timeout.ms=300000"];

    public override IWorkload Open(Server server, RunPlace place) => server.Source.IsRunning
        ? throw new NotSupportedException("a server that runs already cannot be started")
        : new Workload(this, server, place);

    private sealed class Workload(ManyPartitionsCell cell, Server server, RunPlace place) : IWorkload
    {
        private const int IdleMs = 2_000;

        private readonly string[] _topics = [.. Enumerable.Range(0, cell.Topics).Select(_ => place.NextTopic())];
        private long _written;

        private int Partitions => cell.Topics * cell.PartitionsPerTopic;

        public void Warm(double seconds)
        {
            server.Topics.Create(_topics, cell.PartitionsPerTopic);
            _written = Partitions;
            server.Node.StopInOrder();
        }

        public void Prepare()
        {
            if (cell.IsCold) LogCache.Drop(server);
        }

        public Sample Run()
        {
            long start = Stopwatch.GetTimestamp();
            server.Node.Launch(isProbed: false);
            server.AwaitReady();
            long stored = server.Topics.CountRecords(_topics, cell.PartitionsPerTopic);
            double started = Stopwatch.GetElapsedTime(start).TotalSeconds;
            if (stored != _written) throw new InvalidDataException($"{stored} of {_written} records are there after the start");
            Thread.Sleep(IdleMs);
            var idle = ServerReading.SinceStart(server.Nodes);
            server.Topics.Append(_topics, cell.PartitionsPerTopic);
            _written += Partitions;
            long stop = Stopwatch.GetTimestamp();
            server.Node.StopInOrder();
            double stopped = Stopwatch.GetElapsedTime(stop).TotalSeconds;
            return new Sample { Seconds = started, Count = Partitions, Cost = started, Also = stopped, Server = idle };
        }

        public void Dispose() => server.Node.Kill();
    }
}
