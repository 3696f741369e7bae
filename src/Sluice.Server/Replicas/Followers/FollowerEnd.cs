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
        int firstGap = batches.Length; // a batch that is refused confirms no gap before it
        for (int i = 0; i < batches.Length; i++)
        {
            ref readonly RecordBatchHeader batch = ref batches[i].Header;
            bool isLast = i == batches.Length - 1;
            bool isChecked = i == 0 && IsChecked;
            bool hasGap = batch.BaseOffset > end;
            bool isContradicted = hasGap && !isLast && batches[i + 1].Header.BaseOffset <= batch.LastOffset;
            bool isUncommittedGap = hasGap && isLast && !IsCompacted && batch.BaseOffset > HighWatermark;
            if (hasGap && !isChecked) firstGap = Math.Min(firstGap, i);
            if (isContradicted || isUncommittedGap || (i > 0 && batch.BaseOffset < end)) return Math.Min(firstGap, i);

            // These may be right: after a change of the cleanup policy, a start within a batch, or a restore of the metadata.
            bool isOdd = (hasGap && isLast && (!IsCompacted || i > 0 || batch.BaseOffset > HighWatermark)) || batch.BaseOffset < end
                || IsOdd(batch.PartitionLeaderEpoch, epoch, next: isLast ? LeaderEpoch : batches[i + 1].Header.PartitionLeaderEpoch);
            if (isOdd && !isChecked) return i;
            (end, epoch) = (batch.LastOffset + 1, batch.PartitionLeaderEpoch);
        }

        return batches.Length;
    }

    private bool IsOdd(int epoch, int before, int next) =>
        (epoch != -1 && epoch < before) || epoch > LeaderEpoch || epoch > Math.Max(before, next);
}
