using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Starts nodes whose topic of the groups is damaged. Such damage must affect only the offsets that it hits.</summary>
public sealed class GroupLoadingTests
{
    private const int Groups = 5;
    private const string LogFile = "/data/__consumer_offsets-0/00000000000000000000.log";

    private static readonly SteppedOptions Options =
        SteppedOptions.With(("offsets.topic.replication.factor", "1"), ("offsets.topic.num.partitions", "1"));

    private readonly MemoryDisk _sound;

    public GroupLoadingTests()
    {
        SteppedNode node = SteppedNode.Running(1, Options);
        SteppedClient client = node.Connect();
        client.CreateTopic("t", Groups);
        client.FindCoordinator("g");
        for (int i = 0; i < Groups; i++) Assert.Equal(ErrorCode.None, client.CommitOffset($"g{i}", "t", i, 1000 + i));
        node.Stop();
        _sound = node.Disk.CrashImage(CrashPolicies.KeepAll);
    }

    [Fact]
    public void If_the_end_of_the_log_is_lost_the_other_offsets_are_still_there()
    {
        List<int> positions = BatchPositions();
        Cut(_sound, positions[^1]);

        Assert.Equal([1000, 1001, 1002, 1003, -1], Load(_sound));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_damaged_bit_affects_only_its_own_record()
    {
        List<int> positions = BatchPositions();
        for (int at = positions[1] + sizeof(long); at < positions[2]; at += 3)
        {
            MemoryDisk disk = _sound.CrashImage(CrashPolicies.KeepAll);
            disk.FlipBit(LogFile, at, at % 8);

            long[] offsets = Load(disk);

            Assert.True(offsets[1] is -1 or 1001, $"byte {at}: {offsets[1]}");
            offsets[1] = 1001;
            Assert.Equal([1000, 1001, 1002, 1003, 1004], offsets);
        }
    }

    [Fact]
    public void What_is_between_two_damaged_records_is_not_lost()
    {
        List<int> positions = BatchPositions();
        foreach (int position in (ReadOnlySpan<int>)[positions[1], positions[3]]) _sound.FlipBit(LogFile, position + sizeof(long), 6);

        Assert.Equal([1000, -1, 1002, -1, 1004], Load(_sound));
    }

    [Fact]
    public void Groups_can_be_used_after_their_log_was_lost()
    {
        _sound.DeleteFile(LogFile);

        Assert.Equal([-1, -1, -1, -1, -1], Load(_sound));
    }

    [Fact]
    public void Messages_from_before_Kafka_0_11_are_skipped()
    {
        byte[] old = LegacyMessages.Message(1, 0, 0, Batches.NowMs, new byte[100]);
        using (IDiskFile file = _sound.Open(LogFile, DiskOpenMode.ReadWrite)) file.WriteAt(0, old);
        Cut(_sound, old.Length);

        Assert.Equal([-1, -1, -1, -1, -1], Load(_sound));
    }

    [Fact]
    public void The_last_segment_may_be_empty_and_begin_behind_a_gap()
    {
        _sound.Open("/data/__consumer_offsets-0/00000000000000000100.log", DiskOpenMode.CreateNew).Dispose();

        Assert.Equal([1000, 1001, 1002, 1003, 1004], Load(_sound));
    }

    [Fact]
    public void A_disk_that_fails_while_groups_are_loaded_does_not_end_the_node()
    {
        var faults = new ReadFault();
        SteppedNode node = SteppedNode.Running(1, Options with
        {
            Faults = faults,
            Properties = [.. Options.Properties, ("log.dirs", "/data/a,/data/b"), ("metadata.log.dir", "/meta")],
        });
        SteppedClient client = node.Connect();
        client.CreateTopic("t");
        client.FindCoordinator("g");
        Assert.Equal(ErrorCode.None, client.CommitOffset("g", "t", 0, 1));
        node.Stop();

        faults.IsActive = true;
        node.Start();
        node.RunUntilIdle();

        node.AssertAlive();
        Assert.Contains(node.Log.Lines, static line => line.Contains("offline", StringComparison.Ordinal));
    }

    [Fact]
    public void Groups_keep_their_offsets_although_somebody_wants_more_partitions_for_them()
    {
        var node = new SteppedNode(1, Options);
        node.CrashTo(_sound);
        node.Start();
        SteppedClient client = node.Connect();
        var request = new CreatePartitionsRequest { TimeoutMs = 1000 };
        request.Topics.Add(new CreatePartitionsRequestTopic { Name = "__consumer_offsets", Count = 50, Assignments = null });

        CreatePartitionsResponse response = client.Call<CreatePartitionsResponse>(ApiKey.CreatePartitions, 3, request);
        client.Settle();

        Assert.Equal(ErrorCode.InvalidPartitions, (ErrorCode)Assert.Single(response.Results).ErrorCode);
        for (int i = 0; i < Groups; i++) Assert.Equal((ErrorCode.None, 1000 + i), client.FetchOffset($"g{i}", "t", i));
    }

    /// <summary>
    /// Starts a node, and returns the offset of each group. None is given while the log has damage, so its loss is accepted first. New
    /// offsets can be committed, too.
    /// </summary>
    private static long[] Load(MemoryDisk disk)
    {
        var node = new SteppedNode(1, Options);
        node.CrashTo(disk);
        node.Start();
        SteppedClient client = node.Connect();
        client.Settle();
        node.RunFor(1_000);
        if (node.Node!.View.Topics.Find("__consumer_offsets")![0] is { IsBeyondRepair: true } damaged)
        {
            Assert.Equal(ErrorCode.CoordinatorLoadInProgress, client.FetchOffset("g0", "t", 0).Error);
            node.Node.Repairs.AcceptLoss(damaged);
            node.RunFor(1_000);
        }

        long[] offsets = new long[Groups];
        for (int i = 0; i < Groups; i++)
        {
            (ErrorCode error, offsets[i]) = client.FetchOffset($"g{i}", "t", i);
            Assert.Equal(ErrorCode.None, error);
        }

        Assert.Equal(ErrorCode.None, client.CommitOffset("new", "t", 0, 7));
        Assert.Equal((ErrorCode.None, 7), client.FetchOffset("new", "t", 0));
        return offsets;
    }

    private List<int> BatchPositions()
    {
        using IDiskFile file = _sound.Open(LogFile, DiskOpenMode.ReadWrite);
        byte[] bytes = new byte[file.Length];
        file.ReadAt(0, bytes);
        List<int> positions = [];
        int at = 0;
        while (RecordBatchHeader.TryRead(bytes.AsSpan(at), out RecordBatchHeader header))
        {
            positions.Add(at);
            at += header.TotalSize;
        }

        Assert.Equal(Groups, positions.Count);
        return positions;
    }

    private static void Cut(MemoryDisk disk, int length)
    {
        using IDiskFile file = disk.Open(LogFile, DiskOpenMode.ReadWrite);
        file.Truncate(length);
    }

    /// <summary>Makes the log of the groups unreadable.</summary>
    private sealed class ReadFault : IDiskFaults
    {
        public bool IsActive { get; set; }

        public DiskFault Before(in DiskOperation operation) =>
            IsActive && operation.Kind == DiskOperationKind.Read && operation.Path.EndsWith(LogFile[5..], StringComparison.Ordinal)
                ? new DiskFault(DiskFailure.Io)
                : default;
    }
}
