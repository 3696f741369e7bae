using System.Diagnostics;
using System.Globalization;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Load.Cells;

/// <summary>
/// Sends requests with 1,000 records for many partitions to a node that flushes before it acknowledges, and in turn to one that doesn't.
/// The cost is the ratio of their CPU times.
/// </summary>
internal sealed record SharedFlushCell(string Name, int Partitions) : Cell(Name)
{
    public static IEnumerable<Cell> All => ((int[])[1, 100, 1_000]).Select(static partitions =>
        new SharedFlushCell($"flush-{partitions}p", partitions) { AlsoUnit = "flushes of the disk for a request", KeepsDiskBusy = true });

    public override string Unit => "× CPU without flushes";

    public override bool Includes(ServerKind kind) => kind == ServerKind.Sluice;

    public override IWorkload Open(Server server, RunPlace place) => new Workload(Partitions, server.Source, place);

    private sealed class Workload(int partitions, ServerSource source, RunPlace place) : IWorkload
    {
        private const int Records = 1_000;
        private const int RecordBytes = 260;
        private const int RequestCount = 130; // they fill a file of the journal, so that each run pays for retiring one
        private const int FlushColumn = 18;

        private readonly string _topic = place.NextTopic();
        private Server? _plain;
        private Server? _flushing;

        public void Warm(double seconds)
        {
            if (source.IsRunning) throw new NotSupportedException("a server that runs already cannot be started");
            _plain = Server.Start(source, place.Directory, [.. place.Settings(source), $"{ServerSource.FlushSetting}=false"]);
            _flushing = Server.Start(source, place.Directory, [.. place.Settings(source), $"{ServerSource.FlushSetting}=true"]);
            foreach (Server server in (Server[])[_plain, _flushing])
            {
                // The first records are a month old, so the next ones begin a second segment, as most logs have.
                server.Topics.Create([_topic], partitions);
                using var admin = new AdminConnection(server.Endpoint);
                byte[] old = Requests.BatchOfRecords(1, RecordBytes, DateTimeOffset.UtcNow.AddDays(-30).ToUnixTimeMilliseconds());
                for (int i = 0; i < partitions; i++) admin.Produce(_topic, i, old);
                Send(server, count: 2);
                for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < seconds / 2;) Send(server, 10);
            }
        }

        public Sample Run()
        {
            double plainSeconds = Send(_plain!, RequestCount);
            ProcessReading before = ProcessReading.Of(_flushing!.Nodes);
            long[] flushes = CountFlushes();
            long start = Stopwatch.GetTimestamp();
            double flushingSeconds = Send(_flushing, RequestCount);
            return new Sample
            {
                Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
                Count = RequestCount,
                Bytes = RequestCount * Records * RecordBytes,
                Cost = flushingSeconds / plainSeconds,
                Also = CountFlushes().Zip(flushes, static (now, then) => (double)(now - then)).DefaultIfEmpty().Max() / RequestCount,
                LoadSeconds = plainSeconds,
                Server = ServerReading.Since(before, _flushing.Nodes),
            };
        }

        public void Dispose()
        {
            _plain?.Dispose();
            _flushing?.Dispose();
        }

        /// <summary>Returns how often each disk of the machine was told to empty its write cache.</summary>
        private static long[] CountFlushes() =>
        [
            .. File.ReadLines("/proc/diskstats").Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Select(static columns => long.Parse(columns.ElementAtOrDefault(FlushColumn) ?? "0", CultureInfo.InvariantCulture)),
        ];

        /// <summary>Returns the CPU seconds of the server.</summary>
        private double Send(Server server, int count)
        {
            byte[] batch = Requests.BatchOfRecords(Records / partitions, RecordBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            var request = new ProduceRequest { Acks = Requests.AllAcks, TimeoutMs = 60_000, TopicData = [new() { Name = _topic }] };
            for (int i = 0; i < partitions; i++) request.TopicData[0].PartitionData.Add(new() { Index = i, Records = batch });
            byte[] frame = Requests.Frame(ApiKey.Produce, Requests.ProduceVersion, request);
            using var connection = new AdminConnection(server.Endpoint);
            double before = CpuClock.Seconds(server.Node.ProcessId);
            for (int i = 0; i < count; i++)
            {
                var response = Responses.Read<ProduceResponse>(connection.Ask(frame), ApiKey.Produce, Requests.ProduceVersion);
                if (response.Responses[0].PartitionResponses.Find(static partition => partition.ErrorCode != 0) is { } refused)
                    throw new InvalidOperationException($"producing to {_topic}-{refused.Index}: {(ErrorCode)refused.ErrorCode}");
            }
            return CpuClock.Seconds(server.Node.ProcessId) - before;
        }
    }
}
