using Sluice.Replication.Isr;
using Sluice.Replication.StoreReplication;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Epochs;
using Sluice.Storage.Logs;

namespace Sluice.Server.Fetch;

/// <summary>
/// Reads the partitions of a fetch one after the other, until the limits of the request are reached. The first batch is returned as a
/// whole, even if it exceeds all limits. Otherwise a consumer could never read past it.
/// </summary>
internal static class FetchReader
{
    /// <summary>
    /// Reads all partitions. If some of them don't exist, the fetch can still wait for the others. Clients keep asking for such partitions,
    /// and would ask again without a pause.
    /// </summary>
    public static FetchProgress Read(FetchOperation fetch)
    {
        long bytes = 0;
        int files = 0;
        bool isCold = false;
        bool needsStore = false;
        bool isBlocked = false;
        bool mustRespond = false;
        bool canWait = fetch.HasIdlePartitions;
        bool watches = fetch.Session is not null;
        long nowMs = fetch.Context.Loop.Lane.NowMs;
        FetchParameters parameters = fetch.Parameters;
        foreach (ref FetchPartition target in fetch.Targets)
        {
            (target.Cold, target.RemoteOffset, target.Obstacle, target.IsIdle) = (null, null, null, false);
            target.Route = RelayRoute.None;
            if (target.Partition is not { } partition)
            {
                mustRespond |= !target.IsUnknown;
                continue;
            }
            canWait = true;
            bool isHeldBack = !parameters.IsConsumer && IsHeldBack(partition, parameters.ReplicaId);
            int left = isHeldBack ? 0 : (int)Math.Max(0, parameters.MaxBytes - bytes);
            bool wholeFirstBatch = bytes == 0 && !isHeldBack;
            var read = new PartitionRead(target, parameters, Math.Min(left, target.MaxBytes), wholeFirstBatch, nowMs)
            {
                Watches = watches,
                Fetch = fetch,
                ResponseRoom = left,
            };
            ErrorCode error = parameters.AllowsFollowers
                ? partition.UseLogAsReplica(target.CurrentLeaderEpoch, ref read, static (log, leader, ref r) => r.Run(log, leader))
                : partition.UseLogAsLeader(target.CurrentLeaderEpoch, ref read, static (log, leader, ref r) => r.Run(log, leader));
            target = read.Target;
            if (error != ErrorCode.None) target.Fail(error);
            mustRespond |= HasNews(target, parameters) || read.HasMoreSegments;
            if (target.Cold is not null) isBlocked |= !fetch.MayLoad(ref target, isFirst: bytes == 0 && !isCold, files);
            isCold |= target.Cold is not null;
            needsStore |= target.RemoteOffset is not null;
            if (isHeldBack) target.Route = RelayRoute.None;
            bytes += target.StoredBytes;
            if ((target.Records?.Length ?? target.Cold?.Length) is not { } length) continue;
            bytes += length + read.TrimmedBytes;
            files++;
        }
        return new FetchProgress(bytes, mustRespond || !canWait, isCold, needsStore, isBlocked);
    }

    /// <summary>True if the client must learn something about the partition at once.</summary>
    private static bool HasNews(in FetchPartition target, in FetchParameters parameters) =>
        target.Error != ErrorCode.None || target.Diverging.Epoch >= 0 || target.NearerReplica >= 0
        || (!parameters.IsConsumer && target.Entry is { } entry && entry.SentLogStartOffset != target.LogStartOffset)
        || (target.AwaitsHighWatermark(parameters) && target.KnownHighWatermark < Math.Min(target.HighWatermark, target.FetchOffset));

    /// <summary>
    /// True if a follower gets no records now, because throttled replicas are copied too fast (KIP-73). Followers that are in sync always
    /// get them, because producers wait for that.
    /// </summary>
    private static bool IsHeldBack(Partition partition, int replicaId) =>
        partition.LeaderThrottle is { } throttle && throttle.GetThrottleMs() > 0
        && partition.Leader is { } leader && !leader.InSync.Committed.Contains(replicaId);

    /// <summary>Reads one partition while its lock is held.</summary>
    private struct PartitionRead(in FetchPartition target, in FetchParameters parameters, int maxBytes, bool wholeFirstBatch, long nowMs)
    {
        public FetchPartition Target = target;

        /// <summary>True if later segments have more to read. Waiting would not make the response larger then.</summary>
        public bool HasMoreSegments;

        /// <inheritdoc cref="LogRead.TrimmedBytes"/>
        public int TrimmedBytes;

        /// <summary>True if the session must hear of the next change.</summary>
        public bool Watches;

        public required FetchOperation Fetch;

        /// <summary>The only limit for records in the store. That of a partition would make a follower read an object twice.</summary>
        public int ResponseRoom;

        private readonly FetchParameters _parameters = parameters;

