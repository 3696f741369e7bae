using Sluice.Base.Lanes;
using Sluice.Storage.Compaction;
using Sluice.Storage.Disks;
using Sluice.Storage.Epochs;
using Sluice.Storage.Indexes;
using Sluice.Storage.Moves;
using Sluice.Storage.Producers;
using Sluice.Storage.Recovery;
using Sluice.Storage.Remote;

namespace Sluice.Storage.Logs;

/// <summary>
/// One replica of a partition on disk: its segments, epochs and producers.
/// <para>A log has one <b>writer</b> at a time, who appends, rolls, truncates, deletes segments and closes. It calls without the lock, so
/// that nobody waits for its disk, and these members take <see cref="Lock"/> themselves for the moment in which a change becomes visible.
/// All other members are called while holding <see cref="Lock"/>. Each member's summary says which kind it is, if it is the
/// writer's.</para>
/// <para>A disk error takes the directory offline. Always: log start ≤ last stable offset ≤ high watermark ≤ log end.</para>
/// </summary>
internal sealed partial class PartitionLog : IDisposable
{
    private readonly LogState _state;
    private readonly LogAppender _appender;
    private readonly LogReader _reader;

    private PartitionLog(LogState state, in LogOpenState opening)
    {
        Opening = opening;
        NotedLogStart = Math.Clamp(opening.LogStartOffset, 0, state.LogStartOffset);
        _state = state;
        _appender = new LogAppender(state);
        _reader = new LogReader(state);
    }

    /// <summary>Guards what readers see of the log. The partition that hosts the log uses it as its own lock.</summary>
    public LeafLock Lock => _state.Lock;

    /// <summary>What was known about the log before it was opened.</summary>
    public LogOpenState Opening { get; }

    /// <summary>Topic and number.</summary>
    public TopicPartition Partition => _state.Partition;

    /// <summary>The directory it lives in.</summary>
    public LogDirectory Directory => _state.Directory;

    /// <summary>
    /// The directory it was moved from, until the metadata says where it is now; or null. The next start may look for it there.
    /// </summary>
    public LogDirectory? Origin => _state.Origin;

    /// <summary>The copy in another directory while the log is being moved there, or null.</summary>
    public FutureLog? Future => _state.Future;

    /// <summary>Where its files are now.</summary>
    public string Path => _state.Path;

    internal LogState State => _state;

    /// <summary>The configs in force; swapped when they change.</summary>
    public LogSettings Settings
    {
        get => _state.Settings;
        set => _state.Settings = value;
    }

    /// <summary>First offset that may be read.</summary>
    public long LogStartOffset => _state.LogStartOffset;

    /// <inheritdoc cref="LogState.LocalStartOffset"/>
    public long LocalStartOffset => _state.LocalStartOffset;

    /// <inheritdoc cref="LogState.BeginsRemotely"/>
    public bool BeginsRemotely => _state.BeginsRemotely;

    /// <summary>What is known about the copies in the remote store, or null before <see cref="RemoteTier.Open"/>.</summary>
    public RemoteLog? Remote => _state.Remote;

    /// <summary>Offset the next record gets.</summary>
    public long LogEndOffset => _state.LogEndOffset;

    /// <summary>Everything below is committed.</summary>
    public long HighWatermark => _state.HighWatermark;

    /// <summary>
    /// What the high watermark's checkpoint may say; null while a power loss may still take the whole replica. If acknowledgements wait for
    /// the disk, a start takes it for proof of a flush, and a follower may learn of a commit before its own flush has ended.
    /// </summary>
    public long? HighWatermarkToNote => !_state.IsFolderDurable ? null
        : _state.Settings.FlushBeforeAck ? Math.Min(_state.HighWatermark, _state.RecoveryPoint)
        : _state.HighWatermark;

    /// <summary>Everything below is committed and belongs to no open transaction.</summary>
    public long LastStableOffset => _state.LastStableOffset;

