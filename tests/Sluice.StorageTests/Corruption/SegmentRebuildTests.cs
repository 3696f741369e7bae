using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Producers;
using Sluice.Storage.Segments;
using Sluice.Storage.Space;
using Sluice.Tests.Storage.Logs;
using Xunit;
using static Sluice.Tests.Storage.Corruption.Notation;
using static Sluice.Tests.Storage.Corruption.TestReplica;

namespace Sluice.Tests.Storage.Corruption;

/// <summary>A segment is made again from its own sound batches and from those of another replica.</summary>
public sealed class SegmentRebuildTests
{
    private const string Peer = "0 1 2 3 4 5 6 7 8 9";
    private const string Long = "0|1 2 3 4 5 6 7|8";

    [Theory]
    [InlineData(Peer, 100, "2!4 7!8", Long, "")]
    [InlineData(Peer, 1, "2!4 3!4 7!8", Long, "")]
    [InlineData("", 100, "2!4 7!8", "0|1 2-3_ 4 5 6 7_|8", "2!4 7!8")]
    [InlineData("2", 100, "2!4 3!4 7!8", "0|1 2 3_ 4 5 6 7_|8", "3!4 7!8")]
    [InlineData("2-3_ 7", 1, "2!4 7!8", "0|1 2-3_ 4 5 6 7|8", "2!4")]
    [InlineData("1-9_", 1, "2!4 7!8", "0|1 2-3_ 4 5 6 7_|8", "")]
    public void Corrupt_batches_are_fetched_or_given_up(string peer, int batchesPerFetch, string wanted, string rebuilt, string lost)
    {
        using var replica = new TestReplica(Long);
        replica.CorruptAndSurvey(2, 3, 7);
        replica.Log.ListSegments();

        Assert.Equal(wanted, replica.Rebuild(peer, batchesPerFetch: batchesPerFetch));

        Assert.Equal((rebuilt, lost, false), (replica.ReadBatches(), TextOf(replica.Rebuilt!.Lost), replica.Log.NeedsRepair));
        Assert.Equal(("", null), replica.ReadSaved());
        Assert.Equal(replica[1].SizeBytes, replica.ReadInventory(isDurable: true).Segments[1].SizeBytes);
    }

    [Theory]
    [InlineData("", Long)]
    [InlineData("2-3 4", "0|1 2-3 4 5 6 7|8")]
    public void Batches_in_doubt_stay_unless_another_replica_has_their_offsets(string peer, string rebuilt)
    {
        using var replica = new TestReplica(Long, isCompact: true);
        replica.AddRanges("2?4");

        Assert.Equal("2?4", replica.Rebuild(peer));

        Assert.Equal((rebuilt, 0, false), (replica.ReadBatches(), replica.Rebuilt!.Lost.Count, replica.Log.NeedsRepair));
    }

    [Theory]
    [InlineData(false, "3?5", "0|1 2 3 4 5 6 7|8")]
    [InlineData(true, "3!5", "0|1 2_ 3 4 5 6 7|8")]
    public void At_least_one_offset_is_given_up_and_the_rest_is_asked_for_again(bool isCorrupt, string wantedNext, string rebuilt)
    {
        using var replica = new TestReplica(Long);
        if (isCorrupt) replica.CorruptAndSurvey(2, 3, 4);
        else replica.AddRanges("2?5");
        using SegmentRebuild rebuild = replica.BeginRebuild()!;
        Advance(rebuild);

        rebuild.GiveUp(0);

        Assert.Equal((RebuildStep.NeedsRecords, wantedNext), (Advance(rebuild), TextOf([rebuild.Wanted])));
        Assert.True(rebuild.Offer(Fetch(Peer, 3), believesGaps: false, committedEnd: 0));
        Assert.Equal((RebuildStep.Replace, true), (Advance(rebuild), rebuild.Replace(Now)));
        Assert.Equal(rebuilt, replica.ReadBatches());
    }

