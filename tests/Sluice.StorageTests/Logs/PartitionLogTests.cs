using Sluice.Base.Buffers;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Errors;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Epochs;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;
using Sluice.Storage.Segments;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

public sealed class PartitionLogTests
{
    [Fact]
    public void A_search_by_timestamp_ignores_deleted_records()
    {
        using var fixture = new LogFixture();
        fixture.AppendOk(new Batch { TimestampMs = 9_000 });
        fixture.AppendOk(new Batch { TimestampMs = 1_000 });
        fixture.Log.Roll(LogFixture.Now);
        fixture.AppendOk(new Batch { TimestampMs = 8_000 });
        fixture.Log.UpdateHighWatermark(3);

        fixture.Log.AdvanceLogStart(1);

        Assert.Equal(new OffsetAtTimestamp(2, 8_000, 0), fixture.Log.SearchTimestamp(5_000).Run());
        Assert.Null(fixture.Log.SearchTimestamp(8_500).Run());
    }

    [Fact]
    public void Timestamps_are_found_although_a_power_cut_has_emptied_their_index()
    {
        using var fixture = new LogFixture();
        fixture.AppendOk(new Batch { TimestampMs = 9_000 });
        fixture.Log.Roll(LogFixture.Now);
        fixture.AppendOk(new Batch { TimestampMs = 8_000 });
        fixture.Log.Close(clean: true);
        fixture.WriteFile(SegmentFiles.Path(fixture.Path, 0, SegmentFiles.TimeIndex), []);

        fixture.Open(recoveryPoint: 2, highWatermark: 2);

        Assert.Equal(new OffsetAtTimestamp(0, 9_000, 0), fixture.Log.SearchTimestamp(5_000).Run());
    }

    [Fact]
    public void A_read_outside_of_the_log_fails_and_one_at_its_end_is_empty()
    {
        using var fixture = new LogFixture();
        fixture.AppendOk(new Batch { Count = 4 });
        Assert.Equal(ErrorCode.OffsetOutOfRange, fixture.Log.Read(-1, 100, true, 4).Error);
        Assert.Equal(ErrorCode.OffsetOutOfRange, fixture.Log.Read(5, 100, true, 4).Error);
        var atEnd = fixture.Log.Read(4, 100, true, 4);
        Assert.Equal((ErrorCode.None, (FileRegion?)null), (atEnd.Error, atEnd.Region));
    }

    [Fact]
    public void Only_the_first_batch_may_exceed_the_limit_of_a_read()
    {
        using var fixture = new LogFixture();
        var first = fixture.Append(new Batch { ValueSize = 200 });
        fixture.AppendOk(new Batch());
        int size = first.Bytes.Length;
        Assert.Equal(size, Length(fixture.Log.Read(0, 1, true, 2)));
        var refused = fixture.Log.Read(0, size - 1, false, 2);
        Assert.Equal((ErrorCode.None, (FileRegion?)null), (refused.Error, refused.Region));
        Assert.Equal(size + 7, Length(fixture.Log.Read(0, size + 7, false, 2)));
        Assert.Equal(size, Length(fixture.Log.Read(0, 1 << 20, true, 1)));
    }

    /// <summary>The power loss undoes the removal, and the old segment must not be torn then.</summary>
    [Fact]
    public void Records_that_were_flushed_while_older_ones_were_removed_survive_a_power_loss()
    {
        using var fixture = new LogFixture(new LogSettings { RetentionMs = 10, SegmentMs = 5 });
        fixture.AppendOk(new Batch());
        fixture.Memory.SyncAll();
        fixture.Log.CompleteFlush(Run(fixture.Log.BeginFlush(1)!));
        fixture.AppendOk(new Batch());
        fixture.AppendOk(new Batch(), LogFixture.Now + 10);
        fixture.Log.UpdateHighWatermark(3);
        FlushWork? flush = null;
        fixture.Memory.Interleave = () =>
        {
            if (flush is not null || fixture.Log.LogStartOffset == 0) return;
            flush = fixture.Log.BeginFlush(3)!;
            fixture.Log.CompleteFlush(Run(flush));
        };
        Assert.Equal(1, fixture.Log.DeleteOldSegments(LogFixture.Now + 15).Total);
        fixture.Memory.Interleave = null;
        Assert.Equal(3, fixture.Log.RecoveryPoint);
        fixture.Memory.Crash(CrashPolicies.LoseUnsynced);

        using var next = new LogFixture(fixture.Settings, fixture.Disk);
        Assert.Equal(3, next.Open(clean: false, recoveryPoint: 1).LogEndOffset);

        static FlushWork Run(FlushWork work)
        {
            work.Run();
            return work;
        }
    }