    /// <summary>Everything below is flushed.</summary>
    public long RecoveryPoint => _state.RecoveryPoint;

    /// <summary>What the recovery point's checkpoint may say: a little less, while indexes are not flushed.</summary>
    public long RecoveryPointToNote => _state.RecoveryPointToNote;

    /// <summary>All records below this offset were compacted. It is 0 if none were.</summary>
    public long CleanerOffset => _state.CleanerOffset;

    /// <summary>Bytes of all segments.</summary>
    public long SizeBytes => _state.Segments.SizeBytes;

    /// <summary>Bytes appended since the log was opened, whatever became of them.</summary>
    public long AppendedBytes => _state.AppendedBytes;

    /// <summary>Segments, the active one included.</summary>
    public int SegmentCount => _state.Segments.Count;

    /// <summary>Returns the offset behind the segment that has <paramref name="offset"/>. A read ends there at the latest.</summary>
    public long FindSegmentEnd(long offset) => offset < LocalStartOffset
        ? offset + 1 // a read from the remote store may end anywhere
        : _state.Segments.EndOffset(Math.Max(0, _state.Segments.FloorIndex(offset)), LogEndOffset);

    /// <summary>
    /// The log start for its checkpoint, or null if the files show it. Then older segments that somebody restores are not deleted again.
    /// </summary>
    public long? LogStartToNote =>
        _state.LocalStartFile is not null || _state.Segments.Count == 0 || LogStartOffset > _state.Segments[0].BaseOffset ? LogStartOffset
        : _state.RemovedBelow > 0 ? Math.Min(_state.RemovedBelow, LogStartOffset) : null;

    /// <summary>The log start that the checkpoint on the disk has, or 0 if it has none.</summary>
    internal long NotedLogStart { get; set; }

    /// <summary>No crash brings back records below this offset. It is less than the log start while that needs a checkpoint.</summary>
    internal long DurableLogStart => LogStartToNote > NotedLogStart ? NotedLogStart : LogStartOffset;

    /// <summary>What was found damaged or missing when the log was opened. The server writes it to its log.</summary>
    public IReadOnlyList<RecoveryLoss> RecoveryLosses => _state.RecoveryLosses;

    /// <summary>
    /// The end of a log that was opened with less than its recovery point, or null. It may have lost the rest, or been truncated.
    /// </summary>
    public long? FirstLostOffset => _state.FirstLostOffset;

    /// <summary>The newest leader epoch, or −1 if there is none.</summary>
    public int LatestEpoch => _state.Epochs.LatestEpoch;

    private bool CanBeCompacted =>
        _state.Settings.IsCompact && !BeginsRemotely && !_state.IsClosed && !_state.Directory.IsOffline && _state.Future is null
        && !_state.Damage.IsPending;

    /// <summary>The number of <see cref="Producers"/>.</summary>
    public int ProducerCount => _state.Producers.Entries.Count;

    /// <summary>The timestamp of the last record of the oldest open transaction, or null if none is open.</summary>
    public long? OldestTransactionLastMs => _state.Producers.OldestTransactionLastMs;

    /// <summary>The producers with state here.</summary>
    public IEnumerable<ProducerEntrySummary> Producers
    {
        get
        {
            foreach (var entry in _state.Producers.Entries)
            {
                yield return new ProducerEntrySummary(
                    entry.ProducerId, entry.Data.Epoch, entry.Data.LastSequence, entry.Data.LastTimestampMs,
                    entry.Data.CoordinatorEpoch, entry.Data.TransactionFirstOffset);
            }
        }
    }

    /// <summary>
    /// Opens a replica, creating it when it is not there. Cheap after a clean stop; else it reads from the recovery point on. Throws
    /// <see cref="DiskException"/>. Not under any lock: the log is nobody's before it returns.
    /// </summary>
    public static PartitionLog Open(
        LogDirectory directory, TopicPartition partition, LogSettings settings, in LogOpenState opening, long nowMs)
    {
        var state = new LogState(directory, partition, settings);
        new LogLoader(state, opening, nowMs).Load();
        return new PartitionLog(state, opening);
    }

