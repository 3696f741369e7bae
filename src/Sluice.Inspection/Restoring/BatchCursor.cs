using Sluice.Protocol.Records;

namespace Sluice.Inspection.Restoring;

/// <summary>Reads the committed batches of one partition between two offsets. All transactions before the end must have ended.</summary>
internal sealed class BatchCursor(RestoreCalls calls, TopicDescription topic, int partition, long start, long end)
{
    /// <summary>The cursors of all partitions together hold about this much, still compressed.</summary>
    private const int BytesOfTopic = 32 << 20;

    private readonly TopicPartition _name = new(topic.Name, partition);
    private readonly Queue<(RecordBatchHeader Header, byte[] Bytes)> _read = [];
    private readonly long _start = start;
    private long _readTo = start;

    /// <summary>The offset behind the batches that were taken.</summary>
    public long Position => _read.TryPeek(out var next) ? Math.Max(_start, next.Header.BaseOffset) : Math.Min(_readTo, end);

    /// <summary>Returns the header of the next batch, or null at the end.</summary>
    public async ValueTask<RecordBatchHeader?> PeekAsync()
    {
        while (_read.Count == 0 && _readTo < end) await ReadAsync();
        return _read.TryPeek(out var next) ? next.Header : null;
    }

    public LoggedBatch Take() => LoggedBatch.Read(_name, _read.Dequeue().Bytes, _start);

    private async Task ReadAsync()
    {
        int leader = topic.Partitions[partition].Leader
            ?? throw RestoreCalls.Interruption(ErrorCode.LeaderNotAvailable, $"The partition {_name} has no leader.");
        int maxBytes = Math.Clamp(BytesOfTopic / topic.Partitions.Count, 16 << 10, 1 << 20);
        var position = new TopicPartitionOffset(topic.Name, partition, _readTo);
        using StoredBatches part = await calls.Admin.ReadBatchesAsync(leader, position, maxBytes, calls.Cancellation);
        if (part.NextOffset <= _readTo)
            throw RestoreCalls.Interruption(ErrorCode.OffsetNotAvailable, $"The partition {_name} doesn't serve offset {_readTo} yet.");
        foreach (ReadOnlyMemory<byte> stored in part.Batches)
        {
            if (!RecordBatchHeader.TryRead(stored.Span, out RecordBatchHeader header))
                throw new RestoreException($"A batch of {_name} at or after offset {_readTo} can't be read.");
            if (header.NextOffset > _readTo && header.BaseOffset < end) _read.Enqueue((header, stored.ToArray()));
        }
        _readTo = part.NextOffset;
    }
}
