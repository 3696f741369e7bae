using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>What a node has confirmed survives a power cut, although no setting asks for that.</summary>
public sealed class DefaultDurabilityTests
{
    private static readonly string[] Hundred = [.. Enumerable.Repeat("v", 100)];

    [Fact]
    public void A_power_cut_of_the_only_node_loses_no_acknowledged_record()
    {
        SteppedNode node = Start("t");
        Produce(node.Connect(), "t", records: 1_000);

        CutPower(node, CrashPolicies.LoseUnsynced);

        Assert.Equal(1_000, node.Connect().ReadAll("t").Count);
    }

    [Fact]
    public void After_a_power_cut_of_three_nodes_each_has_all_acknowledged_records()
    {
        SteppedCluster cluster = StartReplicated(records: 1_000);

        foreach (SteppedMember member in cluster.Members) member.Crash(CrashPolicies.LoseUnsynced);

        foreach (SteppedMember member in cluster.Members) member.Start();
        Assert.All(cluster.Members, member => Assert.Equal((0, 1_000), FindOffsetsAtStart(cluster, member)));
        Assert.Equal(1_000, FindLeader(cluster).Connect().ReadAll("t").Count);
    }

    [Theory]
    [InlineData("debits")]
    [InlineData("__transaction_state")]
    public void A_committed_transaction_is_whole_after_a_power_cut_whichever_file_the_kernel_has_written(string written)
    {
        SteppedNode node = Start("debits", "credits");
        SteppedClient client = node.Connect();
        TransactionRequests transfer = client.InitTransactions();
        Assert.Equal(ErrorCode.None, client.Ask(transfer.Produce("debits", 0, sequence: 0, "-5")));
        Assert.Equal(ErrorCode.None, client.Ask(transfer.Produce("credits", 0, sequence: 0, "+5")));
        Assert.Equal(ErrorCode.None, client.Ask(transfer.End(isCommit: true)));
        Assert.Equal(["+5"], client.ReadCommitted("credits"));

        CutPower(node, new KeepsOnly(written));

        Assert.Equal(["-5", "+5"], [.. node.Connect().ReadCommitted("debits"), .. node.Connect().ReadCommitted("credits")]);
    }

    [Theory]
    [InlineData("__consumer_offsets")]
    [InlineData("orders")]
    public void A_group_goes_on_with_the_next_record_after_a_power_cut_whichever_file_the_kernel_has_written(string written)
    {
        SteppedNode node = Start("orders");
        SteppedClient client = node.Connect();
        Produce(client, "orders", records: 300);
        client.FindCoordinator("g");
        Assert.Equal(ErrorCode.None, client.CommitOffset("g", "orders", 0, 300));

        CutPower(node, new KeepsOnly(written));
        Produce(client = node.Connect(), "orders", records: 500);

        Assert.Equal((ErrorCode.None, 300), client.FetchOffset("g", "orders", 0));
        Assert.Equal(500, client.ReadAll("orders", from: 300).Count);
    }

    [Theory]
    [InlineData(false, "true")]
    [InlineData(true, "true")]
    [InlineData(false, "false")]
    public void Trimmed_records_stay_away_after_a_crash(bool isPowerCut, string flushes)
    {
        SteppedNode node = Start();
        SteppedClient client = node.Connect();
        if (flushes == "true") client.CreateTopic("t");
        else client.CreateTopic("t", 1, ("sluice.flush.before.ack", flushes));
        Produce(client, "t", records: 300);

        Assert.Equal(250, client.DeleteRecords("t", 0, 250).LowWatermark);
        CutPower(node, isPowerCut ? CrashPolicies.LoseUnsynced : CrashPolicies.KeepAll);

        Assert.Equal(ErrorCode.OffsetOutOfRange, (ErrorCode)node.Connect().Fetch("t", 0, 249).ErrorCode);
        Assert.Equal(50, node.Connect().ReadAll("t", from: 250).Count);
    }