    /// <summary>
    /// Writer: appends batches in order and leaves a result in each. A failed write fails all of them and takes the directory offline,
    /// unless it only lacked space. Throws nothing for what a peer may have sent.
    /// </summary>
    public void Append(Span<BatchAppend> batches, int leaderEpoch, AppendOrigin origin, long nowMs) =>
        _appender.Append(batches, leaderEpoch, origin, nowMs);

    /// <summary>Sets who learns of changes. Call it before other lanes use the log.</summary>
    public void Observe(ILogObserver observer) => _state.Observer = observer;

    /// <summary>The leader's word on what is committed, kept within the log.</summary>
    public void UpdateHighWatermark(long offset)
    {
        if (offset != _state.HighWatermark) _state.SetHighWatermark(offset);
    }

    /// <summary>
    /// Finds whole batches from the one that holds <paramref name="offset"/> on, below <paramref name="upperOffset"/>, of one segment.
    /// The first comes whole with <paramref name="wholeFirstBatch"/>, however large; otherwise the bytes are cut at
    /// <paramref name="maxBytes"/>.
    /// </summary>
    public LogRead Read(long offset, int maxBytes, bool wholeFirstBatch, long upperOffset) =>
        _reader.Read(offset, maxBytes, wholeFirstBatch, upperOffset);

    /// <summary>
    /// The same for a caller who must not wait for the disk: when something is not in memory the result says what
    /// (<see cref="LogRead.Cold"/>). Bring it there on another lane, outside of the lock, and pass it as <paramref name="loaded"/>.
    /// It returns only batches that this process has written or checked. For the repair of another replica, it checks them anew.
    /// </summary>
    public LogRead ReadCached(
        long offset, int maxBytes, bool wholeFirstBatch, long upperOffset, long nowMs, ColdBytes? loaded,
        bool isForRepair) =>
        _reader.ReadCached(offset, maxBytes, wholeFirstBatch, upperOffset, nowMs, loaded, isForRepair);

    /// <summary>
    /// Adds the aborted transactions that overlap [<paramref name="fromOffset"/>, <paramref name="upperOffset"/>). Returns false if the
    /// disk failed: then the records must not be returned either, because their reader could not tell which of them were aborted.
    /// </summary>
    public bool TryCollectAborted(long fromOffset, long upperOffset, List<AbortedTxn> into) =>
        _reader.TryCollectAborted(fromOffset, upperOffset, into);

    /// <summary>The same for the records of a read, which may be from the remote store.</summary>
    public bool TryCollectAborted(long fromOffset, in LogRead read, List<AbortedTxn> into)
    {
        if (read.Region is not { File: RemoteChunk chunk } region) return TryCollectAborted(fromOffset, read.UpperOffset, into);
        chunk.CollectAborted(fromOffset, region.Position + region.Length, into);
        return true;
    }

    /// <summary>Reads all batches, without the lock.</summary>
    public LogReplay Replay() => new(_state);

    /// <summary>A search for the first record with a timestamp of at least this. Run it without the lock.</summary>
    public TimestampSearch SearchTimestamp(long timestampMs) => new(_state, timestampMs);

    /// <summary>A search for the record with the largest timestamp. Run it without the lock.</summary>
    public TimestampSearch SearchMaxTimestamp() => new(_state, null);

    /// <summary>The largest epoch not above the one asked for, and where it ends.</summary>
    public EpochEnd EndOffsetForEpoch(int epoch) => _state.Epochs.EndOffsetFor(epoch, _state.LogEndOffset);

    /// <summary>The epoch in which an offset was written, or −1 if that is not known.</summary>
    public int EpochAt(long offset) => _state.Epochs.EpochAt(offset);

