using Sluice.Storage.Compaction;
using Sluice.Storage.Logs;

namespace Sluice.Server.Replicas.Followers;

/// <content>What a follower does if compaction has removed tombstones or markers that it has not copied.</content>
internal sealed partial class ReplicaFetcher
{
    /// <summary>On a full disk, no records are taken, and the leader's log start must still get through to make room.</summary>
    private static bool MustInheritRemovals(FollowedPartition followed, in FetchedPartition fetched) =>
        fetched.RemovedEnd > 0 && !followed.WantsOnlyOffsets
        && !followed.Partition.CoversRemovals(fetched.RemovedEnd, followed.LeaderEpoch);

    /// <summary>The copy will lack what the leader's log lacks. If this replica leads one day, its followers must hear of that.</summary>
    private void InheritRemovals(FollowedPartition followed, long removedEnd)
    {
        var mark = new RemovalMark(removedEnd, followed.LeaderEpoch);
        followed.IsBusy = true;
        _session.OnLeft(followed);
        _awaited.Add(followed);
        followed.Partition.RunAsWriter(lane, (log, _) => log.TryInherit(mark), isDone => OnTruncated(followed, isDone), isSlow: true);
    }

    private void CopyAnew(FollowedPartition followed, long removedEnd)
    {
        _awaited.Add(followed);
        int epoch = followed.LeaderEpoch;
        TruncateAndCheckpoint(followed, nowMs => followed.Partition.TruncateForNewCopy(removedEnd, epoch, nowMs, services.Log));
    }
}
