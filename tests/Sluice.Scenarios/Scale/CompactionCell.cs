using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Scenarios.Capacity;

namespace Sluice.Scenarios.Scale;

/// <summary>Many small logs of a single node become due for compaction together.</summary>
internal static class CompactionCell
{
    private const int RecordsPerBatch = 10;
    private const long SegmentMs = 3_600_000;
    private const sbyte TopicResource = 2;

    public static IEnumerable<Measurement> Measure(NodeProcess node, int logs, TimeSpan patience)
    {
        string topic = $"compacted-{logs}";
        using var client = new RawClient(node, connections: 1);
        var created = new CreateTopicsRequestTopic { Name = topic, NumPartitions = logs, ReplicationFactor = 1 };
        created.Configs.Add(new() { Name = "segment.ms", Value = $"{SegmentMs}" });
        client.Ask<CreateTopicsResponse>(
            ApiKey.CreateTopics, 7, new CreateTopicsRequest { Topics = [created] }, expected: ErrorCode.TopicAlreadyExists);

        // The second batch is so much younger that it closes the first segment.
        long nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        int dirtyBytes = WriteToAll(client, topic, logs, nowMs - (2 * SegmentMs));
        WriteToAll(client, topic, logs, nowMs);
        ScaleCluster.AwaitRest(node);

        double cpuMs = ScaleCluster.CpuMsOf(node);
        var change = new IncrementalAlterConfigsRequest { Resources = [new() { ResourceType = TopicResource, ResourceName = topic }] };
        change.Resources[0].Configs.Add(new() { Name = "cleanup.policy", Value = "compact" });
        client.Ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, change);
        int done = 0;
        if (!Until.Holds(AreAllCompacted, patience, pauseMs: 50)) throw new TimeoutException($"{topic}-{done} was not compacted in time.");
        yield return new("CPU ms for each log", (ScaleCluster.CpuMsOf(node) - cpuMs) / logs) { MostGrowth = 1.3 };

        // A look at the files costs the node nothing.
        bool AreAllCompacted()
        {
            for (; done < logs; done++)
            {
                var first = new FileInfo(Path.Combine(node.DataDirectory, $"{topic}-{done}", $"{0:D20}.log"));
                if (!first.Exists || first.Length >= dirtyBytes) return false;
            }

            return true;
        }
    }

    /// <summary>Writes a batch whose records have the same key, and returns its size.</summary>
    private static int WriteToAll(RawClient client, string topic, int logs, long timestampMs)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        for (int i = 0; i < RecordsPerBatch; i++) builder.AppendSpans(timestampMs, "key"u8, new byte[100]);
        byte[] batch = builder.Build();
        foreach (int[] partitions in Enumerable.Range(0, logs).Chunk(500))
        {
            client.Produce(partitions.Select(index => new ProduceRequest
            {
                Acks = 1,
                TimeoutMs = 60_000,
                TopicData = [new() { Name = topic, PartitionData = [new() { Index = index, Records = batch }] }],
            }));
        }

        return batch.Length;
    }
}