    [Fact]
    public void The_log_start_never_passes_a_high_watermark_that_a_new_leader_lowers_during_retention()
    {
        using var fixture = new LogFixture(new LogSettings { RetentionMs = 10 });
        fixture.AppendOk(new Batch { Count = 3 });
        fixture.Log.UpdateHighWatermark(3);
        fixture.Memory.Interleave = () =>
        {
            if (fixture.Log is { SegmentCount: 2, LogStartOffset: 0 }) fixture.Log.UpdateHighWatermark(1);
        };

        fixture.Log.DeleteOldSegments(LogFixture.Now + 11);

        Assert.Equal((3L, 3L), (fixture.Log.LogStartOffset, fixture.Log.HighWatermark));
    }

    [Fact]
    public void Records_that_are_being_read_survive_retention()
    {
        using var fixture = new LogFixture(new LogSettings { RetentionMs = 10 });
        fixture.AppendOk(new Batch());
        byte[] expected = fixture.ReadAll();
        var region = fixture.Log.Read(0, 1000, true, 1).Region!.Value;
        fixture.Log.UpdateHighWatermark(1);
        Assert.Equal(1, fixture.Log.DeleteOldSegments(LogFixture.Now + 11).Total);
        var pending = new List<PendingDeletion>();
        fixture.Log.TakePendingDeletions(pending);
        foreach (var deletion in pending) fixture.Disk.DeleteFile(deletion.Path);
        byte[] bytes = new byte[region.Length];
        Assert.Equal(bytes.Length, region.File.ReadAt(region.Position, bytes));
        region.File.Dispose();
        Assert.Equal(expected, bytes);
        Assert.Equal((1L, 1L), (fixture.Log.LogStartOffset, fixture.Log.LogEndOffset));
        Assert.All(pending, p => Assert.Equal(60_000, p.DelayMs));
    }

    [Fact]
    public void A_cleanly_closed_log_opens_with_few_reads()
    {
        using var fixture = new LogFixture(new LogSettings { SegmentBytes = 5000, IndexIntervalBytes = 200 });
        for (int i = 0; i < 60; i++) fixture.AppendOk(new Batch { ValueSize = 100, TimestampMs = LogFixture.Now + i });
        fixture.Log.Close(clean: true);
        Assert.Contains(SegmentFiles.Name(60, SegmentFiles.ProducerSnapshot), fixture.Files());
        Assert.True(fixture.Files().Count(f => f.EndsWith(".log", StringComparison.Ordinal)) > 1);
        var reads = new CountingFaults(DiskOperationKind.Open, "");
        fixture.Memory.Faults = reads;
        fixture.Open(recoveryPoint: 60);
        Assert.InRange(reads.Count, 1, 8);
        Assert.Equal((60L, 60L), (fixture.Log.LogEndOffset, fixture.Log.RecoveryPoint));
    }

    [Fact]
    public void A_clean_start_opens_a_small_offset_index_only_once()
    {
        using var fixture = new LogFixture(new LogSettings { IndexIntervalBytes = 200 });
        for (int i = 0; i < 10; i++) fixture.AppendOk(new Batch { ValueSize = 100 });
        fixture.Log.Close(clean: true);
        var opens = new CountingFaults(DiskOperationKind.Open, SegmentFiles.OffsetIndex);
        fixture.Memory.Faults = opens;

        fixture.Open(recoveryPoint: 10);

        Assert.Equal((1, 10L), (opens.Count, fixture.Log.LogEndOffset));
    }