    [Theory]
    [InlineData(false, false, "0|1 2-3_ 4 5 6 7|8")]
    [InlineData(false, true, "0|1 3 4 5 6 7|8")]
    [InlineData(true, false, "0|1 3 4 5 6 7|8")]
    public void A_gap_of_another_replica_counts_if_it_is_believed_or_the_log_is_compacted(bool isCompact, bool isBelieved, string rebuilt)
    {
        using var replica = new TestReplica(Long, isCompact);
        replica.CorruptAndSurvey(2, 3);

        replica.Rebuild("3 4 5", isBelieved);

        Assert.Equal(rebuilt, replica.ReadBatches());
    }

    [Fact]
    public void A_fetched_batch_may_cross_the_border_between_two_ranges()
    {
        using var replica = new TestReplica(Long);
        replica.CorruptAndSurvey(2);
        replica.AddRanges("3?4 5?6");

        Assert.Equal("2!3 5?6", replica.Rebuild("2-3 4-5"));

        Assert.Equal("0|1 2-3 4-5 6 7|8", replica.ReadBatches());
    }

    [Fact]
    public void An_own_batch_with_a_wrong_epoch_gets_the_one_that_the_log_remembers()
    {
        using var replica = new TestReplica("0@1 1@1 2@1 3@1|4@1");
        replica.ChangeHeader(1, newOffset: 1, newEpoch: 9);
        replica.Survey(0);

        Assert.Equal("1?2", replica.Rebuild());

        Assert.Equal("0@1 1@1 2@1 3@1|4@1", replica.ReadBatches());
    }

    [Theory]
    [InlineData("1@1 2@3", 0, 6, "1@1 2@3", "1@0 3@2")]
    [InlineData("1@3 2@3", 0, 6, "1@3 2@3", "1@0 3@1")]
    [InlineData("1@1 2@2", 3, 6, "1@1 2@2", "1@0 2@2 3@3")]
    [InlineData("1@2 2@2", 3, 3, "1@2 2@2", "1@0 2@1 3@3")]
    [InlineData("1@2 2@3", 3, 6, "1@2 2@3", "1@0 2@1 3@2")]
    [InlineData("1@1 2@2", 2, 6, "1@1 2_@1", "1@0 3@3")]
    [InlineData("1@1 2@2", 3, 2, "1@1 2_@1", "1@0 3@3")]
    [InlineData("1@0 2@1", 3, 6, "1-2_@1", "1@0 3@3")]
    [InlineData("1@4 2@4", 3, 6, "1-2_@1", "1@0 3@3")]
    [InlineData("1@3 2@2", 3, 6, "1@3 2_@1", "1@0 3@1")]
    public void Another_epoch_is_believed_if_it_is_the_next_one_or_lies_between_and_is_committed(
        string peer, long committedEnd, long highWatermark, string taken, string epochs)
    {
        using var replica = new TestReplica("0@1 1@1 2@1 3@3 4@3|5@3");
        replica.Log.UpdateHighWatermark(highWatermark);
        replica.CorruptAndSurvey(1, 2);

        replica.Rebuild(peer, committedEnd: committedEnd, batchesPerFetch: 1);

        Assert.Equal(($"0@1 {taken} 3@3 4@3|5@3", epochs), (replica.ReadBatches(), TextOf(replica.State.Epochs.Entries)));
    }

