using System.Buffers.Binary;
using Sluice.Base;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Recovery;
using Sluice.Storage.Segments;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Journal;

/// <summary>What a start does with a journal that is outdated or corrupt, or whose folders or space are gone.</summary>
public sealed class JournalReplayTests : JournaledLog
{
    /// <summary>A second copy without <c>--delete</c> leaves the journal of the first, and no revocation.</summary>
    [Theory]
    [InlineData("written again", "axy")]
    [InlineData("written again with larger batches", "")]
    [InlineData("compacted", "ad")]
    public void A_stale_journal_changes_no_log_that_has_moved_on(string change, string values)
    {
        (string path, byte[] stale) = (JournalPath, Fixture.ReadFile(JournalPath));
        if (change == "compacted") Log.Roll(Now);
        else Log.TruncateTo(values.Length == 0 ? 0 : 1, Now);
        foreach (char value in values.Skip(1)) FlushAlone(Fixture, value);
        if (values.Length == 0) Fixture.AppendOk(new Batch { ValueSize = 1_000 });
        if (change == "compacted") Fixture.WriteFile(SegmentPath, Fixture.ReadFile(SegmentPath)[..BatchBytes]);
        JournalName.Delete(Disk, Fixture.Root, JournalName.List(Disk, Fixture.Root));
        Fixture.WriteFile(path, stale);
        using var started = new LogFixture(disk: Disk.CrashImage(CrashPolicies.KeepAll));
        var replay = new JournalReplay(started.Directory);

        replay.Run();

        Assert.Equal(Fixture.ReadFile(SegmentPath), started.ReadFile(SegmentPath));
        Assert.Equal((0, 0, 0), (replay.ReplayedBytes, replay.RecoveryPoints.Count, Journals(started.Memory).Length));
    }

    [Fact]
    public void A_stale_marker_of_a_clean_shutdown_does_not_void_the_journal()
    {
        MemoryDisk disk = CutPower();
        new CleanShutdownFile(disk, Fixture.Root).Write(1);

        Assert.Equal(("abc", false), (Start(disk), new CleanShutdownFile(disk, Fixture.Root).Exists));
    }

    [Fact]
    public void A_truncation_into_a_rolled_segment_revokes_its_entries()
    {
        Log.Roll(Now);
        FlushAlone(Fixture, 'd');

        Log.TruncateTo(1, Now);

        Assert.Equal("a", Start(CutPower()));
    }

    [Fact]
    public void An_append_that_rolls_flushes_only_the_records_and_a_start_does_not_trust_the_old_indexes()
    {
        InventoryId.Establish(Fixture.Directory);
        Log.Settings = new LogSettings { VerifyTransactions = false, FlushBeforeAck = true, SegmentBytes = 3 * BatchBytes };
        List<string> flushed = [];
        Disk.Faults = new Watcher(
            one => flushed.AddRange(one.Kind is DiskOperationKind.Flush or DiskOperationKind.SyncDirectory ? [one.Path] : []));

        Append(Fixture, 'd');

        Assert.Equal([SegmentPath], flushed);
        using var started = new LogFixture(LogFixture.Flushing, Disk.CrashImage(CrashPolicies.ZeroContents));
        InventoryId.Establish(started.Directory);
        started.Recover(recoveryPoint: 3);
        Assert.Equal(Fixture.File(0, SegmentFiles.TimeIndex), started.File(0, SegmentFiles.TimeIndex));
    }

    [Fact]
    public void A_new_folder_whose_first_entry_is_lost_gets_the_others_and_its_topic_id()
    {
        BeginNewFolder();
        Share("x");
        Share("y");
        MemoryDisk disk = CutPower();
        using (IDiskFile file = disk.Open(JournalPath, DiskOpenMode.ReadWrite))
            file.WriteAt(2 * JournalFile.SectorBytes, Enumerable.Repeat((byte)7, JournalFile.SectorBytes).ToArray());
        using var started = new LogFixture(disk: disk);

        new JournalReplay(started.Directory).Run();

        Assert.Equal(LogFixture.TopicId, new PartitionMetadataFile(disk, Log.State.TopicIdPath).Read());
        Assert.Equal(Fixture.ReadFile(SegmentPath)[BatchBytes..], started.ReadFile(SegmentPath)[BatchBytes..]);
    }

