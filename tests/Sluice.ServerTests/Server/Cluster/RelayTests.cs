using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Replication.StoreReplication;
using Sluice.Server.Replicas.StoreReplication;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>Replication through a store that works.</summary>
public sealed class RelayTests : RelayCluster
{
    private static readonly (string, string) ShortRetention = ("sluice.store.replication.retention.ms", "5000");

    [Fact]
    public void All_partitions_share_four_objects_a_second_and_each_follower_reads_each_once()
    {
        Start();
        WriteSteadily(3_000);

        AssertEqualReplicas();
        long puts = Counters(1)[RelayCall.Put];
        Assert.InRange(puts, 12, 14);
        Assert.Equal((0, puts, puts), (DirectBytes, Counters(2)[RelayCall.Get], Counters(3)[RelayCall.Get]));
        Assert.Equal(Store.ReadBytes, Node(1).Metrics()["sluice_store_replication_bytes_total{route=\"store\"}"]);
        Assert.False(Store.WasUsedUnderLock);
        Assert.Empty(Findings(1));
    }

    [Fact]
    [TakesEffect(RelayTopics.Setting)]
    public void A_topic_can_leave_the_store_during_a_download_and_return()
    {
        Start();
        Hang(2, "relay-reader");
        Append();
        RunFor(500);

        Assert.Equal(ErrorCode.None, Client.AlterTopic("t", (RelayTopics.Setting, "false")));
        Assert.InRange(Write(), 0, 500);
        Node(2).Process!.Held = null;
        Assert.Equal(ErrorCode.None, Client.AlterTopic("t", (RelayTopics.Setting, "true")));
        RunFor(500);
        (long direct, long stored) = (DirectBytes, Sent(RelayRoute.Store));
        Write();

        Assert.Equal((direct, stored + (2 * Batch.Length)), (DirectBytes, Sent(RelayRoute.Store)));
        AssertEqualReplicas();
    }

    [Fact]
    public void A_follower_in_the_leaders_rack_gets_the_records_directly()
    {
        Start("aab");
        Write();
        Assert.Equal((Batch.Length, Batch.Length, 0), (DirectBytes, Sent(RelayRoute.Store), Counters(2)[RelayCall.Get]));
    }

    [Fact]
    public void A_small_round_is_not_uploaded()
    {
        Start();
        byte[] small = Batches.Of("a", "b");
        Write(batch: small);
        Assert.Equal((2 * small.Length, 0), (Sent(RelayRoute.Small), Store.Records.Count));
    }

    [Fact]
    public void A_batch_that_is_larger_than_a_piece_and_has_left_the_page_cache_goes_through_the_store()
    {
        Start();
        Assert.Equal(ErrorCode.None, Client.AlterTopic("t", ("max.message.bytes", "2000000")));
        byte[] batch = Batches.Of(new string('x', 1 << 20));
        Hang(1, "relay");
        Append(batch: batch);
        RunFor(50);
        Node(1).Disk.SyncAll();
        Node(1).Disk.DropCaches();

        Node(1).Process!.Held = null;

        AssertEqualReplicas();
        Assert.Equal((0, 1), (DirectBytes, Counters(1)[RelayCall.Put]));
    }

    [Fact]
    public void More_than_an_object_holds_goes_into_several()
    {
        Start();
        byte[] large = Batches.Of(new string('x', 900_000));
        Hang(1, "relay");
        for (int i = 0; i < 12; i++) Append(batch: large);
        Node(1).Process!.Held = null;

        AssertEqualReplicas();
        Assert.Equal(0, DirectBytes);
        Assert.Equal([9 * large.Length, 3 * large.Length], Store.Records.Values.Select(static bytes => bytes.Length));
    }

