using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Disks.Reopening;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Moves;
using Sluice.Storage.Recovery;
using Sluice.Storage.Segments;
using Sluice.Tests.Storage.Disks;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>Which entries count after each kind of change to a log, and after each kind of failure.</summary>
public sealed class JournalTests : JournaledLog
{
    [Fact]
    public void Only_the_journal_brings_the_records_back_after_a_power_cut()
    {
        using var withoutReplay = new LogFixture(disk: CutPower());
        withoutReplay.Recover();

        Assert.Equal(3, Log.RecoveryPoint);
        Assert.Equal("a", Read(withoutReplay));
        Assert.Equal("abc", Start(CutPower()));
        Assert.Equal("abc", Start(Disk.CrashImage(CrashPolicies.ZeroContents)));
    }

    [Fact]
    public void Tools_learn_that_a_folder_may_lack_records_only_between_a_power_cut_and_the_next_start()
    {
        new BootFile(Disk, Fixture.Root).Write();
        Assert.False(LogDirectory.MayNeedJournal(Disk, Fixture.Root, Fixture.Path));

        MemoryDisk disk = CutPower();
        Assert.True(LogDirectory.MayNeedJournal(disk, Fixture.Root, Fixture.Path));
        Start(disk);
        Assert.False(LogDirectory.MayNeedJournal(disk, Fixture.Root, Fixture.Path));
    }

    [Fact]
    public void Truncated_records_do_not_come_back_and_those_before_them_stay()
    {
        Log.TruncateTo(2, Now);
        Assert.Equal("ab", Start(CutPower()));

        FlushAlone(Fixture, 'x');
        Share("y");
        Assert.Equal("abxy", Start(CutPower()));
    }

    [Fact]
    public void A_flush_that_a_truncation_overtakes_neither_counts_nor_is_replayed()
    {
        LogTail tail = Admit('d');
        Journal.Commit([tail]);
        Log.TruncateTo(1, Now);
        tail.Complete(Log.State);

        Assert.Equal(1, Log.RecoveryPoint);
        Assert.Equal("a", Start(CutPower()));
    }

    /// <summary>Compaction, repairs and retention change only rolled segments.</summary>
    [Theory]
    [InlineData("roll", "abcd")]
    [InlineData("close", "abcd")]
    [InlineData("keep", "")]
    [InlineData("move", "")]
    [InlineData("restart", "")]
    public void No_entry_counts_after_any_other_change_than_an_append(string change, string left)
    {
        using var target = new LogFixture(disk: Disk, root: "/other");
        Append(Fixture, 'd');
        if (change == "roll") Log.Roll(Now);
        if (change == "roll") Flush(Log); // Compaction and retention wait for that.
        if (change == "close") Log.Close(clean: true);
        if (change == "keep") Log.RenameTo($"{Fixture.Path}.{new string('1', 32)}-delete");
        if (change == "move") Assert.Equal(MoveStep.Done, Log.BeginMove(target.Directory).TryReplace(new byte[4096]));
        if (change == "restart") Log.TruncateFullyAndStartAt(10, Now);

        Assert.Null(Log.State.Ticket);
        Assert.Equal(left, Start(CutPower(), out JournalReplay replay));
        Assert.Equal(0, replay.ReplayedBytes);
        Log.Dispose();
    }

    [Fact]
    public void A_new_log_with_the_same_name_and_topic_id_gets_no_records_of_the_deleted_one()
    {
        BeginNewFolder();
        FlushAlone(Fixture, 'x');

        Assert.Equal("x", Start(CutPower()));
    }

    [Theory]
    [InlineData("segment")]
    [InlineData("large")]
    [InlineData("two epochs")]
    public void A_log_flushes_alone_if_one_entry_cannot_stand_in_for_that(string news)
    {
        if (news == "segment") Log.Roll(Now);
        if (news == "two epochs") Append(Fixture, 'd');
        var batch = new Batch { ValueSize = news == "large" ? JournalEntry.MaxLength : 1 };
        Log.Append([batch.Append()], leaderEpoch: news == "two epochs" ? 1 : 0, AppendOrigin.Client, Now);
        Assert.Null(LogTail.Of(Log.State));

        Flush(Log);
        Assert.NotNull(LogTail.Of(Log.State));
    }

