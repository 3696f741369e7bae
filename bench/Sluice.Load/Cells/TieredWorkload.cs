using System.Diagnostics;
using Sluice.Load.Measuring;
using Sluice.Load.Reports;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.TestKit;

namespace Sluice.Load.Cells;

/// <summary>Does the work of a <see cref="TieredCell"/>, with a store and a node of its own.</summary>
internal sealed class TieredWorkload(TieredCell cell, ServerSource source, RunPlace place) : IWorkload
{
    private const int DefaultIntervalsPerDay = 2_880;
    private const int IdleIntervalMs = 20;
    private const int IdleIntervals = 400;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly FarStore _store = FarStore.Start(roundTripMs: 0);
    private readonly string[] _topics = cell.IsWarm ? [place.NextTopic(), place.NextTopic()] : [place.NextTopic()];
    private readonly long _end = (long)cell.Batches * Requests.RecordCount(cell.BatchBytes);
    private Server? _server;

    public void Warm(double seconds)
    {
        _server = Server.Start(source, place.Directory,
        [
            .. _store.Settings, $"remote.log.manager.task.interval.ms={(cell.IsIdle ? IdleIntervalMs : 1_000)}",
            "log.retention.check.interval.ms=500", .. place.Settings(source),
        ]);
        Array.ForEach(_topics, Fill);
        Array.ForEach(_topics, AwaitTiered);
        _store.Proxy.RoundTripMs = cell.RoundTripMs;
    }

    public void Prepare()
    {
        if (cell.IsIdle) return;
        _server!.Node.StopInOrder();
        _server.Node.Launch(isProbed: false, (long)cell.HeapMiB << 20);
        Array.ForEach(_topics, AwaitTiered);
        if (cell.IsWarm) ReadAll(_topics[1]);
    }

    public Sample Run()
    {
        Node[] nodes = [_server!.Node];
        ProcessReading before = ProcessReading.Of(nodes);
        Sample sample = cell.IsIdle ? CountListings() : ReadAll(_topics[0]);
        return sample with { Server = ServerReading.Since(before, nodes) };
    }

    public void Dispose()
    {
        _server?.Dispose();
        _store.Dispose();
    }

    private void Fill(string topic)
    {
        using var node = new AdminConnection(_server!.Endpoint);
        node.CreateEmptyTopic(
            topic, cell.Partitions,
            ("remote.storage.enable", "true"), ("local.retention.ms", "2000"), ("segment.bytes", $"{cell.SegmentMiB << 20}"));
        for (int partition = 0; partition < cell.Partitions; partition++)
        {
            byte[] batch = Requests.Batch(cell.BatchBytes, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            for (int i = 0; i < cell.Batches; i++) node.Produce(topic, partition, batch);
        }
    }

    private void AwaitTiered(string topic)
    {
        using AdminConnection node = _server!.Node.AwaitAdmin();
        if (!Until.Holds(() => node.ListOffsets(topic, cell.Partitions, TopicRequests.EarliestLocal).Min() == _end, Patience))
            throw new TimeoutException($"the records have not left the disk:\n{_server.Node.LastWords()}");
    }

    private Sample CountListings()
    {
        long before = _store.Listings;
        Thread.Sleep(IdleIntervals * IdleIntervalMs);
        double listings = _store.Listings - before;
        double perDay = listings / cell.Partitions * DefaultIntervalsPerDay / IdleIntervals;
        return new Sample { Seconds = IdleIntervals * IdleIntervalMs / 1000.0, Count = listings, Cost = perDay };
    }

    /// <summary>Fetches with the limits of Java's consumer.</summary>
    private Sample ReadAll(string topic)
    {
        using var node = new AdminConnection(_server!.Endpoint);
        long[] offsets = new long[cell.Partitions];
        (long gets, long storeBytes, int errors) = (_store.Gets, _store.Proxy.ResponseBytes, 0);
        var watch = Stopwatch.StartNew();
        while (offsets.Min() < _end)
        {
            if (watch.Elapsed > Patience) throw new TimeoutException($"the records don't arrive:\n{_server.Node.LastWords()}");
            var request = new FetchRequest { MaxWaitMs = 500, MinBytes = 1, MaxBytes = 50 << 20, Topics = [new() { Topic = topic }] };
            foreach ((int partition, long offset) in offsets.Index())
                request.Topics[0].Partitions.Add(new() { Partition = partition, FetchOffset = offset, PartitionMaxBytes = 1 << 20 });
            foreach (var fetched in node.Ask<FetchResponse>(ApiKey.Fetch, Requests.FetchVersion, request).Responses[0].Partitions)
            {
                if (fetched.ErrorCode != 0) errors++;
                else Advance(ref offsets[fetched.PartitionIndex], fetched.Records);
            }
        }
        double seconds = watch.Elapsed.TotalSeconds;
        double bytes = (double)cell.Partitions * cell.Batches * cell.BatchBytes;
        string ratio = Figures.Short((_store.Proxy.ResponseBytes - storeBytes) / bytes);
        Progress.Say($"{cell.Name}: {source.Name} has sent {_store.Gets - gets} GETs, and got {ratio} bytes for each byte");
        return new Sample { Seconds = seconds, Count = _store.Gets - gets, Bytes = bytes, Cost = seconds, Also = errors };
    }

    private static void Advance(ref long offset, ReadOnlySpan<byte> records)
    {
        for (; RecordBatchView.TryRead(records, out RecordBatchView batch); records = records[batch.Bytes.Length..])
        {
            if (batch.Header.BaseOffset != offset || !batch.ChecksumIsValid)
                throw new InvalidOperationException($"the batch at offset {offset} is missing or corrupt");
            offset = batch.Header.NextOffset;
        }
    }
}
