using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Replicas.Repair;
using Sluice.Server.Runtime;
using Sluice.Server.Settings;
using Sluice.Storage.Epochs;

namespace Sluice.Server.Replicas.Followers;

/// <summary>
/// Copies the logs of partitions that one other broker leads and this one follows. It sends one fetch at a time. The next one follows
/// when the records are in the logs, and tells the leader so. Partitions in which nothing happens cost it nothing. All methods run on
/// <see cref="Lane"/>.
/// </summary>
internal sealed partial class ReplicaFetcher(FollowerServices services, int leaderId, Lane lane, BufferPool buffers, MoveLink? moves = null)
{
    /// <summary>The pause after an error that means that one of both brokers doesn't have the newest metadata yet.</summary>
    private const int MetadataRetryMs = 50;

    private readonly Dictionary<(Uuid TopicId, int Partition), FollowedPartition> _partitions = [];
    private readonly FollowerSession _session = new(services.Settings.Replication);
    private readonly ReplicationSettings _settings = services.Settings.Replication;
    private readonly FlushRequests _flushes = new(services.RequestFlushes);
    private readonly FetchFailures _failures = new(services.Log, leaderId);

    // A paced fetch is slow on purpose, which must not make its leader count as sick.
    private readonly FetchSlot _slot = moves is null ? services.Watch.Open(leaderId, lane) : new(leaderId, lane);
    private readonly List<FollowedPartition> _awaited = []; // they are busy, but should not wait for a whole fetch afterwards
    private HashSet<FollowedPartition> _paused = [];
    private HashSet<FollowedPartition> _lagging = [];
    private PeerConnection? _connection;
    private ActionTimer? _timer;
    private FetchRates.Counter? _fetches;
    private long _brokerEpoch; // of this process, also if another one has registered with its id since
    private bool _isFetching;
    private int _pendingWrites; // what must end before the next fetch: appends, and flushes if followers wait for them

    public Lane Lane => lane;

    /// <summary>Connects to the leader at this address. An empty host only closes the connection.</summary>
    public void Connect(string host, int port)
    {
        PeerConnection? former = _connection;
        _connection = null;
        former?.Abandon();
        Stored?.Cancel();
        _slot.End();
        _isFetching = false;
        _session.Restart();
        if (host.Length == 0) return;
        ITransport transport = moves?.PrepareConnection(services.Transport) ?? services.Transport;
        _connection = new PeerConnection(transport, lane, host, port, services.SettingsFor("fetcher", leaderId), buffers);
        Fetch();
    }

    /// <summary>Starts to copy a partition, or goes on with it in a new epoch of the leader.</summary>
    public void Follow(Partition partition, int leaderEpoch)
    {
        (Uuid, int) key = KeyOf(partition);
        if (_partitions.TryGetValue(key, out FollowedPartition? known) && known.Partition == partition)
        {
            if (known.LeaderEpoch == leaderEpoch) return;
            known.LeaderEpoch = leaderEpoch;
            (known.RetryAt, known.MetadataPauseMs) = (default, 0);
            if (known.IsBusy) return;
        }
        else
        {
            if (known is not null) Leave(known);
            _partitions[key] = known = new FollowedPartition(partition, leaderEpoch);
            moves?.Pacer.OnReplicasChanged();
        }
        Begin(known);
    }

    /// <summary>Takes a partition that another fetcher may still write to. Nothing is fetched for it before <see cref="Begin"/>.</summary>
    public void Expect(FollowedPartition followed)
    {
        _partitions[followed.Key] = followed;
        followed.IsBusy = true;
        _awaited.Add(followed);
    }

    /// <summary>Starts to copy a partition for which nothing is under way.</summary>
    public void Begin(FollowedPartition followed)
    {
        followed.IsBusy = true;
        if (!followed.Partition.HasWriter)
        {
            Join(followed);
            return;
        }

        // An append of the last epoch may still be under way. The leader must hear where it ends, or would never have it removed.
        _session.OnLeft(followed);
        _awaited.Add(followed);
        followed.Partition.RunAsWriter(lane, static (_, _) => true, _ => Join(followed));
    }

    private void Join(FollowedPartition followed)
    {
        _pendingWrites++;
        InterruptWait(followed);
        FetchWhenFlushed(followed);
    }

    /// <summary>Ends for good, and calls back for each partition as soon as nothing that was begun here can change its log.</summary>
    public void HandOver(Action<Partition> onReleased)
    {
        foreach (FollowedPartition followed in _partitions.Values)
        {
            Leave(followed);
            followed.OnReleased = onReleased;
            if (!followed.IsBusy) followed.Release();
        }
        Connect("", 0);
        Close();
    }