    /// <summary>
    /// Writer, under the lock: a leader epoch begins. The checkpoint or the journal has it before the recovery point moves past it.
    /// </summary>
    public void AssignEpoch(int epoch, long startOffset) => _state.Epochs.Assign(epoch, startOffset);

    /// <summary>
    /// Writer: removes everything from <paramref name="offset"/> on, durably. The checkpoints must be written before the log grows again.
    /// Otherwise they could say that new records were flushed.
    /// </summary>
    public void TruncateTo(long offset, long nowMs)
    {
        // The log start must not move past records in the remote store: as a leader, this replica would delete them.
        if (offset < _state.Segments[0].BaseOffset) TruncateFullyAndStartAt(Math.Min(offset, LogStartOffset), nowMs);
        else Truncate(() => LogTruncation.TruncateTo(_state, offset, nowMs));

        // The truncation may have removed the resume point, and the next flush may be days away.
        bool isFlushed;
        using (Lock.EnterScope()) isFlushed = RecoveryPoint == LogEndOffset;
        if (isFlushed) PrepareResumePoint();
    }

    /// <summary>
    /// Writer: removes everything; the log begins again at <paramref name="offset"/>. For the checkpoints, the same holds.
    /// </summary>
    public void TruncateFullyAndStartAt(long offset, long nowMs) => Truncate(() => LogTruncation.TruncateFully(_state, offset, nowMs));

    /// <summary>
    /// Moves the log start forward, at most to the high watermark; the segments go with retention. False when it did not move.
    /// </summary>
    public bool AdvanceLogStart(long offset)
    {
        if (offset <= _state.LogStartOffset || offset > _state.HighWatermark) return false;
        _state.AdvanceStart(offset);
        return true;
    }

    /// <summary>Writer: begins a new segment, unless the active one is empty.</summary>
    public void Roll(long nowMs)
    {
        try
        {
            LogRoll.Roll(_state, _state.LogEndOffset, nowMs, isFlushNext: false);
        }
        catch (DiskException e)
        {
            _state.OnFileFailed(e);
        }
    }

    /// <summary>Writer: removes the segments that retention no longer keeps, and returns their number for each reason.</summary>
    public RetentionCounts DeleteOldSegments(long nowMs) => DeleteOldSegments(nowMs, isFollower: false);

    /// <summary>The same for a replica that may follow. In a tiered log, a follower leaves the log start to its leader.</summary>
    public RetentionCounts DeleteOldSegments(long nowMs, bool isFollower) =>
        _state.IsClosed ? default : LogRetention.DeleteOldSegments(_state, nowMs, isFollower);

    /// <summary>True if a timestamp in the future keeps <c>retention.ms</c> from deleting the first segment. For any lane.</summary>
    public bool IsRetentionBlocked { get; private set; }

    /// <summary>Writer: returns the timestamp that blocks retention, or null, and sets <see cref="IsRetentionBlocked"/>.</summary>
    public long? FindBlockingTimestamp(long nowMs)
    {
        long? timestampMs = SegmentAge.FindBlockingTimestamp(_state, nowMs);
        IsRetentionBlocked = timestampMs is not null;
        return timestampMs;
    }

    /// <summary>Writer: returns the base offsets of the segments whose time index was found damaged since the last call.</summary>
    public long[] TakeWrongTimeIndexes()
    {
        long[] taken = [.. _state.WrongTimeIndexes];
        _state.WrongTimeIndexes.Clear();
        return taken;
    }

