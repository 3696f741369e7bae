using Sluice.Storage.Checkpoints;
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
        Log.RenameForDeletion(delayMs: 0);
        Log.Dispose();
        Fixture.Open();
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

    [Fact]
    public void A_new_folder_that_was_flushed_since_is_awaited_and_not_made_again()
    {
        Log.RenameForDeletion(delayMs: 0);
        Log.Dispose();
        Fixture.Open();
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
        Log.RenameForDeletion(delayMs: 0);
        Log.Dispose();
        Fixture.Open();
        Share("x");
        Log.Roll(Now);
        MemoryDisk disk = CutPower();

        disk.DeleteDirectory(Fixture.Path);

        Assert.Equal("", Start(disk));
    }

    [Fact]
    public void A_new_folder_that_was_deleted_does_not_come_back()
    {
        Log.RenameForDeletion(delayMs: 0);
        Log.Dispose();
        Fixture.Open();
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
}