    /// <summary>Does not copy a partition any more.</summary>
    public void Stop(Partition partition)
    {
        if (!_partitions.TryGetValue(KeyOf(partition), out FollowedPartition? known) || known.Partition != partition) return;
        _partitions.Remove(KeyOf(partition));
        Leave(known);
        if (_partitions.Count == 0) StopCounting();
    }

    /// <summary>Ends everything, because the node stops.</summary>
    public void Close()
    {
        _partitions.Clear();
        _paused.Clear();
        StopCounting();
        _slot.End();
        services.Watch.Close(_slot);
        _connection?.Close();
        _connection = null;
        Stored?.Cancel();
        if (_timer is not null) lane.Disarm(_timer);
        if (_interruption is not null) lane.Disarm(_interruption);
    }

    private static (Uuid, int) KeyOf(Partition partition) => (partition.TopicId, partition.Name.Partition);

    private void StopCounting()
    {
        if (_fetches is not null) services.Rates.Close(_fetches);
        _fetches = null;
    }

    private void Leave(FollowedPartition followed)
    {
        followed.IsCurrent = false;
        moves?.Pacer.OnReplicasChanged();
        _session.OnLeft(followed);
        _lagging.Remove(followed);
        _paused.Remove(followed);
    }

    /// <summary>Sends the next fetch, unless one is under way.</summary>
    private void Fetch()
    {
        if (_isFetching || _pendingWrites > 0 || _connection is not { } connection) return;
        if (moves is not null && TryPostponeFetch(moves, connection)) return;
        if (services.Throttle.GetThrottleMs() is > 0 and var pauseMs) HoldBack(Math.Min(pauseMs, _settings.BackoffMs));
        if (_session.CreateRequest(_partitions.Values, services.ResponseLimit.Bytes, lane.Now) is not { } request)
        {
            _slot.End();
            return;
        }

        request.MaxWaitMs = Math.Min(request.MaxWaitMs, FindLongestWaitMs());
        OnFetchSent(connection, request.MaxWaitMs);
        _slot.Begin(connection, request.MaxWaitMs);
        int nodeId = services.Settings.NodeId;
        request.ReplicaId = nodeId;
        request.ReadsStore = Stored?.Offer() == true;
        MetadataImage image = services.View.Current.Image;
        if (services.IsRegistered(image)) _brokerEpoch = image.Cluster.Broker(nodeId)!.Epoch;
        request.ReplicaState = new() { ReplicaId = nodeId, ReplicaEpoch = _brokerEpoch };
        _isFetching = true;
        if (_partitions.Count > 0) (_fetches ??= services.Rates.Open(lane.Now)).Add();
        moves?.BeforeFetch(connection, request);
        connection.Send(new FetchCall(this, connection, request) { LowestVersion = FetchedPartitions.LowestVersion });
    }

    /// <summary>
    /// Leaves throttled partitions out of the next fetches, because they are copied too fast (KIP-73). Those that are in sync stay, because
    /// producers wait for them. The first fetch of a partition is always sent: only its response says how far behind the replica is.
    /// </summary>
    private void HoldBack(int pauseMs)
    {
        HashSet<FollowedPartition> lagging = _lagging;
        _lagging = [];
        foreach (FollowedPartition followed in lagging)
        {
            Partition partition = followed.Partition;
            bool isReady = !followed.IsBusy && followed.RetryAt <= lane.Now;
            if (!isReady || partition.Lag == 0) continue; // it is noted again when it returns
            if (partition.FollowerThrottle is null) _lagging.Add(followed);
            else RetryLater(followed, pauseMs);
        }
    }

    /// <summary>True if a pause or the leader's throttle holds a partition back. It must not wait behind a long fetch as well.</summary>
    private bool IsAnyHeldBack()
    {
        _lagging.RemoveWhere(static followed => followed.Partition.Lag == 0);
        return _paused.Count + _lagging.Count > 0;
    }

    private void NoteLag(FollowedPartition followed)
    {
        if (followed.Partition.Lag > 0) _lagging.Add(followed);
    }