    [Fact]
    public void A_clean_start_finds_the_end_of_small_batches_with_one_read()
    {
        using var fixture = new LogFixture();
        for (int i = 0; i < 20; i++) fixture.AppendOk(new Batch { ValueSize = 100 });
        fixture.Log.Close(clean: true);
        var reads = new CountingFaults(DiskOperationKind.Read);
        fixture.Memory.Faults = reads;

        fixture.Open(recoveryPoint: 20);

        Assert.Equal((1, 20L), (reads.Count, fixture.Log.LogEndOffset));
    }

    [Fact]
    public void Segments_roll_by_timestamps_and_by_wall_clock_time()
    {
        using var fixture = new LogFixture(new LogSettings { SegmentMs = 100 });
        fixture.AppendOk(new Batch { TimestampMs = 1000 });
        fixture.AppendOk(new Batch { TimestampMs = 1100 });
        Assert.Equal(1, fixture.Log.SegmentCount);
        fixture.AppendOk(new Batch { TimestampMs = 1101 });
        Assert.Equal(2, fixture.Log.SegmentCount);
    }

    [Fact]
    public void Missing_indexes_are_rebuilt_after_a_clean_stop()
    {
        using var fixture = new LogFixture(new LogSettings { SegmentBytes = 2000, IndexIntervalBytes = 100 });
        for (int i = 0; i < 30; i++) fixture.AppendOk(new Batch { ValueSize = 100 });
        fixture.Log.Close(clean: true);
        byte[] index = fixture.File(0, SegmentFiles.OffsetIndex);
        Assert.NotEmpty(index);
        fixture.Disk.DeleteFile(SegmentFiles.Path(fixture.Path, 0, SegmentFiles.OffsetIndex));
        fixture.Open();
        Assert.Equal(index, fixture.File(0, SegmentFiles.OffsetIndex));
        Assert.Equal(30, fixture.Log.LogEndOffset);
    }

    [Fact]
    public void An_interrupted_replacement_of_segments_is_finished_or_undone()
    {
        using var fixture = new LogFixture(new LogSettings { SegmentBytes = 300 });
        for (int i = 0; i < 8; i++) fixture.AppendOk(new Batch { ValueSize = 50 });
        fixture.Log.Close(clean: true);
        byte[] cleaned = new Batch { BaseOffset = 1, LeaderEpoch = 0, Count = 3 }.Bytes();
        string log = SegmentFiles.Path(fixture.Path, 0, SegmentFiles.Log);
        fixture.WriteFile(log + ".swap", cleaned);
        fixture.WriteFile(SegmentFiles.Path(fixture.Path, 0, SegmentFiles.OffsetIndex) + ".swap", []);
        fixture.WriteFile(log + ".deleted", [1]);
        fixture.Open();
        Assert.Equal([1L, 4, 5, 6, 7], fixture.Headers().Select(h => h.BaseOffset));
        Assert.DoesNotContain(
            fixture.Files(), f => f.EndsWith(".swap", StringComparison.Ordinal) || f.EndsWith(".deleted", StringComparison.Ordinal));
        fixture.Log.Close(clean: true);
        fixture.WriteFile(log + ".swap", []);
        fixture.WriteFile(log + ".cleaned", []);
        fixture.Open();
        Assert.Equal(5, fixture.Headers().Count);
    }

    [Fact]
    public void A_log_whose_folder_was_never_flushed_notes_no_recovery_point_although_retention_has_emptied_it()
    {
        using var fixture = new LogFixture(new LogSettings { RetentionMs = 1_000 });
        fixture.AppendOk(new Batch { Count = 3 });
        fixture.Log.UpdateHighWatermark(3);

        Assert.Equal(1, fixture.Log.DeleteOldSegments(long.MaxValue / 2).Total);

        Assert.Equal(0, fixture.Log.RecoveryPointToNote);
    }

