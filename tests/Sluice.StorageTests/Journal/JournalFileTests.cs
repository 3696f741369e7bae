using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Storage.Space;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>How the files of the journal take space, and give it back.</summary>
public sealed class JournalFileTests : JournaledLog
{
    private const int Block = IUncachedFile.BlockBytes;
    private const string NewFile = "Allocate 0+2012, Write 0+512, Flush, SyncDirectory, Allocate 2012+1024, Write 512+1024, Flush, "
        + "Write 1024+512, Flush, Allocate 3036+1292, Write 1536+1024, Flush, Allocate 4328+65280, Write 2048+65536, Flush";

    /// <summary>A replay needs 1,000 bytes, and the rounds have 100, 100, 100, 100 and 65,536 bytes.</summary>
    [Theory]
    [InlineData(0, false, NewFile)]
    [InlineData(4_096, false, NewFile)]
    [InlineData(4_096, true, "Allocate 4096+1500, Write 0+512, Flush, Write 512+512, Flush, Write 1024+512, Flush, Write 1536+512, Flush, "
        + "Allocate 5596+64012, Write 2048+65536, Flush")]
    public void A_file_keeps_room_for_a_replay_and_writes_zeros_ahead_of_small_rounds_while_it_grows(int length, bool exists, string steps)
    {
        if (exists) Fixture.WriteFile(new JournalName(JournalFileKind.Entries, 42).PathIn(Fixture.Root), new byte[length]);
        using var file = new JournalFile(Fixture.Directory, Disk, generation: 42, length) { ReplayBytes = 1_000 };

        IEnumerable<DiskOperation> done = Watch(() => Array.ForEach([100, 100, 100, 100, 65_536], count =>
        {
            file.Append(new byte[1 << 17], count);
            file.Flush();
        }));

        Assert.Equal(steps, string.Join(", ", done.Where(static one => one.Kind != DiskOperationKind.Open).Select(
            static one => one.Kind is DiskOperationKind.Allocate or DiskOperationKind.Write
                ? $"{one.Kind} {one.Position}+{one.Length}"
                : $"{one.Kind}")));
    }

    [Fact]
    public void The_directory_learns_of_the_space_that_the_journal_takes()
    {
        Disk.CapacityBytes = Disk.UsedBytes + (1 << 20);
        Fixture.Directory.Space.Review(default);
        using var file = new JournalFile(Fixture.Directory, Disk, generation: 42) { ReplayBytes = 400_000 };

        file.Append(new byte[Block], 100);

        Assert.InRange(Fixture.Directory.Space.BytesAboveReserve, 0, (1 << 20) - 600_000);
    }

    [Fact]
    public void A_replay_needs_room_for_the_batches_a_block_for_each_segment_and_two_more_for_a_new_folder()
    {
        JournalFile file = Log.State.Ticket!.LastFile!;
        Assert.Equal((2 * BatchBytes) + Block, file.ReplayBytes);

        BeginNewFolder();
        Share("x");

        Assert.Equal((3 * BatchBytes) + (4 * Block), file.ReplayBytes);
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("torn", false)]
    [InlineData("below the reserve", false)]
    [InlineData("Full", false)]
    [InlineData("NotFound", false)]
    public void A_retired_file_is_used_once_more_unless_space_is_short_or_it_is_gone(string mishap, bool isKept)
    {
        JournalFile file = Journal.Seal();
        file.IsTorn = mishap == "torn";
        if (mishap == "below the reserve") Fixture.Directory.Space.TryMakeRoom(1, SpaceNeed.Records);
        if (Enum.TryParse(mishap, out DiskFailure failure)) Disk.Faults = new NthOperationFault(DiskOperationKind.Rename, 1, new(failure));

        file.Retire();

        Assert.Equal((true, isKept ? 1 : 0), (file.IsRetired, Journals(Disk).Length));
        Assert.Equal((isKept, false), (Journal.TakeSpare() is not null, Journal.TakeSpare() is not null));
    }

    [Fact]
    public void A_file_that_was_never_written_is_not_kept()
    {
        Journal.Seal().Retire();
        Admit('d');

        Journal.Seal().Retire();

        Assert.Empty(Journals(Disk));
    }