    [Fact]
    public void Transactions_go_through_the_store_but_lone_markers_and_internal_topics_do_not()
    {
        Start();
        CreateTopic("__transaction_state", asksForStore: true, partitions: 1);
        TransactionRequests producer = Client.InitTransactions();
        foreach (bool isCommit in (bool[])[false, true])
        {
            Assert.Equal(ErrorCode.None, Client.Ask(producer.Produce("t", 0, 0, $"{isCommit}{Value}")));
            Assert.Equal(ErrorCode.None, Client.Ask(producer.End(isCommit)));
            RunFor(100);
            Assert.Equal(Replica(1)!.Log!.LogEndOffset, Replica(1)!.Log!.HighWatermark);
            producer = producer.WithNextEpoch();
        }

        Assert.Equal([$"True{Value}"], Client.ReadCommitted("t"));
        Assert.Equal((4 * RelayLimits.MarkerBytes, DirectBytes), (DirectBytes, Sent(RelayRoute.Small)));
        Assert.Contains("internal topics never use it", Cause(1), StringComparison.Ordinal);
        AssertEqualReplicas();
    }

    [Fact]
    public void A_marker_that_waits_behind_an_upload_delays_no_transaction_of_another_topic()
    {
        Start();
        CreateTopic("__transaction_state", asksForStore: false, partitions: 1, replicas: [2]);
        SteppedClient coordinator = Node(2).Connect();
        (TransactionRequests slow, TransactionRequests quick) = (coordinator.InitTransactions("s"), coordinator.InitTransactions("q"));
        Assert.Equal(ErrorCode.None, Client.Ask(slow.Produce("t", 0, 0, Value)));
        Assert.Equal(ErrorCode.None, Client.Ask(quick.Produce("plain", 0, 0, "a")));
        Hang(1, "relay-writer");
        Append();

        Assert.Equal(ErrorCode.None, coordinator.Ask(slow.End(isCommit: true)));
        RunFor(100);
        Assert.Equal(ErrorCode.None, coordinator.Ask(quick.End(isCommit: true)));
        RunFor(100);

        Assert.Equal(ErrorCode.None, Client.Ask(quick.WithNextEpoch().Produce("plain", 0, 0, "b")));
        Assert.Empty(Client.ReadCommitted("t"));
    }

    [Fact]
    public void A_clean_shutdown_loses_no_record_that_was_on_its_way_through_the_store()
    {
        Start();
        Hang(2, "relay-reader");
        Append();
        RunFor(400);
        Append();

        Node(1).BeginStop();
        RunUntil(() => Replica(2)!.Leader is not null);

        Assert.Equal(2, Replica(2)!.Log!.LogEndOffset);
    }

    [Fact]
    public void A_planned_change_of_the_leader_loses_no_record_that_was_acknowledged_with_acks_1()
    {
        Start();
        Write();
        Write(acks: 1);

        var move = new AlterPartitionReassignmentsRequest { TimeoutMs = 30_000 };
        move.Topics.Add(new() { Name = "t", Partitions = [new() { PartitionIndex = 0, Replicas = [2, 1, 3] }] });
        Client.Call<AlterPartitionReassignmentsResponse>(ApiKey.AlterPartitionReassignments, 0, move);
        Client.Call<ElectLeadersResponse>(ApiKey.ElectLeaders, 2, new ElectLeadersRequest { TopicPartitions = null, TimeoutMs = 30_000 });
        RunUntil(() => Replica(2)!.Leader is not null);

        Assert.Equal(2, Replica(2)!.Log!.LogEndOffset);
    }

    [Fact]
    public void Acks_1_does_not_wait_for_the_followers_of_other_topics()
    {
        Start();
        Hang(3, "");
        Assert.InRange(Write("plain", acks: 1), 0, 50);
    }

    [Fact]
    public void A_partition_that_rests_after_a_transaction_goes_on_using_the_store()
    {
        Start();
        CreateTopic("__transaction_state", asksForStore: false, partitions: 1);
        TransactionRequests producer = Client.InitTransactions();
        Assert.Equal(ErrorCode.None, Client.Ask(producer.Produce("t", 0, 0, Value)));
        Assert.Equal(ErrorCode.None, Client.Ask(producer.End(isCommit: true)));
        for (int i = 0; i < 5; i++) Write(index: 1, batch: Batches.Of("a")); // these responses make it idle before the next round
        RunFor(6_000);

        Write();

        Assert.Equal(0, Sent(RelayRoute.Behind));
    }

