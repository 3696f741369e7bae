using System.Globalization;
using Sluice.Protocol;
using Sluice.Storage.Disks;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;
using Sluice.Storage.Space;

namespace Sluice.Storage.Journal;

/// <summary>
/// An empty file in a log's folder, with a random id in its name. <b>A journal entry counts only while its ticket exists, and a ticket
/// exists only while its segment is active and does nothing but grow.</b> So no entry can undo a later change.
/// <para>The log's writer revokes the ticket before it rolls, truncates, moves or closes the log. Compaction, repairs and retention change
/// only rolled segments. The name ends in <c>.deleted</c>, so Apache Kafka and all releases of Sluice remove it when they open the log.
/// </para>
/// </summary>
internal sealed class JournalTicket(ulong id, string folder, LogSegment segment, bool mayBeOnOtherVolume)
{
    private const string Prefix = "sluice-journal-";
    private const int HexDigits = 16;

    private volatile bool _isFileMissing;

    public ulong Id => id;

    public LogSegment Segment => segment;

    /// <inheritdoc cref="LogState.MayBeOnOtherVolume"/>
    public bool MayBeOnOtherVolume => mayBeOnOtherVolume;

    /// <summary>
    /// How much of the segment is durable, in its own file or in the journal. Null until a flush of the log has made the ticket durable,
    /// and with it all that comes before the segment. Guarded by the log's lock.
    /// </summary>
    public int? DurableBytes { get; private set; }

    /// <summary>The last journal file that may have entries with this ticket. Guarded by the log's lock.</summary>
    public JournalFile? LastFile { get; set; }

    /// <summary>Where an append is in the segment and in <see cref="RecentAppends"/>, whose lock guards it.</summary>
    public (int Position, int Length, long Start) LastAppend { get; set; }

    /// <summary>True if the journal may have the only durable copy of some records.</summary>
    public bool HasEntries => LastFile is { IsRetired: false };

    private string Path => string.Create(CultureInfo.InvariantCulture, $"{folder}/{Prefix}{id:x16}{SegmentFiles.Deleted}");

    /// <summary>Returns the ids of the tickets in a folder.</summary>
    public static IEnumerable<ulong> List(IDisk disk, string folder)
    {
        foreach (DiskEntry file in disk.List(folder, Prefix))
        {
            if (file.Name.Length != Prefix.Length + HexDigits + SegmentFiles.Deleted.Length) continue;
            string hex = file.Name.Substring(Prefix.Length, HexDigits);
            if (ulong.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong found)) yield return found;
        }
    }

    /// <summary>
    /// Writer: gives the active segment a ticket unless it has one, or makes its missing file again. The metadata log gets none, because it
    /// is opened before the replay.
    /// </summary>
    public static void Issue(LogState state, FlushJournal journal)
    {
        if (state.Ticket is { _isFileMissing: false } || state.TopicId == Uuid.MetadataTopic || state.Directory.IsBelowReserve) return;
        JournalTicket ticket = state.Ticket
            ?? new JournalTicket(Math.Max(1, state.Directory.Random.Next()), state.Path, state.Segments.Active, state.MayBeOnOtherVolume);
        try
        {
            journal.Disk.Open(ticket.Path, DiskOpenMode.OpenOrCreate).Dispose();
        }
        catch (DiskException failure) when (failure.IsLackOfSpace || failure.Failure == DiskFailure.NotFound)
        {
            Revoke(state); // Without a ticket, the log flushes its own files.
            return;
        }

        state.Directory.Space.OnWritten(DirectorySpace.BytesOfFile);
        using var held = state.Lock.EnterScope();
        state.DirectoryIsDirty |= ticket._isFileMissing;
        ticket._isFileMissing = false;
        state.Ticket = ticket;
    }

    /// <summary>Writer: makes the log independent of the journal, and voids its entries. Throws <see cref="DiskException"/>.</summary>
    public static void Revoke(LogState state)
    {
        if (state.Ticket is not { } ticket) return;
        using (state.Lock.EnterScope()) state.Ticket = null;

        // From here on, no flush takes the ticket. One that has taken it before has set its last file.
        bool hasEntries = ticket.HasEntries;
        try
        {
            if (hasEntries) ticket.Segment.Log.FlushIfExists();
            state.Directory.Disk.DeleteFile(ticket.Path);
            if (hasEntries) state.Directory.Disk.SyncDirectory(state.Path);
        }
        catch (DiskException failure) when (failure.Failure == DiskFailure.NotFound)
        {
            // Somebody has deleted the folder, and the ticket with it.
        }
        catch (DiskException failure)
        {
            state.Directory.TakeOffline(failure); // The ticket may still count, so the log must not change any more.
            throw;
        }
    }

    /// <summary>
    /// Any lane: notices if somebody has deleted the file, as operators do with <c>*.deleted</c> to free space. Otherwise no entry would
    /// count until the next roll, which may be days away.
    /// </summary>
    public void CheckFile(IDisk disk)
    {
        if (!disk.FileExists(Path)) _isFileMissing = true;
    }

    /// <summary>Under the log's lock: a flush has ended. Two flushes may end in either order.</summary>
    public void OnDurable(int bytes) => DurableBytes = Math.Max(DurableBytes ?? 0, bytes);
}
