using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Counts the requests of three replicas to a store, until a segment of 1 GiB is uploaded and has left all disks.</summary>
internal sealed record StoreRequestsCell(string Name) : Cell(Name)
{
    public override string Unit => "PUTs and LISTs for a GiB";

    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => server.Source.IsRunning
        ? throw new NotSupportedException("a server that runs already cannot be started")
        : new Workload(Name, server.Source, place);

    private sealed class Workload(string name, ServerSource source, RunPlace place) : IWorkload
    {
        private const int Replicas = 3, BatchBytes = 512 << 10, BatchesPerSegment = 2_048;

        public void Warm(double seconds)
        {
        }

        public Sample Run()
        {
            using var store = FarStore.Start(roundTripMs: 0);
            string[] settings = [.. store.Settings, "remote.log.manager.task.interval.ms=3000", "log.retention.check.interval.ms=1000"];
            using var server = Server.Start(source, place.Directory, [.. settings, .. place.Settings(source)], Replicas);
            var watch = Stopwatch.StartNew();
            string topic = place.NextTopic();
            FillSegment(server, topic);
            string segment = $"{topic}-0/{0:D20}.log";
            if (!Until.Holds(() => !server.Nodes.Any(node => File.Exists($"{node.DataDirectory}/{segment}")), TimeSpan.FromMinutes(5)))
                throw new TimeoutException($"the segment has not left the disks:\n{server.Nodes[0].LastWords()}");
            long puts = ServerUsage.Sum(server, static usage => usage.StorePuts);
            long lists = ServerUsage.Sum(server, static usage => usage.StoreLists);
            long gets = ServerUsage.Sum(server, static usage => usage.StoreGets);
            Progress.Say($"{name}: the store has got {store.Puts} PUTs, {store.Listings} LISTs and {store.Gets} GETs; "
                + $"{source.Name} has counted {puts}, {lists} and {gets}");
            return new Sample
            {
                Seconds = watch.Elapsed.TotalSeconds, Count = 1, Cost = store.Puts + store.Listings, Also = store.Gets,
                Server = ServerReading.SinceStart(server.Nodes),
            };
        }

        public void Dispose()
        {
        }

        private static void FillSegment(Server server, string topic)
        {
            using var leader = new AdminConnection(server.Endpoint);
            var request = new CreateTopicsRequest { Topics = [new() { Name = topic, NumPartitions = -1, ReplicationFactor = -1 }] };
            request.Topics[0].Assignments.Add(new() { BrokerIds = [.. server.Nodes.Select(static node => node.Id)] });
            request.Topics[0].Configs.Add(new() { Name = "remote.storage.enable", Value = "true" });
            request.Topics[0].Configs.Add(new() { Name = "local.retention.bytes", Value = "1" });
            leader.Ask<CreateTopicsResponse>(ApiKey.CreateTopics, 5, request, static response => response.Topics[0].ErrorCode);
            byte[] batch = Requests.Batch(BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), recordBytes: 10_000);
            for (int i = 0; i <= BatchesPerSegment; i++) leader.Produce(topic, 0, batch, Requests.AllAcks);
        }
    }
}
