using Sluice.Storage.Checkpoints;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;
using Xunit;
using static Sluice.Tests.Storage.Recovery.StoppedLog;

namespace Sluice.Tests.Storage.Recovery;

/// <summary>The offsets, the topic id, and what the next flush must do after a start. <see cref="StoppedLog"/> has the steps.</summary>
public sealed class LogLoaderTests
{
    [Theory]
    [InlineData("closed, start 6", "6..6: 0 1|2 3|4 5")]
    [InlineData("closed, start 7", "0..6: 0 1|2 3|4 5")]
    [InlineData("crashed 6, start 6", "6..6: 0 1|2 3|4 5")]
    [InlineData("crashed 6, start 7", "7..7: (7), flushed 6, Removed 0..2, Removed 2..4, Removed 4..6")]
    [InlineData("closed, kafka, delete 0.* 2.* 4.*, flushed 0, committed 0, start 7", "7..7: (7)")]
    public void A_log_start_after_the_end_counts_only_after_a_crash(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, flushed 0", "0..6: 0 1|2 3|4 5")]
    [InlineData("closed, kafka, flushed 5", "0..6: 0 1|2 3|4 5, flushed 5")]
    public void The_recovery_point_of_a_clean_shutdown_is_the_end_unless_a_scan_was_needed(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed", "0")]
    [InlineData("closed, cleaned -1", "0")]
    [InlineData("closed, cleaned 6", "6")]
    [InlineData("closed, cleaned 7", "0")]
    [InlineData("closed, cleaned 2, write 4.log 4", "0")]
    public void A_cleaner_offset_that_may_be_of_another_log_is_forgotten(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, Plain, static log => $"{log.Log.CleanerOffset}"));

    [Theory]
    [InlineData("crashed 6", "")]
    [InlineData("crashed 6, write 4.log 4", "5")]
    public void Flushed_offsets_that_are_used_again_are_noted(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, Plain, static log => $"{log.Log.FirstLostOffset}"));

