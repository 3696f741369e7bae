using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;

namespace Sluice.Load.Cells;

/// <summary>Measures what partitions cost that nobody uses: the CPU time of all nodes, and also that of the busiest one.</summary>
internal sealed record IdlePartitionsCell(string Name, int Partitions, int Seconds) : Cell(Name)
{
    public override string Unit => "% of a core";

    // The target does not refer to Apache Kafka, which takes long to create so many replicas.
    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => new Workload(this, server, place);

    private sealed class Workload(IdlePartitionsCell cell, Server server, RunPlace place) : IWorkload
    {
        private readonly Topic _topic = new(server, place, cell.Partitions);

        // The runtime compiles a method again after 30 calls, which takes minutes for those that an idle node calls.
        public void Warm(double seconds) => Thread.Sleep(TimeSpan.FromSeconds(Math.Max(seconds, 180)));

        public Sample Run()
        {
            long start = Stopwatch.GetTimestamp();
            double[] before = [.. server.Nodes.Select(node => CpuClock.Seconds(node.ProcessId))];
            Thread.Sleep(cell.Seconds * 1000);
            double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            double[] percents = [.. server.Nodes.Select((node, i) => (CpuClock.Seconds(node.ProcessId) - before[i]) / seconds * 100)];
            return new Sample { Seconds = seconds, Count = cell.Partitions, Cost = percents.Sum(), Also = percents.Max() };
        }

        public void Dispose() => _topic.Dispose();
    }
}
