using Sluice.Storage.Disks;
using Sluice.Storage.Segments;

namespace Sluice.Storage.Logs;

/// <summary>
/// Reads all batches of a log one after the other, for those who keep in memory what the log says. Passes over damaged bytes. It waits for
/// the disk and does not hold the lock, so segments may be compacted or deleted meanwhile.
/// </summary>
public sealed class LogReplay : IDisposable
{
    private readonly LogState _state;
    private readonly Action<long> _onDamage;
    private long _nextOffset; // the segments below were read
    private LogSegment? _segment;
    private FileLease? _file;
    private SegmentBatches? _batches;
    private long _endOffset;

    internal LogReplay(LogState state, Action<long> onDamage)
    {
        _state = state;
        _nextOffset = state.LogStartOffset;
        _onDamage = onDamage;
    }

    /// <summary>The bytes of the current batch. Their checksum is right. Valid until the next move.</summary>
    public ReadOnlySpan<byte> Batch => _batches!.Bytes;

    /// <summary>Moves to the next batch. Throws <see cref="DiskException"/>.</summary>
    public bool MoveNext()
    {
        while (_batches is not null || OpenSegment())
        {
            while (_batches!.MoveNext())
            {
                // Compaction may have put the current segment together with others that were read before. In any other segment, a lower
                // offset is damaged, and the checksum says that the records are right.
                if (_batches.Current.LastOffset >= _nextOffset || _segment!.BaseOffset >= _nextOffset) return true;
            }

            CloseSegment();
        }

        return false;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _batches?.Dispose();
        _file?.Dispose();
    }

    private bool OpenSegment()
    {
        int size = 0;
        while (_file is null)
        {
            using (_state.Lock.EnterScope())
            {
                if (_state.IsClosed || _nextOffset >= _state.LogEndOffset) return false;
                int index = Math.Max(0, _state.Segments.FloorIndex(_nextOffset));
                _segment = _state.Segments[index];
                size = _segment.SizeBytes;
                _endOffset = _state.Segments.EndOffset(index, _state.LogEndOffset);
            }

            try
            {
                _file = _segment.Log.Acquire();
            }
            catch (DiskException e) when (e.Failure == DiskFailure.NotFound && IsGone(_segment))
            {
                // Another segment has taken its place.
            }
        }

        long baseOffset = _segment!.BaseOffset;
        _batches = new SegmentBatches(_file, baseOffset, position: 0, size, checkSums: true)
        {
            OnDamage = () => _onDamage(Math.Max(_nextOffset, baseOffset)),
        };
        return true;
    }

    private bool IsGone(LogSegment segment)
    {
        using var held = _state.Lock.EnterScope();
        int index = _state.Segments.FloorIndex(segment.BaseOffset);
        return _state.IsClosed || index < 0 || !ReferenceEquals(_state.Segments[index], segment);
    }

    private void CloseSegment()
    {
        Dispose();
        _batches = null;
        _file = null;
        _nextOffset = _endOffset;
    }
}
