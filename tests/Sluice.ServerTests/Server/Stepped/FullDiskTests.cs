using Sluice.Protocol.Records;
using Sluice.Storage.Disks;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Space that is only reserved must never make a disk full.</summary>
public sealed class FullDiskTests
{
    private const int CapacityBytes = 64 << 20;

    private readonly SteppedNode _node = new();
    private readonly SteppedClient _client;

    public FullDiskTests()
    {
        _node.Disk.CapacityBytes = CapacityBytes;
        _node.Start();
        _client = _node.Connect();
    }

    [Fact]
    public void Preallocated_topics_with_few_records_take_little_space()
    {
        long before = _node.Disk.UsedBytes;
        _client.CreateTopic("t", 10, ("preallocate", "true"), ("segment.bytes", $"{32 << 20}"));
        for (int i = 0; i < 10; i++) Assert.Equal(ErrorCode.None, (ErrorCode)_client.Produce("t", i, Batches.Of("x")).ErrorCode);
        Assert.InRange(_node.Disk.UsedBytes - before, 1, 1 << 20);
    }

    [Fact]
    public void Nothing_is_reserved_while_the_disk_is_nearly_full()
    {
        _client.CreateTopic("t");
        for (int i = 0; i < 40; i++)
            Assert.Equal(ErrorCode.None, (ErrorCode)_client.Produce("t", 0, Batches.Of(new string('x', 900_000))).ErrorCode);
        long before = _node.Disk.UsedBytes;
        _node.Disk.CapacityBytes = before + 4_000_000;

        for (int i = 0; i < 10; i++)
            Assert.Equal(ErrorCode.None, (ErrorCode)_client.Produce("t", 0, Batches.Of(new string('x', 100_000))).ErrorCode);

        Assert.InRange(_node.Disk.UsedBytes - before, 0, 1_100_000);
    }

    /// <summary>The log takes 40 of the 64 MiB, and compaction removes little of it.</summary>
    [Theory]
    [InlineData(2 << 20, true)]
    [InlineData(40 << 20, false)]
    [Trait("Category", "Slow")]
    public void Compaction_leaves_space_for_appends(int segmentBytes, bool isPossible)
    {
        _client.CreateTopic("t", 1, ("segment.bytes", $"{segmentBytes}"), ("retention.ms", "-1"));
        for (int i = 0; i < 43; i++)
        {
            using var batch = new RecordBatchBuilder(new RecordBatchSettings());
            batch.Append(1, [(byte)i], new byte[1_000_000]);
            batch.Append(1, [255], [1]);
            Assert.Equal(ErrorCode.None, (ErrorCode)_client.Produce("t", 0, batch.Build()).ErrorCode);
        }
        long mostUsed = 0;
        _node.Disk.Interleave = () => mostUsed = Math.Max(mostUsed, _node.Disk.UsedBytes);

        Assert.Equal(ErrorCode.None, _client.AlterTopic("t", ("cleanup.policy", "compact")));
        _node.RunFor(300_000);

        Assert.Equal(isPossible, _node.Node!.View.Topics.Find("t")![0]!.Log!.CleanerOffset > 0);
        Assert.InRange(mostUsed, 50 << 20, CapacityBytes - (2 << 20));
    }

    [Fact]
    public void A_node_starts_although_the_reserved_space_of_its_last_run_fills_the_disk()
    {
        _client.CreateTopic("t");
        Assert.Equal(0, _client.Produce("t", 0, Batches.Of("x")).BaseOffset);
        string path = $"{_node.Settings.Disk.LogDirs[0]}/t-0/00000000000000000000.log";
        _node.Kill();
        using (IDiskFile file = _node.Disk.Open(path, DiskOpenMode.ReadWrite))
            file.Allocate(file.Length, CapacityBytes - _node.Disk.UsedBytes);
        Assert.Equal(CapacityBytes, _node.Disk.UsedBytes);

        _node.Start();

        Assert.Equal("x", Assert.Single(_node.Connect().ReadAll("t")).Value);
    }

    [Fact]
    public void A_snapshot_of_the_metadata_for_which_there_is_no_space_leaves_the_rest_to_others()
    {
        const int FreeBytes = 30_000;
        SteppedNode node = SteppedNode.Running(
            options: SteppedOptions.With(("metadata.log.max.snapshot.interval.ms", "10000"), ("sluice.log.reserve.bytes", "0")));
        string longValue = string.Join(',', Enumerable.Repeat("0:1", 7_900));
        node.Connect().CreateTopic(
            "t", 1, ("leader.replication.throttled.replicas", longValue), ("follower.replication.throttled.replicas", longValue));
        node.Disk.CapacityBytes = node.Disk.UsedBytes + FreeBytes;

        node.RunFor(15_000);

        Assert.Contains(node.Log.Lines, static line => line.Contains("snapshot of the metadata could not be", StringComparison.Ordinal));
        Assert.InRange(node.Disk.CapacityBytes - node.Disk.UsedBytes, FreeBytes - 10_000, FreeBytes);
    }
}