    [Fact]
    public void With_flushing_a_follower_confirms_records_from_the_store_only_after_its_flush()
    {
        Start(settings: ("sluice.log.flush.before.ack", "true"));
        Hang(2, "flusher");
        Append();
        RunFor(700);
        Assert.Equal((1, 0), (Replica(2)!.Log!.LogEndOffset, Replica(1)!.Log!.HighWatermark));

        Node(2).Process!.Held = null;

        RunUntil(() => Replica(1)!.Log!.HighWatermark == 1);
        Assert.Equal(0, DirectBytes);
    }

    [Fact]
    public void Records_in_the_store_count_against_both_throttles()
    {
        Start();
        Client.AlterBrokers(("leader.replication.throttled.rate", "1"), ("follower.replication.throttled.rate", "1"));
        Client.AlterTopic("t", ("leader.replication.throttled.replicas", "*"), ("follower.replication.throttled.replicas", "*"));
        Write();
        Write();

        Assert.Equal(0, DirectBytes);
        Assert.True(Replica(1)!.Services.ThrottledBytesPerSecond.Leader > 0);
        Assert.True(Replica(2)!.Services.ThrottledBytesPerSecond.Follower > 0);
    }

    [Fact]
    public void A_moved_replica_catches_up_directly_and_then_reads_the_store()
    {
        Start("abcc");
        Write();
        var move = new AlterPartitionReassignmentsRequest { TimeoutMs = 30_000 };
        move.Topics.Add(new() { Name = "t", Partitions = [new() { PartitionIndex = 0, Replicas = [1, 2, 4] }] });
        Client.Call<AlterPartitionReassignmentsResponse>(ApiKey.AlterPartitionReassignments, 0, move);
        WriteSteadily(3_000);
        Assert.Equal([1, 2, 4], Replica(1)!.Leader!.InSync.Committed.ToArray().Order());
        long caughtUp = DirectBytes;

        Write();

        Assert.InRange(Sent(RelayRoute.Behind), Batch.Length, caughtUp);
        Assert.Equal(caughtUp, DirectBytes);
    }

    [Fact]
    public void Old_objects_are_deleted_also_those_of_a_broker_that_never_returns()
    {
        Start(settings: ShortRetention);
        Write();
        string first = Assert.Single(Store.Records.Keys);
        string foreign = first + ".copy";
        Store.Objects[foreign] = [1];
        RunFor(4_000);
        Assert.Contains(first, Store.Records.Keys);
        RunFor(3_000);
        Assert.Equal([foreign], Store.Records.Keys);

        Write();
        Node(1).Kill();
        RunFor(12_000);

        Assert.Equal([foreign], Store.Records.Keys);
    }

    [Fact]
    public void Objects_are_deleted_after_a_restart_although_no_topic_asks_for_the_store_any_more()
    {
        Start(settings: [ShortRetention, ("remote.log.manager.task.interval.ms", "1000")]);
        Write();
        Client.DeleteTopic("t");
        RunFor(2_000);
        Assert.Single(Store.Records); // the sweep for deleted topics leaves it alone

        foreach (SteppedMember member in Nodes.Members) member.Kill();
        foreach (SteppedMember member in Nodes.Members) member.Start();

        RunUntil(() => Store.Objects.Count == 0);
    }

    [Fact]
    public void Objects_of_another_cluster_stay_while_that_is_alive()
    {
        Start(settings: [ShortRetention, ("remote.log.manager.task.interval.ms", "1000")]);
        string folder = $"{Node(1).Broker!.View.ClusterId}/";
        string foreign = $"{folder}{RelayStore.FolderName}{new RelayObjectName(CreatedMs: 0, BrokerId: 1, Number: 0)}";
        string mark = $"{folder}{PresenceMark.FolderName}{new PresenceMark(BrokerId: 1, TimeoutMs: 3_000, new Uuid(1, 1))}";
        Store.Objects[foreign] = [1];
        Write();

        for (int second = 0; second < 15; second++)
        {
            Store.Objects[mark] = PresenceMark.WriteContent(second, []);
            RunFor(1_000);
        }

        Assert.Equal([foreign], Store.Records.Keys);
        RunUntil(() => Store.Records.Count == 0);
    }
}
