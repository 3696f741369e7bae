using System.Buffers.Binary;
using Sluice.Base;

namespace Sluice.Storage.Producers;

/// <summary>
/// The format of <c>&lt;offset&gt;.snapshot</c>, which has the state of all producers just before that offset. Numbers are big-endian:
/// <code>
/// int16 version = 1 | uint32 CRC-32C of all that follows | int32 count | count × 46 bytes:
///   int64 producerId | int16 epoch | int32 lastSequence | int64 lastOffset | int32 offsetDelta of the last batch
///   int64 timestamp | int32 coordinatorEpoch | int64 first offset of the open transaction, −1 for none
/// </code>
/// If a producer has no batch, sequence and offset are −1. The timestamp decides when the producer is forgotten. Kafka writes that of the
/// newest record there; Sluice writes the time of the last append.
/// <para>Kafka stores only the newest batch of a producer, because it responds to each request before it starts the next. In Sluice, up to
/// five batches may be written without a response, and the producer sends them again after a restart. So there is an entry for each of
/// them, the newest one last. Kafka reads such a file, and keeps the last entry of each producer.</para>
/// </summary>
internal static class ProducerSnapshot
{
    public const int HeaderSize = 10;
    public const int EntrySize = 46;

    /// <summary>A log with more producers stores only the newest batch of each, so that its snapshots don't take too much memory.</summary>
    private const int MaxProducersWithAllBatches = 100_000;

    private static readonly BatchMetadata NoBatch = new() { LastSequence = -1, LastOffset = -1 };

    public static byte[] Write(IReadOnlyCollection<ProducerEntry> entries)
    {
        int mostBatches = entries.Count <= MaxProducersWithAllBatches ? RecentBatches.Capacity : 1;
        int count = entries.Sum(entry => Math.Clamp(entry.Data.BatchCount, 1, mostBatches));
        var bytes = new byte[HeaderSize + (count * EntrySize)];
        BinaryPrimitives.WriteInt16BigEndian(bytes, 1);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(6), count);
        int at = HeaderSize;
        foreach (var entry in entries.OrderBy(e => e.ProducerId))
        {
            int batches = entry.Data.BatchCount;
            for (int i = batches - Math.Clamp(batches, 1, mostBatches); i < batches; i++, at += EntrySize)
                WriteEntry(bytes.AsSpan(at, EntrySize), entry, i < 0 ? NoBatch : entry.Data.BatchAt(i));
        }

        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(2), Crc32C.Compute(bytes.AsSpan(6)));
        return bytes;
    }

    /// <summary>Parses a snapshot. Returns false if it is damaged; then <paramref name="into"/> may have some entries.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, List<ProducerEntry> into)
    {
        if (bytes.Length < HeaderSize || BinaryPrimitives.ReadInt16BigEndian(bytes) != 1) return false;
        int count = BinaryPrimitives.ReadInt32BigEndian(bytes[6..]);
        if (count < 0 || bytes.Length != HeaderSize + ((long)count * EntrySize)) return false;
        if (Crc32C.Compute(bytes[6..]) != BinaryPrimitives.ReadUInt32BigEndian(bytes[2..])) return false;
        for (int i = 0; i < count; i++) ReadEntry(bytes.Slice(HeaderSize + (i * EntrySize), EntrySize), into);
        return true;
    }

    private static void WriteEntry(Span<byte> into, ProducerEntry entry, in BatchMetadata batch)
    {
        ref readonly var data = ref entry.Data;
        BinaryPrimitives.WriteInt64BigEndian(into, entry.ProducerId);
        BinaryPrimitives.WriteInt16BigEndian(into[8..], data.Epoch);
        BinaryPrimitives.WriteInt32BigEndian(into[10..], batch.LastSequence);
        BinaryPrimitives.WriteInt64BigEndian(into[14..], batch.LastOffset);
        BinaryPrimitives.WriteInt32BigEndian(into[22..], batch.OffsetDelta);
        BinaryPrimitives.WriteInt64BigEndian(into[26..], data.LastAppendMs);
        BinaryPrimitives.WriteInt32BigEndian(into[34..], data.CoordinatorEpoch);
        BinaryPrimitives.WriteInt64BigEndian(into[38..], data.TransactionFirstOffset);
    }

    private static void ReadEntry(ReadOnlySpan<byte> from, List<ProducerEntry> into)
    {
        long producerId = BinaryPrimitives.ReadInt64BigEndian(from);
        if (into.Count == 0 || into[^1].ProducerId != producerId) into.Add(new ProducerEntry(producerId));
        ref var data = ref into[^1].Data;
        data.EnterEpoch(BinaryPrimitives.ReadInt16BigEndian(from[8..]));
        long lastOffset = BinaryPrimitives.ReadInt64BigEndian(from[14..]);
        long timestampMs = BinaryPrimitives.ReadInt64BigEndian(from[26..]);
        if (lastOffset >= 0)
        {
            data.Add(new BatchMetadata
            {
                LastSequence = BinaryPrimitives.ReadInt32BigEndian(from[10..]),
                LastOffset = lastOffset,
                OffsetDelta = BinaryPrimitives.ReadInt32BigEndian(from[22..]),
                TimestampMs = timestampMs,
            });
        }

        data.LastAppendMs = timestampMs;
        data.CoordinatorEpoch = BinaryPrimitives.ReadInt32BigEndian(from[34..]);
        long transaction = BinaryPrimitives.ReadInt64BigEndian(from[38..]);
        data.TransactionFirstOffset = transaction < 0 ? ProducerData.NoTransaction : transaction;
    }
}
