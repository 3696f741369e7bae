using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;

namespace Sluice.WebConsole.Messages;

/// <summary>Finds messages in a batch. Only those that are returned are copied.</summary>
internal sealed class BatchSearch(MessageFilter filter, Excerpt excerpt, ScanBudget budget)
{
    /// <summary>A few kilobytes may decompress to gigabytes.</summary>
    public const int MaxPlainBytes = 16 << 20;

    public ScanBudget Budget => budget;

    /// <summary>Adds the last matches that are in the range, the last one first. Returns the part of the range that is left.</summary>
    public OffsetRange Search(ReadOnlySpan<byte> bytes, OffsetRange range, int wanted, Queue<Message> found)
    {
        if (!RecordBatchView.TryRead(bytes, out RecordBatchView batch) || batch.Header.BaseOffset >= range.End) return range;
        OffsetRange rest = range with { End = Math.Max(range.Start, batch.Header.BaseOffset) };
        using var plain = new BoundedBuffer(MaxPlainBytes);
        RecordReader records = default;
        CodecStatus status = batch.ChecksumIsValid ? batch.OpenRecords(plain, out records) : CodecStatus.Malformed;
        budget.Bytes += status == CodecStatus.TooLarge ? MaxPlainBytes : plain.Length;
        if (status != CodecStatus.Ok || FindOffsets(records, range, wanted, out long time) is not { } offsets)
        {
            budget.Copies++;
            found.Enqueue(new Message(range.Partition, rest.End, batch.Header.MaxTimestamp) { Problem = Explain(batch.Header, status) });
            return rest;
        }

        Stack<Message> copies = [];
        while (offsets.TryPeek(out long next) && records.Read())
        {
            if (records.Offset != next) continue;
            copies.Push(excerpt.Copy(range.Partition, in records));
            offsets.Dequeue();
        }
        budget.Copies += copies.Count;
        foreach (Message copy in copies) found.Enqueue(copy);
        if (copies.Count < wanted) return rest with { Time = time };
        Message oldest = copies.Last();
        return range with { End = oldest.Offset, Time = oldest.Time };
    }

    private static string Explain(RecordBatchHeader batch, CodecStatus status) =>
        $"The batch with the offsets {batch.BaseOffset} to {batch.LastOffset} " + (status == CodecStatus.TooLarge
            ? $"has more than {MaxPlainBytes >> 20} MiB when it is decompressed. Read it with \"sluice consume\"."
            : "is damaged. Look at it with \"sluice kafka-dump-log\".");

    /// <summary>Returns the offsets of the last matches, or null if a record is malformed.</summary>
    private Queue<long>? FindOffsets(RecordReader records, OffsetRange range, int wanted, out long firstTime)
    {
        Queue<long> offsets = [];
        long? first = null;
        while (records.Read() && records.Offset < range.End)
        {
            first ??= records.Timestamp;
            if (records.Offset < range.Start || !filter.Matches(in records)) continue;
            if (offsets.Count == wanted) offsets.Dequeue();
            offsets.Enqueue(records.Offset);
        }
        firstTime = first ?? range.Time;
        return records.IsMalformed ? null : offsets;
    }
}
