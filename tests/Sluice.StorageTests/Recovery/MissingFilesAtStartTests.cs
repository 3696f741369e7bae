using Xunit;
using static Sluice.Tests.Storage.Recovery.StoppedLog;

namespace Sluice.Tests.Storage.Recovery;

/// <summary>From files to outcome: lost segments, and the gaps that they leave. <see cref="StoppedLog"/> explains the steps.</summary>
public sealed class MissingFilesAtStartTests
{
    [Theory]
    [InlineData("closed", "0..6: 0 1|2 3|4 5")]
    [InlineData("closed, delete 2.log", "0..6: 0 1|(2)*|4 5, 2!4")]
    [InlineData("closed, delete 2.*, only, compact", "0..6: 0 1|(2)*|4 5, 2!4")]
    [InlineData("closed, write 2.log 2", "0..6: 0 1|2*|4 5, 3!4")]
    [InlineData("closed, tear 2.log", "0..6: 0 1|2 ~*|4 5, 3!4")]
    [InlineData("closed, delete 0.* 2.*", "0..6: (0)*|(2)*|4 5, 0!4")]
    [InlineData("crashed 4, delete 2.*", "0..6: 0 1|(2)*|4 5, flushed 4, 2!4")]
    [InlineData("crashed 4, delete 4.*", "0..4: 0 1|2 3|(4)")] // a listed segment has a successor
    public void A_listed_segment_that_is_missing_or_shorter_is_fetched(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, delete 0.*, start 1", "1..6: (0)*|2 3|4 5, 1!2")]
    [InlineData("closed, delete 0.*, start 2", "2..6: 2 3|4 5")]
    [InlineData("closed, delete 2.*, start 4", "4..6: 0 1|(2)*|4 5")]
    public void A_listed_segment_below_the_log_start_comes_back_only_between_others(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, only, kafka, delete 2.log", "0..6: 0 1|(2)*|4 5, 2!4")]
    [InlineData("closed, only, kafka, delete 2.log, start 3", "3..6: 0 1|(2)*|4 5, 3!4")]
    [InlineData("closed, only, kafka, delete 2.log, start 4", "4..6: 0 1|4 5")] // SegmentDeleted
    [InlineData("closed, only, kafka, delete 2.log, write 0.log 0 1 2 3", "0..6: 0 1 2 3|4 5")] // OrphanMerged
    [InlineData("crashed 4, only, kafka, delete 2.log", "0..6: 0 1|(2)*|4 5, flushed 4, 2!4")]
    [InlineData("crashed 3, only, kafka, delete 2.log", "0..6: 0 1|4 5")] // UnflushedSegmentGone
    [InlineData("closed, metadata, delete 2.log", "0..6: 0 1|4 5")]
    public void Indexes_without_a_log_file_show_a_loss_if_the_segment_was_flushed(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, only, kafka, delete 0.log", "0..6: (0)*|2 3|4 5, 0!2")]
    [InlineData("crashed 4, kafka, delete 0.log", "0..6: (0)*|2 3|4 5, flushed 4, 0!2")]
    [InlineData("crashed 4, kafka, rename 0.log 0.log.deleted", "2..6: 2 3|4 5, flushed 4")]
    [InlineData("crashed 4, only, kafka, delete 0.log", "2..6: 2 3|4 5, flushed 4")]
    public void Indexes_before_the_first_segment_show_a_loss_unless_a_crash_may_have_interrupted_retention(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, delete 2.log", "0 4|0 4|0 2")]
    [InlineData("closed, kafka, delete 0.log, start 2", "2 4|2 4|2")]
    public void Of_orphaned_indexes_only_the_transactions_of_a_lost_segment_stay(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, "0t1 1a1|2t1 3a1|4", static log => Indexes(log)));

    [Theory]
    [InlineData("closed, unlist segment 0, delete 0.*", "0..6: (0)*|2 3|4 5, 0!2, replay 0")]
    [InlineData("closed, unlist segment 0, delete 0.*, unknown", "0..6: (0)*|2 3|4 5, 0!2")]
    [InlineData("closed, unlist segment 0, delete 0.*, start 1", "1..6: (1)*|2 3|4 5, 1!2, replay 1")]
    [InlineData("closed, unlist segment 0, delete 0.*, start 2", "2..6: 2 3|4 5")]
    [InlineData("closed, unlist segment 0, delete 0.*, list start 2", "2..6: 2 3|4 5")]
    [InlineData("closed, delete 0.* inventory epochs", "0..6: (0)*|2 3|4 5, 0!2, replay 0")]
    [InlineData("crashed 2, unlist segment 0, delete 0.*, unknown", "0..6: (0)*|2 3|4 5, flushed 2, 0!2")]
    public void A_flushed_first_segment_is_fetched_unless_it_was_deleted_on_purpose(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("killed 0, delete 0.*", "0..6: (0)*|2 3|4 5, flushed 2, 0!2, replay 0")]
    [InlineData("killed 0, write 0.log", "0..6: (0)*|2 3|4 5, flushed 2, 0!2, replay 0")]
    [InlineData("crashed 1, delete 0.*", "0..6: (0)*|2 3|4 5, flushed 2, 0!2, replay 0")]
    [InlineData("crashed 0, delete 0.*, trusting", "0..6: (0)*|2 3|4 5, flushed 2, 0!2, replay 0")]
    [InlineData("crashed 0, delete 0.*", "0..0: (0), Removed 0..4, Removed 4..6")] // StartTorn
    public void An_unflushed_first_segment_is_fetched_unless_a_power_cut_may_have_taken_it(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, unlist segment 0, delete 0.*, only", "2..6: 2 3|4 5")] // StartOfOnlyReplica
    [InlineData("killed 0, delete 0.*, unknown", "2..6: 2 3|4 5, flushed 0")] // StartWithoutPeers
    [InlineData("killed 4, delete 0.*, kafka", "2..6: 2 3|4 5, flushed 4")] // StartMayBeDeleted
    [InlineData("closed, kafka, delete 0.* 2.* epochs, write 4.log, flushed 4", "4..4: (4)")] // StartWithoutEpochs
    [InlineData("closed, unlist segment 0, delete 0.*, upgraded", "2..6: 2 3|4 5")] // StartAsClosed
    [InlineData("closed, metadata, delete 0.*", "2..6: 2 3|4 5")]
    public void A_log_starts_later_if_nobody_has_its_first_segment_or_retention_may_have_deleted_it(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, tiered 2", "0..6: 2 3|4 5")]
    [InlineData("closed, tiered 2, start 1", "1..6: 2 3|4 5")]
    [InlineData("closed, tiered 0, unlist segment 0, delete 0.*", "0..6: 2 3|4 5")]
    public void A_tiered_log_begins_before_its_first_segment_without_a_loss(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, kafka, delete 0.*", "0..6: (0)|2 3|4 5, 0?2")]
    [InlineData("closed, kafka, delete 0.*, compact", "0..6: (0)|2 3|4 5, 0?2")]
    [InlineData("closed, kafka, delete 0.*, epochs 0@1", "1..6: (1)|2 3|4 5, 1?2")]
    [InlineData("closed, kafka, delete 0.*, epochs 0@2", "2..6: 2 3|4 5")]
    [InlineData("closed, kafka, delete 0.* 2.* 4.*, write M.log M, flushed M+1", "0..M+1: (0)|M, 0?M")]
    [InlineData("closed, kafka, delete 0.* 2.* 4.*, write M+1.log M+1, flushed M+2", "M+1..M+2: M+1")] // no segment can span more
    [InlineData("closed, kafka, delete 0.* 2.* 4.* epochs, write M+1.log M+1, flushed M+2", "1..M+2: (1)|M+1, 1?M+1")]
    public void After_Kafka_the_others_are_asked_for_a_start_that_only_the_epochs_remember(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, unlist segment 2", "0..6: 0 1|2 3|4 5")]
    [InlineData("closed, unlist segment 2, write 2.log 2", "0..6: 0 1|2*|4 5, 3!4, replay 2")]
    [InlineData("closed, unlist segment 2, write 2.log 2, compact", "0..6: 0 1|2*|4 5, 3!4, replay 2")]
    [InlineData("closed, unlist segment 2, write 2.log 2, unlist start", "0..6: 0 1|2*|4 5, 3!4, replay 2")]
    [InlineData("closed, unlist segment 2, tear 2.log", "0..6: 0 1|2 ~*|4 5, 3!4, replay 2")]
    [InlineData("closed, unlist segment 0, write 0.log", "0..6: (0)*|2 3|4 5, 0!2, replay 0")]
    [InlineData("closed, moved, delete inventory, write 2.log 2", "0..6: 0 1|2*|4 5, 3!4, replay 2")]
    [InlineData("killed 4, delete inventory, write 2.log 2", "0..6: 0 1|2*|4 5, flushed 4, 3!4, replay 2")]
    [InlineData("killed 4, moved, unlist segment 2, write 2.log 2", "0..6: 0 1|2*|4 5, flushed 4, 3!4, replay 2")]
    [InlineData("closed, delete 2.* 4.* inventory, write M.log M, flushed M+1", "0..M+1: 0 1*|M, 2!M, replay 0")]
    public void A_gap_after_a_segment_that_should_have_been_listed_is_a_loss(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, kafka, write 2.log 2", "0..6: 0 1|2|4 5, 3?4")]
    [InlineData("closed, kafka, write 2.log 2, start 3", "3..6: 0 1|2|4 5, 3?4")]
    [InlineData("closed, unlist segment 2, write 2.log 2, unknown", "0..6: 0 1|2|4 5, 3?4")]
    [InlineData("closed, unlist segment 2, write 2.log 2, upgraded", "0..6: 0 1|2|4 5, 3?4")]
    [InlineData("closed, unlist segment 2, write 2.log 2, list swap 2 4", "0..6: 0 1|2|4 5, 3?4")]
    [InlineData("killed 4, moved, delete inventory, write 2.log 2", "0..6: 0 1|2|4 5, flushed 4, 3?4")]
    [InlineData("closed, unlist segment 0, write 0.log, list damage 0 2 0", "0..6: (0)|2 3|4 5, 0?2")]
    [InlineData("closed, delete 2.* 4.* inventory, write M+1.log M+1, flushed M+2", "0..M+2: 0 1|M+1, 2?M+1")]
    public void A_gap_that_nothing_explains_is_in_doubt(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, kafka, write 2.log", "0..6: 0 1|(2)*|4 5, 2!4")] // GapAfterDamage
    [InlineData("closed, kafka, tear 2.log", "0..6: 0 1|2 ~*|4 5, 3!4")] // TailCorrupt
    [InlineData("closed, kafka, write 2.log 2 3 3", "0..6: 0 1|2 3 3*|4 5")] // the bad bytes hold no missing offset
    public void A_gap_is_corruption_after_an_empty_or_torn_segment(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, kafka, write 2.log 2, start 4", "4..6: 0 1|2|4 5")]
    [InlineData("closed, unlist segment 2, write 2.log 2, start 4", "4..6: 0 1|2|4 5")]
    [InlineData("closed, kafka, write 2.log 2, compact", "0..6: 0 1|2|4 5")]
    [InlineData("closed, kafka, write 2.log 2, cleaned 1", "0..6: 0 1|2|4 5")]
    [InlineData("closed, unlist segment 2, write 2.log 2, only", "0..6: 0 1|2|4 5")]
    public void A_gap_is_harmless_if_it_is_deleted_or_compacted_or_nobody_can_be_asked(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, list damage 2 4 1", "0..6: 0 1|2 3|4 5")]
    [InlineData("closed, list damage 2 4 1, flip 2.log 1", "0..6: 0 1|2 3*|4 5, 3!4")]
    [InlineData("closed, list damage 3 4 0", "0..6: 0 1|2 3|4 5, 3?4")]
    [InlineData("closed, list replay 2", "0..6: 0 1|2 3|4 5, replay 2")]
    public void Damage_that_the_inventory_remembers_stays_unless_the_files_were_put_back(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps));

    [Theory]
    [InlineData("closed, compact, list damage 1 5 1", "0..6: 0|1 2|5")]
    [InlineData("closed, compact, only, unlist segment 1, list damage 1 3 1", "0..6: 0|1 2|5")]
    [InlineData("closed, compact, only, unlist segment 1, list damage 1 4 1", "0..6: 0|1 2*|5, 3!5")]
    [InlineData("closed, compact, only, unlist segment 1, list damage 3 5 1", "0..6: 0|1 2*|5, 3!5")]
    public void The_end_of_a_compacted_segment_is_lost_if_remembered_damage_reaches_past_its_batches(string steps, string outcome) =>
        Assert.Equal(outcome, Start(steps, "0|1 2|5"));

    [Theory]
    [InlineData("closed, list damage 0 1 1", "0")]
    [InlineData("closed, list damage 2 4 1", "2")]
    [InlineData("closed, list damage 1 5 1", "0 2 4")]
    [InlineData("closed, list damage 6 8 1", "")]
    [InlineData("closed, list damage 2 4 0", "")]
    [InlineData("closed, write 2.log 2 3 3", "2")]
    public void Only_segments_with_certain_damage_or_with_more_bytes_than_listed_are_surveyed(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, Plain, static log => log.Checked));

    [Theory]
    [InlineData("closed", "0..2 2..4|4..6")]
    [InlineData("closed, kafka", "0..2 2..4|")]
    [InlineData("closed, delete 2.*", "0..2 2..4|4..6")]
    [InlineData("closed, delete 0.*, start 2", "2..4|")]
    [InlineData("closed, write 4.log 4, flushed 0", "0..2 2..4|")]
    [InlineData("closed, write 0.log 0 1 2 3, write 2.log, unlist segment 2", "0..4|")]
    [InlineData("crashed 4, delete inventory", "0..2 2..4|")]
    public void After_the_start_the_inventory_lists_what_is_flushed_and_whole(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, Plain, static log => $"{log.Listed("segment")}|{log.Listed("closed")}"));

    [Theory]
    [InlineData("closed", "0..4|")]
    [InlineData("closed, write 2.log 2 3", "0..2 2..4|")]
    public void A_segment_whose_end_has_changed_is_listed_again_without_a_survey(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, "0 1|4 5", static log => $"{log.Listed("segment")}|{log.Checked}"));

    [Theory]
    [InlineData("killed 0", "False")]
    [InlineData("killed 4", "False")]
    [InlineData("killed 0, only, delete 0.*", "True")]
    [InlineData("killed 0, only, delete 0.*, unlist start", "True")]
    [InlineData("killed 0, only, delete 0.*, upgraded", "False")]
    [InlineData("killed 4, only, delete 0.*, unlist segment 0", "False")]
    [InlineData("closed, only, delete 0.* inventory", "False")]
    public void The_inventory_is_replaced_only_if_it_says_something_wrong(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, Plain, static log => $"{log.Changes.All.Contains("Rename segment-inventory.tmp")}"));

    [Theory]
    [InlineData("killed 0, only, delete 0.*", "2")]
    [InlineData("killed 0, only", "0")]
    public void A_later_start_that_a_crash_has_left_is_listed_durably(string steps, string expected) =>
        Assert.Equal(expected, Start(steps, Plain, static log => log.Listed("start", afterPowerCut: true)));

    [Theory]
    [InlineData("closed, delete 2.*", 0, "")]
    [InlineData("closed, metadata", 0, "")]
    [InlineData("closed, kafka, delete 2.*", 1, "t-0/2.log")]
    public void A_discarded_inventory_names_its_segments_that_are_gone(string steps, int count, string gone)
    {
        var discarded = Start(steps, Plain, static log => log.Log.Directory.DiscardedInventories);

        Assert.Equal((count, gone), (discarded.Count, Abbreviate(string.Join(' ', discarded.GoneFiles))));
    }

    [Theory]
    [InlineData("closed, delete 2.log")]
    [InlineData("closed, only, kafka, delete 2.log")]
    public void The_aborted_transactions_of_a_lost_segment_stay_known(string steps) => Assert.Equal(
        "1 1 0",
        Start(steps, "0t1 1a1|2t1 3a1|4", static log => string.Join(' ', log.Segments.Select(static one => one.Aborted.Entries.Count))));

    [Theory]
    [InlineData("crashed 4, delete 4.log")]
    [InlineData("killed 4, only, delete 4.log")]
    public void The_aborted_transactions_of_a_lost_unflushed_end_are_erased_because_its_offsets_are_used_again(string steps)
    {
        using var stopped = new StoppedLog(steps, "0 1|2 3|4t1 5a1");
        Assert.NotEmpty(stopped.Read("4.txnindex"));

        using var started = new StartedLog(stopped);

        Assert.Equal(4, started.Log.LogEndOffset);
        Assert.Empty(stopped.Read("4.txnindex"));
    }

    private static string Indexes(StartedLog log) => $"{log.Files(".index")}|{log.Files(".timeindex")}|{log.Files(".txnindex")}";
}
