using System.Collections.Concurrent;

namespace Sluice.Cli.Commands.Consuming;

/// <summary>
/// Finds out why a consumer stands still before the end of a partition. A consumer would wait for ever, both for records that its broker
/// can't read and at an end that compaction has removed.
/// </summary>
internal sealed class StallWatch(IAdminClient admin, IConsumer<byte[]?, byte[]?> consumer)
{
    private const int MaxFailures = 4;
    private const int MaxProbes = 8; // in one check

    private readonly ConcurrentDictionary<TopicPartition, long> _gapEnds = [];
    private Dictionary<TopicPartition, Standstill> _places = [];

    /// <summary>Returns the offset before which the consumer has got all records.</summary>
    public long FindReached(TopicPartition partition) =>
        Math.Max(consumer.GetPosition(partition).Value, _gapEnds.GetValueOrDefault(partition, long.MinValue));

    /// <summary>Call it every few seconds. Throws if the same records could not be read in several checks.</summary>
    /// <param name="isDone">Returns true if nothing is wanted of a partition from an offset on.</param>
    /// <param name="stop">Ends the check.</param>
    public async Task CheckAsync(Func<TopicPartition, long, bool> isDone, CancellationToken stop)
    {
        try
        {
            TopicPartition[] still = [.. FindStill().Where(partition => !isDone(partition, _places[partition].Offset))];
            var ends = await admin.ListOffsetsAsync(still, OffsetSpec.Latest, IsolationLevel.ReadCommitted, stop);
            var behind = ends.Where(end => end.IsSuccess && end.EnsureSuccess().Offset.Value > _places[end.Item].Offset);
            foreach (var end in behind.Take(MaxProbes)) await ProbeAsync(end.Item, _places[end.Item], stop);
        }
        catch (Exception e) when (e is KafkaException or InvalidOperationException)
        {
            // The cluster is changing, or the group has just taken a partition away. The consumer deals with that.
        }
    }

    private List<TopicPartition> FindStill()
    {
        Dictionary<TopicPartition, Standstill> places = [];
        List<TopicPartition> still = [];
        foreach (TopicPartition partition in consumer.Assignment)
        {
            long offset = FindReached(partition);
            bool hasMoved = _places.GetValueOrDefault(partition)?.Offset != offset;
            places[partition] = hasMoved ? new Standstill(offset) : _places[partition];
            if (!hasMoved && offset >= 0 && !places[partition].IsReadable) still.Add(partition);
        }
        _places = places;
        return still;
    }

    private async Task ProbeAsync(TopicPartition partition, Standstill place, CancellationToken stop)
    {
        TopicDescription topic = await admin.DescribeTopicAsync(partition.Topic, stop);
        if (topic.Partitions.FirstOrDefault(one => one.Id == partition.Partition)?.Leader is not { } leader) return;
        try
        {
            var position = new TopicPartitionOffset(partition.Topic, partition.Partition, place.Offset);
            using StoredBatches part = await admin.ReadBatchesAsync(leader, position, maxBytes: 1, stop);
            place.IsReadable = true; // It may be the output that is slow.
            if (part.SizeBytes == 0) _gapEnds[partition] = part.NextOffset;
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.KafkaStorageError)
        {
            if (++place.Failures < MaxFailures) return;
            throw new CommandFailedException($"{partition} can't be read at offset {place.Offset}.\n{failure.Error.Reason}")
            {
                Code = ExitCode.Unreachable,
            };
        }
    }

    private sealed class Standstill(long offset)
    {
        public long Offset => offset;

        public int Failures { get; set; }

        public bool IsReadable { get; set; }
    }
}
