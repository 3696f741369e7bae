using Sluice.Base;
using Sluice.Storage.Damage;
using Sluice.Storage.Logs;

namespace Sluice.Storage.Journal;

/// <summary>The last few bytes of an active segment, when they are all that a flush of its log has to make durable.</summary>
internal readonly record struct LogTail(JournalTicket Ticket, int Position, int Length, long EndOffset, long Version)
{
    /// <summary>Under the lock: returns null if the log must flush its own files.</summary>
    public static LogTail? Of(LogState state)
    {
        if (state.Ticket is not { DurableBytes: { } position } ticket) return null;
        Check.That(ticket.Segment == state.Segments.Active && position <= ticket.Segment.SizeBytes);
        if (state.DirectoryIsDirty || state.Epochs.IsDirty || state.ResumePoints.IsDue) return null;
        if (ticket.Segment.Health != SegmentHealth.Sound) return null; // Its file, or the ticket, may be gone.
        int length = ticket.Segment.SizeBytes - position;
        return length > JournalEntry.MaxLength ? null : new LogTail(ticket, position, length, state.LogEndOffset, state.Version);
    }

    /// <summary>Under the lock: the bytes are durable. They count as flushed, because a start replays the journal first.</summary>
    public void Complete(LogState state)
    {
        if (Version != state.Version) return; // The offsets may belong to other records by now.
        Ticket.OnDurable(Position + Length);
        state.RecoveryPoint = Math.Max(state.RecoveryPoint, EndOffset);
    }
}