    [Theory]
    [InlineData("leader-epoch-checkpoint.flush.tmp", false)]
    [InlineData("leader-epoch-checkpoint.tmp", false)]
    [InlineData("00000000000000000000.index.tmp", false)]
    [InlineData("notes.tmp", true)]
    public void Own_files_that_were_not_written_to_their_end_are_removed_at_the_start(string name, bool stays)
    {
        using var fixture = new LogFixture(new LogSettings());
        fixture.AppendOk(new Batch { Count = 3 });
        fixture.Log.Close(clean: true);
        fixture.WriteFile($"{fixture.Path}/{name}", [1]);

        fixture.Open();

        Assert.Equal(stays, fixture.Files().Any(file => file.EndsWith(name, StringComparison.Ordinal)));
    }

    [Fact]
    public void Timestamps_are_found_in_compressed_batches()
    {
        using var fixture = new LogFixture(new LogSettings { SegmentBytes = 1500, IndexIntervalBytes = 100 });
        for (int i = 0; i < 20; i++)
        {
            fixture.AppendOk(new Batch
            {
                Count = 10, TimestampMs = 10_000 + (i * 100), TimestampStepMs = 10,
                Codec = i % 2 == 0 ? CompressionType.Gzip : CompressionType.None,
            });
        }

        Assert.True(fixture.Log.SegmentCount > 2);
        for (int i = 0; i < 200; i++)
        {
            Assert.Equal(new OffsetAtTimestamp(i, 10_000 + (i * 10), 0), fixture.Log.SearchTimestamp(10_000 + (i * 10)).Run());
            Assert.Equal(new OffsetAtTimestamp(i, 10_000 + (i * 10), 0), fixture.Log.SearchTimestamp(10_000 + (i * 10) - 5).Run());
        }

        Assert.Null(fixture.Log.SearchTimestamp(11_991).Run());
        Assert.Equal(new OffsetAtTimestamp(199, 11_990, 0), fixture.Log.SearchMaxTimestamp().Run());
        fixture.Reopen();
        Assert.Equal(new OffsetAtTimestamp(57, 10_570, 0), fixture.Log.SearchTimestamp(10_570).Run());
        fixture.Log.TruncateTo(150, LogFixture.Now);
        Assert.Equal(new OffsetAtTimestamp(149, 11_490, 0), fixture.Log.SearchMaxTimestamp().Run());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void The_largest_timestamp_is_that_of_a_record_from_the_log_start_on(int recordsPerBatch)
    {
        using var fixture = new LogFixture(new LogSettings { SegmentBytes = 400, IndexIntervalBytes = 100 });
        var random = new Random(recordsPerBatch);
        List<OffsetAtTimestamp> records = [];
        while (records.Count < 60)
        {
            // The times tend to fall, so that the largest one is often trimmed away.
            (int firstMs, int stepMs) = (1000 - records.Count + random.Next(20), random.Next(-3, 3));
            fixture.AppendOk(new Batch { Count = recordsPerBatch, TimestampMs = firstMs, TimestampStepMs = stepMs });
            for (int i = 0; i < recordsPerBatch; i++) records.Add(new(records.Count, firstMs + (i * stepMs), 0));
        }
        fixture.Log.UpdateHighWatermark(records.Count);

        for (int start = 0; start < records.Count; start++)
        {
            fixture.Log.AdvanceLogStart(start);
            Assert.Equal(records[start..].MaxBy(static record => record.TimestampMs), fixture.Log.SearchMaxTimestamp().Run());
        }
        fixture.Log.AdvanceLogStart(records.Count);
        Assert.Null(fixture.Log.SearchMaxTimestamp().Run());
    }

    [Fact]
    public void The_end_offset_of_each_epoch_is_known()
    {
        using var fixture = new LogFixture();
        for (int epoch = 0; epoch < 6; epoch += 2)
        {
            BatchAppend[] batches = [new Batch { Count = 5 }.Append()];
            fixture.Log.Append(batches, epoch, AppendOrigin.Client, LogFixture.Now);
        }

        Assert.Equal(new EpochEnd(0, 5), fixture.Log.EndOffsetForEpoch(1));
        Assert.Equal(new EpochEnd(4, 15), fixture.Log.EndOffsetForEpoch(4));
        Assert.Equal(EpochEnd.Undefined, fixture.Log.EndOffsetForEpoch(5));
        Assert.Equal(2, fixture.Log.EpochAt(9));
        fixture.Log.TruncateTo(7, LogFixture.Now);
        Assert.Equal((2, 5L), (fixture.Log.LatestEpoch, fixture.Log.LogEndOffset));
        fixture.Log.TruncateFullyAndStartAt(100, LogFixture.Now);
        Assert.Equal((-1, 100L, 100L), (fixture.Log.LatestEpoch, fixture.Log.LogStartOffset, fixture.Log.LogEndOffset));
        fixture.Reopen();
        Assert.Equal(100, fixture.Log.LogEndOffset);
    }

    /// <summary>
    /// The leader has compacted the first records of epoch 5 away before this replica copied the log. Another replica that has records of
    /// epoch 1 in their place must remove them.
    /// </summary>
    [Fact]
    public void An_epoch_whose_first_records_are_missing_begins_where_the_last_one_ended()
    {
        using var fixture = new LogFixture();
        fixture.Log.Append([new Batch { BaseOffset = 0, Count = 10, LeaderEpoch = 1 }.Append()], 5, AppendOrigin.Replica, LogFixture.Now);
        fixture.Log.Append([new Batch { BaseOffset = 100, LeaderEpoch = 5 }.Append()], 5, AppendOrigin.Replica, LogFixture.Now);
        Assert.Equal(new EpochEnd(1, 10), fixture.Log.EndOffsetForEpoch(1));

        fixture.Recover();
        Assert.Equal(new EpochEnd(1, 10), fixture.Log.EndOffsetForEpoch(1));

        fixture.Log.Close(clean: true);
        fixture.Disk.DeleteFile($"{fixture.Path}/{LeaderEpochCheckpointFile.Name}");
        Assert.Equal(new EpochEnd(1, 10), fixture.Open(recoveryPoint: 101).EndOffsetForEpoch(1));
    }

    [Fact]
    public void A_failed_flush_takes_the_directory_offline()
    {
        using var fixture = new LogFixture();
        fixture.AppendOk(new Batch());
        fixture.Memory.Faults = new NthOperationFault(DiskOperationKind.Flush, 1, new DiskFault(DiskFailure.Io));
        var work = fixture.Log.BeginFlush(1)!;
        work.Run();
        fixture.Log.CompleteFlush(work);
        Assert.Equal((true, 0L), (fixture.Directory.IsOffline, fixture.Log.RecoveryPoint));
        Assert.Null(fixture.Log.BeginFlush(1));
    }

    [Fact]
    public void A_flush_that_began_before_a_truncation_does_not_count()
    {
        using var fixture = new LogFixture();
        fixture.AppendOk(new Batch { Count = 2 });
        fixture.AppendOk(new Batch { Count = 2 });
        var work = fixture.Log.BeginFlush(4)!;
        work.Run();
        fixture.Log.TruncateTo(2, LogFixture.Now);
        fixture.AppendOk(new Batch { Count = 2 });
        fixture.Log.CompleteFlush(work);
        Assert.Equal(0, fixture.Log.RecoveryPoint);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_log_whose_closing_fails_keeps_no_file_open(bool failsAtFirstStep)
    {
        using var fixture = new LogFixture();
        fixture.AppendOk(new Batch());
        DiskOperationKind failing = failsAtFirstStep ? DiskOperationKind.Write : DiskOperationKind.Flush;
        fixture.Memory.Faults = new NthOperationFault(failing, 1, new DiskFault(DiskFailure.Io));

        Assert.Throws<DiskException>(() => fixture.Log.Close(clean: true));

        Assert.Equal(0, fixture.Directory.Files.OpenCount);
    }

    [Fact]
    public void Reserved_disk_space_is_freed_when_the_log_is_closed()
    {
        using var fixture = new LogFixture();
        for (int i = 0; i < 10; i++) fixture.AppendOk(new Batch { ValueSize = 20_000 });
        Assert.True(fixture.Memory.UsedBytes > fixture.Log.SizeBytes + 100_000);
        var cuts = new CountingFaults(DiskOperationKind.Truncate);
        fixture.Memory.Faults = cuts;
        fixture.Log.Close(clean: true);
        Assert.Equal(1, cuts.Count);
    }

    [Theory]
    [InlineData(300_000, true, false)]
    [InlineData(300_000, false, true)]
    [InlineData(100_000, true, true)]
    public void Writes_reserve_disk_space_ahead_unless_they_are_large_and_that_is_slow(int bytes, bool isSlow, bool reserves)
    {
        using var fixture = new LogFixture();
        var allocations = new CountingFaults(DiskOperationKind.Allocate);
        (fixture.Memory.Faults, fixture.Memory.IsSlowToAllocate) = (allocations, isSlow);
        for (int i = 0; i < 3; i++) fixture.AppendOk(new Batch { ValueSize = bytes });
        Assert.Equal(reserves, allocations.Count > 0);
    }

    [Fact]
    public void Small_segments_do_not_end_early_if_there_are_too_many()
    {
        using var fixture = new LogFixture(
            new LogSettings { SegmentIndexBytes = 4, SegmentBytes = 3 << 20 }, indexes: new IndexBudget(1 << 20, pinnedBytes: 20_000));
        for (int i = 0; i < 100; i++) fixture.AppendOk(new Batch());
        int few = fixture.Log.SegmentCount;
        Assert.InRange(few, 9, 11);
        for (int i = 0; i < 5; i++) fixture.AppendOk(new Batch { ValueSize = 800_000 });
        Assert.Equal(few + 2, fixture.Log.SegmentCount);
    }

    [Fact]
    public void A_tiny_segment_size_is_exceeded_if_there_are_too_many_segments()
    {
        using var fixture = new LogFixture(new LogSettings { SegmentBytes = 2000 }, indexes: new IndexBudget(1 << 20, pinnedBytes: 20_000));
        for (int i = 0; i < 100; i++) fixture.AppendOk(new Batch { ValueSize = 1_500 });
        Assert.InRange(fixture.Log.SegmentCount, 9, 11);
    }

    [Fact]
    public void Leased_records_of_a_deleted_replica_can_still_be_read()
    {
        using var fixture = new LogFixture();
        fixture.AppendOk(new Batch());
        var region = fixture.Log.Read(0, 1000, true, 1).Region!.Value;
        var deletion = fixture.Log.RenameForDeletion(delayMs: 60_000);
        Assert.Matches("^/data/t-0\\.[0-9a-f]{32}-delete$", deletion.Path);
        Assert.True(deletion.IsDirectory);
        Assert.False(fixture.Disk.DirectoryExists(fixture.Path));
        Assert.Equal(region.Length, region.File.ReadAt(0, new byte[region.Length]));
        region.File.Dispose();
    }

    private static int Length(LogRead read)
    {
        Assert.Equal(ErrorCode.None, read.Error);
        read.Region!.Value.File.Dispose();
        return read.Region!.Value.Length;
    }

    /// <summary>New batches would lie before the old ones, which are still in the file.</summary>
    [Fact]
    public void Nothing_is_appended_after_a_truncation_has_failed()
    {
        using var fixture = new LogFixture();
        for (int i = 0; i < 3; i++) fixture.AppendOk(new Batch());
        fixture.Memory.Faults = new FailingTruncation();

        Assert.Throws<DiskException>(() => fixture.Log.TruncateTo(1, LogFixture.Now));

        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Append(new Batch()).Error);
    }

    private sealed class FailingTruncation : IDiskFaults
    {
        public DiskFault Before(in DiskOperation operation) =>
            operation.Kind == DiskOperationKind.Truncate ? new DiskFault(DiskFailure.Io) : default;
    }
}
