using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;

namespace Sluice.Cli.Mirroring;

/// <summary>Packs what was fetched for the target. Does no I/O.</summary>
internal static class Parcels
{
    private const int MaxGap = 1 << 30;

    /// <summary>A request has one batch for each partition, so it is quicker to join smaller batches than to send them.</summary>
    private const int LargeBatchBytes = 64 << 10;

    private const int JoinedBytes = 256 << 10;

    /// <summary>For Sluice: the batches as they are, without their producers, and empty batches between them.</summary>
    public static Parcel PackWithGaps(Stretch stretch, Anchor from)
    {
        using var bytes = new BoundedBuffer(int.MaxValue);
        (long next, long records) = (from.Source, 0);
        long end = Math.Min(stretch.End, from.Source + MaxGap);
        foreach ((RecordBatchHeader header, Memory<byte> batch) in stretch.Batches.TakeWhile(one => one.Header.BaseOffset < end))
        {
            FillUpTo(header.BaseOffset);
            RecordBatchEdit.SetOffsetAndEpoch(batch.Span, header.BaseOffset + from.Shift, -1);
            RecordBatchEdit.SetProducer(batch.Span, -1, -1);
            Write(batch.Span);
            (next, records) = (header.NextOffset, records + header.RecordCount);
        }
        FillUpTo(end);
        return new Parcel(bytes.Written.ToArray(), records, next, next - from.Source);

        void FillUpTo(long offset)
        {
            if (offset <= next) return;
            Write(CopiedBatches.CreateGap(next + from.Shift, (int)(offset - next)));
            next = offset;
        }

        void Write(ReadOnlySpan<byte> batch)
        {
            if (!bytes.TryWrite(batch)) throw Stretch.Damaged(next);
        }
    }

    /// <summary>For Apache Kafka: one batch in each parcel, without gaps between its records.</summary>
    public static List<Parcel> PackDensely(Stretch stretch, int maxBatchBytes)
    {
        List<Parcel> parcels = [];
        var settings = new RecordBatchSettings();
        using var builder = new RecordBatchBuilder(settings);
        long next = 0;
        foreach ((RecordBatchHeader header, Memory<byte> batch) in stretch.Batches)
        {
            bool goesAsItIs = header.RecordCount == header.LastOffsetDelta + 1 && header.TimestampType == TimestampType.CreateTime
                && batch.Length <= maxBatchBytes && (batch.Length >= LargeBatchBytes || stretch.Batches.Count == 1);
            if (goesAsItIs || header.Codec != settings.Codec) Flush(header.Codec);
            if (goesAsItIs) parcels.Add(new Parcel(batch.ToArray(), header.RecordCount, header.NextOffset, header.RecordCount));
            else Stretch.ReadRecords(batch.Span, Join);
        }
        Flush(default);
        parcels.Add(new Parcel([], 0, stretch.End, 0));
        return parcels;

        void Join(in RecordBatchHeader header, in RecordReader record)
        {
            int size = builder.EstimatedSize + record.Key.Length + record.Value.Length + record.HeaderBytes.Length;
            if (size > Math.Min(JoinedBytes, maxBatchBytes / 2)) Flush(header.Codec);
            builder.AppendAt(builder.RecordCount, record.Timestamp, in record);
            next = record.Offset + 1;
        }

        void Flush(CompressionType nextCodec)
        {
            if (builder.RecordCount > 0) parcels.Add(new Parcel(builder.Build(), builder.RecordCount, next, builder.RecordCount));
            builder.Reset(settings = settings with { Codec = nextCodec });
        }
    }
}