    [Theory]
    [InlineData("closed", "4")]
    [InlineData("crashed 2", "2")]
    [InlineData("crashed 0, write 2.log 2, compact, trusting", "4")]
    [InlineData("closed, write 4.log 4", "6")]
    public void Indexes_count_as_flushed_up_to_the_first_segment_that_was_scanned_and_not_flushed(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, Plain, static log => $"{log.State.IndexedEnd}"));

    [Theory]
    [InlineData("closed", "unchanged")]
    [InlineData("closed, committed 0", "unchanged")]
    [InlineData("closed, garble 6.snapshot", "")]
    [InlineData("closed, delete 2.*", "names, unchanged")]
    [InlineData("closed, delete partition.metadata", "names, topic id, unchanged")]
    [InlineData("closed, delete 4.index", "names")]
    [InlineData("closed, flip 2.log 1, delete 2.index", "")]
    [InlineData("closed, start 2", "unchanged")]
    [InlineData("crashed 4, write 4.log", "names, topic id, removals below 0")]
    [InlineData("crashed 4, start 2", "names, topic id, removals below 2")]
    [InlineData("crashed 0", "folder, names, topic id, removals below 0")]
    [InlineData("crashed 1", "names, topic id, removals below 0")]
    [InlineData("closed, kafka, delete 2.* 4.*, write 0.log, flushed 0, committed 0", "folder, names, topic id, unchanged")]
    public void The_next_flush_makes_durable_what_the_start_or_the_run_before_may_have_left_unflushed(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, Plain, static log => Unflushed(log.State)));

    [Theory]
    [InlineData(false, 0, "0..0: (0)")]
    [InlineData(true, 0, "0..0: (0)")]
    [InlineData(true, 3, "3..3: (3)")]
    public void A_log_without_a_folder_begins_empty_and_is_not_durable(bool isTopicIdStored, long start, string outcome)
    {
        using var stopped = new StoppedLog($"closed, start {start}, flushed 0, committed 0");
        stopped.Disk.DeleteDirectory(stopped.Fixture.Path);
        stopped.Opening = stopped.Opening with { IsTopicIdStored = isTopicIdStored };

        using var log = new StartedLog(stopped);

        Assert.Equal(outcome, log.Outcome);
        Assert.Equal((false, true, false), (log.State.IsFolderDurable, log.State.DirectoryIsDirty, log.State.MayBeOnOtherVolume));
        Assert.DoesNotContain("SyncDirectory t-0", log.Changes.All); // thousands of partitions are created without a wait
    }

    [Theory]
    [InlineData("closed", false)]
    [InlineData("closed, delete partition.metadata", true)]
    [InlineData("closed, garble partition.metadata", true)]
    public void The_topic_id_of_the_metadata_is_stored_only_if_the_folder_has_none(string steps, bool isStored)
    {
        using var stopped = new StoppedLog(steps);
        stopped.Opening = stopped.Opening with { TopicId = new Uuid(1, 2) };
        Uuid expected = isStored ? stopped.Opening.TopicId : LogFixture.TopicId;

        using var log = new StartedLog(stopped);

        Assert.Equal(expected, log.State.TopicId);
        Assert.Equal(expected, new PartitionMetadataFile(stopped.Disk, log.State.TopicIdPath).Read());
        Assert.False(log.State.MayBeOnOtherVolume);
    }

    [Fact]
    public void No_topic_id_is_stored_if_nobody_knows_one()
    {
        using var stopped = new StoppedLog("crashed 0, delete partition.metadata");
        stopped.Opening = stopped.Opening with { TopicId = Uuid.Zero, FlushesRecovered = true };

        using var log = new StartedLog(stopped);

        Assert.False(stopped.Disk.FileExists(log.State.TopicIdPath));
    }

    [Theory]
    [InlineData("killed 4", true, "Flush 4.log")]
    [InlineData("killed 4", false, "")]
    [InlineData("closed", true, "")]
    public void If_acknowledgements_wait_for_the_disk_what_a_crash_has_left_is_flushed(string steps, bool waits, string flushes)
    {
        using var stopped = new StoppedLog(steps);
        stopped.Opening = stopped.Opening with { FlushesRecovered = waits };

        using var log = new StartedLog(stopped);

        Assert.Equal(flushes, string.Join(", ", log.Changes.All.Where(static one => one.StartsWith("Flush", StringComparison.Ordinal))));
    }

    /// <summary>After a failed flush, Linux takes the page for written.</summary>
    [Theory]
    [InlineData("killed 0", true)]
    [InlineData("killed 4", false)]
    public void A_topic_id_that_no_flush_is_known_to_have_covered_is_written_again_for_the_next(string steps, bool isWritten)
    {
        using var stopped = new StoppedLog(steps);
        stopped.Opening = stopped.Opening with { FlushesRecovered = true };

        using var log = new StartedLog(stopped);

        Assert.Equal((isWritten, true), (log.Changes.All.Contains("Write partition.metadata"), log.State.TopicIdIsUnsynced));
    }

    /// <summary>Retention relies on this snapshot when it deletes the segments before it.</summary>
    [Theory]
    [InlineData("killed 4", true, true)]
    [InlineData("killed 4", false, false)]
    [InlineData("killed 5", true, false)]
    [InlineData("closed", true, false)]
    public void A_snapshot_that_no_flush_is_known_to_have_covered_is_written_again_for_the_next(string steps, bool flushes, bool isWritten)
    {
        using var stopped = new StoppedLog(steps);
        stopped.Opening = stopped.Opening with { FlushesRecovered = flushes };

        using var log = new StartedLog(stopped);

        Assert.Equal(isWritten, log.Changes.All.Contains("Write 4.snapshot"));
    }

    [Theory]
    [InlineData(Plain)]
    [InlineData("0 1|")]
    public void A_start_after_a_clean_shutdown_changes_no_file(string batches) =>
        Assert.Empty(Start("closed", batches, static log => log.Changes.All));

    [Fact]
    public void The_new_segment_is_durable_before_the_last_old_one_goes() =>
        Start("crashed 1, start 9", "0", static log => log.Changes).AssertOrder("SyncDirectory t-0", "Rename 0.log", "SyncDirectory t-0");

    [Theory]
    [InlineData("closed, start 1", 1)]
    [InlineData("crashed 4, only, kafka, delete 0.*, start 1", 2)] // the files show it
    public void A_log_start_is_durable_only_as_far_as_its_checkpoint_or_the_files_show_it(string steps, long durable) =>
        Assert.Equal((durable, 1), Start(steps, Plain, static log =>
        {
            long atFirst = log.Log.DurableLogStart;
            log.Log.AdvanceLogStart(3);
            return (atFirst, log.Log.DurableLogStart);
        }));

    [Theory]
    [InlineData("crashed 5", 4)]
    [InlineData("crashed 4", 0)]
    public void After_a_crash_the_last_snapshot_counts_as_flushed_only_if_a_record_behind_it_was(string steps, long baseOffset) =>
        Assert.Equal(baseOffset, Start(steps, Plain, static log => log.State.FlushedSnapshot.BaseOffset));

    [Fact]
    public void A_listed_segment_that_ends_at_the_recovery_point_is_not_scanned() =>
        Assert.Equal("4", Start("crashed 4", Plain, static log => log.Checked));

    [Fact]
    public void An_inventory_that_a_start_replaces_durably_has_all_flushed_segments() => Assert.Equal(
        "0..2 2..4", Start("closed, unlist segment 2, tear inventory", Plain, static log => log.Listed("segment", afterPowerCut: true)));

    private static string Unflushed(LogState state) => string.Join(", ", new[]
    {
        state.IsFolderDurable ? null : "folder",
        state.DirectoryIsDirty ? "names" : null,
        state.TopicIdIsUnsynced ? "topic id" : null,
        state.MayHaveRemovedFiles || state.RemovedBelow > 0 ? $"removals below {state.RemovedBelow}" : null,
        state.AsOpened is null ? null : "unchanged",
    }.OfType<string>());
}
