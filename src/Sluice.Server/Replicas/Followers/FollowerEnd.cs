using Sluice.Protocol.Records;
using Sluice.Storage.Logs;

namespace Sluice.Server.Replicas.Followers;

/// <summary>
/// Decides which batches can follow the end of a follower's log. No checksum covers their first offsets and their leader epochs, and a
/// follower that believed a damaged offset would count as in sync without the records before it.
/// </summary>
/// <param name="Offset">Where the log ends.</param>
/// <param name="Epoch">The last leader epoch of the log.</param>
/// <param name="LeaderEpoch">The current one.</param>
internal readonly record struct FollowerEnd(long Offset, int Epoch, int LeaderEpoch)
{
    public bool IsCompacted { get; init; }

    /// <summary>True if the leader has checked the first batch anew.</summary>
    public bool IsChecked { get; init; }

    /// <summary>The leader's. Only compaction leaves gaps, and only below it.</summary>
    public long HighWatermark { get; init; }

    /// <summary>Returns how many of the batches may be appended. One that is in doubt becomes the first of the next fetch.</summary>
    public int CountFollowing(ReadOnlySpan<BatchAppend> batches)
    {
        (long end, int epoch) = (Offset, Epoch);
        for (int i = 0; i < batches.Length; i++)
        {
            ref readonly RecordBatchHeader batch = ref batches[i].Header;
            bool isLast = i == batches.Length - 1;
            bool hasGap = batch.BaseOffset > end;
            bool isContradicted = hasGap && !isLast && batches[i + 1].Header.BaseOffset <= batch.LastOffset;
            bool isUncommittedGap = hasGap && isLast && !IsCompacted && batch.BaseOffset > HighWatermark;
            if (isContradicted || isUncommittedGap || (i > 0 && batch.BaseOffset < end)) return i;

            // These may be right: after a change of the cleanup policy, a start within a batch, or a restore of the metadata.
            bool isOdd = (hasGap && isLast && (!IsCompacted || i > 0 || batch.BaseOffset > HighWatermark)) || batch.BaseOffset < end
                || (batch.PartitionLeaderEpoch != -1 && batch.PartitionLeaderEpoch < epoch) || batch.PartitionLeaderEpoch > LeaderEpoch
                || (!isLast && batch.PartitionLeaderEpoch > Math.Max(epoch, batches[i + 1].Header.PartitionLeaderEpoch));
            if (isOdd && !(i == 0 && IsChecked)) return i;
            (end, epoch) = (batch.LastOffset + 1, batch.PartitionLeaderEpoch);
        }

        return batches.Length;
    }
}