        public void Run(PartitionLog log, PartitionLeader? leader)
        {
            TakeOffsets(log);
            if (Target.LastFetchedEpoch >= 0 && !SharesHistory(log)) return;
            if (Target.FetchOffset < log.LogStartOffset || Target.FetchOffset > log.LogEndOffset)
            {
                // A follower can be behind. Consumers would go on at another offset if they believed that this one does not exist.
                bool mayExist = leader is null && Target.FetchOffset > log.LogEndOffset && !_parameters.IsRepair;
                Fail(log, mayExist ? ErrorCode.NotLeaderOrFollower : ErrorCode.OffsetOutOfRange);
                return;
            }
            if (!_parameters.IsConsumer && !MayGoOnCopying(log, leader!)) return;
            if (!_parameters.IsConsumer && Target.FetchOffset < log.LocalStartOffset)
            {
                Target.Fail(ErrorCode.OffsetMovedToTieredStorage);
                Target.Ages = log.State.Arrivals.List(log.LogStartOffset);
                return;
            }

            if (FindBetterReplica(leader) is { } replica)
            {
                Target.NearerReplica = replica;
                return;
            }
            long upper = UpperOffset(log);
            RelayRoute route = _parameters.IsConsumer ? RelayRoute.None : ChooseRoute(log, leader!, ref upper);
            if (Target.FetchOffset < upper) Target.Route = route;
            if (Target.FetchOffset >= upper || (maxBytes == 0 && !wholeFirstBatch))
            {
                if (_parameters.ReadCommitted) Target.Aborted = [];
                Target.IsIdle = Target.FetchOffset >= upper && MayBeIdle(leader);
                return;
            }
            if (!_parameters.IsConsumer && Target.FetchOffset < log.HighWatermark) TellAge(log, route);
            if (route == RelayRoute.None) ReadRecords(log, upper);
            else ReadRelayed(log, leader!, route, upper);
        }

        /// <summary>
        /// Returns false if the follower has missed tombstones or markers. It then hears that its log diverges from offset 0 on, which also
        /// makes Apache Kafka and earlier releases copy the log anew.
        /// </summary>
        private bool MayGoOnCopying(PartitionLog log, PartitionLeader leader)
        {
            Target.RemovedEnd = log.FindRemovedEnd(Target.FetchOffset);
            bool isEmpty = Target.FetchOffset == 0 || (Target.FetchOffset <= Target.FollowerStart && Target.LastFetchedEpoch < 0);
            if (Target.RemovedEnd == 0 && !isEmpty) return true;
            var facts = new CopyFacts
            {
                IsEmpty = isEmpty,
                IsBelowRemovals = Target.RemovedEnd > 0,
                RemovalCount = log.CountRemovals(),
                IsLeaderDamaged = log.NeedsRepair,
            };
            CopyVerdict verdict = leader.JudgeCopy(_parameters.ReplicaId, in facts);
            if (verdict == CopyVerdict.CopyAnew) Target.Diverging = new EpochEnd(Math.Max(0, Target.LastFetchedEpoch), 0);
            return verdict == CopyVerdict.GoOn;
        }

        /// <summary>A read ends with its segment, unless the follower gets the records from the store.</summary>
        private void TellAge(PartitionLog log, RelayRoute route)
        {
            long end = route == RelayRoute.Store ? log.LogEndOffset : log.FindSegmentEnd(Target.FetchOffset);
            Target.Ages = [new(end, log.State.Arrivals.AgeMs(end))];
        }

        private readonly RelayRoute ChooseRoute(PartitionLog log, PartitionLeader leader, ref long upper)
        {
            if (Target.Partition!.Services.Relay is not { } relay || !relay.Serves(Target.Partition)) return RelayRoute.None;
            if (!relay.IsInOtherRack(_parameters.ReplicaId)) return RelayRoute.None;
            if (!_parameters.ReadsStore)
                return leader.InSync.Committed.Contains(_parameters.ReplicaId) ? RelayRoute.Follower : RelayRoute.Behind;
            if (Fetch.IsCatchingUp) return RelayRoute.Behind;
            (RelayRoute route, long end) =
                relay.Choose(log, leader, _parameters.ReplicaId, Target.FetchOffset, Fetch.Context.Loop.Lane.Now);
            upper = Math.Min(upper, end);
            return route;
        }

        private void ReadRelayed(PartitionLog log, PartitionLeader leader, RelayRoute route, long upper)
        {
            if (route == RelayRoute.Store)
                Target.Stored = leader.Relay!.Collect(Target.FetchOffset, ResponseRoom, wholeFirstBatch, out Target.StoredBytes);
            else if (route != RelayRoute.Wait) ReadRecords(log, upper);
            else if (Target.FetchOffset + 1 == log.LogEndOffset) ReadLoneMarker(log);
            if (Target.Records is not null && _parameters.ReadsStore) Target.Stored = [];
        }

        /// <summary>The marker that ends a transaction should not wait for a round of its own.</summary>
        private void ReadLoneMarker(PartitionLog log)
        {
            LogRead read = log.ReadCached(
                Target.FetchOffset, RelayLimits.MarkerBytes, wholeFirstBatch: false, log.LogEndOffset, nowMs, loaded: null,
                isForRepair: false);
            if (read.Region is not null) (Target.Records, Target.Route) = (read.Region, RelayRoute.Small);
        }