    /// <summary>
    /// Writer: measures how much of the log can be compacted; nothing while it is being moved. First ends the active segment if it is older
    /// than <c>segment.ms</c> or <c>max.compaction.lag.ms</c>. The parameters are those of <see cref="BeginCompaction"/>.
    /// </summary>
    public LogDirtiness MeasureDirtiness(long nowMs, long expiryNowMs, bool keepsMarkers)
    {
        if (!CanBeCompacted) return default;
        try
        {
            LogRoll.RollIfAged(_state, nowMs);
            return CompactionSurvey.Measure(_state, CompactionSurvey.Segments(_state, expiryNowMs), nowMs, expiryNowMs, keepsMarkers);
        }
        catch (DiskException e)
        {
            _state.OnFileFailed(e);
            return default;
        }
        catch (OutOfMemoryException)
        {
            return default; // nothing has changed, and the next round measures again
        }
    }

    /// <summary>
    /// Writer: begins a round of compaction. Returns null if there is nothing to compact, or not enough memory at the moment.
    /// </summary>
    /// <param name="limits">How much memory the round may use.</param>
    /// <param name="nowMs">The current time.</param>
    /// <param name="expiryNowMs">The same, but not ahead of the other nodes' clocks. What is old is measured with it.</param>
    /// <param name="keepsMarkers">True if no marker or tombstone may be removed, because another replica is copying the log.</param>
    public LogCompaction? BeginCompaction(CompactionLimits limits, long nowMs, long expiryNowMs, bool keepsMarkers)
    {
        if (!CanBeCompacted) return null;
        try
        {
            return CompactionPlan.Create(_state, nowMs, expiryNowMs, keepsMarkers) is { } plan ? new LogCompaction(plan, limits) : null;
        }
        catch (DiskException e)
        {
            _state.OnFileFailed(e);
            return null;
        }
        catch (OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>
    /// Begins to move the log to another directory. It is not compacted meanwhile. Throws <see cref="DiskException"/>. Not under any lock.
    /// </summary>
    public FutureLog BeginMove(LogDirectory target)
    {
        var future = new FutureLog(_state, target);
        using (Lock.EnterScope()) _state.Future = future;
        return future;
    }

    /// <summary>The metadata says that the log is in another directory, because the last run could not report its move.</summary>
    public void OnFoundAwayFrom(LogDirectory assigned) => _state.Origin = assigned;

    /// <summary>The metadata says that the log is in this directory. It may have left it meanwhile. Not under any lock.</summary>
    public void OnAssigned(LogDirectory directory)
    {
        using var held = Lock.EnterScope();
        if (Directory == directory) _state.Origin = null;
    }

    /// <summary>Writer: hands over the renamed files that are to be removed later.</summary>
    public void TakePendingDeletions(List<PendingDeletion> into)
    {
        into.AddRange(_state.PendingDeletions);
        _state.PendingDeletions.Clear();
    }

    /// <summary>
    /// Writer, under the lock: forgets producers that were idle for <c>producer.id.expiration.ms</c>, or for a shorter time.
    /// </summary>
    /// <returns>How many were forgotten too early since the last call.</returns>
    public int ExpireProducers(long nowMs, long maxIdleMs = long.MaxValue) =>
        _state.Producers.Expire(nowMs, _state.Settings.ProducerIdExpirationMs, maxIdleMs);

    /// <summary>Under the lock: true if the log remembers the producer, so that its batches need no more memory.</summary>
    public bool KnowsProducer(long producerId) => _state.Producers.Knows(producerId);

    /// <summary>True if the producer's transaction is open here, so that its appends need no verification (KIP-890).</summary>
    public bool IsInTransaction(long producerId, short producerEpoch) => _state.Producers.IsInTransaction(producerId, producerEpoch);

    /// <summary>True if no marker of the producer was written since it got the guard.</summary>
    public bool HasGuard(long producerId, long guard) => _state.Producers.Verifications.Accepts(producerId, guard);

    /// <summary>Returns the guard for the producer's next transactional append, before its coordinator is asked (KIP-890).</summary>
    public long StartVerification(long producerId, short producerEpoch, int sequence, bool supportsEpochBump, long nowMs) =>
        _state.Producers.Verifications.Start(producerId, producerEpoch, sequence, supportsEpochBump, nowMs);

    /// <summary>
    /// What a flush up to an offset has to do; null when nothing. Run it outside of the lock, then <see cref="CompleteFlush"/>.
    /// </summary>
    public FlushWork? BeginFlush(long upToOffset)
    {
        try
        {
            return LogFlush.Begin(_state, upToOffset);
        }
        catch (DiskException e)
        {
            _state.Directory.TakeOffline(e);
            return null;
        }
    }

    /// <inheritdoc cref="ResumePoints.IsDue"/>
    internal bool IsResumePointDue => _state.ResumePoints.IsDue;

    /// <summary>Writer: prepares a resume point. <see cref="ListSegments"/> lists it once it is flushed.</summary>
    internal bool PrepareResumePoint() => Repair(_ =>
    {
        _state.ResumePoints.Prepare(hasSnapshot: false);
        return true;
    });

    /// <summary>
    /// Returns the work that makes the folder of a new replica durable, with its topic id but without its records. Null if the folder is
    /// durable already, or if no records are committed yet. Run it outside of the lock, then <see cref="CompleteFlush"/>.
    /// </summary>
    public FlushWork? BeginFolderFlush() => _state.HighWatermark == 0 ? null : LogFlush.BeginFolder(_state);

    /// <summary>The flush has run: the recovery point moves, or the directory goes offline.</summary>
    public void CompleteFlush(FlushWork done) => LogFlush.Complete(_state, done);

    /// <summary>
    /// Writer: closes the log. A clean close flushes and leaves the files as a broker expects them after its clean marker; otherwise they
    /// are only released.
    /// </summary>
    public void Close(bool clean)
    {
        if (BeginClose(clean) is not { } closing) return;
        try
        {
            closing.Rename(isAllFlushed: false);
            closing.End(isAllFlushed: false);
        }
        catch (DiskException)
        {
            closing.Abandon();
            throw;
        }
    }

    /// <summary>Writer: begins to <see cref="Close"/> the log. Returns the remaining steps, or null if there are none.</summary>
    public LogClosing? BeginClose(bool clean)
    {
        if (_state.IsClosed) return null;
        using (_state.Lock.EnterScope()) _state.IsClosed = true;
        LogClosing? closing = null;
        try
        {
            return closing = clean && !_state.Directory.IsOffline ? LogClosing.Begin(_state) : null;
        }
        finally
        {
            if (closing is null) _state.Release();
        }
    }

    /// <summary>
    /// Writer: renames the replica's directory to its <c>-delete</c> name, and says when it may be removed. Who reads its files may go on.
    /// Throws <see cref="DiskException"/>.
    /// </summary>
    public PendingDeletion RenameForDeletion(long delayMs) => LogClose.RenameForDeletion(_state, delayMs);

    /// <summary>Writer: releases everything without finishing anything.</summary>
    public void Dispose() => Close(clean: false);

    /// <summary>Opens a log whose folder does not have the name of its partition.</summary>
    internal static PartitionLog OpenAt(
        string path, LogDirectory directory, TopicPartition partition, LogSettings settings, in LogOpenState opening, long nowMs)
    {
        var state = new LogState(directory, partition, settings) { Path = path };
        new LogLoader(state, opening, nowMs).Load();
        return new PartitionLog(state, opening);
    }

    /// <summary>Writer: renames the folder durably. Throws <see cref="DiskException"/>.</summary>
    internal void RenameTo(string path) => LogClose.Rename(_state, path);

    internal RemoteLog OpenRemote(PartitionObjects objects)
    {
        using var held = Lock.EnterScope();
        return _state.Remote ??= new RemoteLog(_state, objects);
    }

    /// <summary>After a failure, the files have more than the log knows of, so nothing must be appended.</summary>
    private void Truncate(Action truncate)
    {
        try
        {
            truncate();
        }
        catch (DiskException failure)
        {
            _state.Directory.TakeOffline(failure);
            throw;
        }
    }
}
