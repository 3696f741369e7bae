using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>
/// The server's <c>sluice mirror</c> copies one partition from or to a second cluster, which is 60 ms away. The rate counts from the first
/// record on the target to the last, so it leaves out the round trips with which the command begins and ends.
/// </summary>
internal sealed record MirrorCell(string Name, bool IsSourceFar, ServerKind FarKind, int MiB) : Cell(Name)
{
    private const int RoundTripMs = 60;
    private const int BatchBytes = 70_000;

    public static IEnumerable<Cell> All => new MirrorCell[]
    {
        new("mirror-far-source", IsSourceFar: true, ServerKind.Sluice, 128),
        new("mirror-far-target", IsSourceFar: false, ServerKind.Sluice, 128),
        new("mirror-kafka-recent", IsSourceFar: false, ServerKind.Kafka, 48),
        new("mirror-kafka-old", IsSourceFar: false, ServerKind.Kafka, 48) { AgeDays = 3 },
    }.Select(static cell => cell with { AlsoUnit = "s for the whole command", MostPairs = 3 });

    public int AgeDays { get; init; }

    public override string Unit => "s/GiB";

    public override string Mode => "mirror";

    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => server.Source.IsRunning
        ? throw new NotSupportedException("the program of a server that runs already is not known")
        : new Workload(this, server, place);

    private sealed class Workload(MirrorCell cell, Server near, RunPlace place) : IWorkload
    {
        private readonly Proxy _proxy = new(port: 0) { RoundTripMs = RoundTripMs };
        private readonly int _batches = (cell.MiB << 20) / BatchBytes;
        private Server? _far;
        private Topic? _topic;

        private Server Source => cell.IsSourceFar ? _far! : near;

        private Server Target => cell.IsSourceFar ? near : _far!;

        public void Warm(double seconds)
        {
            ServerSource program = cell.FarKind == ServerKind.Kafka ? Programs.Default("kafka") : near.Source;
            _far = Server.Start(program, place.Directory, [$"advertised.listeners=PLAINTEXT://{_proxy.Address}"]);
            _proxy.NodePort = _far.Endpoint.Port;
        }

        public void Prepare()
        {
            _topic = new Topic(Source, place, partitions: 1);
            _topic.Fill(0, Requests.Batch(BatchBytes, DateTimeOffset.UtcNow.AddDays(-cell.AgeDays).ToUnixTimeMilliseconds()), _batches);
            using var target = new AdminConnection(Target.Endpoint);
            target.CreateEmptyTopic(_topic.Name, partitions: 1);
        }

        public Sample Run()
        {
            long all = Source.Topics.CountRecords([_topic!.Name], partitions: 1);
            using var target = new AdminConnection(Target.Endpoint);
            using var mirror = new ChildProcess(
                Path.Combine(near.Source.Place, "sluice"), "mirror", "--from", AddressOf(Source), "--to", AddressOf(Target),
                "--topics", _topic.Name, "--until-caught-up");
            var watch = Stopwatch.StartNew();
            mirror.Start();
            long first = AwaitRecords(1);
            double firstSeconds = watch.Elapsed.TotalSeconds;
            AwaitRecords(all);
            double seconds = watch.Elapsed.TotalSeconds - firstSeconds;
            mirror.Process.WaitForExit();
            if (mirror.Process.ExitCode != 0 || AwaitRecords(all) != all) throw new InvalidOperationException($"the copy failed: {mirror}");
            double bytes = (double)_batches * BatchBytes * (all - first) / all;
            return new Sample
            {
                Seconds = seconds,
                Count = bytes / BatchBytes,
                Bytes = bytes,
                Cost = seconds * (1 << 30) / bytes,
                Also = watch.Elapsed.TotalSeconds,
            };

            long AwaitRecords(long count)
            {
                long end = 0;
                Until.Holds(
                    () => (end = target.ListOffsets(_topic.Name, 1, TopicRequests.Latest)[0]) >= count || !mirror.IsRunning, pauseMs: 5);
                return end;
            }
        }

        public void Clean()
        {
            _topic!.Dispose();
            Target.Topics.Delete([_topic.Name]);
        }

        public void Dispose()
        {
            _far?.Dispose();
            _proxy.Dispose();
        }

        private string AddressOf(Server server) => server == _far ? _proxy.Address : $"{server.Endpoint.Host}:{server.Endpoint.Port}";
    }
}
