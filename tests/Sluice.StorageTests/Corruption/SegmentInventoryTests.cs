using System.Text;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Logs;
using Xunit;
using static Sluice.Tests.Storage.Corruption.Notation;
using static Sluice.Tests.Storage.Corruption.TestReplica;

namespace Sluice.Tests.Storage.Corruption;

/// <summary>The inventory may know less than its log has, but never more. And it has the damage before anything hides that.</summary>
public sealed class SegmentInventoryTests
{
    private const string ThreeEpochs = "0@1 1@1 2@2 3@2|4@3 5@3 6@3 7@3|8@3 9@3";

    [Theory]
    [InlineData(3, "")]
    [InlineData(4, "0")]
    [InlineData(7, "0")]
    [InlineData(10, "0 4")]
    public void A_sealed_segment_is_listed_when_it_was_flushed(long flushedEnd, string listed)
    {
        using var replica = new TestReplica(isListed: false);
        Assert.False(replica.Log.HasUnlistedSegments);
        replica.Flush(flushedEnd);
        Assert.True(replica.Log.HasUnlistedSegments);

        replica.Log.ListSegments();

        Assert.Equal((listed, "0@0"), (Listed(replica), TextOf(replica.ReadInventory().Epochs.Entries)));
        Assert.False(replica.Log.HasUnlistedSegments);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, 3u)]
    public void A_segment_is_listed_with_its_size_and_its_sums(bool isCompact, uint? offsetSum)
    {
        using var replica = new TestReplica("0|1t1 2a1|5", isCompact);
        uint abortedSum = replica[1].Aborted.ComputeSum();

        Assert.Equal(new ListedSegment(1, 5, replica[1].SizeBytes, abortedSum, offsetSum), replica.ReadInventory().Segments[1]);
        Assert.Equal((abortedSum, 5), (replica[1].Aborted.Entries.Checksum, replica.ReadInventory().FlushedEnd));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_segment_is_not_listed_with_a_lost_end_or_a_wrong_transaction_index(bool hasLostEnd)
    {
        using var replica = new TestReplica(isListed: false);
        if (hasLostEnd) replica.Damage.OnEndLost(replica[4]);
        else replica.Damage.OnTransactionIndexChecked(replica[4], isWrong: true);

        replica.FlushAndList();

        Assert.Equal(("0", false), (Listed(replica), replica.Log.HasUnlistedSegments));
    }

    [Fact]
    public void Epochs_that_meet_are_listed_with_their_first_records_and_without_a_flush()
    {
        using var replica = new TestReplica("0@1", isListed: false);
        var flushes = new CountingFaults(DiskOperationKind.Flush, "");
        replica.Disk.Faults = flushes;
        replica.AddRanges("0?1");

        replica.Append("1@2 2@3");

        Assert.Equal(("1@0 2@1 3@2", 0), (TextOf(replica.ReadInventory().Epochs.Entries), flushes.Count));
    }

    [Theory]
    [InlineData("untracked")]
    [InlineData("no id")]
    [InlineData("offline")]
    public void No_inventory_is_kept_for_the_metadata_log_without_an_id_or_on_a_failed_disk(string reason)
    {
        using var replica = new TestReplica(isListed: false);
        replica.Flush();
        replica.AddRanges("1!2");
        if (reason == "untracked") replica.Damage.IsTracked = false;
        if (reason == "no id") replica.Log.Directory.InventoryId = null;
        if (reason == "offline") replica.Log.Directory.TakeOffline("test");
        long before = replica.Disk.LastSequence;

        replica.State.Inventory.List();
        replica.State.Inventory.ListDurably();
        replica.State.Inventory.OnClosed();

        Assert.Equal((before, false), (replica.Disk.LastSequence, replica.Log.HasUnlistedSegments));
    }

    [Theory]
    [InlineData("list", "1!2 5?6", null)]
    [InlineData("list", "", 4L)]
    [InlineData("list durably", "1!2", 0L)]
    [InlineData("close", "1!2", 4L)]
    public void Listing_and_closing_make_the_damage_durable(string step, string ranges, long? replayFrom)
    {
        using var replica = new TestReplica();
        replica.AddRanges(ranges);
        if (replayFrom is { } offset) replica.Damage.DoubtProducers(offset);

        if (step == "list") replica.Log.ListSegments();
        if (step == "list durably") replica.State.Inventory.ListDurably();
        if (step == "close") replica.Log.Close(clean: true);

        Assert.Equal(((ranges, replayFrom), "0 4"), (replica.ReadSaved(), Listed(replica, isDurable: true)));
    }

    [Fact]
    public void Nothing_is_written_while_nothing_changes()
    {
        using var replica = new TestReplica();
        replica.AddRanges("1!2");
        replica.Log.ListSegments();
        long before = replica.Disk.LastSequence;

        replica.Log.ListSegments();
        replica.State.Inventory.ListDurably();
        replica.State.Inventory.Release(2, 1, cutsEnd: false, newStart: null, remoteEnd: 0);

        Assert.Equal(before, replica.Disk.LastSequence);
    }

    [Fact]
    public void Only_a_durable_listing_outlasts_a_power_cut()
    {
        using var replica = new TestReplica(isListed: false);
        replica.Flush(4);
        replica.Log.ListSegments();
        replica.Flush();
        Assert.Equal("", Listed(replica, isDurable: true));

        replica.State.Inventory.ListDurably();

        Assert.Equal("0 4", Listed(replica, isDurable: true));
    }

    [Fact]
    public void A_truncation_within_damage_saves_it_before_the_next_segment_hides_the_gap()
    {
        using var replica = new TestReplica("0|1 2 3 4 5|6", isCompact: true);
        replica.CorruptAndSurvey(2, 3);

        Assert.Equal(("2!3", 1), replica.ReadSavedBefore(DiskOperationKind.Open, replica.PathOf(3), () => replica.Log.TruncateTo(3, Now)));

        Assert.Equal(("0|1|", 3), (replica.ReadBatches(), replica.State.IndexedEnd));
    }

    [Fact]
    public void A_log_that_is_as_it_was_opened_still_forgets_damage_that_is_gone()
    {
        using var replica = new TestReplica();
        replica.AddRanges("1?2");
        replica.Fixture.Reopen().AdvanceLogStart(2);
        Assert.False(replica.State.Inventory.IsClosedAt(10));

        replica.Log.Close(clean: true);

        Assert.Equal(("", null), replica.ReadSaved());
    }

    [Fact]
    public void A_clean_shutdown_notes_the_end_once_and_a_truncation_takes_it_back()
    {
        using var replica = new TestReplica();
        SegmentInventory inventory = replica.State.Inventory;

        inventory.OnClosed();
        inventory.OnClosed();
        InventoryFile file = replica.ReadInventory();
        Assert.Equal((new ListedSegment(8, 10, 2 * BatchBytes, 0), InventoryFile.SumOf(EpochsOf("0@0"))), file.Closed);
        Assert.Equal((0, true, false), (file.NeedlessLines, inventory.IsClosedAt(10), inventory.IsClosedAt(9)));
        inventory.Rewrite();
        Assert.Equal(10, replica.ReadInventory(isDurable: true).FlushedEnd);

        inventory.Release(2, 1, cutsEnd: true, newStart: null, remoteEnd: 0);
        Assert.Equal((null, false), (replica.ReadInventory(isDurable: true).Closed, inventory.IsClosedAt(10)));
    }

    [Theory]
    [InlineData(0, 1, false, "4", "1@0 2@2 3@4")]
    [InlineData(1, 1, false, "0", "1@0 2@2 3@4")]
    [InlineData(1, 2, true, "0", "1@0 2@2")]
    [InlineData(0, 3, true, "", "")]
    public void Segments_and_their_epochs_leave_the_file_durably_before_they_change(
        int index, int count, bool cutsEnd, string listed, string epochs)
    {
        using var replica = new TestReplica(ThreeEpochs);

        replica.State.Inventory.Release(index, count, cutsEnd, newStart: null, remoteEnd: 0);

        Assert.Equal((listed, epochs), (Listed(replica, isDurable: true), TextOf(replica.ReadInventory(isDurable: true).Epochs.Entries)));
    }

    [Fact]
    public void A_truncation_takes_epochs_out_although_no_segment_is_listed()
    {
        using var replica = new TestReplica(ThreeEpochs, isListed: false);

        replica.State.Inventory.Release(1, 2, cutsEnd: true, newStart: null, remoteEnd: 0);

        Assert.Equal("1@0 2@2", TextOf(replica.ReadInventory(isDurable: true).Epochs.Entries));
    }

    [Fact]
    public void Retention_notes_the_new_start_although_no_segment_is_listed()
    {
        using var replica = new TestReplica(isListed: false);

        replica.State.Inventory.Release(0, 1, newStart: 4, cutsEnd: false, remoteEnd: 0);

        InventoryFile file = replica.ReadInventory(isDurable: true);
        Assert.Equal((4, true, false), (file.StartOffset, file.WasReleased(3), file.WasReleased(4)));
    }

    [Fact]
    public void A_swap_is_noted_until_the_next_rewrite()
    {
        using var replica = new TestReplica();

        replica.State.Inventory.ReleaseForSwap(1, 1);
        InventoryFile file = replica.ReadInventory(isDurable: true);
        Assert.Equal([false, true, true, false], new long[] { 3, 4, 7, 8 }.Select(file.WasReleased));
        Assert.Equal((true, "0"), (file.IsSwapping, Listed(replica)));

        replica.State.Inventory.ListDurably();
        Assert.Equal((false, "0 4"), (replica.ReadInventory().IsSwapping, Listed(replica)));
    }

    [Theory]
    [InlineData(0, 1, "segment-inventory.4-9223372036854775807", "4")]
    [InlineData(1, 1, "segment-inventory.0-4", "0")]
    [InlineData(0, 3, "segment-inventory.0-0", "")]
    public void On_a_full_disk_the_name_says_what_still_counts_until_there_is_room(int index, int count, string name, string listed)
    {
        using var replica = new TestReplica();
        replica.Disk.Faults = Full(DiskOperationKind.Write);

        replica.State.Inventory.Release(index, count, cutsEnd: false, newStart: null, remoteEnd: 0);
        Assert.Equal((name, listed), (replica.ReadInventory(isDurable: true).Scope.FileName, Listed(replica, isDurable: true)));

        replica.Disk.Faults = null;
        replica.Log.ListSegments();
        Assert.Equal("0 4", Listed(replica));
        Assert.Equal([InventoryFile.Name], replica.Fixture.Files().Where(static file => InventoryScope.Of(file) is not null));
    }

    [Fact]
    public void On_a_full_disk_a_log_without_an_inventory_gets_an_empty_one_whose_name_explains_its_deleted_segments()
    {
        using var replica = new TestReplica(isListed: false);
        Assert.False(replica.Disk.FileExists(replica.InventoryPath));
        replica.Disk.Faults = Full(DiskOperationKind.Write);

        replica.State.Inventory.Release(0, 1, newStart: 4, cutsEnd: false, remoteEnd: 0);

        Assert.Equal(new InventoryScope(4, long.MaxValue), replica.ReadInventory(isDurable: true).Scope);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_log_that_began_again_on_a_full_disk_reports_no_loss_after_power_cuts(int powerCuts)
    {
        const long newStart = 20;
        using var replica = new TestReplica();
        replica.Disk.Faults = new NthOperationFault(DiskOperationKind.Write, 1, new DiskFault(DiskFailure.Full));
        LogTruncation.TruncateFully(replica.State, newStart, Now);
        Assert.NotEqual(InventoryScope.Whole, replica.ReadInventory(isDurable: true).Scope);

        MemoryDisk disk = replica.Disk;
        var opening = new LogOpenState(LogFixture.TopicId, CleanShutdown: false, newStart, LogStartOffset: 0, newStart)
        {
            HasOtherReplicas = true,
        };
        for (int i = 0; i < powerCuts; i++)
        {
            disk = disk.CrashImage(CrashPolicies.LoseUnsynced);
            using var node = new LogFixture(disk: disk);
            (node.Directory.InventoryId, node.Directory.ExpectsInventories) = ("id", true);
            using var log = PartitionLog.Open(node.Directory, LogFixture.Name, node.Settings, opening, Now);

            Assert.Equal(("", newStart, newStart), (TextOf(log.Damage), log.LogStartOffset, log.LogEndOffset));
        }
    }

    [Fact]
    public void What_counts_of_an_inventory_only_shrinks()
    {
        using var replica = new TestReplica("0|1|2|3|4");
        replica.Disk.Faults = Full(DiskOperationKind.Write);

        replica.State.Inventory.Release(0, 1, cutsEnd: false, newStart: null, remoteEnd: 0);
        replica.State.Inventory.Release(2, 1, cutsEnd: false, newStart: null, remoteEnd: 0);
        replica.State.Inventory.Release(3, 1, cutsEnd: false, newStart: null, remoteEnd: 0);

        Assert.Equal((new InventoryScope(1, 2), "1"), (replica.ReadInventory().Scope, Listed(replica)));
    }

    [Fact]
    public void An_inventory_that_cannot_even_be_renamed_is_deleted()
    {
        using var replica = new TestReplica();
        replica.Disk.Faults = Full(DiskOperationKind.Rename);

        replica.State.Inventory.Release(0, 1, cutsEnd: false, newStart: null, remoteEnd: 0);

        Assert.Equal("", Listed(replica, isDurable: true));
    }

    [Fact]
    public void Lines_that_found_no_room_are_written_with_the_next_listing()
    {
        using var replica = new TestReplica(isListed: false);
        replica.Flush();
        replica.Disk.Faults = new NthOperationFault(DiskOperationKind.Write, 1, new DiskFault(DiskFailure.Full, DoneBytes: 70));
        replica.Log.ListSegments();
        Assert.Equal((true, false), (replica.ReadInventory().IsTorn, replica.Log.Directory.IsOffline));

        replica.Log.ListSegments();

        Assert.Equal((false, "0 4"), (replica.ReadInventory().IsTorn, Listed(replica)));
    }

    [Fact]
    public void An_epoch_that_was_taken_back_leaves_the_file_with_the_next_listing()
    {
        using var replica = new TestReplica("0@1 1@9");
        replica.State.Epochs.Assign(2, 1);

        replica.State.Inventory.OnEpochWrong();
        replica.Append("2@3");
        Assert.Equal("1@0 9@1", TextOf(replica.ReadInventory().Epochs.Entries));
        replica.Log.ListSegments();

        Assert.Equal("1@0 2@1 3@2", TextOf(replica.ReadInventory().Epochs.Entries));
    }

    [Theory]
    [InlineData("whole", false)]
    [InlineData("torn", true)]
    [InlineData("corrupt line", true)]
    [InlineData("swapping", true)]
    [InlineData("narrowed", true)]
    [InlineData("other id", false)]
    [InlineData("deleted", false)]
    public void A_start_brings_the_file_in_order_and_flushes_only_if_it_keeps_lines(string harm, bool isFlushed)
    {
        using var replica = new TestReplica(ThreeEpochs);
        replica.Log.Close(clean: true);
        string text = Encoding.ASCII.GetString(replica.Fixture.ReadFile(replica.InventoryPath));
        if (harm == "torn") text += "0123";
        if (harm == "corrupt line") text = text.Replace("segment 4 8", "segment 4 9", StringComparison.Ordinal);
        if (harm == "swapping") text += InventoryFile.SwapLine(replica.State, 0, 4);
        replica.Fixture.WriteFile(replica.InventoryPath, Encoding.ASCII.GetBytes(text));
        if (harm == "narrowed") replica.Disk.Rename(replica.InventoryPath, replica.InventoryPath + ".0-4");
        if (harm == "other id") replica.Log.Directory.InventoryId = "other";
        if (harm == "deleted") replica.Disk.DeleteFile(replica.InventoryPath);
        var flushes = new CountingFaults(DiskOperationKind.Flush, InventoryFile.Name + ".tmp");
        replica.Disk.Faults = flushes;

        replica.Fixture.Open(clean: true, recoveryPoint: 10, highWatermark: 10);

        InventoryFile file = replica.ReadInventory();
        Assert.Equal(("0 4", "1@0 2@2 3@4", isFlushed), (Listed(replica), TextOf(file.Epochs.Entries), flushes.Count > 0));
        Assert.Equal((0, false, false, InventoryScope.Whole), (file.NeedlessLines, file.IsTorn, file.IsSwapping, file.Scope));
        Assert.True(InventoryFile.IsOfTopic(replica.Log.Directory, replica.Fixture.Path, LogFixture.TopicId));
    }

    [Theory]
    [InlineData(true, "1@0 2@2 3@4", false)]
    [InlineData(false, "1@0 2@2 3@4", true)]
    [InlineData(true, "1@0 2@2 5@4", true)] // the last listed epoch is not that of the log
    public void A_file_that_does_not_fit_to_the_log_is_replaced(bool fits, string epochs, bool isReplaced)
    {
        using var replica = new TestReplica(ThreeEpochs);
        replica.State.Inventory.OnClosed();
        InventoryFile file = replica.ReadInventory();
        replica.State.Epochs.Load(EpochsOf(epochs));
        long before = replica.Disk.LastSequence;

        new SegmentInventory(replica.State).Continue(file, fits);

        Assert.Equal((isReplaced, fits), (replica.Disk.LastSequence > before, replica.ReadInventory().Closed is not null));
        if (isReplaced) Assert.Equal(epochs, TextOf(replica.ReadInventory(isDurable: true).Epochs.Entries));
    }

    [Fact]
    public void A_file_of_another_id_only_names_its_segments_for_a_warning()
    {
        using var replica = new TestReplica();
        Assert.Empty(replica.ReadInventory().DiscardedSegments);
        replica.Log.Directory.InventoryId = "other";

        InventoryFile file = replica.ReadInventory();

        Assert.Equal((true, 0, 0), (file.IsOfOtherId, file.Segments.Count, file.FlushedEnd));
        Assert.Equal([0, 4], file.DiscardedSegments.Select(static segment => segment.BaseOffset));
    }

    [Theory]
    [InlineData(0, 3, 1)] // the file is of a log that was longer
    [InlineData(0, 5, 0)]
    [InlineData(5, 10, 0)] // retention has removed the earlier epochs
    public void Listed_epochs_are_kept_only_if_the_log_reaches_them(long logStart, long logEnd, int rewrites)
    {
        using var replica = new TestReplica(ThreeEpochs);
        InventoryFile file = replica.ReadInventory();
        replica.Log.AdvanceLogStart(logStart);
        replica.Log.TruncateTo(logEnd, Now);
        var flushes = new CountingFaults(DiskOperationKind.Flush, InventoryFile.Name + ".tmp");
        replica.Disk.Faults = flushes;

        new SegmentInventory(replica.State).Continue(file, fits: true);

        Assert.Equal(rewrites, flushes.Count);
    }

    [Fact]
    public void A_file_that_was_cut_within_its_first_lines_gets_them_again()
    {
        using var replica = new TestReplica();
        replica.Fixture.WriteFile(replica.InventoryPath, "0123 to\n"u8.ToArray());
        replica.Append("|10");

        replica.FlushAndList();

        string text = Encoding.ASCII.GetString(replica.Fixture.ReadFile(replica.InventoryPath));
        Assert.Equal(["to", "topic", "start", "segment"], text.TrimEnd().Split('\n').Select(static line => line.Split(' ')[1]));
    }

    [Fact]
    public void A_clean_shutdown_lists_the_segments_that_it_has_flushed()
    {
        using var replica = new TestReplica(isListed: false);

        replica.Log.Close(clean: true);

        Assert.Equal("0 4", Listed(replica));
    }

    [Theory]
    [InlineData("retention", "4", "1@0 2@2 3@4", 4, true)]
    [InlineData("swap", "0", "1@0 2@2 3@4", 0, true)]
    [InlineData("replay", "0", "1@0 2@2", 0, false)]
    [InlineData("new start", "", "", 20, false)]
    public void A_change_of_the_log_first_takes_out_all_that_it_makes_untrue_and_nothing_else(
        string change, string listed, string epochs, long start, bool isClosed)
    {
        using var replica = new TestReplica(ThreeEpochs);
        replica.State.Inventory.OnClosed();

        if (change == "retention") replica.State.Inventory.ReleaseFirst(1);
        if (change == "swap") replica.State.Inventory.ReleaseForSwap(1, 1);
        if (change == "replay") TransactionReplay.Run(replica.State, 4);
        if (change == "new start") replica.Log.TruncateFullyAndStartAt(20, Now);

        InventoryFile file = replica.ReadInventory(isDurable: true);
        Assert.Equal(
            (listed, epochs, start, isClosed),
            (Listed(replica, isDurable: true), TextOf(file.Epochs.Entries), file.StartOffset, file.Closed is not null));
    }

    [Fact]
    public void A_log_that_begins_again_before_its_first_segment_notes_the_earlier_start()
    {
        using var replica = new TestReplica();
        replica.Log.AdvanceLogStart(4);
        replica.Log.DeleteOldSegments(Now);

        replica.Log.TruncateFullyAndStartAt(2, Now);

        Assert.Equal(2, replica.ReadInventory(isDurable: true).StartOffset);
    }

    [Fact]
    public void A_truncation_within_the_first_batch_of_an_epoch_takes_that_epoch_out()
    {
        using var replica = new TestReplica("0@1 1-2@2");

        replica.Log.TruncateTo(2, Now);

        Assert.Equal("1@0", TextOf(replica.ReadInventory().Epochs.Entries));
    }

    private static NthOperationFault Full(DiskOperationKind kind) => new(kind, 1, new DiskFault(DiskFailure.Full), andAllLater: true);

    private static string Listed(TestReplica replica, bool isDurable = false) =>
        string.Join(' ', replica.ReadInventory(isDurable).Segments.Keys);
}