    [Theory]
    [InlineData("2 5 6", true, "", null)]
    [InlineData("2 5 6", false, "", null)]
    [InlineData("", true, "", null)]
    [InlineData("5 6", true, "0?7", 0L)]
    [InlineData("3 5 6", true, "0?7", 0L)] // the same size, and another sum of offsets
    [InlineData("3 5 6", false, "0?7", 0L)]
    public void Records_that_were_compacted_differently_leave_all_compacted_ones_in_doubt(
        string peer, bool isListed, string ranges, long? replayFrom)
    {
        using var replica = new TestReplica("0|1 2 5 6|7", isCompact: true, isListed);
        replica.CorruptAndSurvey(2);

        replica.Rebuild(peer);

        Assert.Equal((ranges, (ranges, replayFrom)), (replica.Ranges, replica.ReadSaved()));
    }

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "0?7")]
    public void A_segment_below_the_cleaner_offset_counts_as_compacted_whatever_the_topic_is_now(long cleanerOffset, string ranges)
    {
        using var replica = new TestReplica("0|1 2 5 6|7");
        replica.State.CleanerOffset = cleanerOffset;
        replica.CorruptAndSurvey(2);

        replica.Rebuild("5 6", believesGaps: true);

        Assert.Equal((ranges, ranges == "" ? "0|1 2-4_ 5 6|7" : "0|1 5 6|7"), (replica.Ranges, replica.ReadBatches()));
    }

    [Fact]
    public void The_doubts_about_a_rebuilt_segment_are_durable_before_its_producer_snapshot_is_written()
    {
        using var replica = new TestReplica("0|1 2 5 6|7", isCompact: true);
        string snapshot = replica.PathOf(7, SegmentFiles.ProducerSnapshot);
        replica.Disk.DeleteFile(snapshot);
        replica.CorruptAndSurvey(2);

        Assert.Equal(("0?2 2!5 5?7", 0), replica.ReadSavedBefore(DiskOperationKind.Write, snapshot, () => replica.Rebuild("5 6")));

        Assert.True(ProducerSnapshots.IsValid(replica.State, 7));
    }

    [Theory]
    [InlineData(5, 4L)]
    [InlineData(6, null)]
    public void Producers_forget_a_lost_batch_that_was_not_committed(long highWatermark, long? replayFrom)
    {
        using var replica = new TestReplica();
        replica.Log.UpdateHighWatermark(highWatermark);
        replica.CorruptAndSurvey(5);

        replica.Rebuild();

        Assert.Equal(("", replayFrom), replica.ReadSaved());
    }

    [Theory]
    [InlineData(6, false, true, "8", null)]
    [InlineData(6, true, true, "8", null)]
    [InlineData(6, false, false, "8", 4L)]
    [InlineData(5, false, false, "4 8", null)]
    public void Deleted_batches_are_not_fetched_and_no_replay_goes_over_them(
        long logStart, bool isCompact, bool hasSnapshot, string snapshots, long? replayFrom)
    {
        using var replica = new TestReplica(isCompact: isCompact);
        replica.CorruptAndSurvey(5);
        replica.Log.AdvanceLogStart(logStart);
        if (!hasSnapshot) replica.Disk.DeleteFile(replica.PathOf(8, SegmentFiles.ProducerSnapshot));

        Assert.Equal(logStart == 5 ? "5!6" : "", replica.Rebuild(Peer));

        Assert.Equal(logStart == 5 ? ThreeSegments : "0 1 2 3|4 5_@-1 6 7|8 9", replica.ReadBatches());
        Assert.Equal(snapshots, string.Join(' ', ProducerSnapshots.List(replica.State)));
        Assert.Equal(isCompact ? 6 : replayFrom, replica.ReadSaved().ReplayFrom);
    }

    [Theory]
    [InlineData(1, "0 1-2 2 3 4|5", true)]
    [InlineData(2, "0 1_@-1 2 3 4|5", false)]
    public void An_own_batch_that_overlaps_a_fetched_one_stays_for_the_next_survey_unless_it_begins_among_deleted_offsets(
        long logStart, string rebuilt, bool isSuspect)
    {
        using var replica = new TestReplica("0 1-2 3 4|5");
        replica.Log.AdvanceLogStart(logStart);
        replica.AddRanges("2?3");

        replica.Rebuild("2 3");

        Assert.Equal((rebuilt, isSuspect), (replica.ReadBatches(), replica.Log.NeedsRepair));
    }

    [Theory]
    [InlineData(true, "0-1 2 3 4|5")]
    [InlineData(false, "0|1_ 2 3 4|5")]
    public void Only_the_first_segment_may_begin_with_a_batch_that_reaches_below_it(bool isFirst, string rebuilt)
    {
        using var replica = new TestReplica("0|1 2 3 4|5");
        replica.Log.AdvanceLogStart(isFirst ? 1 : 0);
        replica.Log.DeleteOldSegments(Now);
        replica.CorruptAndSurvey(1);

        replica.Rebuild("0-1 2");

        Assert.Equal(rebuilt, replica.ReadBatches());
    }

    [Theory]
    [InlineData(false, "0|1 2 3||8", "4!8")]
    [InlineData(true, Long, "")]
    public void A_file_that_stands_for_many_lost_segments_is_split_when_it_is_full(bool isListed, string rebuilt, string ranges)
    {
        using var replica = new TestReplica(Long, isListed: isListed);
        replica.Log.Settings = replica.Log.Settings with { SegmentBytes = 2 * BatchBytes };
        replica.Shorten(1, 0);
        replica.Survey(1);

        replica.Rebuild(Peer, batchesPerFetch: 1);

        Assert.Equal((rebuilt, !isListed), (replica.ReadBatches(), replica.Log.TrySurvey()));
        Assert.Equal((ranges, true), (replica.Ranges, ProducerSnapshots.IsValid(replica.State, isListed ? 8 : 4)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_rebuild_says_whether_the_own_offsets_may_be_shifted(bool isShifted)
    {
        using var replica = new TestReplica("0 2 5|6", isCompact: true);
        if (isShifted) replica.ChangeHeader(2, newOffset: 3);
        else replica.AddRanges("0?6");
        replica.Survey(0);
        using SegmentRebuild rebuild = replica.BeginRebuild()!;

        Assert.Equal((RebuildStep.NeedsRecords, isShifted), (Advance(rebuild), rebuild.MayBeShifted));
    }

    [Fact]
    public void A_rebuild_that_meets_more_corruption_is_abandoned_and_leaves_no_files()
    {
        using var replica = new TestReplica(Long);
        replica.CorruptAndSurvey(2);
        replica.Corrupt(5);
        List<string> files = replica.Fixture.Files();

        using (SegmentRebuild rebuild = Answered(replica)) Assert.Equal(RebuildStep.Abandoned, Advance(rebuild));

        Assert.Equal("Sound Suspect Sound", replica.ReadHealth());
        Assert.Equal(files, replica.Fixture.Files());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Nothing_is_replaced_after_a_truncation_or_in_an_offline_directory(bool isOffline)
    {
        using var replica = new TestReplica();
        replica.CorruptAndSurvey(1);
        using SegmentRebuild early = Answered(replica);
        using SegmentRebuild ready = Answered(replica);
        Assert.Equal(RebuildStep.Replace, Advance(ready));

        if (isOffline) replica.Log.Directory.TakeOffline("test");
        else replica.Log.TruncateTo(9, Now);

        Assert.Equal((RebuildStep.Abandoned, false, "1!2"), (early.Advance(), ready.Replace(Now), replica.Ranges));
    }

    [Fact]
    public void A_segment_is_surveyed_again_if_somebody_has_deleted_its_replacement()
    {
        using var replica = new TestReplica();
        replica.CorruptAndSurvey(1);
        using SegmentRebuild rebuild = Answered(replica);
        Advance(rebuild);
        replica.Disk.DeleteFile(replica.PathOf(0, SegmentFiles.Log + SegmentFiles.Cleaned));

        Assert.Equal((false, "Suspect Sound Sound"), (rebuild.Replace(Now), replica.ReadHealth()));
    }

    [Theory]
    [InlineData(DiskOperationKind.Write, DiskFailure.Full, false)]
    [InlineData(DiskOperationKind.Write, DiskFailure.Io, true)]
    [InlineData(DiskOperationKind.Rename, DiskFailure.Io, true)]
    internal void A_full_disk_only_delays_a_rebuild_but_a_failed_one_goes_offline(
        DiskOperationKind kind, DiskFailure failure, bool isOffline)
    {
        using var replica = new TestReplica();
        replica.CorruptAndSurvey(1);
        using SegmentRebuild rebuild = Answered(replica);
        replica.Disk.Faults = new NthOperationFault(kind, 1, new DiskFault(failure), andAllLater: true);

        Assert.False(Advance(rebuild) == RebuildStep.Replace && rebuild.Replace(Now));

        Assert.Equal((isOffline, isOffline, "1!2"), (replica.Log.Directory.IsOffline, rebuild.Problem is null, replica.Ranges));
    }

    [Fact]
    public void No_rebuild_takes_the_reserve_of_a_disk()
    {
        using var replica = new TestReplica();
        replica.CorruptAndSurvey(1);
        using SegmentRebuild rebuild = replica.BeginRebuild()!;

        replica.Log.Directory.Space.TryMakeRoom(1, SpaceNeed.Records);

        Assert.Equal((RebuildStep.Abandoned, "there is no room for the repaired segment"), (rebuild.Advance(), rebuild.Problem));
    }

    [Fact]
    public void Own_batches_are_copied_in_steps_of_a_megabyte()
    {
        using var replica = new TestReplica("");
        for (int i = 0; i < 7; i++) replica.Fixture.AppendOk(new Batch { ValueSize = 400_000 });
        replica.Damage.OnTransactionIndexChecked(replica[0], isWrong: true);
        replica.Survey(0);
        using SegmentRebuild rebuild = replica.BeginRebuild()!;

        RebuildStep[] steps = [rebuild.Advance(), rebuild.Advance(), rebuild.Advance(), rebuild.Advance()];

        Assert.Equal([RebuildStep.Continue, RebuildStep.Continue, RebuildStep.Continue, RebuildStep.Replace], steps);
        Assert.Equal((true, "0 1 2 3 4 5 6|", false), (rebuild.Replace(Now), replica.ReadBatches(), replica[0].HasWrongAborted));
    }

    [Theory]
    [InlineData(false, "3!4")]
    [InlineData(true, "")]
    public void A_fetched_batch_without_records_is_a_loss_unless_the_log_is_compacted(bool isCompact, string lost)
    {
        using var replica = new TestReplica(Long, isCompact);
        replica.CorruptAndSurvey(2, 3);

        replica.Rebuild("2 3_");

        Assert.Equal(("0|1 2 3_ 4 5 6 7|8", lost), (replica.ReadBatches(), TextOf(replica.Rebuilt!.Lost)));
    }

    [Theory]
    [InlineData(false, "0 1-2_@-1 3 4 5|6")]
    [InlineData(true, "0 3 4 5|6")]
    public void A_gap_below_the_log_start_is_filled_unless_it_may_come_from_compaction(bool isCompact, string rebuilt)
    {
        using var replica = new TestReplica("0 3 4 5|6", isCompact);
        replica.Log.AdvanceLogStart(3);
        replica.AddRanges("3?4");

        replica.Rebuild("3 4");

        Assert.Equal(rebuilt, replica.ReadBatches());
    }

    [Fact]
    public void A_split_takes_only_its_own_segment_out_of_the_inventory()
    {
        using var replica = new TestReplica("0|1|2 3 4 5 6 7|8|9", isListed: true);
        replica.Log.Settings = replica.Log.Settings with { SegmentBytes = 2 * BatchBytes };
        replica.Shorten(2, 0);
        replica.Survey(2);
        replica.State.Segments[2].Listed = null;
        using SegmentRebuild rebuild = replica.BeginRebuild()!;
        while (Advance(rebuild) == RebuildStep.NeedsRecords)
            Assert.True(rebuild.Offer(Fetch(Peer, rebuild.Wanted.FirstOffset, 1), believesGaps: false, committedEnd: 0));

        // A segment that is listed anew would no longer show that it differs from what it was.
        replica.State.Segments[1].Listed = replica.State.Segments[1].Listed!.Value with { OffsetSum = 7 };
        ListedSegment?[] before = [replica.State.Segments[1].Listed, replica.State.Segments[3].Listed];

        Assert.True(rebuild.Replace(Now));

        Assert.Equal(6, replica.State.Segments.Count);
        Assert.Equal(before, [replica.State.Segments[1].Listed, replica.State.Segments[4].Listed]);
        Assert.DoesNotContain(null, before);
    }

    private static SegmentRebuild Answered(TestReplica replica)
    {
        SegmentRebuild rebuild = replica.BeginRebuild()!;
        Assert.Equal(RebuildStep.NeedsRecords, rebuild.Advance());
        Assert.True(rebuild.Offer(Fetch(Peer, rebuild.Wanted.FirstOffset), believesGaps: false, committedEnd: 0));
        return rebuild;
    }
}
