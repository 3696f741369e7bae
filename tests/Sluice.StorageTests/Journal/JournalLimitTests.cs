using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Storage.Recovery;
using Sluice.Storage.Segments;
using Sluice.Storage.Space;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>Each limit and each failure of a single step, alone.</summary>
public sealed class JournalLimitTests : JournaledLog
{
    [Theory]
    [InlineData(1, 0, true)]
    [InlineData(0, 0, false)]
    [InlineData(1, -1, false)]
    [InlineData(1, int.MaxValue - 1, true)]
    [InlineData(1, int.MaxValue, false)]
    [InlineData(JournalEntry.MaxLength, 0, true)]
    [InlineData(JournalEntry.MaxLength + 1, 0, false)]
    public void An_entry_needs_a_possible_place_and_the_generation_of_its_file(int length, int position, bool isIntact)
    {
        var entry = new JournalEntry(new JournalAddress(1, "t-0", new Uuid(2, 3), 4), position, length, 5)
        {
            Epoch = new(6, 7), IsFolderNew = position == 0, FlushedBytes = 8, Checksum = 9,
        };
        byte[] bytes = new byte[entry.BatchesAt];

        entry.Write(bytes, generation: 10);

        Assert.Equal((isIntact ? entry : null, null), (JournalEntry.Read(bytes, 10), JournalEntry.Read(bytes, 11)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_tail_whose_bytes_are_gone_gets_no_entry(bool isDeleted)
    {
        Journal.Seal();
        Append(Fixture, 'd');
        LogTail tail = Admit('e');
        if (isDeleted) Disk.Faults = new NthOperationFault(DiskOperationKind.Read, 1, new(DiskFailure.NotFound));
        else Log.TruncateTo(3, Now);

        Journal.Commit([tail]);

        Assert.Single(Journals(Disk));
    }

    [Fact]
    public void A_later_append_of_the_same_size_does_not_take_the_place_of_a_tail()
    {
        LogTail tail = Admit('d');
        Append(Fixture, 'e');

        Journal.Commit([tail]);

        Assert.Equal("abcd", Start(CutPower()));
    }

    [Fact]
    public void Nothing_is_copied_from_a_segment_whose_flush_has_failed()
    {
        Append(Fixture, 'd');
        LogTail tail = Admit('e');
        Disk.Faults = new NthOperationFault(DiskOperationKind.Flush, 1, new(DiskFailure.Io), SegmentFiles.Log);
        Log.BeginFlush(Log.LogEndOffset)!.Run();

        Assert.Throws<DiskException>(() => Journal.Commit([tail]));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void A_retirement_flushes_other_volumes_too_and_outlasts_a_power_cut(bool isOnOtherVolume, int ownFlushes)
    {
        JournalFile file = Journal.Seal();
        Log.State.MayBeOnOtherVolume = isOnOtherVolume;
        var flushes = new NthOperationFault(DiskOperationKind.Flush, 0, default, SegmentFiles.Log);
        (Disk.Faults, Disk.MinFoldersToFlushAll) = (flushes, 1);
        Assert.Equal((true, false), (Journal.IsRetiring, Journal.HasOpenFile));

        file.Retire();

        Assert.Equal((ownFlushes, false), (flushes.Seen, Journal.IsRetiring));
        Assert.Equal(("abc", 0), (Start(CutPower(), out JournalReplay replay), replay.ReplayedBytes));
    }

    [Fact]
    public void The_journal_stays_if_its_directory_fails_during_the_retirement()
    {
        JournalFile file = Journal.Seal();
        var failure = Assert.Throws<DiskException>(() => Disk.Open("/missing", DiskOpenMode.Read));

        file.Retire(() => Fixture.Directory.TakeOffline(failure));
        file.Retire(() => Assert.Fail("It has gone on."));

        Assert.Equal((false, true), (file.IsRetired, Disk.FileExists(JournalPath)));
    }

    [Fact]
    public void A_ticket_that_cannot_be_revoked_stops_its_directory()
    {
        Disk.Faults = new NthOperationFault(DiskOperationKind.Open, 1, new(DiskFailure.Io), ".revoked");

        Assert.Throws<DiskException>(() => JournalTicket.Revoke(Log.State, isDeleted: false));

        Assert.True(Fixture.Directory.IsOffline);
    }

    [Fact]
    public void A_revocation_stays_exactly_as_long_as_entries_with_its_ticket()
    {
        JournalFile first = Journal.Seal();
        Share("d");
        Log.TruncateTo(1, Now);
        bool HasRevocationAfter(JournalFile file)
        {
            file.Retire();
            Journal.DeleteNeedlessRevocations();
            return JournalName.List(Disk, Fixture.Root).Exists(static one => one.Name.Kind == JournalFileKind.Revocation);
        }

        Assert.True(HasRevocationAfter(first));
        Assert.False(HasRevocationAfter(Journal.Seal()));
    }

    [Fact]
    public void A_file_that_is_used_again_is_overwritten_and_its_old_entries_do_not_count()
    {
        Journal.Seal().Retire();
        Log.TruncateTo(1, Now);
        Share("x");

        Assert.Equal(2 * JournalFile.SectorBytes, Disk.Find(JournalPath)!.Value.Length);
        Assert.Equal("ax", Start(CutPower(), out JournalReplay replay));
        Assert.Empty(replay.CorruptFiles);
    }

    [Fact]
    public void A_power_cut_at_any_step_of_a_round_in_a_used_file_brings_no_old_entry_back()
    {
        Share("defghijklmnopqrstuvw");
        Journal.Seal().Retire();
        Log.TruncateTo(1, Now);
        Share("B");
        Share("C");
        const string all = "aBCDEFGHIJKLMNOPQRSTUVW";

        List<MemoryDisk> images = CutPowerAtEachStep(Disk, () => Share(all[3..]));

        Assert.All(images, static image => Assert.StartsWith(Start(image), all, StringComparison.Ordinal));
        Assert.Equal(all, Start(CutPower()));
    }

    [Fact]
    public void A_retired_file_keeps_no_copies_from_the_use_before()
    {
        Journal.Seal().Retire();
        Share("d");
        Journal.Seal().Retire();

        Assert.Equal(JournalFile.SectorBytes, Disk.Find(JournalPath)!.Value.Length);
    }

    [Fact]
    public void A_spare_file_that_somebody_has_deleted_is_made_again()
    {
        Journal.Seal().Retire();
        Disk.DeleteFile(JournalPath);
        Disk.SyncAll();
        Share("d");

        Assert.Equal("abcd", Start(CutPower()));
    }

    [Fact]
    public void The_journal_leaves_most_of_a_small_disk_to_the_records()
    {
        long before = Disk.UsedBytes;
        Disk.CapacityBytes = before + (2 << 20);
        Fixture.Directory.Space.Review(default);
        void Fill()
        {
            for (Append(Fixture, 'd'); LogTail.Of(Log.State) is { } tail && Journal.TryAdmit(tail); Append(Fixture, 'd'))
            {
                Journal.Commit([tail]);
                tail.Complete(Log.State);
            }
        }

        Fill();
        Journal.Seal();
        Fill();

        Assert.InRange(Disk.UsedBytes - before - Log.SizeBytes, 100 << 10, 1 << 20);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Below_the_reserve_of_the_disk_the_journal_gives_way(bool isBelow)
    {
        LogTail tail = Admit('d');
        if (isBelow) Fixture.Directory.Space.TryMakeRoom(1, SpaceNeed.Records);

        Assert.Equal((isBelow, !isBelow), (Journal.IsFull, Journal.TryAdmit(tail)));
    }

    [Theory]
    [InlineData(3999, false, true)]
    [InlineData(4000, true, true)]
    [InlineData(8000, true, false)]
    public void A_full_file_takes_as_much_again(long admitted, bool isFull, bool admits)
    {
        Disk.ResumeIntervalBytes = 1_000;
        LogTail tail = Admit('d');
        tail.Ticket.LastFile!.AdmittedBytes = admitted;

        Assert.Equal((isFull, admits), (Journal.IsFull, Journal.TryAdmit(tail)));
    }

    [Fact]
    public void A_tail_may_have_the_largest_size_of_an_entry()
    {
        int overhead = new Batch { ValueSize = 100_000 }.Bytes().Length - 100_000;
        Fixture.AppendOk(new Batch { ValueSize = JournalEntry.MaxLength - overhead });

        Assert.Equal(JournalEntry.MaxLength, LogTail.Of(Log.State)?.Length);
    }

    [Theory]
    [InlineData(24 * (16 << 10), false)]
    [InlineData((24 * (16 << 10)) - 1, true)]
    public void The_journal_gives_way_when_its_files_would_have_less_than_sixteen_kilobytes(long freeBytes, bool lacksSpace)
    {
        Fixture.Directory.Space.Review(default);
        Disk.CapacityBytes = Disk.UsedBytes + freeBytes;
        Fixture.Directory.Space.Review(default);

        Assert.Equal(lacksSpace, Journal.LacksSpace);
    }
}
