using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Recovery;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>An entry also stands in for the flush of a new folder and of a new leader epoch.</summary>
public sealed class JournalFirstWriteTests : JournaledLog
{
    [Theory]
    [InlineData("nothing", 100)]
    [InlineData("retirement", 100)]
    [InlineData("retirement", 1)]
    [InlineData("roll", 100)]
    public void The_first_records_of_a_new_folder_outlast_a_power_cut_with_their_topic_id(string next, int minFoldersToFlushAll)
    {
        BeginNewFolder();
        Disk.MinFoldersToFlushAll = minFoldersToFlushAll;
        Share("x");
        Share("y");
        Assert.False(CutPower().FileExists(SegmentPath));

        List<MemoryDisk> images = CutPowerAtEachStep(Disk, () =>
        {
            if (next == "retirement") Journal.Seal().Retire();
            if (next == "roll") Log.Roll(Now);
        });
        MemoryDisk crashed = CutPower();
        images.AddRange(CutPowerAtEachStep(crashed, () => Start(crashed)));

        Assert.All(images, image =>
        {
            using (var started = new LogFixture(disk: image)) new JournalReplay(started.Directory).Run();
            Assert.Equal(LogFixture.TopicId, new PartitionMetadataFile(image, Log.State.TopicIdPath).Read());
            Assert.Equal("xy", Start(image));
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(100)]
    public void A_topic_id_whose_flush_has_failed_is_durable_after_the_replay(int minFoldersToFlushAll)
    {
        BeginNewFolder();
        Disk.MinFoldersToFlushAll = minFoldersToFlushAll;
        Share("x");
        Disk.Faults = new NthOperationFault(DiskOperationKind.Flush, 1, new DiskFault(DiskFailure.Io), PartitionMetadataFile.Name);
        Assert.Throws<DiskException>(new PartitionMetadataFile(Disk, Log.State.TopicIdPath).FlushAgain);
        Disk.Kill();

        using (var started = new LogFixture(disk: Disk)) new JournalReplay(started.Directory).Run();

        Assert.Equal(LogFixture.TopicId, new PartitionMetadataFile(CutPower(), Log.State.TopicIdPath).Read());
    }

    [Fact]
    public void A_new_folder_that_was_flushed_since_is_awaited_and_not_made_again()
    {
        BeginNewFolder();
        Share("x");
        using var started = new LogFixture(disk: CutPower());
        started.Directory.HighWatermarks.Write([new(LogFixture.Name, 1)]);
        var replay = new JournalReplay(started.Directory);

        replay.Run();

        Assert.Equal([started.Path], replay.AwaitedFolders);
    }

    [Fact]
    public void A_new_folder_that_is_lost_after_a_roll_does_not_come_back_with_only_its_first_segment()
    {
        BeginNewFolder();
        Share("x");
        Log.Roll(Now);
        MemoryDisk disk = CutPower();

        disk.DeleteDirectory(Fixture.Path);

        Assert.Equal("", Start(disk));
    }

    [Fact]
    public void A_new_folder_that_was_deleted_does_not_come_back()
    {
        BeginNewFolder();
        Share("x");

        Log.RenameForDeletion(delayMs: 0);

        Assert.Equal("", Start(CutPower()));
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("retirement")]
    [InlineData("roll")]
    public void The_first_records_of_a_new_leader_epoch_outlast_a_power_cut_with_that_epoch(string next)
    {
        foreach (int epoch in (int[])[3, 5])
        {
            Log.Append([new Batch().Append()], epoch, AppendOrigin.Client, Now);
            Share("");
        }
        if (next == "retirement") Journal.Seal().Retire();
        if (next == "roll") Log.Roll(Now);
        using var started = new LogFixture(disk: CutPower());

        new JournalReplay(started.Directory).Run();

        Assert.Equal([new(0, 0), new(3, 3), new(5, 4)], new LeaderEpochCheckpointFile(started.Disk, Log.State.EpochFile.Path).Read());
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public void The_first_records_after_a_start_need_no_flush_of_their_own(bool isClean, bool hasRolled)
    {
        if (hasRolled) Log.Roll(Now);
        FlushAlone(Fixture, 'd');
        Journal.Seal().Retire();
        if (isClean) Fixture.Reopen();
        else Fixture.Recover(recoveryPoint: 4);

        Share("e");

        Assert.Equal("abcde", Start(CutPower()));
    }

    [Fact]
    public void Records_that_were_never_flushed_keep_a_log_from_sharing()
    {
        Append(Fixture, 'd');
        Fixture.Recover(recoveryPoint: 3);

        Append(Fixture, 'e');

        Assert.Null(LogTail.Of(Log.State));
    }

    [Fact]
    public void An_entry_names_only_an_epoch_that_has_records_and_is_not_in_the_checkpoint_yet()
    {
        Assert.Equal(JournalEntry.NoEpoch, LogTail.Of(Log.State)!.Value.Epoch);
        Append(Fixture, 'd');
        Assert.Equal(JournalEntry.NoEpoch, LogTail.Of(Log.State)!.Value.Epoch);

        Log.State.Epochs.Assign(5, 4);

        Assert.Equal(new EpochEntry(0, 0), LogTail.Of(Log.State)!.Value.Epoch);
        Share("");
        Assert.Equal(JournalEntry.NoEpoch, LogTail.Of(Log.State)!.Value.Epoch);
    }

    [Theory]
    [InlineData("0:0", "0:0 3:3")]
    [InlineData("0:0 1:4", "0:0 3:3")]
    [InlineData("0:0 3:3 5:5", "0:0 3:3 5:5")]
    [InlineData("", "")]
    public void A_replay_corrects_the_checkpoint_of_epochs_only_where_an_entry_contradicts_it(string before, string after)
    {
        Log.Append([new Batch { Count = 2 }.Append()], 3, AppendOrigin.Client, Now);
        Share("");
        using var started = new LogFixture(disk: CutPower());
        var file = new LeaderEpochCheckpointFile(started.Disk, Log.State.EpochFile.Path);
        file.Write([.. before.Chunk(4).Select(static one => new EpochEntry(one[0] - '0', one[2] - '0'))]);

        new JournalReplay(started.Directory).Run();

        Assert.Equal(after, string.Join(' ', file.Read().Select(static one => $"{one.Epoch}:{one.StartOffset}")));
    }

    /// <summary>The first flush of the segment only collects old errors.</summary>
    [Theory]
    [InlineData("records", 100, 2, 0, 0)]
    [InlineData("epoch", 100, 2, 0, 1)]
    [InlineData("folder", 100, 2, 1, 1)]
    [InlineData("folder", 1, 1, 0, 0)]
    public void A_replay_flushes_only_what_its_entries_stand_in_for(
        string news, int minFoldersToFlushAll, int segment, int topicId, int folder)
    {
        if (news == "folder") BeginNewFolder();
        if (news == "epoch") Log.Append([new Batch().Append()], 3, AppendOrigin.Client, Now);
        Share(news == "epoch" ? "" : "x");
        Log.State.SaveEpochs();
        using var started = new LogFixture(disk: Disk.CrashImage(CrashPolicies.KeepAll));
        started.Memory.MinFoldersToFlushAll = minFoldersToFlushAll;

        List<DiskOperation> done = Watch(started.Memory, new JournalReplay(started.Directory).Run);

        done.RemoveAll(static one => one.Kind is not (DiskOperationKind.Flush or DiskOperationKind.SyncDirectory));
        Assert.Equal([segment, topicId, folder, 2], ((string[])[SegmentPath, Log.State.TopicIdPath, Fixture.Path, Fixture.Root]).Select(
            path => done.Count(one => one.Path == path)));
        Assert.False(started.Memory.IsInUse(SegmentPath));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_empty_active_segment_shares_its_first_flush_only_after_a_clean_shutdown(bool isClean)
    {
        Log.Roll(Now);
        if (isClean) Fixture.Reopen();
        else Fixture.Recover(recoveryPoint: 3);

        Append(Fixture, 'd');

        Assert.Equal(isClean, LogTail.Of(Log.State) is not null);
    }
}
