using System.Buffers;

namespace Sluice.Hosting.Listeners;

/// <summary>A run with its keys and values.</summary>
internal sealed class TypedRun<TKey, TValue>(OwnedPartition partition) : Run(partition)
{
    private ConsumeResult<TKey, TValue>[] _records = [];

    /// <summary>It can be longer than the run.</summary>
    public ConsumeResult<TKey, TValue>[] Records => _records;

    public override RecordFacts this[int index]
    {
        get
        {
            ref readonly ConsumeResult<TKey, TValue> record = ref _records[index];
            return new RecordFacts(record.Offset, record.LeaderEpoch, record.Timestamp, record.Headers, record.IsTombstone);
        }
    }

    public override string? FindTextKey(int index) => _records[index].Key as string;

    public override void Recycle()
    {
        ArrayPool<ConsumeResult<TKey, TValue>>.Shared.Return(_records, clearArray: true);
        _records = [];
    }

    /// <summary>Adds records. No handler may have seen the run yet.</summary>
    public void Append(ReadOnlySpan<ConsumeResult<TKey, TValue>> records, ReadOnlySpan<RecordBytes> bytes)
    {
        if (Count + records.Length > _records.Length)
        {
            ConsumeResult<TKey, TValue>[] larger = ArrayPool<ConsumeResult<TKey, TValue>>.Shared.Rent(Count + records.Length);
            _records.AsSpan(0, Count).CopyTo(larger);
            _records = larger;
        }
        records.CopyTo(_records.AsSpan(Count));
        Bytes.AddRange(bytes);
        OnAppended(records.Length, _records.Length);
    }
}
