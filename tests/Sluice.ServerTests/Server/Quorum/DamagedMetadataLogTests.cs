using System.Buffers.Binary;
using System.Globalization;
using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Metadata.Snapshots;
using Sluice.Protocol.Records;
using Sluice.Replication.Raft;
using Sluice.Server.Quorum;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Segments;
using Xunit;

namespace Sluice.Tests.Server.Quorum;

/// <summary>
/// A damaged batch in the metadata log never leads to the loss of committed batches behind it. Only an end that was never flushed is
/// removed.
/// </summary>
public sealed class DamagedMetadataLogTests
{
    private const string Log = $"{MetadataFixture.Dir}/__cluster_metadata-0/00000000000000000000.log";

    [Fact]
    public void Damage_before_committed_batches_is_reported_with_file_and_offset()
    {
        (MemoryDisk disk, List<(long Position, long Offset)> batches) = Make(isClean: false);
        for (int i = 0; i < batches.Count - 2; i++)
        {
            (long position, long offset) = batches[i];
            foreach (long at in (long[])[position, position + 9, position + 16, position + 40, position + 63])
            {
                MemoryDisk damaged = disk.CrashImage(CrashPolicies.KeepAll);
                damaged.FlipBit(Log, at, 1);

                var refused = Assert.Throws<MetadataFaultException>(() => new MetadataFixture(damaged, dynamicQuorum: false));

                Assert.Contains(Log, refused.Message, StringComparison.Ordinal);
                Assert.Contains($"offset {offset}", refused.Message, StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    public void After_a_clean_stop_a_single_batch_behind_the_damage_prevents_the_start()
    {
        (MemoryDisk disk, List<(long Position, long Offset)> batches) = Make(isClean: true);
        disk.FlipBit(Log, batches[^2].Position + 63, 1);

        Assert.Throws<MetadataFaultException>(() => new MetadataFixture(disk, dynamicQuorum: false));
    }

    [Fact]
    public void A_missing_segment_before_committed_batches_prevents_the_start()
    {
        (MemoryDisk disk, List<(long Position, long Offset)> batches) = Make(isClean: false);
        byte[] bytes;
        using (IDiskFile file = disk.Open(Log, DiskOpenMode.ReadWrite))
        {
            bytes = new byte[file.Length - batches[^2].Position];
            file.ReadAt(batches[^2].Position, bytes);
            file.Truncate(batches[^4].Position);
        }
        string baseOffset = batches[^2].Offset.ToString("D20", CultureInfo.InvariantCulture);
        string later = Log.Replace("00000000000000000000", baseOffset, StringComparison.Ordinal);
        using (IDiskFile file = disk.Open(later, DiskOpenMode.CreateNew)) file.WriteAt(0, bytes);

        var refused = Assert.Throws<MetadataFaultException>(() => new MetadataFixture(disk, dynamicQuorum: false));

        Assert.Contains($"offset {batches[^4].Offset}", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(1_000)]
    public void After_a_clean_stop_an_incomplete_batch_at_the_end_prevents_the_start(int missingBytes)
    {
        (MemoryDisk disk, _) = Make(isClean: true);
        using (IDiskFile file = disk.Open(Log, DiskOpenMode.ReadWrite)) file.Truncate(file.Length - missingBytes);

        Assert.Throws<MetadataFaultException>(() => new MetadataFixture(disk, dynamicQuorum: false));
    }

    [Fact]
    public void After_a_crash_an_incomplete_last_batch_is_removed()
    {
        (MemoryDisk disk, _) = Make(isClean: false);
        using (IDiskFile file = disk.Open(Log, DiskOpenMode.ReadWrite)) file.Truncate(file.Length - 10);

        using MetadataFixture node = new MetadataFixture(disk, dynamicQuorum: false).Run();

        Assert.Null(node.Failure);
        Assert.NotNull(node.Image.Topics.Find("three"));
    }

    [Fact]
    public void An_empty_log_that_had_changes_prevents_the_start()
    {
        (MemoryDisk disk, _) = Make(isClean: true);
        using (IDiskFile file = disk.Open(Log, DiskOpenMode.ReadWrite)) file.Truncate(0);

        var refused = Assert.Throws<MetadataFaultException>(() => new MetadataFixture(disk, dynamicQuorum: false));
        Assert.Contains("is empty, but it had changes", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_command_in_the_error_message_repairs_the_log()
    {
        (MemoryDisk disk, List<(long Position, long Offset)> batches) = Make(isClean: true);
        long position = batches[^3].Position;
        disk.FlipBit(Log, position + 63, 1);
        string message = Assert.Throws<MetadataFaultException>(() => new MetadataFixture(disk, dynamicQuorum: false)).Message;
        Assert.EndsWith(string.Create(CultureInfo.InvariantCulture, $"truncate -s {position} {Log}"), message, StringComparison.Ordinal);
        using (IDiskFile file = disk.Open(Log, DiskOpenMode.ReadWrite)) file.Truncate(position);
        disk.DeleteFile($"{MetadataFixture.Dir}/{VoterPromisesFile.Name}");

        using MetadataFixture node = new MetadataFixture(disk.CrashImage(CrashPolicies.KeepAll), dynamicQuorum: false).Run();

        Assert.Null(node.Failure);
        Assert.NotNull(node.Image.Topics.Find("one"));
    }

    [Fact]
    public void An_end_that_was_never_flushed_is_removed()
    {
        for (ulong seed = 1; seed <= 40; seed++)
        {
            using MetadataFixture node = new MetadataFixture().RunWithBroker();
            Assert.NotNull(node.CreateTopic("answered").Response);
            node.Scheduler.RunFor(600);
            for (int i = 0; i < 4; i++) node.CreateTopic($"under-way-{i}", run: false);
            node.Scheduler.Step();

            node.Crash(CrashPolicies.Journaled(new Prng(seed)));
            node.Run();

            Assert.Null(node.Failure);
            Assert.NotNull(node.Image.Topics.Find("answered"));
        }
    }

    /// <summary>
    /// A controller was killed while it removed records that only it had. Its log ends with an epoch that has no records any more, and it
    /// must accept those of an older epoch.
    /// </summary>
    [Fact]
    public void An_epoch_whose_records_were_removed_does_not_prevent_later_appends()
    {
        MetadataFixture node = new MetadataFixture().RunWithBroker();
        long end = node.Driver.Node.Log.EndOffset;
        node.Close();
        var epochs = new LeaderEpochCheckpointFile(node.Disk, $"{DiskPaths.ParentOf(Log)}/{LeaderEpochCheckpointFile.Name}");
        epochs.Write([.. epochs.Read(), new EpochEntry(99, end)]);

        var later = new MetadataFixture(node.Disk, dynamicQuorum: false);
        later.Run();

        Assert.Null(later.Failure);
        Assert.True(later.Driver.Node.Log.EndOffset > end);
    }

    [Fact]
    public void A_batch_whose_offset_has_fallen_is_not_served_although_it_still_covers_the_wanted_one()
    {
        (MemoryDisk disk, List<(long Position, long Offset)> batches) = Make(isClean: false);
        using var node = new MetadataFixture(disk, dynamicQuorum: false);
        using MetadataLog log = node.OpenLog();
        (long position, long offset) = batches.Zip(batches.Skip(1)).Last(static two => two.Second.Offset > two.First.Offset + 1).First;
        Assert.NotEmpty(log.ReadBatches(offset + 1, log.EndOffset, 1000));

        using (IDiskFile file = disk.Open(Log, DiskOpenMode.ReadWrite)) file.WriteAt(position + 7, [(byte)(offset - 1)]);

        Assert.Empty(log.ReadBatches(offset, log.EndOffset, 1000));
        Assert.Throws<MetadataFaultException>(() => log.FindBatchStart(offset));
    }

    [Fact]
    public void A_start_finishes_to_replace_the_log_by_a_snapshot_of_the_leader()
    {
        MetadataFixture node = new MetadataFixture().RunWithBroker();
        var id = new OffsetAndEpoch(node.Driver.Node.Log.EndOffset + 5, node.Driver.Node.Epoch);
        var content = new SnapshotContent(0, null, [.. ImageWriter.Write(node.Image)]);
        node.Close();
        string folder = DiskPaths.ParentOf(Log)!;
        SnapshotFile.Write(node.Disk, folder, new StoredSnapshot(id, content), 0);
        node.Disk.Open(SegmentFiles.Path(folder, id.Offset, SegmentFiles.Log), DiskOpenMode.OpenOrCreate).Dispose();

        using var later = new MetadataFixture(node.Disk, dynamicQuorum: false);

        Assert.Equal(id.Offset, later.Driver.Node.Log.StartOffset);
    }

    [Theory]
    [InlineData(999, 1)]
    [InlineData(long.MaxValue, 1)]
    [InlineData(999, int.MaxValue)]
    public void A_file_that_only_has_the_name_of_a_later_snapshot_does_not_replace_the_log(long offset, int epoch)
    {
        (MemoryDisk disk, _) = Make(isClean: true);
        string path = $"{DiskPaths.ParentOf(Log)}/{SnapshotName.Of(new OffsetAndEpoch(offset, epoch))}";
        disk.Open(path, DiskOpenMode.CreateNew).Dispose();

        var refused = Assert.Throws<MetadataFaultException>(() => new MetadataFixture(disk, dynamicQuorum: false));
        Assert.Contains(path, refused.Message, StringComparison.Ordinal);

        disk.DeleteFile(path);
        using MetadataFixture node = new MetadataFixture(disk.CrashImage(CrashPolicies.KeepAll), dynamicQuorum: false).Run();
        Assert.NotNull(node.Image.Topics.Find("three"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Corruption_that_a_snapshot_covers_does_not_prevent_a_later_start(bool isInLastBatch)
    {
        (MemoryDisk disk, List<(long Position, long Offset)> batches) = Make(isClean: true);
        using MetadataFixture first = new MetadataFixture(disk, dynamicQuorum: false).Run();
        var content = new SnapshotContent(0, null, [.. ImageWriter.Write(first.Image)]);
        SnapshotFile.Write(disk, DiskPaths.ParentOf(Log)!, new StoredSnapshot(first.Driver.Node.Log.FlushedEnd, content), 0);
        first.Restart();
        MemoryDisk corrupt = disk.CrashImage(CrashPolicies.KeepAll);
        corrupt.FlipBit(Log, isInLastBatch ? corrupt.Find(Log)!.Value.Length - 1 : batches[1].Position + 63, 1);
        using MetadataFixture second = new MetadataFixture(corrupt, dynamicQuorum: false).Run();
        long grownEnd = second.Driver.Node.Log.FlushedOffset;

        second.Restart();

        Assert.InRange(second.Driver.Node.Log.EndOffset, grownEnd, long.MaxValue);
        Assert.NotNull(second.Run().Image.Topics.Find("three"));
        Assert.Single(second.Log.Lines, static line => line.Contains("was corrupt, so it was replaced", StringComparison.Ordinal));
    }

    [Fact]
    public void An_interrupted_installation_of_a_snapshot_is_finished_without_a_warning_about_corruption()
    {
        using MetadataFixture first = new MetadataFixture().RunWithBroker();
        OffsetAndEpoch end = first.Driver.Node.Log.FlushedEnd;
        OffsetAndEpoch snapshot = end with { Offset = end.Offset + 10 };
        var content = new SnapshotContent(0, null, [.. ImageWriter.Write(first.Image)]);
        MemoryDisk disk = first.Disk.CrashImage(CrashPolicies.KeepAll);
        SnapshotFile.Write(disk, DiskPaths.ParentOf(Log)!, new StoredSnapshot(snapshot, content), 0);
        disk.Open($"{DiskPaths.ParentOf(Log)}/{snapshot.Offset:D20}.log", DiskOpenMode.CreateNew).Dispose();

        using MetadataFixture second = new MetadataFixture(disk, dynamicQuorum: false).Run();

        Assert.False(disk.FileExists(Log));
        Assert.DoesNotContain(second.Log.Lines, static line => line.Contains("corrupt", StringComparison.Ordinal));
    }

    [Fact]
    public void Changes_after_the_snapshot_survive_corruption_that_hides_them_from_the_check()
    {
        using MetadataFixture first = new MetadataFixture().RunWithBroker();
        for (int i = 0; i < 100; i++) first.CreateTopic($"covered-{i}");
        var content = new SnapshotContent(0, null, [.. ImageWriter.Write(first.Image)]);
        SnapshotFile.Write(first.Disk, DiskPaths.ParentOf(Log)!, new StoredSnapshot(first.Driver.Node.Log.FlushedEnd, content), 0);
        first.Restart();
        first.Run().CreateTopic("later");
        MemoryDisk corrupt = first.Disk.CrashImage(CrashPolicies.KeepAll);
        ExhaustSearchForIntactBatches(corrupt);

        using MetadataFixture second = new MetadataFixture(corrupt, dynamicQuorum: false).Run();

        Assert.NotNull(second.Image.Topics.Find("later"));
    }

    /// <summary>Overwrites the start of the log with headers that each claim the rest of the file, and have a wrong checksum.</summary>
    private static void ExhaustSearchForIntactBatches(MemoryDisk disk)
    {
        using IDiskFile file = disk.Open(Log, DiskOpenMode.ReadWrite);
        byte[] header = new byte[RecordBatchHeader.Size];
        file.ReadAt(0, header);
        for (int position = 0; position < 32 * header.Length; position += header.Length)
        {
            BinaryPrimitives.WriteInt32BigEndian(header.AsSpan(sizeof(long)), (int)file.Length - position - sizeof(long) - sizeof(int));
            file.WriteAt(position, header);
        }
    }

    private static (MemoryDisk Disk, List<(long Position, long Offset)> Batches) Make(bool isClean)
    {
        MetadataFixture node = new MetadataFixture().RunWithBroker();
        foreach (string name in (string[])["one", "two", "three"])
        {
            node.CreateTopic(name);
            node.Scheduler.RunFor(1_100);
        }
        if (isClean)
        {
            node.Restart();
            node.Close();
        }
        node.Disk.SyncAll();
        MemoryDisk disk = node.Disk.CrashImage(CrashPolicies.KeepAll);
        using IDiskFile file = disk.Open(Log, DiskOpenMode.Read);
        byte[] bytes = new byte[file.Length];
        file.ReadAt(0, bytes);
        List<(long Position, long Offset)> batches = [];
        for (int at = 0; RecordBatchView.TryRead(bytes.AsSpan(at), out RecordBatchView batch); at += batch.Header.TotalSize)
            batches.Add((at, batch.Header.BaseOffset));
        return (disk, batches);
    }
}