    [Theory]
    [InlineData(0x5555_5555_5555_5555, 1)]
    [InlineData(1, 3)]
    public void A_folder_of_another_topic_gets_no_entries_but_one_with_a_corrupt_topic_id_does(ulong wrongBits, int batches)
    {
        using var started = new LogFixture(disk: CutPower());
        new PartitionMetadataFile(started.Disk, Log.State.TopicIdPath).WriteUnsynced(LogFixture.TopicId with { Low = 8 ^ wrongBits });

        new JournalReplay(started.Directory).Run();

        Assert.Equal(batches * BatchBytes, started.ReadFile(SegmentPath).Length);
    }

    [Fact]
    public void No_entry_counts_after_a_broker_that_knows_no_journal_has_written_to_the_log()
    {
        MemoryDisk disk = CutPower();
        using (var other = new LogFixture(disk: disk))
        {
            other.Recover();
            FlushAlone(other, 'x');
        }

        Assert.Equal("ax", Start(disk.CrashImage(CrashPolicies.LoseUnsynced)));
    }

    [Fact]
    public void Garbage_that_a_power_cut_has_left_in_the_segment_is_overwritten()
    {
        MemoryDisk disk = CutPower();
        using (IDiskFile segment = disk.Open(SegmentPath, DiskOpenMode.ReadWrite))
            segment.WriteAt(BatchBytes, Enumerable.Repeat((byte)2, 2 * BatchBytes).ToArray());

        Assert.Equal("abc", Start(disk));
    }

    [Theory]
    [InlineData("missing", false)]
    [InlineData("mount point", false)]
    [InlineData("denied", false)]
    [InlineData("missing", true)]
    public void Entries_wait_for_a_folder_that_is_out_of_reach(string reason, bool isFirstFormat)
    {
        MemoryDisk disk = isFirstFormat ? CutPowerOfFirstFormat() : CutPower();
        if (reason != "denied") disk.Rename(Fixture.Path, "/volume");
        if (reason == "mount point") disk.CreateDirectory(Fixture.Path);
        for (int start = 0; start < 2; start++)
        {
            using var started = new LogFixture(disk: disk);
            started.Directory.HighWatermarks.Write([new(LogFixture.Name, 1)]);
            if (reason == "denied") disk.Faults = new NthOperationFault(DiskOperationKind.List, 1, new(DiskFailure.Denied), started.Path);
            var replay = new JournalReplay(started.Directory);
            replay.Run();
            Assert.Equal([Fixture.Path], replay.AwaitedFolders);
            Assert.Single(Journals(disk));
        }

        if (reason == "mount point") disk.DeleteDirectory(Fixture.Path);
        if (reason != "denied") disk.Rename("/volume", Fixture.Path);
        disk.SyncAll();
        Assert.Equal("abc", Start(disk));
    }

    [Fact]
    public void Entries_that_have_waited_outlast_a_clean_shutdown_and_then_call_for_a_recovery()
    {
        MemoryDisk disk = CutPower();
        disk.Rename(Fixture.Path, "/volume");
        using (var started = new LogFixture(disk: disk))
        {
            started.Directory.HighWatermarks.Write([new(LogFixture.Name, 1)]);
            new JournalReplay(started.Directory).Run();
            FlushJournal journal = started.Directory.StartJournal();
            journal.Close();
            journal.DeleteFiles();
            started.Directory.CleanShutdown.Write(1);
        }
        disk.Rename("/volume", Fixture.Path);

        Assert.Equal(("abc", false), (Start(disk), new CleanShutdownFile(disk, Fixture.Root).Exists));
    }

    [Fact]
    public void Entries_do_not_wait_for_a_replica_that_the_checkpoints_have_forgotten()
    {
        MemoryDisk disk = CutPower();
        disk.DeleteDirectory(Fixture.Path);

        Assert.Equal("", Start(disk));
    }

    [Fact]
    public void One_wrong_bit_in_a_header_loses_nothing()
    {
        for (int position = 0; position < HeaderBytes; position++)
        {
            MemoryDisk disk = CutPower();
            disk.FlipBit(JournalPath, position, bit: position % 8);

            Assert.Equal("abc", Start(disk));
        }
    }

