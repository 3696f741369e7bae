using Sluice.Storage.Ages;
using Sluice.Storage.Epochs;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Producers;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Remote;

/// <summary>
/// The leader epochs and the producers at the end of a remote segment, from its trailer. With them, a follower can skip the records that
/// its leader has only in the store, and fetch from that offset on. A leader that has lost its records goes on there.
/// </summary>
internal sealed class RemoteLogAuxState
{
    private readonly LogState _state;
    private readonly LocalStartFile _file;
    private readonly byte[] _snapshot;
    private readonly List<ProducerEntry> _producers = [];

    internal RemoteLogAuxState(RemoteLog log, RemoteSegment segment, Lineage lineage)
    {
        _state = log.State;
        _file = new LocalStartFile(lineage.StartOffset, segment.Name.EndOffset, lineage.Epochs);
        log.Objects.ReadTrailer(segment, out ReadOnlyMemory<byte> producers);
        _snapshot = producers.ToArray();
        if (!ProducerSnapshot.TryRead(_snapshot, _producers)) throw log.Objects.Damaged(segment, segment.Name.RecordBytes);
    }

    /// <summary>The offset that the follower fetches next.</summary>
    public long Offset => _file.LocalStart;

    /// <summary>The ages of the records that the follower skips, or null if the leader has named none.</summary>
    internal RecordAge[]? Ages { get; set; }

    /// <summary>Reads what is needed from the store. Throws <see cref="IOException"/>, also if the store lacks any record.</summary>
    /// <param name="log">The follower's log.</param>
    /// <param name="logStart">Where the leader's log begins.</param>
    /// <param name="localStart">The follower begins at the first end of a remote segment that is not below this offset.</param>
    /// <param name="copied">The end of the leader's copies, and the epoch of their last record. That identifies its lineage.</param>
    public static RemoteLogAuxState Build(RemoteLog log, long logStart, long localStart, EpochEnd copied)
    {
        // The log keeps the listing, so that the next attempt knows which segments were damaged.
        RemoteListing listing = log.ListAll();
        RemoteSegment last = listing.Complete.Where(one => one.Name.EndOffset == copied.EndOffset && one.Name.LastEpoch == copied.Epoch)
            .MinBy(static one => one.Failures) ?? throw log.Objects.Missing(copied.EndOffset - 1);
        var lineage = new Lineage(log.Objects.ReadTrailer(last, out _).Epochs, logStart, copied.EndOffset);
        RemoteChain chain = log.Objects.FindChain(listing, lineage, logVersion: -1);
        RemoteSegment segment = chain.WholeSegments.Where(one => one.Name.EndOffset >= localStart)
            .MinBy(static one => (one.Failures, one.Name.EndOffset)) ?? throw log.Objects.Missing(chain.ReadableEnd);
        return new RemoteLogAuxState(log, segment, lineage);
    }

    /// <summary>
    /// Writer: replaces all local segments by an empty one. If the node ends after the <see cref="LocalStartFile"/> was written, its next
    /// start does the rest. The checkpoints must be written before the log grows again.
    /// </summary>
    public void Apply(long nowMs)
    {
        if (Offset <= _state.LogEndOffset) return;
        JournalTicket.Revoke(_state, isDeleted: false);
        LostFiles.SuspectIfShort(_state, _state.Segments.Count - 1);
        LogClose.FlushFolder(_state); // no flush follows if the leader has no newer records
        ProducerSnapshots.WriteDurably(_state, Offset, _snapshot);
        _state.Inventory.DropResumePointAfter(0);

        // The inventory's epochs may diverge from those in the store.
        _state.Inventory.Release(0, _state.Segments.Count, cutsEnd: true, newStart: null, remoteEnd: 0);
        _file.Write(_state.Directory.Disk, _state.Path);
        var producers = _state.Directory.CreateProducerStates();
        producers.Load(_producers);
        LogSegment first = LogSegment.Create(_state.Directory, _state.Path, Offset, nowMs);
        _state.Directory.Disk.SyncDirectory(_state.Path);
        LogSegment[] dropped;
        using (_state.Lock.EnterScope())
        {
            dropped = _state.Segments.TakeFrom(0);
            _state.AddSegment(first);
            _state.Epochs.Clear();
            _state.ReplaceProducers(producers);
            _state.LogStartOffset = Offset;
            LogTruncation.SetEnd(_state, Offset);
            _state.Arrivals.Restore(Ages ?? [new RecordAge(Offset, RecordAge.UnknownMs)], Offset);
            _state.Arrivals.IsCut = true;
            _state.Damage.OnReplayed(); // or the end of a repair would compute the producers again, without those of the store
            _file.Extend(_state, knownStart: 0, checkpoint: []);
        }

        foreach (LogSegment segment in dropped) _state.DeleteFiles(segment, withSnapshot: true);
        _state.SaveEpochs();
        _state.Inventory.ListDurably();
    }
}