        private readonly int? FindBetterReplica(PartitionLeader? leader)
        {
            if (leader is null) return Target.LeaderInstead;
            return _parameters.Nearer is { } nearer ? leader.FindReadReplica(nearer, Target.FetchOffset) : null;
        }

        private void TakeOffsets(PartitionLog log)
        {
            Partition partition = Target.Partition!;
            partition.Traffic.Fetches++;
            Target.HighWatermark = log.HighWatermark;
            Target.LastStableOffset = log.LastStableOffset;
            Target.LogStartOffset = log.LogStartOffset;
            Target.SeenEnd = _parameters.IsConsumer ? log.HighWatermark : log.LogEndOffset;
            if (Target.KnownHighWatermark == FetchPartition.AnyHighWatermark) Target.KnownHighWatermark = log.HighWatermark;
            if (Watches && Target.Entry is { } entry)
                partition.Watch(entry, !_parameters.IsConsumer, Target.AwaitsHighWatermark(_parameters));
        }

        /// <summary>
        /// False if the result can change although no watch hears of it: a nearer replica may catch up, and a repair also reads what is not
        /// committed.
        /// </summary>
        private readonly bool MayBeIdle(PartitionLeader? leader)
        {
            if (Target.Entry is not { } entry || entry.Watched != Target.Partition || _parameters.IsRepair) return false;
            if (!_parameters.IsConsumer) return leader!.IsIdle(_parameters.ReplicaId, entry);
            return leader is null || _parameters.Nearer is not { } nearer || !leader.Replicas.AsSpan().ContainsAny(nearer);
        }

        private void ReadRecords(PartitionLog log, long upper)
        {
            if (!_parameters.IsConsumer && Target.Loaded is null)
            {
                log.DoubtEpochBorder(Target.FetchOffset, maxBytes);
                log.DoubtCompactedOffsets(Target.FetchOffset, maxBytes);
            }
            LogRead read = log.ReadCached(Target.FetchOffset, maxBytes, wholeFirstBatch, upper, nowMs, Target.Loaded, _parameters.IsRepair);
            if (read.Error != ErrorCode.None)
            {
                Fail(log, read.Error);
                return;
            }
            Target.Records = read.Region;
            TrimmedBytes = read.TrimmedBytes;
            Target.Cold = read.Cold;
            Target.RemoteOffset = read.RemoteOffset;
            if (read.RemoteOffset is not null) Target.Obstacle = ReadObstacle.Store;
            if (_parameters.IsRepair && read.Region is not null) TellRemovals(log);
            HasMoreSegments = _parameters.MinBytes > 1 && read.Region is not null && log.FindSegmentEnd(Target.FetchOffset) < upper;
            if (!_parameters.ReadCommitted) return;
            Target.Aborted = [];
            if (read.Region is not null && !log.TryCollectAborted(Target.FetchOffset, read, Target.Aborted))
                Target.Fail(ErrorCode.KafkaStorageError);
        }

        private void TellRemovals(PartitionLog log)
        {
            (Target.RemovedEnd, Target.RemovalCount) = (log.FindRemovedEnd(Target.FetchOffset), log.CountRemovals());
            Target.Partition!.OnReadForRepair(Target.FetchOffset, Target.RemovalCount, Fetch.Context.Loop.Lane.Now);
        }

        /// <summary>A repair learns where it may try again.</summary>
        private void Fail(PartitionLog log, ErrorCode error)
        {
            Target.Fail(error);
            if (!_parameters.IsRepair) return;
            long offset = Target.FetchOffset;
            Target.LogStartOffset = log.LogStartOffset;
            Target.LastStableOffset = log.Damage.FirstOrDefault(range => range.FirstOffset <= offset && offset < range.EndOffset).EndOffset;
        }

        /// <summary>Returns the offset behind the last record that may be read.</summary>
        private readonly long UpperOffset(PartitionLog log)
        {
            if (!_parameters.IsConsumer || _parameters.IsRepair) return log.LogEndOffset;
            return _parameters.ReadCommitted ? log.LastStableOffset : log.HighWatermark;
        }

        /// <summary>
        /// Returns false, and sets the result, if the client's last record isn't in this log. The log was truncated since, or the client
        /// read it from a broker that lost its leadership (KIP-320, KIP-595).
        /// </summary>
        private bool SharesHistory(PartitionLog log)
        {
            EpochEnd end = log.EndOffsetForEpoch(Target.LastFetchedEpoch);
            if (end.EndOffset < 0)
            {
                Target.Fail(ErrorCode.OffsetOutOfRange);
                return false;
            }
            if (!_parameters.IsConsumer) end = log.FindEndBeforeEpoch(Target.LastFetchedEpoch, Target.FetchOffset, nowMs) ?? end;
            if (end.Epoch >= Target.LastFetchedEpoch && end.EndOffset >= Target.FetchOffset) return true;
            Target.Diverging = end;
            return false;
        }
    }
}
