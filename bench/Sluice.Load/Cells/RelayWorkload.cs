using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Load.Cells;

/// <summary>
/// Does the work of a <see cref="RelayCell"/>, with a store and nodes of its own. A run fails if a write does, if an ISR shrinks, if
/// replicas differ, or if the nodes don't report a broken store.
/// </summary>
internal sealed class RelayWorkload(RelayCell cell, ServerSource source, RunPlace place) : IWorkload
{
    private const int Brokers = 3;
    private const int Partitions = 12;
    private const int RecordBytes = 4 << 10;
    private const int RecordsPerSecond = (5 << 20) / RecordBytes;
    private const int Seconds = 12;
    private const int MostWarmSeconds = 90;
    private const sbyte TopicResource = 2;

    private const string Crossed = "sluice_rack_traffic_bytes_total{kind=\"replication\",peer_rack=\"other\"}";
    private const string Shrinks = "kafka_server_replicamanager_isrshrinks_total";
    private const string Failing = "sluice_node_finding{kind=\"store-replication-failing\"";

    private readonly FarStore _store = FarStore.Start(roundTripMs: 40);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly int _metricsPort = ServerProperties.FreePorts(1)[0];
    private readonly string _topic = place.NextTopic();
    private readonly string _other = place.NextTopic();
    private Server? _server;
    private SteadyProducer? _producer;
    private SteadyProducer? _otherProducer;

    public void Warm(double seconds)
    {
        string[] settings =
        [
            .. _store.Settings, $"broker.rack=zone-{Server.NodeId}", $"sluice.http.listeners=http://127.0.0.{Server.NodeId}:{_metricsPort}",
            .. place.Settings(source),
        ];
        _server = Server.Start(source, place.Directory, settings, Brokers);
        _server.Topics.Create([_topic, _other], Partitions);
        using var admin = new AdminConnection(_server.Endpoint);
        var alter = new IncrementalAlterConfigsRequest { Resources = [new() { ResourceType = TopicResource, ResourceName = _topic }] };
        alter.Resources[0].Configs.Add(new() { Name = "sluice.store.replication.enable", Value = "true" });
        admin.Ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, alter, static done => done.Responses[0].ErrorCode);
        _producer = new SteadyProducer(_server.Endpoint, _topic, Partitions, RecordBytes, lingerMs: 100);
        _otherProducer = new SteadyProducer(_server.Endpoint, _other, Partitions, recordBytes: 10, lingerMs: 0);
        _otherProducer.Send(perSecond: 50, seconds: 1);
        AwaitStoreInUse();
    }

    public Sample Run()
    {
        Node[] nodes = [.. _server!.Nodes];
        (double crossed, long puts, long gets, long logged) = (Sum(Crossed), _store.Puts, _store.Gets, MeasureLogs());
        ProcessReading cpu = ProcessReading.Of(nodes);
        var watch = Stopwatch.StartNew();
        Task<LatencyHistogram> load = Task.Factory.StartNew(
            () => _producer!.Send(RecordsPerSecond, Seconds), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        double beforeMs = _otherProducer!.Send(perSecond: 50, Seconds / 2).Percentile(0.99) / 1000;
        cell.Break?.Invoke(_store);
        double afterMs = _otherProducer.Send(perSecond: 50, Seconds / 2).Percentile(0.99) / 1000;
        LatencyHistogram latencies = load.GetAwaiter().GetResult();
        double seconds = watch.Elapsed.TotalSeconds;
        ServerReading used = ServerReading.Since(cpu, nodes);

        long bytes = MeasureLogs() - logged;
        double percent = 100 * (Sum(Crossed) - crossed) / ((Brokers - 1) * bytes);
        Verify();
        Progress.Say(
            $"{cell.Name}: {source.Name} has sent {_store.Puts - puts} PUTs, {_store.Gets - gets} GETs, and {Figures.Short(percent)} % "
            + "of the replicated bytes between racks. The replicas are equal. "
            + $"The other topic's p99 was {Figures.Short(beforeMs)} ms in the first half, and {Figures.Short(afterMs)} ms in the second");
        return new Sample
        {
            Seconds = seconds,
            Count = RecordsPerSecond * Seconds,
            Bytes = bytes,
            Latencies = latencies,
            Server = used,
            Cost = cell.Break is null ? percent : afterMs,
            Also = cell.Break is null ? (_store.Puts - puts) / seconds / Brokers : beforeMs,
        };
    }

    public void Clean()
    {
        if (cell.Mend is null) return;
        cell.Mend(_store);
        AwaitStoreInUse();
    }

    public void Dispose()
    {
        _producer?.Dispose();
        _otherProducer?.Dispose();
        _server?.Dispose();
        _store.Dispose();
        _http.Dispose();
    }

    /// <summary>The first and the last round of so short a load may be small. One node that avoids the store would send a third.</summary>
    private void AwaitStoreInUse()
    {
        const int TrialSeconds = 2;
        for (int seconds = 0; seconds < MostWarmSeconds; seconds += TrialSeconds)
        {
            double before = Sum(Crossed);
            _producer!.Send(RecordsPerSecond, TrialSeconds);
            if (Sum(Crossed) - before < 0.15 * (Brokers - 1) * TrialSeconds * RecordsPerSecond * RecordBytes) return;
        }
        throw new TimeoutException($"the records don't go through the store:\n{_server!.Nodes[0].LastWords()}");
    }

    private void Verify()
    {
        if (Sum(Shrinks) > 0) throw new InvalidOperationException("an ISR has shrunk");
        if (cell.Break is not null && Sum(Failing) < Brokers) throw new InvalidOperationException("a node does not report the store");
        for (int partition = 0; partition < Partitions; partition++)
        {
            if (_server!.Nodes.DistinctBy(node => string.Join(',', ListSegments(node, partition).Select(Hash))).Count() > 1)
                throw new InvalidOperationException($"the replicas of partition {partition} differ");
        }

        static string Hash(string path) => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)));
    }

    private IEnumerable<string> ListSegments(Node node, int partition) =>
        Directory.GetFiles($"{node.DataDirectory}/{_topic}-{partition}", "*.log").Order(StringComparer.Ordinal);

    private long MeasureLogs() =>
        Enumerable.Range(0, Partitions).SelectMany(index => ListSegments(_server!.Nodes[0], index)).Sum(path => new FileInfo(path).Length);

    /// <summary>Adds up a metric of all nodes, and throws if none has it.</summary>
    private double Sum(string metric)
    {
        double[] values =
        [
            .. from node in _server!.Nodes
               let page = _http.GetStringAsync(new Uri($"http://127.0.0.{node.Id}:{_metricsPort}/metrics")).GetAwaiter().GetResult()
               from line in page.Split('\n')
               where line.StartsWith(metric, StringComparison.Ordinal)
               select double.Parse(line[line.LastIndexOf(' ')..], CultureInfo.InvariantCulture),
        ];
        return values.Length > 0 ? values.Sum() : throw new InvalidOperationException($"no node has the metric {metric}");
    }
}
