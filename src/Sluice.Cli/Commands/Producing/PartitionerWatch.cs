using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;

namespace Sluice.Cli.Commands.Producing;

/// <summary>
/// Warns if the keys of a topic were placed by librdkafka, which hashes them in another way than Java and Sluice. For the first key on
/// which they disagree, it looks at the last records of the partition that librdkafka would choose.
/// </summary>
internal sealed class PartitionerWatch(CommandRun run, IAdminClient admin, TopicDescription topic, TimeSpan limit)
{
    private const int SampleRecords = 200;
    private const int SampleBytes = 256 << 10;

    private bool _hasLooked;

    /// <summary>Returns null if the user has chosen a partitioner, or may not read the topic.</summary>
    public static PartitionerWatch? Create(CommandRun run, ChosenCluster cluster, IAdminClient admin, TopicDescription topic)
    {
        IReadOnlyDictionary<string, string> settings = cluster.Properties.Values;
        bool isChosen = settings.ContainsKey("partitioner") || settings.ContainsKey("partitioner.class");
        if (isChosen || topic.Partitions.Count == 1 || topic.AuthorizedOperations?.Contains(AclOperation.Read) == false) return null;
        int limitMs = int.TryParse(settings.GetValueOrDefault(ChosenCluster.TimeoutSetting), out int ms) ? Math.Min(ms, 10_000) : 1000;
        return new PartitionerWatch(run, admin, topic, TimeSpan.FromMilliseconds(limitMs));
    }

    /// <summary>Call it before a record is sent whose key chooses its partition.</summary>
    public ValueTask CheckAsync(ReadOnlyMemory<byte> key)
    {
        if (_hasLooked || OfLibrdkafka(key.Span) is not { } other || other == OfJava(key.Span)) return ValueTask.CompletedTask;
        _hasLooked = true;
        return LookAsync(other);
    }

    private int? OfJava(ReadOnlySpan<byte> key) => Partitioners.FindPartition(Partitioner.Murmur2Random, key, topic.Partitions.Count);

    private int? OfLibrdkafka(ReadOnlySpan<byte> key) =>
        Partitioners.FindPartition(Partitioner.ConsistentRandom, key, topic.Partitions.Count);

    private async ValueTask LookAsync(int partition)
    {
        if (topic.Partitions[partition].Leader is not { } leader) return;
        using var deadline = new CancellationTokenSource(limit);
        try
        {
            FoundPosition range = (await Position.Start.FindAsync(admin, [new(topic.Name, partition)], stop: deadline.Token))[0];
            if (range.Start >= range.End) return;
            var position = new TopicPartitionOffset(topic.Name, partition, Math.Max(range.Start, range.End - SampleRecords));
            using StoredBatches sample = await admin.ReadBatchesAsync(leader, position, SampleBytes, deadline.Token);
            if (!IsPlacedByLibrdkafka(sample, partition)) return;
            run.Warn($"\"{topic.Name}\" has keys where the partitioner of librdkafka puts them, which kcat and Confluent.Kafka use. "
                + "This command places them as Java does, so a key can end up in two partitions.\n"
                + "To place them as librdkafka does, add -X partitioner=consistent_random.");
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException or CommandFailedException)
        {
            // A warning is not worth a failure.
        }
    }

    /// <summary>A key that fits neither shows that something else has chosen, or that partitions were added.</summary>
    private bool IsPlacedByLibrdkafka(StoredBatches sample, int partition)
    {
        (int fitting, int strays) = (0, 0);
        using var scratch = new BoundedBuffer(BatchRules.MaxDecompressedBytes);
        foreach (ReadOnlyMemory<byte> stored in sample.Batches)
        {
            if (!RecordBatchView.TryRead(stored.Span, out RecordBatchView batch) || batch.Header.IsControl) continue;
            if (batch.OpenRecords(scratch, out RecordReader record) != CodecStatus.Ok) continue;
            while (record.Read())
            {
                if (record.Key.IsEmpty || OfJava(record.Key) == partition) continue;
                if (OfLibrdkafka(record.Key) == partition) fitting++;
                else strays++;
            }
        }
        return fitting > 4 * strays;
    }
}