    [Fact]
    public void A_closed_journal_holds_no_file_open_and_its_revocations_go_only_after_its_entries_are_gone_for_good()
    {
        Log.TruncateTo(1, Now);
        string entries = JournalPath;

        Journal.Close();

        Assert.Equal((false, false), (Journal.HasOpenFile, Disk.IsInUse(entries)));
        Assert.Equal(
            [(DiskOperationKind.Delete, true), (DiskOperationKind.SyncDirectory, false), (DiskOperationKind.Delete, false)],
            Watch(Journal.DeleteFiles).Where(static one => one.Kind != DiskOperationKind.List)
                .Select(one => (one.Kind, one.Path == entries)));
        Assert.DoesNotContain(Watch(Journal.DeleteFiles), static one => one.Kind != DiskOperationKind.List);
    }

    [Theory]
    [InlineData("truncation", 1)]
    [InlineData("roll", 0)]
    public void A_ticket_that_has_ended_costs_nothing_more_than_its_revocation(string end, int revocations)
    {
        if (end == "roll") Log.Roll(Now);
        else Log.TruncateTo(1, Now);
        Assert.Equal(end == "roll", Log.State.EndedTickets is not null);

        Assert.DoesNotContain(Watch(() => Journal.Seal().Retire()), static one => one.Kind == DiskOperationKind.Flush);

        Assert.Equal((revocations, 0), (Watch(Journal.DeleteNeedlessRevocations).Count, Watch(Journal.DeleteNeedlessRevocations).Count));
        Assert.Empty(Watch(() => JournalTicket.Revoke(Log.State, isDeleted: false)));
    }

    [Fact]
    public void After_a_retirement_a_new_folder_counts_as_flushed()
    {
        BeginNewFolder();
        Share("x");
        Log.UpdateHighWatermark(1);
        Assert.NotNull(Log.BeginFolderFlush());

        Journal.Seal().Retire();

        Assert.Equal((null, false), (Log.BeginFolderFlush(), Admit('y').IsFolderNew));
    }

    [Fact]
    public void A_log_that_is_kept_is_flushed_first_and_one_that_is_deleted_is_not()
    {
        string kept = $"{Fixture.Path}.{new string('1', 32)}-delete";
        Log.RenameTo(kept);
        Assert.Equal(3 * BatchBytes, CutPower().Find(SegmentPath.Replace(Fixture.Path, kept, StringComparison.Ordinal))!.Value.Length);
        Log.Dispose();
        Fixture.Open();
        Share("x");

        Assert.DoesNotContain(Watch(() => Log.RenameForDeletion(delayMs: 0)), static one => one.Kind == DiskOperationKind.Flush);
    }

    [Fact]
    public void A_round_that_only_overwrites_pads_with_zeros_and_takes_no_space()
    {
        string path = new JournalName(JournalFileKind.Entries, 42).PathIn(Fixture.Root);
        Fixture.WriteFile(path, new byte[200_000]);
        Disk.CapacityBytes = Disk.UsedBytes + (1 << 20);
        Fixture.Directory.Space.Review(default);
        Disk.CapacityBytes *= 2; // which the next measurement would show
        using var file = new JournalFile(Fixture.Directory, Disk, generation: 42, length: 200_000);

        file.Append(Enumerable.Repeat((byte)7, Block).ToArray(), 100);

        Assert.Equal((100, 1 << 20), (Fixture.ReadFile(path).IndexOf((byte)0), Fixture.Directory.Space.BytesAboveReserve));
    }

    [Theory]
    [InlineData("roll", false)]
    [InlineData("roll in a new folder", true)]
    [InlineData("new start", true)]
    public void A_ticket_is_revoked_durably_unless_a_roll_in_a_flushed_folder_ends_it(string end, bool isRevoked)
    {
        if (end == "roll in a new folder")
        {
            BeginNewFolder();
            Share("x");
        }

        ulong ticket = Log.State.Ticket!.Address.Ticket;
        if (end == "new start") Log.TruncateFullyAndStartAt(9, Now);
        else Log.Roll(Now);

        Assert.Equal(isRevoked, CutPower().FileExists(new JournalName(JournalFileKind.Revocation, ticket).PathIn(Fixture.Root)));
    }
}
