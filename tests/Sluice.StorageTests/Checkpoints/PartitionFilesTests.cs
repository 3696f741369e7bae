using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Disks;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Checkpoints;

public sealed class PartitionFilesTests
{
    private readonly MemoryDisk _disk = new();

    public PartitionFilesTests() => _disk.CreateDirectory("/d");

    [Fact]
    public void Leader_epochs_are_written_as_kafka_does_and_read_back()
    {
        var file = new LeaderEpochCheckpointFile(_disk, "/d/leader-epoch-checkpoint");
        Assert.Empty(file.Read());
        file.Write([new EpochEntry(0, 0), new EpochEntry(2, 8)]);
        Assert.Equal("0\n2\n0 0\n2 8\n", Files.Get(_disk, file.Path));
        Assert.Equal([new EpochEntry(0, 0), new EpochEntry(2, 8)], file.Read());
        file.Write([]);
        Assert.Equal("0\n0\n", Files.Get(_disk, file.Path));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Staged_leader_epochs_leave_nothing_of_the_old_file_or_of_a_filled_page(bool fillsPage)
    {
        var file = new LeaderEpochCheckpointFile(_disk, "/d/leader-epoch-checkpoint");
        foreach (int count in (int[])[1, 3, 2, 900, 800, 1])
        {
            EpochEntry[] entries = [.. Enumerable.Range(0, count).Select(static i => new EpochEntry(i, i))];
            file.Write(entries);

            file.WriteStaged(entries, fillsPage);

            Assert.Equal(Files.Get(_disk, file.Path), Files.Get(_disk, file.StagedPath));
        }
    }

    [Theory]
    [InlineData("0\n1\n1\n")]
    [InlineData("0\n1\n-1 0\n")]
    [InlineData("0\n1\n0 -1\n")]
    [InlineData("0\n1\na b\n")]
    [InlineData("0\n1\n9999999999 0\n")]
    public void Malformed_leader_epochs_are_refused(string content)
    {
        Files.Put(_disk, "/d/e", content);
        Assert.Throws<CheckpointFormatException>(() => new LeaderEpochCheckpointFile(_disk, "/d/e").Read());
    }

    [Fact]
    public void Partition_metadata_is_two_lines_without_a_last_line_end()
    {
        var file = new PartitionMetadataFile(_disk, "/d/partition.metadata");
        Assert.Null(file.Read());
        file.WriteUnsynced(Uuid.MetadataTopic);
        Assert.Equal("version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAQ", Files.Get(_disk, file.Path));
        Assert.Equal(Uuid.MetadataTopic, file.Read());
    }

    [Theory]
    [InlineData("")]
    [InlineData("version: 0\n")]
    [InlineData("version: 1\ntopic_id: AAAAAAAAAAAAAAAAAAAAAQ")]
    [InlineData("version: x\ntopic_id: AAAAAAAAAAAAAAAAAAAAAQ")]
    [InlineData("version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAAAA")]
    [InlineData("version: 0\ntopic_id: short")]
    [InlineData("version:0\ntopic_id:AAAAAAAAAAAAAAAAAAAAAQ")]
    public void Malformed_partition_metadata_is_refused(string content)
    {
        Files.Put(_disk, "/d/p", content);
        Assert.Throws<CheckpointFormatException>(() => new PartitionMetadataFile(_disk, "/d/p").Read());
    }

    [Fact]
    public void Huge_partition_metadata_is_refused_before_it_is_parsed()
    {
        Files.Put(_disk, "/d/p", new string('\n', 2 << 20));
        var refused = Assert.Throws<CheckpointFormatException>(() => new PartitionMetadataFile(_disk, "/d/p").Read());
        Assert.Contains("more than any such file", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_lines_of_a_huge_foreign_checkpoint_are_never_split()
    {
        Files.Put(_disk, "/d/c", "0\n1000000\n" + string.Concat(Enumerable.Repeat("a\n", 1_000_000)));
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Throws<CheckpointFormatException>(() => new OffsetCheckpointFile(_disk, "/d/c").Read());
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 10_000_000);
    }

    [Fact]
    public void The_marker_of_a_clean_stop_contains_the_broker_epoch()
    {
        var marker = new CleanShutdownFile(_disk, "/d");
        Assert.False(marker.Exists);
        Assert.Equal(-1, marker.ReadBrokerEpoch());
        marker.Write(42);
        Assert.True(marker.Exists);
        Assert.Equal("{\"version\":0,\"brokerEpoch\":42}", Files.Get(_disk, "/d/.kafka_cleanshutdown"));
        Assert.Equal(42, marker.ReadBrokerEpoch());
        _disk.SyncAll();
        marker.Delete();
        _disk.Crash(CrashPolicies.LoseUnsynced);
        Assert.False(marker.Exists);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("[[[[[[[[")]
    [InlineData("{\"\\ud800rokerEpoch\":1}")]
    [InlineData("{\"brokerEpoch\":\"x\"}")]
    [InlineData("{\"brokerEpoch\":1e99}")]
    public void A_marker_without_an_epoch_still_counts_as_clean(string content)
    {
        Files.Put(_disk, "/d/.kafka_cleanshutdown", content);
        var marker = new CleanShutdownFile(_disk, "/d");
        Assert.True(marker.Exists);
        Assert.Equal(-1, marker.ReadBrokerEpoch());
    }

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(1, 0, true)]
    [InlineData(0x3FF, 0x3FF, true)]
    [InlineData(0x3FF, 0x7FF, false)]
    public void A_topic_id_with_up_to_twenty_wrong_bits_is_no_other_topic(ulong high, ulong low, bool isMisspelt) =>
        Assert.Equal(isMisspelt, TopicIdRepair.IsMisspelt(new Uuid(high, low), Uuid.Zero));

    [Theory]
    [InlineData(true, false, 0, true)]
    [InlineData(false, false, 0, false)]
    [InlineData(true, true, 0, false)]
    [InlineData(true, false, 1, false)]
    public void A_topic_id_whose_flush_may_have_failed_is_written_again(bool flushes, bool isClean, long recoveryPoint, bool isWritten)
    {
        using var fixture = new LogFixture();
        fixture.AppendOk(new Batch());
        string path = fixture.Log.State.TopicIdPath;
        byte[] before = fixture.ReadFile(path);
        fixture.Log.Close(isClean);
        var writes = new NthOperationFault(DiskOperationKind.Write, 0, default, path);
        fixture.Memory.Faults = writes;
        var opening = new LogOpenState(LogFixture.TopicId, isClean, recoveryPoint, 0, 0) { FlushesRecovered = flushes };

        PartitionLog.Open(fixture.Directory, LogFixture.Name, fixture.Settings, opening, LogFixture.Now).Dispose();

        Assert.Equal(isWritten, writes.Seen > 0);
        Assert.Equal(before, fixture.ReadFile(path));
    }

    [Fact]
    public void Only_a_secret_is_closed_to_others_and_before_it_is_written()
    {
        List<(string Name, long Length)> closed = [];
        IDisk disk = _disk.Replacing(nameof(IDisk.DenyOthers), arguments =>
        {
            DiskEntry file = _disk.Find((string)arguments[0]!)!.Value;
            closed.Add((file.Name, file.Length));
            return null;
        });

        AtomicFile.Write(disk, "/d/plain", [1]);
        AtomicFile.WriteSecret(disk, "/d/secret", [1]);

        Assert.Equal([("secret.tmp", 0)], closed);
    }

    [Fact]
    public void A_topic_id_whose_flush_has_failed_is_durable_after_it_was_written_again()
    {
        var file = new PartitionMetadataFile(_disk, "/d/partition.metadata");
        file.WriteUnsynced(LogFixture.TopicId);
        _disk.Faults = new NthOperationFault(DiskOperationKind.Flush, 1, new(DiskFailure.Io));
        Assert.Throws<DiskException>(file.FlushAgain);

        file.WriteAgain();
        using (IDiskFile opened = _disk.Open(file.Path, DiskOpenMode.ReadWrite)) opened.Flush();
        _disk.SyncDirectory("/");
        _disk.SyncDirectory("/d");
        _disk.Crash(CrashPolicies.LoseUnsynced);

        Assert.Equal(LogFixture.TopicId, file.Read());
    }
}