    private void OnResponse(in PeerResponse response)
    {
        _isFetching = false;
        _slot.End();
        var fetched = new FetchedPartitions(response);
        if (fetched.Error != ErrorCode.None)
        {
            bool isSessionGone = _session.IsOpen && fetched.Error
                is ErrorCode.FetchSessionIdNotFound or ErrorCode.InvalidFetchSessionEpoch or ErrorCode.FetchSessionTopicIdError;
            _session.Restart();
            _failures.OnFetchFailed(_connection!, fetched.Error, lane.Now);
            if (isSessionGone) Fetch();
            else FetchLater(_settings.BackoffMs);
            return;
        }
        _failures.OnFetched();
        moves?.OnResponse(response);
        _pendingWrites++; // no fetch before all partitions were looked at
        bool isIdle = true;
        try
        {
            while (fetched.TryRead(out FetchedPartition partition))
            {
                isIdle = false;
                OnFetched(partition, response);
            }
            _session.OnResponse(fetched.SessionId, isIdle && !IsAnyHeldBack());
            BeginDownload();
        }
        finally
        {
            _pendingWrites--; // This also runs if the response is malformed.
        }
        moves?.CheckProgress(_partitions.Values);
        Fetch();
    }

    /// <summary>The leader can't be reached, or does not respond.</summary>
    private void OnFailed()
    {
        _isFetching = false;
        _session.Restart();
        _failures.OnFetchFailed(_connection!, error: null, lane.Now);
        moves?.CheckProgress(_partitions.Values);
        FetchLater(MetadataRetryMs);
    }

    private void OnFetched(in FetchedPartition fetched, in PeerResponse response)
    {
        if (!_partitions.TryGetValue((fetched.TopicId, fetched.Index), out FollowedPartition? followed)) return;
        if (followed.IsBusy || followed.RequestedEpoch != followed.LeaderEpoch) return;
        switch (fetched.Error)
        {
            case ErrorCode.None when fetched.Diverging is { Epoch: >= 0, EndOffset: < 0 }:
                _failures.OnPartitionFailed(followed.Partition.Name, ErrorCode.CorruptMessage, lane.Now);
                RetryLater(followed, _settings.BackoffMs);
                break;
            case ErrorCode.None when fetched is { Diverging: { Epoch: >= 0, EndOffset: 0 }, RemovedEnd: > 0 }:
                CopyAnew(followed, fetched.RemovedEnd);
                break;
            case ErrorCode.None when fetched.Diverging.Epoch >= 0:
                Truncate(followed, fetched.Diverging);
                break;
            case ErrorCode.None when followed.Partition.EndsWithUncheckedRecords(followed.LeaderEpoch, fetched.LogStartOffset):
                DropUncheckedRecords(followed, fetched.LogStartOffset);
                break;
            case ErrorCode.None when MustInheritRemovals(followed, fetched):
                InheritRemovals(followed, fetched.RemovedEnd);
                break;
            case ErrorCode.None when Stored?.TryNote(followed, fetched) == true:
                break;
            case ErrorCode.None when fetched.RecordsLength > 0:
                Append(followed, fetched, response);
                break;
            case ErrorCode.None:
                // The next fetch tells the leader that the deleted records are gone here, too.
                if (followed.Partition.OnLeaderOffsets(followed.LeaderEpoch, fetched.HighWatermark, fetched.LogStartOffset))
                    IncludeInNextFetch(followed);
                else if (!TryPassOn(followed))
                    NoteLag(followed);
                break;
            case ErrorCode.OffsetMovedToTieredStorage when services.Tiering is not null:
                BuildAuxState(followed);
                break;
            case ErrorCode.OffsetOutOfRange:
                RestartAtLeaderStart(followed);
                break;
            case ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch or ErrorCode.NotLeaderOrFollower
                or ErrorCode.UnknownTopicId or ErrorCode.UnknownTopicOrPartition:
                RetryForMetadata(followed);
                break;
            default:
                _failures.OnPartitionFailed(followed.Partition.Name, fetched.Error, lane.Now);
                RetryLater(followed, _settings.BackoffMs);
                break;
        }
    }

    private void Append(FollowedPartition followed, in FetchedPartition fetched, in PeerResponse response)
    {
        if (followed.Partition.RefusesForSpace() || followed.WantsOnlyOffsets)
        {
            followed.Partition.OnLeaderOffsets(followed.LeaderEpoch, fetched.HighWatermark, fetched.LogStartOffset);
            RetryLater(followed, followed.Partition.LacksSpace ? _settings.BackoffMs : MetadataRetryMs);
            return;
        }
        if (FollowerAppend.TryCreate(followed, fetched, response, lane, OnAppended) is not { } append)
        {
            AskToCheck(followed);
            return;
        }
        followed.Partition.FollowerThrottle?.Add(fetched.RecordsLength);
        followed.OnRecords(fetched.RecordsLength, _settings, lane.Now);
        followed.IsBusy = true;
        _pendingWrites++;
        append.Submit();
    }

