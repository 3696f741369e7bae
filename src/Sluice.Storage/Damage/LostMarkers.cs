using Sluice.Base.Buffers;
using Sluice.Protocol.Records;
using Sluice.Storage.Indexes;
using Sluice.Storage.Producers;

namespace Sluice.Storage.Damage;

/// <summary>
/// Finds out which transaction markers were among offsets that are given up. Without its marker, a transaction would end with its
/// producer's next one, perhaps the other way, or never. The transaction index knows the aborted ones. Others that the next snapshot of
/// producers does not have any more were committed.
/// </summary>
internal sealed class LostMarkers
{
    private readonly SegmentView _segment;
    private readonly List<AbortedTxn> _aborted = [];
    private readonly bool _knowsAllAborted;

    /// <summary>For the log's writer.</summary>
    public LostMarkers(SegmentView segment)
    {
        _segment = segment;
        if (!segment.Segment.HasWrongAborted) segment.Segment.Aborted.Collect(0, long.MaxValue, _aborted);
        _knowsAllAborted = !segment.Segment.HasWrongAborted && segment.State.Damage.ReplayFrom is null;
    }

    /// <summary>Returns markers for the transactions that have ended within a range, by their offsets. Waits for the disk.</summary>
    /// <param name="lost">The range.</param>
    /// <param name="producers">The producers before it.</param>
    /// <param name="file">The damaged log file.</param>
    public SortedDictionary<long, byte[]> Make(DamagedRange lost, ProducerStates producers, IFileSource file)
    {
        SortedDictionary<long, byte[]> markers = [];
        var open = producers.Entries.Where(static one => one.Data.InTransaction).ToDictionary(static one => one.ProducerId);
        foreach (AbortedTxn aborted in _aborted.Where(one => one.FirstOffset < lost.FirstOffset && one.LastOffset >= lost.FirstOffset))
        {
            if (open.Remove(aborted.ProducerId, out ProducerEntry? producer) && aborted.LastOffset < lost.EndOffset)
                markers[aborted.LastOffset] = MarkerOf(producer, isCommit: false);
        }

        if (open.Count == 0 || !_knowsAllAborted) return markers;
        if (ProducerSnapshots.ReadInTransaction(_segment.State, _segment.EndOffset) is not { } atEnd) return markers;
        foreach (ProducerEntry later in atEnd.Where(one => one.Data.TransactionFirstOffset < lost.FirstOffset))
            open.Remove(later.ProducerId);
        long offset = lost.FirstOffset;
        foreach (long producerId in open.Keys.Except(FindCommittedNext(file, lost.EndOffset)).Order())
        {
            while (markers.ContainsKey(offset)) offset++;
            if (offset < lost.EndOffset) markers[offset] = MarkerOf(open[producerId], isCommit: true);
        }

        return markers;
    }

    private static byte[] MarkerOf(ProducerEntry producer, bool isCommit) => ControlRecord.BuildMarker(
        producer.ProducerId, producer.Data.Epoch, isCommit, Math.Max(0, producer.Data.CoordinatorEpoch), producer.Data.LastTimestampMs);

    /// <summary>Returns the producers whose next marker is a commit anyway. The range may have too few offsets for needless ones.</summary>
    private IEnumerable<long> FindCommittedNext(IFileSource file, long fromOffset)
    {
        Dictionary<long, MarkerKind> next = [];
        using var batches = new SoundBatches(file, _segment, position: 0, _segment.BaseOffset);
        while (batches.MoveNext())
        {
            if (batches.Current.BaseOffset < fromOffset) continue;
            if (!RecordBatchHeader.TryRead(batches.Beginning, out RecordBatchHeader header) || !header.IsControl) continue;
            ProducerBatch marker = default;
            ProducerBatches.ReadMarker(in header, batches.Beginning, ref marker);
            next.TryAdd(header.ProducerId, marker.Marker);
        }

        return next.Where(static one => one.Value == MarkerKind.Commit).Select(static one => one.Key);
    }
}
