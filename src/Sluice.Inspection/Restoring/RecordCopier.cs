using Sluice.Metadata.Keeping;

namespace Sluice.Inspection.Restoring;

/// <summary>
/// Copies the committed records of a new topic to the end of a staged one. Each transaction also commits how far the copy is, so another
/// copier goes on exactly there, and fences this one. After a failure, a copier must not be used again.
/// The group's offsets in the staged topic say where that ended before the copy.
/// </summary>
internal sealed class RecordCopier(RestoreCalls calls, TopicDescription source, TopicDescription staged, int firstPartitions)
    : IAsyncDisposable
{
    private const int BytesPerTransaction = 64 << 20;
    private const int MaxRecordBytes = 100 << 20;

    /// <summary>How much of a topic's end is read to learn from, at most.</summary>
    private const int SampleBytes = 256 << 20, SampleRecords = 1_000_000;

    private readonly IProducer<byte[]?, byte[]?> _producer = calls.Client.CreateProducer<byte[]?, byte[]?>(new ProducerConfig
    {
        TransactionalId = KeepingRules.StagingPrefix + staged.Id,
        MaxRequestSize = MaxRecordBytes,
        BufferMemory = MaxRecordBytes,
    });

    private readonly Dictionary<int, long> _positions = [];
    private long[] _restoredEnds = [];
    private CopyRules? _rules;

    public string Group { get; } = $"{KeepingRules.StagingPrefix}{staged.Id}.{source.Id}";

    public long CopiedRecords { get; private set; }

    public ValueTask DisposeAsync() => _producer.DisposeAsync();

    /// <summary>Fences earlier copiers, and finds out how far they have come.</summary>
    public async Task BeginAsync()
    {
        await using ITransaction<byte[]?, byte[]?> transaction = await _producer.BeginTransactionAsync(calls.Cancellation);
        _restoredEnds = await calls.ListOffsetsAsync(staged, OffsetSpec.Latest);
        TopicPartition[] all = [.. RestoreCalls.PartitionsOf(staged), .. SourcePartitions()];
        foreach (TopicPartitionOffset stored in await calls.Admin.ListStableGroupOffsetsAsync(Group, all, calls.Cancellation))
        {
            if (stored.Offset.IsSpecial) continue;
            if (stored.Topic == staged.Name) _restoredEnds[stored.Partition] = stored.Offset.Value;
            else _positions[stored.Partition] = stored.Offset.Value;
        }
        await CommitAsync(transaction, _restoredEnds.Select((end, index) => new TopicPartitionOffset(staged.Name, index, end)));
    }

    /// <summary>Copies all before <paramref name="ends"/>. No transaction may be open there.</summary>
    public async Task CopyAsync(TopicDescription topic, long[] ends)
    {
        long[] starts = await calls.ListOffsetsAsync(topic, OffsetSpec.Earliest);
        _rules ??= await LearnAsync(topic, ends);
        BatchCursor[] cursors =
            [.. ends.Select((end, index) => new BatchCursor(calls, topic, index, Math.Max(starts[index], PositionOf(index)), end))];
        while (await ReadOldestAsync(cursors) is { Count: > 0 } batches)
        {
            await using ITransaction<byte[]?, byte[]?> transaction = await _producer.BeginTransactionAsync(calls.Cancellation);
            int count = 0;
            foreach ((int partition, RawRecord record) in _rules.Arrange(batches))
            {
                await transaction.EnqueueAsync(CopyOf(record, partition), calls.Cancellation);
                count++;
            }
            foreach ((int index, BatchCursor cursor) in cursors.Index()) _positions[index] = Math.Max(cursor.Position, PositionOf(index));
            await CommitAsync(transaction, _positions.Keys.Select(ProgressOf));
            CopiedRecords += count;
        }
    }

    /// <summary>Returns the batches for one transaction. The partitions advance together in time, because keys may have moved.</summary>
    private static async Task<List<LoggedBatch>> ReadOldestAsync(BatchCursor[] cursors)
    {
        PriorityQueue<BatchCursor, long> byTime = new();
        foreach (BatchCursor cursor in cursors) await EnqueueAsync(cursor);
        List<LoggedBatch> batches = [];
        for (long bytes = 0; bytes < BytesPerTransaction && byTime.TryDequeue(out BatchCursor? oldest, out _); bytes += batches[^1].Bytes)
        {
            batches.Add(oldest.Take());
            await EnqueueAsync(oldest);
        }
        return batches;

        async ValueTask EnqueueAsync(BatchCursor cursor)
        {
            if (await cursor.PeekAsync() is { } next) byTime.Enqueue(cursor, next.BaseTimestamp);
        }
    }

    /// <summary>The description of the new topic may be from before it has grown.</summary>
    private IEnumerable<TopicPartition> SourcePartitions() =>
        from index in Enumerable.Range(0, Math.Max(source.Partitions.Count, staged.Partitions.Count))
        select new TopicPartition(source.Name, index);

    private long PositionOf(int partition) => _positions.GetValueOrDefault(partition);

    private TopicPartitionOffset ProgressOf(int partition) => new(source.Name, partition, PositionOf(partition));

    private ProducerRecord<byte[]?, byte[]?> CopyOf(RawRecord record, int partition)
    {
        long timeMs = Math.Min(record.Timestamp.UnixMilliseconds, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds());
        return new(staged.Name, record.Key, record.Value)
        {
            Partition = partition,
            Headers = record.Headers,
            Timestamp = timeMs < 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(timeMs),
        };
    }

    private async Task CommitAsync(ITransaction<byte[]?, byte[]?> transaction, IEnumerable<TopicPartitionOffset> offsets)
    {
        await transaction.SendOffsetsAsync(offsets, new ConsumerGroupMetadata(Group), calls.Cancellation);

        // Records and offsets go by names, which may have passed to other topics.
        await calls.RefreshAsync(staged);
        await calls.RefreshAsync(source);
        await transaction.CommitAsync(calls.Cancellation);
    }

    private async Task<CopyRules> LearnAsync(TopicDescription topic, long[] ends)
    {
        var rules = new CopyRules(staged.Partitions.Count, firstPartitions);
        await SampleAsync(await calls.RefreshAsync(staged), 0, _restoredEnds, rules.LearnRestored);
        if (ends.Length == staged.Partitions.Count) await SampleAsync(topic, firstPartitions, ends, rules.LearnPlaces);
        return rules;
    }

    /// <summary>Reads backwards from the ends, in steps that double, because the size of the records is not known.</summary>
    private async Task SampleAsync(TopicDescription topic, int firstPartition, long[] ends, Action<LoggedBatch> learn)
    {
        long[] starts = await calls.ListOffsetsAsync(topic, OffsetSpec.Earliest);
        long[] stableEnds = await calls.ListOffsetsAsync(topic, OffsetSpec.Latest, IsolationLevel.ReadCommitted);
        for (int index = firstPartition; index < ends.Length; index++)
        {
            if (stableEnds[index] < ends[index])
                throw RestoreCalls.Interruption(ErrorCode.OffsetNotAvailable, $"A transaction is open in {topic.Name}-{index}.");
            long start = Math.Max(starts[index], ends[index] - Math.Min(50_000, SampleRecords / ends.Length));
            long bytesLeft = Math.Min(16 << 20, SampleBytes / ends.Length);
            for (long end = ends[index], step = 64; end > start && bytesLeft > 0; end -= step, step *= 2)
            {
                var cursor = new BatchCursor(calls, topic, index, Math.Max(start, end - step), end);
                while (await cursor.PeekAsync() is not null)
                {
                    LoggedBatch batch = cursor.Take();
                    learn(batch);
                    bytesLeft -= batch.Bytes;
                }
            }
        }
    }
}