    /// <summary>The leader has sent a batch that may be damaged. If it is, the leader's own check finds that, and it stands back.</summary>
    private void AskToCheck(FollowedPartition followed)
    {
        bool isAgain = followed.CheckedOffset == followed.RequestedOffset;
        if (isAgain) services.Log.FetchedRecordsDamaged(followed.Partition.Name, leaderId);
        followed.IsBusy = true;
        _session.OnLeft(followed);
        _connection!.Send(RepairFetch.Create(followed.Partition, followed.RequestedOffset, _brokerEpoch, answer =>
        {
            followed.IsBusy = false;
            if (answer is not null) followed.CheckedOffset = followed.RequestedOffset;
            RetryLater(followed, isAgain ? _settings.BackoffMs : MetadataRetryMs);
        }));
    }

    private void OnAppended(FollowerAppend append)
    {
        Partition partition = append.Followed.Partition;
        if (append.HasRolled) services.RequestFlush(partition);
        bool isFull = append.Error == ErrorCode.KafkaStorageError && partition.LacksSpace; // some batches may be in the log
        bool isExpected = isFull || append.Error is ErrorCode.None or ErrorCode.NotLeaderOrFollower or ErrorCode.OffsetOutOfRange;
        if (!isExpected) _failures.OnPartitionFailed(partition.Name, append.Error, lane.Now);
        if (isFull || append.Error == ErrorCode.None) FetchWhenFlushed(append.Followed);
        else OnWritten(append.Followed, append.Error);
    }

    /// <summary>
    /// Goes on with a partition whose log has changed, or which has another leader. With <c>sluice.log.flush.before.ack</c>, the next fetch
    /// tells the leader that all records are safe here.
    /// </summary>
    private void FetchWhenFlushed(FollowedPartition followed)
    {
        Partition partition = followed.Partition;
        var error = ErrorCode.None;
        if (partition.FlushBeforeAck && partition.Log is { } log)
        {
            // The wait also ends when the leader changes, and then begins again.
            var flush = new FollowerFlush(lane, () => FetchWhenFlushed(followed)) { EndOffset = log.LogEndOffset, Leader = null };
            if (partition.TryWaitForFlush(flush, followed.LeaderEpoch))
            {
                _flushes.AddAndSubmitSoon(partition, lane);
                return;
            }
            error = flush.Error;
        }
        OnWritten(followed, error);
    }

    private void OnWritten(FollowedPartition followed, ErrorCode error)
    {
        followed.IsBusy = false;
        _pendingWrites--;
        if (error == ErrorCode.None) IncludeInNextFetch(followed);
        else if (error == ErrorCode.NotLeaderOrFollower) RetryForMetadata(followed); // the epoch has changed during the write
        else RetryLater(followed, _settings.BackoffMs);
        Fetch();
    }

    /// <summary>Whatever makes a partition busy ends here or in <see cref="RetryLater"/>.</summary>
    private void IncludeInNextFetch(FollowedPartition followed)
    {
        if (!followed.IsCurrent)
        {
            followed.Release();
            return;
        }
        NoteLag(followed);
        if (followed.Partition.HasLostRecords) TruncateAtLoss(followed);
        else if (!TryPassOn(followed)) _session.OnChanged(followed);
    }

    private void TruncateAtLoss(FollowedPartition followed)
    {
        int epoch = followed.LeaderEpoch;
        TruncateAndCheckpoint(followed, nowMs => followed.Partition.TruncateAtLoss(epoch, nowMs, services.Log));
    }

    private void DropUncheckedRecords(FollowedPartition followed, long leaderStart)
    {
        int epoch = followed.LeaderEpoch;
        TruncateAndCheckpoint(followed, nowMs => followed.Partition.DropUncheckedRecords(epoch, leaderStart, nowMs));
    }

    /// <summary>Removes the end of the log, where the leader has other records.</summary>
    private void Truncate(FollowedPartition followed, EpochEnd diverging)
    {
        _awaited.Add(followed);
        int epoch = followed.LeaderEpoch;
        TruncateAndCheckpoint(followed, nowMs => followed.Partition.TruncateToCommon(diverging, epoch, nowMs, services.Log));
    }

