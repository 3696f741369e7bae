using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Recovery;
using Sluice.Tests.Storage.Disks;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>What a replay reads, creates and flushes, and what it leaves alone.</summary>
public sealed class JournalReplayStepTests : JournaledLog
{
    [Fact]
    public void A_start_without_a_journal_only_lists_the_directory()
    {
        using var started = new LogFixture();
        started.Directory.HighWatermarks.Write([]);

        Assert.Equal([DiskOperationKind.List], Replay(started).Select(static one => one.Kind));
    }

    /// <summary>The segment has the length of all three batches, and ends with some zeros.</summary>
    [Theory]
    [InlineData(0, 2)]
    [InlineData(20, 2)]
    [InlineData(int.MaxValue, 0)]
    public void A_segment_that_has_the_bytes_of_the_entries_or_zeros_is_read_only_where_they_belong(int zeros, int compared)
    {
        byte[] segment = Fixture.ReadFile(SegmentPath);
        segment.AsSpan(^Math.Min(zeros, 2 * BatchBytes)).Clear();
        using var started = new LogFixture(disk: CutPower());
        started.WriteFile(SegmentPath, segment);

        List<DiskOperation> reads = Replay(started).FindAll(static one => one.Kind is DiskOperationKind.Read or DiskOperationKind.ColdRead);

        Assert.Equal(
            [(BatchBytes, BatchBytes), (2 * BatchBytes, BatchBytes)],
            reads.Where(one => one.Path == SegmentPath).Select(static one => (one.Position, one.Length)));
        Assert.Equal(2 + compared, reads.Count(one => one.Path == JournalPath && one.Length == BatchBytes));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_folder_is_made_once_and_a_topic_id_that_exists_is_not_deleted(bool isNew)
    {
        if (isNew) BeginNewFolder();
        Share("x");
        Share("y");
        using var started = new LogFixture(disk: Disk.CrashImage(CrashPolicies.KeepAll));

        List<DiskOperation> done = Replay(started);

        Assert.Equal(isNew ? 1 : 0, done.Count(static one => one.Kind == DiskOperationKind.CreateDirectory));
        Assert.DoesNotContain(done, one => one.Kind == DiskOperationKind.Delete && one.Path == Log.State.TopicIdPath);
    }

    [Fact]
    public void Entries_without_an_epoch_leave_the_checkpoint_of_epochs_unread()
    {
        using var started = new LogFixture(disk: CutPower());

        Assert.DoesNotContain(Replay(started), one => one.Path == Log.State.EpochFile.Path);
    }

    [Fact]
    public void The_journal_is_closed_before_it_is_deleted_because_Windows_deletes_no_open_file()
    {
        using var started = new LogFixture(disk: CutPower());
        List<bool> wasOpen = [];
        started.Memory.Faults = new Watcher(
            one => wasOpen.AddRange(one.Kind == DiskOperationKind.Delete ? [started.Memory.IsInUse(one.Path)] : []));

        new JournalReplay(started.Directory).Run();

        Assert.Equal([false], wasOpen);
    }

    [Fact]
    public void Two_flushes_of_the_volume_are_enough_for_a_folder_that_is_made_again()
    {
        using LogFixture started = CutPowerInNewFolder();
        started.Memory.MinFoldersToFlushAll = 1;

        Assert.Equal(
            ["Flush .lock", "Flush .lock", "SyncDirectory data", "SyncDirectory data"],
            Replay(started).Where(static one => one.Kind is DiskOperationKind.Flush or DiskOperationKind.SyncDirectory)
                .Select(static one => $"{one.Kind} {Path.GetFileName(one.Path)}"));
    }

    [Fact]
    public void A_segment_that_a_flush_of_the_volume_does_not_reach_is_flushed_by_itself()
    {
        MemoryDisk disk = CutPower();
        using (var started = new LogFixture(disk: disk.Replacing(nameof(IDisk.TryLock), static _ => new OtherVolume())))
            new JournalReplay(started.Directory).Run();

        Assert.Equal("abc", Start(disk.CrashImage(CrashPolicies.LoseUnsynced)));
    }

    [Fact]
    public void A_flushed_folder_that_is_lost_does_not_come_back_with_only_its_last_segment()
    {
        Log.Roll(Now);
        Fixture.Reopen();
        Share("d");
        MemoryDisk disk = CutPower();
        disk.DeleteDirectory(Fixture.Path);

        Assert.Equal("", Start(disk));
    }

    [Theory]
    [InlineData("a file", 1)]
    [InlineData("another topic", 0)]
    public void A_new_folder_is_not_made_again_if_something_else_has_its_name(string other, int awaited)
    {
        using LogFixture started = CutPowerInNewFolder();
        if (other == "a file")
        {
            started.WriteFile(Fixture.Path, []);
        }
        else
        {
            started.Disk.CreateDirectory(Fixture.Path);
            new PartitionMetadataFile(started.Disk, Log.State.TopicIdPath).WriteUnsynced(new Uuid(ulong.MaxValue, 1));
        }

        var replay = new JournalReplay(started.Directory);
        replay.Run();

        Assert.Equal((0, awaited), (replay.ReplayedBytes, replay.AwaitedFolders.Count));
    }

    [Fact]
    public void A_corrupt_first_entry_of_a_new_folder_does_not_cost_the_later_ones()
    {
        using LogFixture started = CutPowerInNewFolder();
        started.Memory.FlipBit(JournalPath, (2 * JournalFile.SectorBytes) + HeaderBytes + BatchBytes - 2, bit: 0);
        var replay = new JournalReplay(started.Directory);

        replay.Run();

        Assert.Equal([JournalPath], replay.CorruptFiles);
        Assert.Equal(Fixture.ReadFile(SegmentPath)[BatchBytes..], started.ReadFile(SegmentPath)[BatchBytes..]);
    }

    [Theory]
    [InlineData("t-0", false, true)]
    [InlineData("t-1", false, false)]
    [InlineData("t-0", true, false)]
    public void A_tool_is_warned_only_of_the_entries_that_count_for_its_folder(string folder, bool isRevoked, bool isWarned)
    {
        if (isRevoked) Log.TruncateTo(1, Now);

        Assert.Equal(isWarned, LogDirectory.MayNeedJournal(CutPower(), Fixture.Root, $"{Fixture.Root}/{folder}"));
    }

    [Fact]
    public void Entries_wait_for_a_segment_that_is_a_broken_link()
    {
        MemoryDisk disk = CutPower();

        // A real disk follows only the links of the files whose details are wanted.
        using var started = new LogFixture(disk: disk.Replacing(nameof(IDisk.ListBriefly), arguments => disk.List(Fixture.Path)
            .Select(file => file with { IsBrokenLink = IsSegment(file) && ((Predicate<string>)arguments[1]!)(file.Name) }).ToList()));
        var replay = new JournalReplay(started.Directory);
        replay.Run();

        Assert.Equal((0, Fixture.Path), (replay.ReplayedBytes, Assert.Single(replay.AwaitedFolders)));

        bool IsSegment(DiskEntry file) => file.Name == Path.GetFileName(SegmentPath);
    }

    private static List<DiskOperation> Replay(LogFixture started) => Watch(started.Memory, new JournalReplay(started.Directory).Run);

    /// <summary>Only the journal is left of the records x and y, and of their folder.</summary>
    private LogFixture CutPowerInNewFolder()
    {
        BeginNewFolder();
        Share("x");
        Share("y");
        MemoryDisk disk = CutPower();
        disk.DeleteDirectory(Fixture.Path);
        return new LogFixture(disk: disk);
    }

    private sealed class OtherVolume : IVolume, IDisposable
    {
        public bool IsSlowToAllocate => false;

        public bool Holds(IReadOnlyList<DiskEntry> files) => false;

        public bool TryFlush(int folders) => true;

        public void Dispose()
        {
        }
    }
}
