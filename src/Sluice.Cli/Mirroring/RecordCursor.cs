using System.IO.Hashing;
using Sluice.Protocol.Records;

namespace Sluice.Cli.Mirroring;

/// <summary>Walks over the committed records of a partition between two offsets, in order to compare or count them.</summary>
internal sealed class RecordCursor(MirrorSide side, TopicPartition partition, long from, long end = long.MaxValue)
{
    private readonly Queue<Memory<byte>> _batches = [];
    private readonly Queue<RecordPrint> _records = [];

    /// <summary>The log has been fetched up to here.</summary>
    public long Reached { get; private set; } = from;

    public bool HasSeenProducers { get; private set; }

    /// <summary>Returns the next record, or null at the end or at an open transaction.</summary>
    public async ValueTask<RecordPrint?> NextAsync()
    {
        while (_records.Count == 0)
        {
            if (_batches.TryDequeue(out Memory<byte> batch)) Stretch.ReadRecords(batch.Span, Add);
            else if (!await TryFetchAsync()) return null;
        }
        return _records.Dequeue();
    }

    private async Task<bool> TryFetchAsync()
    {
        if (Reached >= end) return false;
        Stretch stretch = await side.ReadAsync(partition, Reached) ?? throw side.Unavailable(partition);
        foreach (var batch in stretch.Batches.TakeWhile(one => one.Header.BaseOffset < end)) _batches.Enqueue(batch.Bytes);
        HasSeenProducers |= stretch.HasProducers;
        Reached = stretch.End;
        return stretch.Last is not null;
    }

    private void Add(in RecordBatchHeader header, in RecordReader record)
    {
        if (record.Offset >= end) return;
        ulong hash = XxHash3.HashToUInt64(record.Key, (record.KeyIsNull ? 1 : 0) + (record.ValueIsNull ? 2 : 0));
        hash = XxHash3.HashToUInt64(record.HeaderBytes, (long)XxHash3.HashToUInt64(record.Value, (long)hash));
        long? createdMs = header.TimestampType == TimestampType.CreateTime ? record.Timestamp : null;
        _records.Enqueue(new RecordPrint(record.Offset, hash, createdMs, header.ProducerId, record.Sequence));
    }
}