    [Fact]
    public void One_wrong_bit_in_the_last_entry_loses_nothing_although_nothing_shows_that_it_was_flushed()
    {
        for (int position = 0; position < BatchBytes; position++)
        {
            MemoryDisk disk = CutPower();
            disk.FlipBit(JournalPath, JournalFile.SectorBytes + HeaderBytes + position, bit: position % 8);

            Assert.Equal("abc", Start(disk));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void One_wrong_bit_among_the_batches_of_an_entry_loses_one_batch_which_counts_as_corrupt(int batch)
    {
        Share("def");
        Share("g");
        (MemoryDisk cut, MemoryDisk killed) = (CutPower(), Disk.CrashImage(CrashPolicies.KeepAll));
        int value = (2 * JournalFile.SectorBytes) + HeaderBytes + ((batch + 1) * BatchBytes) - 2;
        cut.FlipBit(JournalPath, value, bit: 0);
        killed.FlipBit(JournalPath, value, bit: 0);

        using LogFixture started = Open(cut, out JournalReplay replay);

        Assert.Equal([JournalPath], replay.CorruptFiles);
        Assert.Equal([new RecoveryLoss(RecoveryLossKind.DamagedAndKept, 3 + batch, 4 + batch, BatchBytes)], started.Log.RecoveryLosses);
        Assert.Equal((7, true), (started.Log.LogEndOffset, started.Log.NeedsRepair));
        Assert.Equal((3 - batch) * BatchBytes, started.ReadFrom(4 + batch).Length);
        Assert.Equal("abcdefg", Start(killed));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_sector_that_is_lost_costs_only_its_entries(int round)
    {
        Share("d");
        MemoryDisk disk = CutPower();
        using (IDiskFile file = disk.Open(JournalPath, DiskOpenMode.ReadWrite))
            file.WriteAt(round * JournalFile.SectorBytes, Enumerable.Repeat((byte)7, JournalFile.SectorBytes).ToArray());

        using LogFixture started = Open(disk, out JournalReplay replay);

        Assert.Equal([JournalPath], replay.CorruptFiles);
        Assert.Equal([(1L + round, 2L + round)], started.Log.RecoveryLosses.Select(static loss => (loss.FirstOffset, loss.EndOffset)));
        Assert.Equal(4, started.Log.LogEndOffset);
    }

    [Fact]
    public void A_torn_last_entry_is_ignored_without_a_warning()
    {
        for (int kept = 0; kept < HeaderBytes + BatchBytes; kept += 7)
        {
            MemoryDisk disk = CutPower();
            using (IDiskFile file = disk.Open(JournalPath, DiskOpenMode.ReadWrite)) file.Truncate(JournalFile.SectorBytes + kept);

            Assert.Equal("ab", Start(disk, out JournalReplay replay));
            Assert.Empty(replay.CorruptFiles);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_offset_that_was_committed_is_never_used_again(bool isJournalGone)
    {
        MemoryDisk disk = CutPower();
        new OffsetCheckpointFile(disk, $"{Fixture.Root}/{OffsetCheckpointFile.HighWatermarkName}").Write([new(LogFixture.Name, 3)]);
        if (isJournalGone) disk.DeleteFile(JournalPath);
        else disk.FlipBit(JournalPath, JournalFile.SectorBytes + HeaderBytes + BatchBytes - 2, bit: 0);

        using LogFixture started = Open(disk, out _, highWatermark: 3);

        Assert.Equal((3, true), (started.Log.LogEndOffset, started.Log.NeedsRepair));
    }

    [Fact]
    public void The_checkpoint_of_high_watermarks_claims_no_more_than_is_flushed()
    {
        Append(Fixture, 'd');
        Log.UpdateHighWatermark(4);

        Assert.Equal(3, Log.HighWatermarkToNote);
    }

    [Fact]
    public void The_checkpoint_learns_how_far_the_logs_are_flushed_before_the_journal_is_deleted()
    {
        using var started = new LogFixture(disk: CutPower());
        started.Directory.RecoveryPoints.Write([new(new("other", 0), 5)]);

        new JournalReplay(started.Directory).Run();

        Assert.Equal([5L, 3L], started.Directory.RecoveryPoints.Read().Values);
    }

    [Fact]
    public void A_replay_finds_room_on_a_disk_that_another_program_has_filled()
    {
        for (int i = 0; i < 100; i++) Share("defghijklm");
        MemoryDisk disk = CutPower();
        disk.CapacityBytes = disk.UsedBytes;
        using var started = new LogFixture(disk: disk);

        new JournalReplay(started.Directory).Run();

        Assert.Equal(Fixture.ReadFile(SegmentPath), started.ReadFile(SegmentPath));
    }

    [Fact]
    public void A_replay_passes_over_a_segment_that_is_missing_or_ends_before_the_entries()
    {
        (MemoryDisk missing, MemoryDisk shortened) = (CutPower(), CutPower());
        missing.DeleteFile(SegmentPath);
        using (IDiskFile segment = shortened.Open(SegmentPath, DiskOpenMode.ReadWrite)) segment.Truncate(0);

        Assert.All(
            [missing, shortened], static disk => Assert.Equal(("", 0), (Start(disk, out JournalReplay replay), replay.ReplayedBytes)));
    }

    [Fact]
    public void A_journal_of_the_first_format_is_replayed_while_its_ticket_exists()
    {
        (MemoryDisk valid, MemoryDisk revoked) = (CutPowerOfFirstFormat(), CutPowerOfFirstFormat());
        revoked.DeleteFile($"{Fixture.Path}/sluice-journal-000000000000002a.deleted");

        Assert.Equal(("abc", 3), (Start(valid, out JournalReplay replay), replay.RecoveryPoints[LogFixture.Name]));
        Assert.Equal("a", Start(revoked));
    }

    /// <summary>Each entry has one batch: b and c.</summary>
    [Theory]
    [InlineData("b with a wrong epoch", true)]
    [InlineData("c with a wrong epoch", true)]
    [InlineData("b with a wrong value", true)]
    [InlineData("a batch from before b to its end", false)]
    [InlineData("a batch from b to beyond its end", false)]
    public void Only_an_intact_batch_that_is_not_that_of_an_entry_stops_the_replay(string found, bool isReplayed)
    {
        byte[] whole = Fixture.ReadFile(SegmentPath), segment = [.. whole];
        bool isBeyond = found.Contains("beyond", StringComparison.Ordinal);
        int start = found[0] == 'c' ? 2 * BatchBytes : BatchBytes;
        if (found.EndsWith("epoch", StringComparison.Ordinal)) segment[start + 15] ^= 1;
        else if (isReplayed) segment[start + BatchBytes - 2] ^= 1;
        else segment = [.. whole[..(isBeyond ? BatchBytes : 0)], .. new Batch { ValueSize = 10 + BatchBytes - 2 }.Bytes()];
        using var started = new LogFixture(disk: CutPower());
        started.WriteFile(SegmentPath, segment);

        new JournalReplay(started.Directory).Run();

        Assert.Equal(isReplayed ? whole : segment, started.ReadFile(SegmentPath));
    }

    [Fact]
    public void A_corrupt_entry_takes_only_the_intact_batches_from_the_segment()
    {
        Share("def");
        Share("g");
        using var started = new LogFixture(disk: Disk.CrashImage(CrashPolicies.KeepAll));
        started.Memory.FlipBit(JournalPath, (2 * JournalFile.SectorBytes) + HeaderBytes + BatchBytes - 2, bit: 0);
        started.Memory.FlipBit(SegmentPath, (5 * BatchBytes) - 2, bit: 0);

        new JournalReplay(started.Directory).Run();

        Assert.Equal(Fixture.ReadFile(SegmentPath), started.ReadFile(SegmentPath));
    }

    [Fact]
    public void An_entry_that_only_the_high_watermark_shows_to_be_flushed_is_corrupt_and_not_torn()
    {
        using var started = new LogFixture(disk: CutPower());
        started.Directory.HighWatermarks.Write([new(LogFixture.Name, 3)]);
        for (int bit = 0; bit < 2; bit++) started.Memory.FlipBit(JournalPath, JournalFile.SectorBytes + HeaderBytes + BatchBytes - 2, bit);
        var replay = new JournalReplay(started.Directory);

        replay.Run();

        Assert.Equal([JournalPath], replay.CorruptFiles);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(3L)]
    public void The_checkpoint_of_recovery_points_is_neither_begun_nor_written_in_vain(long? checkpointed)
    {
        using var started = new LogFixture(disk: CutPower());
        if (checkpointed is { } offset) started.Directory.RecoveryPoints.Write([new(LogFixture.Name, offset)]);

        List<DiskOperation> done = Watch(started.Memory, new JournalReplay(started.Directory).Run);

        Assert.DoesNotContain(done, static one => one.Kind == DiskOperationKind.Rename);
    }

    [Fact]
    public void A_journal_whose_entries_are_all_revoked_is_only_deleted()
    {
        Log.TruncateTo(1, Now);
        using var started = new LogFixture(disk: CutPower());
        started.Directory.CleanShutdown.Write(1);

        List<DiskOperation> done = Watch(started.Memory, new JournalReplay(started.Directory).Run);

        Assert.True(started.Directory.CleanShutdown.Exists);
        Assert.Single(done, static one => one.Kind == DiskOperationKind.SyncDirectory);
    }

    [Theory]
    [InlineData("denied")]
    [InlineData("no topic id")]
    public void A_journal_of_the_first_format_stays_while_a_replica_is_out_of_reach(string reason)
    {
        using var started = new LogFixture(disk: CutPowerOfFirstFormat());
        started.Directory.HighWatermarks.Write([new(LogFixture.Name, 1)]);
        if (reason != "denied") started.Disk.DeleteFile(Log.State.TopicIdPath);
        var denial = new NthOperationFault(DiskOperationKind.List, 1, new(DiskFailure.Denied), started.Path, andAllLater: true);
        if (reason == "denied") started.Memory.Faults = denial;
        var replay = new JournalReplay(started.Directory);

        replay.Run();

        Assert.Equal((Fixture.Path, 1), (Assert.Single(replay.AwaitedFolders), Journals(started.Memory).Length));
    }

    [Theory]
    [InlineData(true, false, true, 3)]
    [InlineData(false, false, true, 1)]
    [InlineData(true, true, true, 1)]
    [InlineData(true, false, false, 1)]
    public void The_high_watermark_proves_a_flush_only_for_an_only_replica_that_has_flushed(bool flushes, bool isNew, bool isOnly, long end)
    {
        using var started = new LogFixture(LogFixture.Flushing with { FlushBeforeAck = flushes }, CutPower());
        InventoryId.Establish(started.Directory);
        started.Directory.IsFlushingNew = isNew;

        Assert.Equal(end, started.Open(clean: false, recoveryPoint: 1, highWatermark: 3, isOnlyReplica: isOnly).LogEndOffset);
    }

    /// <summary>Returns the disk as release 0.6.0 would have left it.</summary>
    private MemoryDisk CutPowerOfFirstFormat()
    {
        const int headerSize = 32;
        MemoryDisk disk = CutPower();
        disk.DeleteFile(JournalPath);
        disk.Open($"{Fixture.Path}/sluice-journal-000000000000002a.deleted", DiskOpenMode.CreateNew).Dispose();
        using IDiskFile file = disk.Open($"{Fixture.Root}/.sluice_journal_000000000000", DiskOpenMode.CreateNew);
        for (int position = BatchBytes; position < 3 * BatchBytes; position += BatchBytes)
        {
            byte[] entry = [.. new byte[headerSize], .. Fixture.ReadFile(SegmentPath).AsSpan(position, BatchBytes)];
            BinaryPrimitives.WriteInt32BigEndian(entry.AsSpan(4), BatchBytes);
            BinaryPrimitives.WriteUInt64BigEndian(entry.AsSpan(8), 42);
            BinaryPrimitives.WriteInt32BigEndian(entry.AsSpan(24), position);
            BinaryPrimitives.WriteUInt32BigEndian(entry, Crc32C.Compute(entry.AsSpan(4)));
            file.WriteAt(file.Length, entry);
        }

        return disk;
    }
}
