using Sluice.Storage.Compaction;
using Sluice.Storage.Disks;

namespace Sluice.Storage.Logs;

/// <content>What replication must know about the tombstones and markers that compaction has removed.</content>
public sealed partial class PartitionLog
{
    /// <summary>Under the lock: changes whenever the log loses tombstones or markers.</summary>
    internal int RemovalCount => _state.RemovalCount;

    /// <summary>Under the lock: returns the end of the removals if there may be any from this offset on, and otherwise 0.</summary>
    internal long FindRemovedEnd(long fromOffset)
    {
        if (fromOffset >= _state.Removals.EndOffset) return 0;
        long end = _state.Removals.EndIn(_state.Epochs, _state.LogEndOffset);
        return fromOffset < end ? end : 0;
    }

    /// <summary>Under the lock: true if the log may copy from one with this mark without <see cref="TryInherit"/>.</summary>
    internal bool Covers(RemovalMark mark) => _state.Removals.With(mark, _state.Epochs, _state.LogEndOffset) == _state.Removals;

    /// <summary>Writer: takes over the mark of the leader, durably. Returns false if the disk is full or has failed.</summary>
    internal bool TryInherit(RemovalMark mark)
    {
        try
        {
            return LeftoversFile.TryInherit(_state, mark);
        }
        catch (DiskException e)
        {
            _state.OnFileFailed(e);
            return false;
        }
    }
}