    [Fact]
    public void A_flush_in_a_later_segment_takes_its_snapshot_only_once()
    {
        Log.Roll(Now);
        List<string> flushed = [];
        Disk.Faults = new Watcher(operation => flushed.AddRange(operation.Kind == DiskOperationKind.Flush ? [operation.Path] : []));
        FlushAlone(Fixture, 'd');
        Assert.Contains(SegmentFiles.Path(Fixture.Path, 3, SegmentFiles.ProducerSnapshot), flushed);

        flushed.Clear();
        FlushAlone(Fixture, 'e');
        Assert.Equal([SegmentFiles.Path(Fixture.Path, 3, SegmentFiles.Log)], flushed);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void A_power_cut_at_any_step_of_a_retirement_a_roll_or_a_replay_loses_nothing(int minFoldersToFlushAll)
    {
        Disk.MinFoldersToFlushAll = minFoldersToFlushAll;
        JournalFile first = Journal.Seal();
        Share("d");
        MemoryDisk crashed = CutPower();

        List<MemoryDisk> images = CutPowerAtEachStep(crashed, () => Start(crashed));
        images.AddRange(CutPowerAtEachStep(Disk, () => first.Retire()));
        Assert.True(first.IsRetired);
        Assert.All(images, static image => Assert.Equal("abcd", Start(image)));

        Share("e");
        Assert.All(CutPowerAtEachStep(Disk, () => Log.Roll(Now)), static image => Assert.Equal("abcde", Start(image)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void The_journal_outlives_a_failed_flush_of_a_segment_and_the_next_start_writes_the_bytes_again(int minFoldersToFlushAll)
    {
        Disk.MinFoldersToFlushAll = minFoldersToFlushAll;
        Append(Fixture, 'd');
        Disk.Faults = new NthOperationFault(DiskOperationKind.Flush, 1, new DiskFault(DiskFailure.Io), SegmentFiles.Log);
        Log.BeginFlush(Log.LogEndOffset)!.Run(); // Its lane has not reported the failure yet.

        Journal.Seal().Retire();
        Assert.True(Fixture.Directory.IsOffline);
        Assert.Throws<DiskException>(() => JournalTicket.Revoke(Log.State, isDeleted: false));

        Disk.Kill();
        Start(Disk);
        Assert.Equal("abc", Start(CutPower()));
    }

    [Theory]
    [InlineData(0, "abc")]
    [InlineData(3, "abcde")]
    public void A_write_error_that_the_system_has_kept_from_the_last_run_does_not_end_the_start(long activeSegment, string records)
    {
        if (activeSegment > 0)
        {
            Log.Roll(Now);
            FlushAlone(Fixture, 'd');
            Share("e");
        }
        Disk.Kill();
        Disk.Faults = new NthOperationFault(
            DiskOperationKind.Flush, 1, new DiskFault(DiskFailure.Io), SegmentFiles.Name(activeSegment, SegmentFiles.Log));

        Assert.Equal(records, Start(Disk));
        Assert.Equal(records, Start(CutPower()));
    }

    [Fact]
    public void A_disk_that_still_fails_ends_the_start_and_keeps_the_journal()
    {
        Disk.Kill();
        Disk.Faults = new NthOperationFault(DiskOperationKind.Flush, 2, new DiskFault(DiskFailure.Io), SegmentFiles.Log);

        Assert.Throws<DiskException>(() => Start(Disk));
        Assert.Single(Journals(Disk));
    }

    [Fact]
    public void Without_room_for_the_journal_the_segments_are_flushed()
    {
        Disk.Faults = new NthOperationFault(DiskOperationKind.Write, 1, new DiskFault(DiskFailure.Full, DoneBytes: 40), JournalPath);
        Share("d");

        Assert.True(Journal.IsFull);
        Assert.Equal("abcd", Start(CutPower()));
    }

    [Fact]
    public void A_retirement_shows_progress_with_each_segment()
    {
        JournalFile file = Journal.Seal();
        file.Tickets.Add(file.Tickets[0]);
        var flushes = new NthOperationFault(DiskOperationKind.Flush, nth: 0, fault: default);
        Disk.Faults = flushes;
        Disk.MinFoldersToFlushAll = 100;
        List<long> seen = [];

        file.Retire(onProgress: () => seen.Add(flushes.Seen));

        Assert.Equal([1L, 2L], seen);
    }

    [Fact]
    public void A_journal_that_is_longer_than_the_buffers_is_written_and_replayed_whole()
    {
        List<LogTail> tails = [];
        for (int i = 0; i < 12; i++)
        {
            Fixture.AppendOk(new Batch { ValueSize = 100_000 + i });
            tails.Add(Admit('d'));
            tails[^1].Complete(Log.State);
        }
        Journal.Commit([.. tails]);

        using var started = new LogFixture(disk: CutPower());
        new JournalReplay(started.Directory).Run();

        Assert.True(Fixture.File(0, SegmentFiles.Log).SequenceEqual(started.File(0, SegmentFiles.Log)));
    }

    [Fact]
    public void Bytes_are_read_from_the_segment_if_other_logs_have_pushed_them_out_of_memory_or_they_are_several_appends()
    {
        LogTail tail = Admit('d');
        Assert.True(Journal.Recent.TryCopy(tail, new byte[tail.Length]));
        var other = new JournalTicket(Log.State, Journal, 99);
        BatchAppend filler = new Batch { ValueSize = 10_000 }.Append();
        for (int i = 0; i <= RecentAppends.RingBytes / 10_000; i++) Journal.Recent.Add(other, 0, [filler.Bytes], filler.Bytes.Length);
        Journal.Commit([tail]);
        tail.Complete(Log.State);
        Append(Fixture, 'e');
        Share("f");

        Assert.Equal("abcdef", Start(CutPower()));
    }

    /// <summary>On Linux, each write is padded to whole blocks. These entries end just before a border, at it, and just after it.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_journal_works_on_a_real_disk(bool isPortable)
    {
        using var folder = new TemporaryFolder();
        IDisk disk = isPortable || !OperatingSystem.IsLinux() ? new ReopeningDisk(new PortableDisk()) : new LinuxDisk();
        using var real = new LogFixture(LogFixture.Flushing, disk: disk, root: folder.Path);
        FlushJournal journal = real.Directory.StartJournal();
        FlushAlone(real, 'a');
        int overhead = HeaderBytes + new Batch { ValueSize = 1_000 }.Bytes().Length - 1_000;
        foreach (int toBorder in (int[])[9, 7, 1, 0, -1])
        {
            real.AppendOk(new Batch { ValueSize = IUncachedFile.BlockBytes - overhead - toBorder });
            LogTail tail = LogTail.Of(real.Log.State)!.Value;
            Assert.True(journal.TryAdmit(tail));
            journal.Commit([tail]);
            tail.Complete(real.Log.State);
        }
        long admitted = journal.Seal().AdmittedBytes;
        if (OperatingSystem.IsLinux() && !isPortable) Assert.Equal(6 * IUncachedFile.BlockBytes, admitted);
        real.Log.Dispose();
        byte[] whole = real.File(0, SegmentFiles.Log);
        real.WriteFile(SegmentFiles.Path(real.Path, 0, SegmentFiles.Log), whole[..BatchBytes]);

        var replay = new JournalReplay(real.Directory);
        replay.Run();

        Assert.Equal(whole, real.File(0, SegmentFiles.Log));
        Assert.Empty(replay.CorruptFiles);
    }
}