    [Fact]
    public void After_a_power_cut_no_replica_has_the_trimmed_records()
    {
        SteppedCluster cluster = StartReplicated(records: 300);

        Assert.Equal(ErrorCode.None, (ErrorCode)FindLeader(cluster).Connect().DeleteRecords("t", 0, 250).ErrorCode);
        foreach (SteppedMember member in cluster.Members) member.Crash(CrashPolicies.LoseUnsynced);

        foreach (SteppedMember member in cluster.Members) member.Start();
        Assert.All(cluster.Members, member => Assert.Equal((250, 300), FindOffsetsAtStart(cluster, member)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_trim_is_not_confirmed_while_a_replica_has_not_written_its_new_start(bool isLeader)
    {
        SteppedCluster cluster = StartReplicated(records: 300);
        SteppedMember leader = FindLeader(cluster);
        SteppedMember slow = cluster.Members.First(member => (member == leader) == isLeader);
        slow.Process!.Held = static lane => lane == "housekeeping";

        Assert.Equal(ErrorCode.RequestTimedOut, (ErrorCode)leader.Connect().DeleteRecords("t", 0, 250).ErrorCode);
        slow.Process.Held = null;
        Assert.Equal(ErrorCode.None, (ErrorCode)leader.Connect().DeleteRecords("t", 0, 250).ErrorCode);
    }

    [Fact]
    public void The_partitions_of_a_trim_share_one_checkpoint()
    {
        SteppedNode node = Start();
        SteppedClient client = node.Connect();
        client.CreateTopic("t", partitions: 20);
        var trimmed = new DeleteRecordsRequestTopic { Name = "t" };
        for (int i = 0; i < 20; i++)
        {
            client.Produce("t", i, Batches.Of("a", "b"));
            trimmed.Partitions.Add(new() { PartitionIndex = i, Offset = 1 });
        }
        var flushes = new NthOperationFault(DiskOperationKind.Flush, nth: 0, fault: default, $"{OffsetCheckpointFile.LogStartName}.new");
        node.Disk.Faults = flushes;

        var request = new DeleteRecordsRequest { Topics = [trimmed], TimeoutMs = 1_000 };
        DeleteRecordsResponse response = client.Call<DeleteRecordsResponse>(ApiKey.DeleteRecords, 2, request);

        Assert.All(response.Topics[0].Partitions, static partition => Assert.Equal(1, partition.LowWatermark));
        Assert.Equal(1, flushes.Seen);
    }

    private static SteppedNode Start(params string[] topics)
    {
        SteppedNode node = SteppedNode.Running(1, SteppedOptions.With(SteppedTransactions.Settings()));
        foreach (string topic in topics) node.Connect().CreateTopic(topic);
        return node;
    }

    private static SteppedCluster StartReplicated(int records)
    {
        SteppedCluster cluster = ClusterFixture.Run();
        cluster.Members[0].Connect().CreateTopic("t", 1, replicas: 3, ("min.insync.replicas", "2"));
        Produce(FindLeader(cluster).Connect(), "t", records);
        return cluster;
    }

    private static SteppedMember FindLeader(SteppedCluster cluster)
    {
        Assert.True(cluster.RunUntil(() => cluster.Members.Any(IsReadyLeader)));
        return cluster.Members.Single(IsReadyLeader);

        static bool IsReadyLeader(SteppedMember member) =>
            member.IsServing && member.Broker!.View.Topics.Find("t")?[0] is { Leader: { HasEnoughInSync: true } leader }
            && leader.HighWatermark == leader.LogEndOffset;
    }

    /// <summary>Returns what a replica has on its own disk. No node can fetch meanwhile.</summary>
    private static (long Start, long End) FindOffsetsAtStart(SteppedCluster cluster, SteppedMember member)
    {
        foreach (SteppedMember one in cluster.Members)
            one.Process!.Held = static lane => lane.StartsWith("processor", StringComparison.Ordinal);
        Assert.True(cluster.RunUntil(() => cluster.Members.All(static one => one.Broker!.View.Topics.Find("t")?[0] is not null)));
        foreach (SteppedMember one in cluster.Members) one.Process!.Held = null;
        return member.Broker!.View.Topics.Find("t")![0]!.Log is { } log ? (log.LogStartOffset, log.LogEndOffset) : default;
    }

    private static void Produce(SteppedClient client, string topic, int records)
    {
        for (int i = 0; i < records; i += Hundred.Length)
            Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce(topic, 0, Batches.Of(Hundred)).ErrorCode);
    }

    private static void CutPower(SteppedNode node, ICrashPolicy policy)
    {
        node.Crash(policy);
        node.Start();
        node.RunFor(1_000);
    }

    /// <summary>The kernel has written the files of one topic, and nothing else that was not flushed.</summary>
    private sealed class KeepsOnly(string topic) : ICrashPolicy
    {
        public KeptPart Keep(in UnsyncedWrite write) =>
            write.Path.Contains($"/{topic}-", StringComparison.Ordinal) ? KeptPart.All : KeptPart.None;

        public bool Keep(in UnsyncedEntry entry) => true;
    }
}
