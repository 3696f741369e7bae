using System.Diagnostics;
using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="ProductionCell"/> with Sluice.Client. The topics end with the cluster, which no other cell uses.</summary>
internal sealed class ProductionWorkload : IWorkload
{
    private const int BatchRecords = 200;
    private const int BacklogPartitions = 12;
    private const int WarmFactor = 10;
    private const double MostExtraWarmTimes = 1.25;

    private readonly ProductionCell _cell;
    private readonly Server _server;
    private readonly RunPlace _place;
    private readonly string _live;
    private readonly string _backlog;
    private readonly KafkaClient _client;
    private readonly PacedProducers _producers;
    private readonly List<GroupReader> _readers = [];
    private readonly GroupReader _backlogReader;

    public ProductionWorkload(ProductionCell cell, Server server, RunPlace place)
    {
        (_cell, _server, _place) = (cell, server, place);
        (_live, _backlog) = (place.NextTopic(), place.NextTopic());
        using (var admin = new AdminConnection(server.Endpoint))
        {
            admin.Allow(SecureListener.User, AclOperation.Write, AclResourceType.Topic, "load-");
            admin.Allow(SecureListener.User, AclOperation.Read, AclResourceType.Topic, "load-");
            admin.Allow(SecureListener.User, AclOperation.Read, AclResourceType.Group, "load-");
        }
        server.Topics.Create([_backlog], BacklogPartitions);
        _client = new KafkaClient(SecureListener.CreateClientConfig(server));
        _producers = new PacedProducers(_client, count: 4);
        _backlogReader = new GroupReader(_client, "load-late", _backlog);
    }

    private int Batches => _cell.BatchesPerSecond * _cell.Seconds;

    private int BacklogBatches => 3 * Batches;

    public void Warm(double seconds)
    {
        int rate = _cell.BatchesPerSecond * WarmFactor;
        WarmFewPartitions(new Pace(4 * rate, BatchRecords: 2, 2 * rate), seconds * 2 / 3);
        _server.Topics.Create([_live], _cell.Partitions);
        _readers.Add(new GroupReader(_client, "load-first", _live));
        _readers.Add(new GroupReader(_client, "load-second", _live));
        _producers.Send(_backlog, BacklogPartitions, new Pace(BacklogBatches, BatchRecords, rate));
        _backlogReader.Read(BacklogBatches * BatchRecords, overSeconds: 0, latencies: null);
        // Many small batches make Java compile its code sooner.
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < seconds / 3;)
            Exchange(new Pace(2 * rate, BatchRecords / WarmFactor, rate), new LatencyHistogram());
        Exchange(new Pace(2 * _cell.BatchesPerSecond, BatchRecords, _cell.BatchesPerSecond), new LatencyHistogram());
        JavaCompilers.RepeatUntilWarm(_server, seconds * MostExtraWarmTimes, () => Run());
    }

    public void Prepare()
    {
        LogCache.Drop(_server, _backlog);
        MemoryBacking.Back(_place.Directory, (long)((Batches * _cell.Nodes) + BacklogBatches) * BatchRecords * JsonRecords.Bytes / 2);
    }

    public Sample Run()
    {
        var deliveries = new LatencyHistogram();
        long start = Stopwatch.GetTimestamp();
        _backlogReader.Rewind();
        Task backlog = Begin(() => _backlogReader.Read(BacklogBatches * BatchRecords, _cell.Seconds, latencies: null));
        Exchange(new Pace(Batches, BatchRecords, _cell.BatchesPerSecond), deliveries);
        backlog.GetAwaiter().GetResult();
        return new Sample
        {
            Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
            Count = Batches * BatchRecords,
            Bytes = (double)Batches * BatchRecords * JsonRecords.Bytes,
            Latencies = deliveries,
            Also = _producers.Acknowledgements.Percentile(0.99) / 1000,
        };
    }

    public void Dispose()
    {
        foreach (GroupReader reader in _readers) reader.Dispose();
        _backlogReader.Dispose();
        _client.DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    private static Task Begin(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    // Java compiles what was called often. Kafka's fetches visit all partitions, so it serves many more requests while there are few.
    private void WarmFewPartitions(Pace pace, double seconds)
    {
        string topic = _place.NextTopic();
        _server.Topics.Create([topic], _cell.Nodes);
        using var reader = new GroupReader(_client, "load-warm", topic);
        for (long start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start).TotalSeconds < seconds;)
        {
            Task reading = Begin(() => reader.Read(pace.Batches * pace.BatchRecords, overSeconds: 0, latencies: null));
            _producers.Send(topic, _cell.Nodes, pace);
            reading.GetAwaiter().GetResult();
        }
    }

    private void Exchange(Pace pace, LatencyHistogram deliveries)
    {
        Task[] reading = [.. _readers.Select(reader => Begin(() => reader.Read(pace.Batches * pace.BatchRecords, 0, deliveries)))];
        _producers.Send(_live, _cell.Partitions, pace);
        Task.WhenAll(reading).GetAwaiter().GetResult();
    }
}
