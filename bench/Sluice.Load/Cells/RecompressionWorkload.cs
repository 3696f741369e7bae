using Sluice.Load.Loops;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Load.Cells;

/// <summary>Runs a <see cref="RecompressionCell"/>. The stored batches are small, so all runs use the same topic.</summary>
internal sealed class RecompressionWorkload : IWorkload
{
    private const int Connections = 4;
    private const int Depth = 2;
    private const int Batches = 1_200;
    private const int WarmBatches = 200;

    private readonly Server _server;
    private readonly RunPlace _place;
    private readonly Topic _topic;
    private readonly LoadLoop _loop;
    private readonly byte[] _batch;

    public RecompressionWorkload(RecompressionCell cell, Server server, RunPlace place)
    {
        (_server, _place) = (server, place);
        _batch = CreateBatch(cell.Codec);
        _topic = new Topic(server, place, Connections);
        _loop = new LoadLoop(server.LeaderOf, Connections, Depth);
        _loop.Use(partition => FrameRing.Repeat(
            Requests.Produce(_topic.Name, partition, _batch), Depth, ResponseCheck.ForProduce(_topic.Name)));
    }

    public void Warm(double seconds)
    {
        for (double done = 0; done < seconds;) done += _loop.Run(WarmBatches);
    }

    public void Prepare() => MemoryBacking.Back(_place.Directory, (long)Batches * _batch.Length);

    public Sample Run() => new()
    {
        Seconds = _loop.Run(Batches),
        Count = Batches,
        Bytes = (double)Batches * RecompressionCell.BatchRecords * JsonRecords.Bytes,
        Latencies = _loop.Latencies,
    };

    // A server that stored the batches as they came would win without doing the work.
    public void Clean()
    {
        using var admin = new AdminConnection(_server.Endpoint);
        byte[] response = admin.Ask(Requests.Fetch(_topic.Name, partition: 0, offset: 1, _batch.Length));
        ReadOnlySpan<byte> stored = Responses.Read<FetchResponse>(response, ApiKey.Fetch, Requests.FetchVersion)
            .Responses[0].Partitions[0].Records;
        bool isRecompressed = RecordBatchView.TryRead(stored, out RecordBatchView batch)
            && batch.Header is { Codec: CompressionType.Zstd, RecordCount: RecompressionCell.BatchRecords };
        if (!isRecompressed) throw new InvalidDataException("the server has not stored the batches with zstd");
    }

    public void Dispose()
    {
        _loop.Dispose();
        _topic.Dispose();
    }

    private static byte[] CreateBatch(CompressionType codec)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings { Codec = codec });
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        foreach (byte[] value in JsonRecords.Create(RecompressionCell.BatchRecords)) builder.AppendSpans(nowMs, default, value);
        return builder.Build();
    }
}