    /// <summary>
    /// The leader does not have the next records any more, because this replica is new or was away for long. So the log begins again where
    /// that of the leader begins.
    /// </summary>
    private void RestartAtLeaderStart(FollowedPartition followed)
    {
        followed.IsBusy = true;
        _session.OnLeft(followed);
        int epoch = followed.LeaderEpoch;
        TopicPartition name = followed.Partition.Name;
        _connection!.Send(LeaderOffsetRequest.Create(services.Settings.NodeId, name, epoch, LeaderOffsetRequest.Earliest, found =>
        {
            followed.IsBusy = false;
            if (found?.Offset is { } start) ChangeOrPause(followed, nowMs => followed.Partition.RestartAt(start, epoch, nowMs));
            else RetryLater(followed, _settings.BackoffMs);
        }));
    }

    private void BuildAuxState(FollowedPartition followed)
    {
        _awaited.Add(followed);
        followed.IsBusy = true;
        _session.OnLeft(followed);
        new AuxStateBuilder(services.Tiering!, _connection!, followed.Partition, followed.LeaderEpoch, lane, change =>
        {
            followed.IsBusy = false;
            if (change is not null) TruncateAndCheckpoint(followed, change);
            else RetryLater(followed, _settings.BackoffMs);
        }).Begin();
    }

    /// <summary>
    /// Lets the log's writer remove records, writes the checkpoints, and then fetches again. Otherwise, after a power failure, an old
    /// checkpoint would mark the new records at these offsets as flushed.
    /// </summary>
    private void TruncateAndCheckpoint(FollowedPartition followed, Action<long> change) => ChangeOrPause(followed, nowMs =>
    {
        change(nowMs);
        return true;
    });

    /// <summary>The same for a change that returns false if it has done nothing. Then the next fetch comes after a pause.</summary>
    private void ChangeOrPause(FollowedPartition followed, Func<long, bool> change)
    {
        followed.IsBusy = true;
        _session.OnLeft(followed);
        followed.Partition.RunAsWriter(
            lane,
            (_, nowMs) => change(nowMs),
            isDone =>
            {
                if (isDone) services.WriteCheckpoints(() => lane.Post(_ => OnTruncated(followed, isDone: true)));
                else OnTruncated(followed, isDone: false);
            },
            isSlow: true);
    }

    private void OnTruncated(FollowedPartition followed, bool isDone)
    {
        followed.IsBusy = false;
        if (isDone && !followed.Partition.HasLostRecords) IncludeInNextFetch(followed);
        else RetryLater(followed, _settings.BackoffMs);
        Fetch();
    }

    private void RetryLater(FollowedPartition followed, int pauseMs)
    {
        if (!followed.IsCurrent)
        {
            followed.Release();
            return;
        }
        _session.OnLeft(followed);
        _paused.Add(followed);
        followed.RetryAt = lane.Now.PlusMs(pauseMs);
        FetchLater(pauseMs);
    }

    private void FetchLater(int pauseMs)
    {
        Instant due = lane.Now.PlusMs(pauseMs);
        _timer ??= new ActionTimer(_ => OnRetryDue());
        if (!_timer.IsArmed || due < _timer.Due) lane.Arm(_timer, due);
    }

    private void OnRetryDue()
    {
        Instant next = Instant.Never;
        HashSet<FollowedPartition> paused = _paused;
        _paused = [];
        foreach (FollowedPartition followed in paused)
        {
            if (followed.RetryAt == default) continue;
            if (followed.RetryAt > lane.Now)
            {
                if (followed.RetryAt < next) next = followed.RetryAt;
                _paused.Add(followed);
                continue;
            }
            followed.RetryAt = default;
            if (!followed.IsBusy) IncludeInNextFetch(followed);
        }
        if (next != Instant.Never) lane.Arm(_timer!, next);
        Fetch();
    }

    /// <summary>A fetch request. Its response is read in place.</summary>
    private sealed class FetchCall(ReplicaFetcher fetcher, PeerConnection connection, FetchRequest request) : PeerRequest(ApiKey.Fetch)
    {
        internal override void Write(WireWriter writer, short version) => request.Write(writer, version);

        internal override void OnResponse(in PeerResponse response)
        {
            if (fetcher._connection == connection) fetcher.OnResponse(response);
        }

        internal override void OnFailed()
        {
            if (fetcher._connection == connection) fetcher.OnFailed();
        }
    }

    /// <summary>Waits until the records that were appended are on the disk.</summary>
    private sealed class FollowerFlush : AckWaiter
    {
        private readonly Action _onFlushed;

        public FollowerFlush(Lane lane, Action onFlushed)
            : base(lane)
        {
            _onFlushed = onFlushed;
            NeedsFlush = true;
        }

        public override void Run(Lane lane) => _onFlushed();
    }
}
