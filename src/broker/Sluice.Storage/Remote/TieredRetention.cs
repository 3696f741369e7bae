using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Storage.Producers;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Remote;

/// <summary>What retention does differently for a log with remote segments. Called by the log's writer; never uses the store.</summary>
internal static class TieredRetention
{
    /// <summary>
    /// Applies <c>retention.ms</c> and <c>retention.bytes</c> to the segments that are only in the store. It moves the log start, and the
    /// leader deletes the objects later. Local segments are younger, so they stay as long as one of these does.
    /// </summary>
    public static RetentionCounts ExpireRemote(LogState state, long limit, long nowMs)
    {
        long localStart = state.LocalStartOffset;
        if (state.Settings.DeletesRemote) Advance(state, localStart);
        if (state.Remote?.Chain is not { } chain || chain.ReadableEnd < localStart) return default;
        SegmentSummary[] remote = [.. chain.Between(state.LogStartOffset, localStart).Select(piece => new SegmentSummary(
            piece.BaseOffset, piece.EndOffset, piece.EstimatedBytes,
            SegmentAge.CountsFromMs(state, piece.EndOffset, piece.Segment.Name.LargestTimestampMs, nowMs)))];
        long bytes = state.Settings.RetentionBytes;
        LogSettings left = state.Settings with { RetentionBytes = bytes < 0 ? bytes : Math.Max(0, bytes - state.Segments.SizeBytes) };
        SegmentSummary end = new(localStart, localStart, 0, nowMs); // like an empty active segment, which always stays
        var bounds = new RetentionBounds { LogStartOffset = state.LogStartOffset, Limit = limit };
        RetentionCounts counts = RetentionPolicy.CountDeletable([.. remote, end], left, bounds, nowMs);
        if (counts.Total > 0) Advance(state, remote[counts.Total - 1].EndOffset);
        return counts;
    }

    /// <summary>
    /// Does for the next <see cref="TieringSteps"/> what only the writer may do: it notes which segments local retention wants to delete,
    /// rolls the active one if that must be uploaded, and writes a producer snapshot that an upload has missed.
    /// </summary>
    public static void Prepare(LogState state, long nowMs)
    {
        try
        {
            LocalStartFile.Update(state);
            if (state.Remote is not { } remote) return;
            int count = CountDue(state, nowMs);
            if (count == state.Segments.Count || HoldsUpOrphan(state, remote))
                LogRoll.Roll(state, state.LogEndOffset, nowMs, isFlushNext: false);
            long? snapshot;
            using (state.Lock.EnterScope())
            {
                remote.WantedLocalStart = count == 0 ? 0 : state.Segments[count].BaseOffset;
                (snapshot, remote.WantedSnapshot) = (remote.WantedSnapshot, null);
            }

            if (snapshot is { } offset && state.Segments.HasBase(offset)) TryEnsureSnapshot(state, offset);
        }
        catch (DiskException e)
        {
            state.OnFileFailed(e);
        }
    }

    /// <summary>Deletes the segments that are due and end at <paramref name="copiedEnd"/> or before. Returns their number.</summary>
    public static int DeleteCopied(LogState state, long copiedEnd, long nowMs)
    {
        if (state.IsClosed || state.Directory.IsOffline) return 0;
        try
        {
            int count = Math.Min(CountDue(state, nowMs), state.Segments.FloorIndex(copiedEnd));
            if (count <= 0 || !TryEnsureSnapshot(state, state.Segments[count].BaseOffset)) return 0;
            LogRetention.DeleteFirst(state, count, areCopied: true);
            return count;
        }
        catch (DiskException e)
        {
            state.OnFileFailed(e);
            return 0;
        }
    }

    /// <summary>True if what a former leader has left unfinished can only be deleted when the active segment is copied.</summary>
    private static bool HoldsUpOrphan(LogState state, RemoteLog remote) =>
        remote.Chain is { } chain && chain.Listing.Incomplete.Exists(name => name.Author.LeaderEpoch < state.Epochs.LatestEpoch
            && name.EndOffset > state.Segments.Active.BaseOffset && name.EndOffset <= state.LogEndOffset);

    private static int CountDue(LogState state, long nowMs) => state.Settings is { CopiesToRemote: true } settings
        ? LogRetention.Count(state, settings.ForLocalSegments(), state.HighWatermark, nowMs).Total
        : 0;

    /// <summary>
    /// Returns false if the snapshot is missing, and earlier segments must be repaired first. A snapshot outlives those segments, so the
    /// producers and transactions of their damaged batches would be forgotten for good.
    /// </summary>
    private static bool TryEnsureSnapshot(LogState state, long offset)
    {
        if (ProducerSnapshots.IsValid(state, offset)) return true;
        if (HasDamageBefore(state, offset)) return false;
        ProducerStates producers = LogTruncation.LoadProducers(state, offset);
        byte[] bytes = ProducerSnapshot.Write(producers.Entries);
        producers.Release();
        if (HasDamageBefore(state, offset)) return false; // the replay has found some
        ProducerSnapshots.WriteDurably(state, offset, bytes);
        return true;
    }

    private static bool HasDamageBefore(LogState state, long offset)
    {
        using var held = state.Lock.EnterScope();
        return state.Segments.FindIndex(segment => segment.BaseOffset < offset && segment.Health != SegmentHealth.Sound) >= 0;
    }

    private static void Advance(LogState state, long offset)
    {
        using (state.Lock.EnterScope()) state.AdvanceStart(Math.Min(offset, state.HighWatermark));
    }
}
