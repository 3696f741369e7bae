using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;
using Sluice.Simulation.Workloads;

namespace Sluice.Simulation.Checkers;

/// <summary>
/// Reads the records of a fetch and checks what holds for every log: checksums are right, offsets have no gap and no overlap, leader epochs
/// never decrease, and values are unchanged. An incomplete batch at the end is ignored.
/// </summary>
internal sealed class RecordWalk : IDisposable
{
    private readonly BoundedBuffer _scratch = new(16 << 20);

    /// <summary>The records of the last call. They may begin before the offset that was asked for.</summary>
    public List<FoundRecord> Found { get; } = [];

    /// <summary>The uncommitted offsets whose loss the simulation has accepted.</summary>
    public List<(string Partition, long FirstOffset, long EndOffset)> GivenUp { get; } = [];

    /// <summary>The offset behind the last batch of the last call, or the one that was asked for if there was none.</summary>
    public long NextOffset { get; private set; }

    /// <param name="partition">The name for messages.</param>
    /// <param name="from">The offset that was asked for.</param>
    /// <param name="records">The batches.</param>
    /// <param name="mayHaveGaps">True if compaction may have removed records.</param>
    /// <param name="deletedTo">A client has deleted the records below it, so a repair may have put an empty batch in their place.</param>
    public void Read(string partition, long from, ReadOnlySpan<byte> records, bool mayHaveGaps, long deletedTo = 0)
    {
        Found.Clear();
        NextOffset = from;
        int epoch = -1;
        long next = -1;
        while (RecordBatchView.TryRead(records, out RecordBatchView batch))
        {
            RecordBatchHeader header = batch.Header;
            if (!batch.ChecksumIsValid) throw new ViolationException("checksum", $"{partition}: the batch at {header.BaseOffset}");
            if (next < 0 && header.BaseOffset > from && !mayHaveGaps)
            {
                throw new ViolationException("int-poll-skip", $"{partition}: asked for {from}, got a batch at {header.BaseOffset}");
            }
            if (next < 0 && header.NextOffset <= from)
            {
                throw new ViolationException("nonmonotonic-poll", $"{partition}: asked for {from}, got a batch up to {header.LastOffset}");
            }
            if (next >= 0 && !Follows(header.BaseOffset, next, mayHaveGaps))
            {
                throw new ViolationException("int-poll-skip", $"{partition}: a batch at {header.BaseOffset} where {next} was next");
            }
            NextOffset = next = header.NextOffset;
            records = records[batch.Bytes.Length..];
            if (header.RecordCount == 0 && next <= deletedTo) continue;
            if (header.PartitionLeaderEpoch < epoch)
            {
                throw new ViolationException("epoch-falls",
                    $"{partition}: {header.PartitionLeaderEpoch} after {epoch} at {header.BaseOffset}");
            }
            epoch = header.PartitionLeaderEpoch;
            if (mayHaveGaps || header.RecordCount > 0 || !TryReadGivenUp(partition, header)) ReadBatch(partition, batch, mayHaveGaps);
        }
    }

    public void Dispose() => _scratch.Dispose();

    private static bool Follows(long offset, long next, bool mayHaveGaps) => offset == next || (offset > next && mayHaveGaps);

    /// <summary>Each offset counts as a value that nobody has written, so that no acknowledged one may be there.</summary>
    private bool TryReadGivenUp(string partition, RecordBatchHeader header)
    {
        if (!GivenUp.Exists(one => one.Partition == partition && one.FirstOffset <= header.BaseOffset && header.LastOffset < one.EndOffset))
            return false;
        for (long offset = header.BaseOffset; offset < header.NextOffset; offset++)
            Found.Add(new FoundRecord(offset, long.MaxValue - offset, -1, -1, -1));
        return true;
    }

    private void ReadBatch(string partition, RecordBatchView batch, bool mayHaveGaps)
    {
        RecordBatchHeader header = batch.Header;
        if (batch.OpenRecords(_scratch, out RecordReader reader) != CodecStatus.Ok)
        {
            throw new ViolationException("codec", $"{partition}: the batch at {header.BaseOffset} does not decompress");
        }
        long next = header.BaseOffset;
        while (reader.Read())
        {
            if (!Follows(reader.Offset, next, mayHaveGaps))
            {
                throw new ViolationException("offsets", $"{partition}: record {reader.Offset} where {next} was next");
            }
            RecordHeaderReader headers = reader.Headers;
            ReadOnlySpan<byte> value = reader.ValueIsNull && headers.Read() ? headers.Value : reader.Value;
            if (!Values.TryRead(value, out long id)) throw new ViolationException("damaged-value", $"{partition} at {next}");
            next = reader.Offset;
            Found.Add(new FoundRecord(next, id, reader.Timestamp, header.ProducerId, reader.Sequence));
            next++;
        }
        if (!reader.IsAtEnd || !Follows(header.NextOffset, next, mayHaveGaps))
        {
            throw new ViolationException("malformed-batch", $"{partition}: the batch at {header.BaseOffset} ends at {next}");
        }
    }
}
