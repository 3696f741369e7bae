using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>
/// Measures the time from <c>kill -9</c> of a node until every partition has accepted a batch with <c>acks=all</c>. The node is started
/// again after each run. Each run has a new topic, so that the killed node always leads its share of the partitions.
/// </summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="IsController">True to kill the node with the active controller, and false to kill another one.</param>
/// <param name="Partitions">The number of partitions. They are written one after the other, so many would add to the time.</param>
internal sealed record FailoverCell(string Name, bool IsController, int Partitions) : Cell(Name)
{
    public override string Unit => "s to all batches";

    public override IWorkload Open(Server server, RunPlace place) => new Workload(this, server, place);

    private sealed class Workload(FailoverCell cell, Server server, RunPlace place) : IWorkload
    {
        private const int BatchBytes = 1024;
        private const double LeastSeconds = 1;

        private readonly byte[] _batch = Requests.Batch(BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        private AdminConnection[] _connections = [];
        private Node[] _survivors = [];
        private Node? _victim;
        private Topic? _topic;

        // Real failovers are too rare to find their code warm.
        public void Warm(double seconds)
        {
        }

        public void Prepare()
        {
            _topic = new Topic(server, place, cell.Partitions);
            using var admin = new AdminConnection(server.Endpoint);
            int controller = admin.ActiveController();
            _victim = server.Nodes.First(node => (node.Id == controller) == cell.IsController);
            _survivors = [.. server.Nodes.Where(node => node != _victim)];
            _connections = [.. _survivors.Select(node => new AdminConnection(node.Endpoint))];
        }

        public Sample Run()
        {
            ProcessReading cpu = ProcessReading.Of(_survivors);
            long start = Stopwatch.GetTimestamp();
            _victim!.Kill();
            for (int i = 0; i < cell.Partitions; i++) AdminConnection.ProduceToAny(_connections, _topic!.Name, i, _batch, Requests.AllAcks);
            double seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            // The end of the killed process counts as work of other programs, so that a very short run would always seem disturbed.
            Thread.Sleep(TimeSpan.FromSeconds(Math.Max(0, LeastSeconds - seconds)));
            return new Sample { Seconds = seconds, Count = cell.Partitions, Cost = seconds, Server = ServerReading.Since(cpu, _survivors) };
        }

        public void Clean()
        {
            _victim!.Launch(isProbed: true);
            server.AwaitReady();
            Dispose();
        }

        public void Dispose()
        {
            foreach (AdminConnection connection in _connections) connection.Dispose();
            _topic?.Dispose();
            _topic = null;
        }
    }
}
