using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Server.Partitions;
using Sluice.Storage.Remote;

namespace Sluice.Server.Tiering;

/// <summary>
/// Decides when one replica has a round, and runs its <see cref="TieringSteps"/>. A leader uploads only one segment in a round, so that the
/// partitions take turns. The housekeeping lane owns it between rounds, and a copier during one.
/// </summary>
internal sealed class TieredReplica(TieredStorage tiering, Partition partition, RemoteLog log)
{
    /// <summary>An idle replica still lists the store after this many intervals, to find what a former leader has left.</summary>
    private const int MaxIdleIntervals = 20;

    private Instant _begunAt;
    private Instant _dueAt;
    private int _leaderEpoch = -1;
    private int _idleIntervals;
    private bool _isBusy;
    private bool _isThrottled;
    private bool _hasChangedStore;
    private bool _hasFailed;

    public Partition Partition => partition;

    public TieringSteps Steps { get; } = new(log);

    /// <summary>When the last round with an upload began. Those that have waited longest for the quota come first.</summary>
    public Instant CopiedAt { get; private set; }

    /// <summary>Returns true if a round is due. Then <see cref="Run"/> and <see cref="End"/> must follow.</summary>
    public bool TryBegin(Instant now, long intervalMs, bool mayLead)
    {
        if (_isBusy || partition.IsRetired || partition.Role == PartitionRole.Offline) return false;
        int epoch = mayLead ? partition.LeaderEpoch : -1;
        bool isUrgent = _hasChangedStore || (epoch >= 0 && epoch != _leaderEpoch) || (_isThrottled && tiering.CopyQuota.TryTake(0));
        if (!isUrgent && now < _dueAt) return false;
        (_begunAt, _dueAt) = (now, now.PlusMs(intervalMs));
        if (!isUrgent && !_hasFailed && ++_idleIntervals < MaxIdleIntervals && !Steps.HasWork(isLeader: epoch >= 0)) return false;
        (_leaderEpoch, _idleIntervals, _hasChangedStore, _isThrottled, _isBusy) = (epoch, 0, false, false, true);
        return true;
    }

    /// <summary>Runs a round on a copier. Returns true if local segments can be deleted now.</summary>
    public bool Run()
    {
        RemoteAttempts attempts = tiering.Attempts;
        _hasFailed = !attempts.Try(RemoteWork.List, partition, Steps.List) || !attempts.Try(RemoteWork.List, partition, Steps.RequireNoGap);
        if (_hasFailed) return false;
        MetadataImage image = tiering.View.Image;
        var author = new ObjectAuthor(_leaderEpoch, image.Provenance.Offset);
        if (IsLeader() && image.Topics.Find(partition.TopicId) is not null
            && attempts.Try(RemoteWork.Copy, partition, () => Steps.RequireNoLaterLeader(author)))
        {
            _hasFailed |= !attempts.Try(RemoteWork.Delete, partition, () => Delete(author));
            _hasFailed |= !attempts.Try(RemoteWork.Copy, partition, () => Copy(author));
        }

        _hasFailed |= !attempts.Try(RemoteWork.List, partition, Steps.CompareCopies);
        return Steps.CanDeleteLocal;
    }

    /// <summary>Returns true if the next round should follow at once.</summary>
    public bool End()
    {
        _isBusy = false;
        return _hasChangedStore;
    }

    private bool IsLeader() => _leaderEpoch >= 0 && partition.LeaderEpoch == _leaderEpoch;

    private void Delete(ObjectAuthor author)
    {
        int count = Steps.DeleteRemote(author, IsLeader);
        tiering.Attempts.Count(RemoteWork.Delete, partition, new RemoteCounts(count, 0, 0));
        _hasChangedStore |= count > 0;
    }

    private void Copy(ObjectAuthor author)
    {
        if (Steps.Upload(author, IsLeader, MayCopy) is not { } bytes) return;
        tiering.Attempts.Count(RemoteWork.Copy, partition, new RemoteCounts(1, 0, bytes));
        CopiedAt = _begunAt;
        _hasChangedStore = true;
    }

    private bool MayCopy(long bytes)
    {
        _isThrottled = !tiering.CopyQuota.TryTake(bytes);
        return !_isThrottled;
    }
}
