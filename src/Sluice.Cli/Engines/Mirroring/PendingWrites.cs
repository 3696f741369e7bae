using Sluice.Protocol.Records;

namespace Sluice.Cli.Engines.Mirroring;

/// <summary>
/// What one fetch has brought for a partition, and how much of it may be under way at once. Does no I/O.
/// <para>If Kafka refuses a batch, it refuses the later ones for the gap in their sequence numbers. But it does so only while it knows the
/// producer, and otherwise accepts any number. So the first batch goes alone, and the others follow together when it is confirmed.</para>
/// </summary>
internal sealed class PendingWrites(MirroredPartition log, List<PartitionWrite> writes, int fetchedBytes, bool mayPipeline)
{
    /// <summary>Kafka's limit of five is for producers that repeat requests, which the mirror never does.</summary>
    private const int MaxInFlight = 64;

    /// <summary>Half of the default of <c>producer.id.expiration.ms</c>.</summary>
    private const long MaxAgeMs = 12 * 3_600_000;

    private int _taken;

    public MirroredPartition Log => log;

    public int FetchedBytes => fetchedBytes;

    /// <summary>The next offset of the source once all is written.</summary>
    public long SourceEnd => writes[^1].SourceEnd;

    /// <summary>
    /// Kafka expires a producer by the timestamp of its last batch, so it can forget one that writes old records between any two requests.
    /// In a compacted topic, a second mirror may have written other records under the same sequence numbers.
    /// </summary>
    public static bool MayPipeline(List<PartitionWrite> writes, bool isCompacted, long nowMs) => !isCompacted
        && !writes.Exists(write => RecordBatchHeader.TryRead(write.Bytes, out var header) && header.MaxTimestamp < nowMs - MaxAgeMs);

    /// <summary>Returns the writes to send when all earlier ones have ended, or none if the partition is done or has failed.</summary>
    public List<PartitionWrite> TakeNext()
    {
        if (!log.IsVerified || _taken == writes.Count) return [];
        int most = mayPipeline && _taken > 0 ? MaxInFlight : 1;
        List<PartitionWrite> next = [.. writes.Skip(_taken).Take(most).TakeWhile(static write => write.Bytes.Length > 0)];
        _taken += next.Count;

        // The last write may only skip offsets of the source, and needs no request.
        if (next.Count == 0) log.OnWritten(writes[_taken++]);
        return next;
    }
}
