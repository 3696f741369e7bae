using Sluice.Protocol;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Server.Lifecycle;
using Sluice.Server.Settings;
using Sluice.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Honest clients get what memory there is, and lose nothing when it ends.</summary>
public sealed class SmallHeapTests
{
    private const int Partitions = 50;
    private const long TinyHeap = 4 << 20;

    [Fact]
    public void With_384_MiB_the_retries_of_200_producers_on_300_partitions_are_written_once()
    {
        (SteppedNode node, SteppedClient client) = Start(384 << 20, partitions: 300);
        for (int round = 0; round < 2; round++)
        {
            for (int producer = 0; producer < 200; producer++)
            {
                List<ProduceResponsePartitionResponse> results = WriteToAll(client, producer, partitions: 300);
                Assert.DoesNotContain(results, result => result.ErrorCode != 0 || result.BaseOffset != producer);
            }
        }

        Assert.DoesNotContain(node.Log.Lines, static line => line.Contains("The account", StringComparison.Ordinal));
    }

    [Fact]
    public void One_user_can_have_transactional_ids_in_half_of_the_heap()
    {
        (SteppedNode node, SteppedClient client) = Start(TinyHeap, partitions: 1);
        client.InitTransactions();
        int count = 0;
        while (Init($"{count}".PadRight(1_000)) is var error and not ErrorCode.CoordinatorNotAvailable)
        {
            if (error != ErrorCode.CoordinatorLoadInProgress) count++; // otherwise the next block of producer ids is on its way
        }

        Assert.InRange(count * 2_226, TinyHeap / 2, TinyHeap * 11 / 16);
        Assert.Equal(1, node.Metrics()["sluice_memory_refusals_total{account=\"transactional-ids\"}"]);

        ErrorCode Init(string id) => (ErrorCode)client.Call<InitProducerIdResponse>(
            ApiKey.InitProducerId, 4, new InitProducerIdRequest { TransactionalId = id, TransactionTimeoutMs = 1000 }).ErrorCode;
    }

    [Fact]
    public void When_the_memory_ends_new_producers_wait_and_known_ones_go_on_without_duplicates()
    {
        (SteppedNode node, SteppedClient client) = Start(TinyHeap);
        int refused = FillWithProducers(client);
        node.RunFor(60_000);

        Assert.Equal(ErrorCode.NotEnoughReplicas, Write(client, refused + 1, sequence: 0));
        Assert.DoesNotContain(WriteToAll(client, producer: 0), static result => result.ErrorCode != 0 || result.BaseOffset != 0);
        Assert.Equal(ErrorCode.None, Write(client, producer: 0, sequence: 1));
        Assert.Equal(0, client.Produce("t", 0, Batches.Of("not idempotent")).ErrorCode);
        Assert.Contains(node.Log.Lines, static line => line.Contains("The account producers has", StringComparison.Ordinal));
        Dictionary<string, double> metrics = node.Metrics();
        double used = metrics["sluice_memory_used_bytes{account=\"producers\"}"];
        Assert.InRange(used, TinyHeap * 0.45, TinyHeap * 0.6);
        Assert.InRange(metrics["sluice_memory_limit_bytes{account=\"producers\"}"] - used, -10_000, 10_000);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public void No_batch_overtakes_one_that_was_refused_for_lack_of_memory(int sequence)
    {
        (_, SteppedClient client) = Start(TinyHeap);
        client.CreateTopic("spare", 10);
        int producer = FillWithProducers(client) + 1;
        Assert.Equal(ErrorCode.NotEnoughReplicas, Write(client, producer, sequence));
        client.DeleteTopic("spare");

        Assert.Equal(ErrorCode.NotEnoughReplicas, Write(client, producer, sequence + 1));
        Assert.Equal(ErrorCode.None, Write(client, producer, sequence));
        Assert.Equal(ErrorCode.None, Write(client, producer, sequence + 1));
    }

    [Fact]
    public void Producers_that_have_gone_make_room_and_the_log_says_so()
    {
        (SteppedNode node, SteppedClient client) = Start(TinyHeap);
        int refused = FillWithProducers(client);
        node.Skip(14 * 60_000);
        Assert.Equal(ErrorCode.NotEnoughReplicas, Write(node.Connect(), refused + 1, sequence: 0));

        node.Skip(2 * 60_000);
        Assert.Equal(ErrorCode.None, Write(node.Connect(), refused + 1, sequence: 0));
        Assert.Contains(node.Log.Lines, static line => line.Contains("longest idle producers", StringComparison.Ordinal));
    }

    [Fact]
    public void Groups_work_while_producers_have_borrowed_all_the_rest()
    {
        (_, SteppedClient client) = Start(TinyHeap);
        client.FindCoordinator("g");
        FillWithProducers(client);
        Assert.Equal(ErrorCode.None, client.CommitOffset("g", "t", 0, 1));
    }

    [Fact]
    public void The_operator_of_a_full_node_can_list_its_groups_and_change_the_settings_that_free_memory()
    {
        (_, SteppedClient client) = Start(TinyHeap);
        client.FindCoordinator("g");
        for (int i = 0; i < 500; i++) Assert.Equal(ErrorCode.None, client.CommitOffset($"group-{i}", "t", 0, 1));
        FillWithProducers(client);

        Assert.Equal(500, client.Call<ListGroupsResponse>(ApiKey.ListGroups, 4, new ListGroupsRequest()).Groups.Count);
        Assert.Equal(ErrorCode.None, client.AlterBrokers(("producer.id.expiration.ms", "3600000")));
    }

    [Theory]
    [InlineData(3_000_000, "producer", ErrorCode.None)]
    [InlineData(3_000_000, "uncompressed", ErrorCode.None)]
    [InlineData(5_000_000, "producer", ErrorCode.MessageTooLarge)]
    public void With_many_cores_a_compressed_batch_may_still_take_a_sixteenth_of_the_heap(int bytes, string codec, ErrorCode expected)
    {
        SteppedClient client = SteppedNode.Running(options: new() { MemoryBytes = 64 << 20, Loops = 8 }).Connect();
        client.CreateTopic("t", 1, ("max.message.bytes", "10000000"), ("compression.type", codec));
        byte[] batch = Batches.Of(new RecordBatchSettings { Codec = CompressionType.Zstd }, Batches.NowMs, new string('x', bytes));

        Assert.Equal(expected, (ErrorCode)client.Produce("t", 0, batch).ErrorCode);
    }

    [Fact]
    public void A_partition_with_more_producers_than_fit_into_a_response_is_not_described()
    {
        (_, SteppedClient client) = Start(TinyHeap, partitions: 1);
        for (int producer = 0; producer < 2_700; producer++) Write(client, producer, sequence: 0);
        var request = new DescribeProducersRequest { Topics = [new() { Name = "t", PartitionIndexes = [0] }] };

        DescribeProducersResponse response = client.Call<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, request);
        Assert.Equal(ErrorCode.PolicyViolation, (ErrorCode)response.Topics[0].Partitions[0].ErrorCode);
    }

    [Fact]
    public void The_paths_of_a_topic_with_a_long_name_are_counted()
    {
        const string segments = "sluice_memory_used_bytes{account=\"segments\"}";
        (SteppedNode node, SteppedClient client) = Start(TinyHeap, partitions: 1);
        double before = node.Metrics()[segments];
        client.CreateTopic(new string('t', 240), 10);

        Assert.InRange(node.Metrics()[segments] - before, 10 * 4_000, 10 * 6_000);
    }

    [Fact]
    public void The_minimums_of_all_accounts_leave_more_than_half_of_the_heap_to_borrow()
    {
        const long heap = 384 << 20;
        (SteppedNode node, _) = Start(heap, partitions: 1);
        double minimums = node.Metrics().Where(static one => one.Key.StartsWith("sluice_memory_minimum", StringComparison.Ordinal))
            .Sum(static one => one.Value);
        Assert.InRange(minimums, heap / 16, heap * 11 / 16 - heap / 2);
    }

    [Fact]
    public void A_controller_is_not_charged_for_the_logs_and_accounts_of_brokers()
    {
        SteppedCluster cluster = StartCluster(controllerBytes: TinyHeap, brokerBytes: 1 << 30);
        cluster.Members[1].Connect().CreateTopic("t", 1_000);

        Dictionary<string, double> metrics = cluster.Members[0].Metrics();
        Assert.InRange(metrics["sluice_memory_used_bytes{account=\"metadata\"}"], 1_000_000, 1_100_000);
        Assert.DoesNotContain("sluice_memory_minimum_bytes{account=\"groups\"}", metrics.Keys);
    }

    [Fact]
    public void A_small_broker_asks_a_large_controller_for_no_more_partitions_than_it_can_hold()
    {
        SteppedCluster cluster = StartCluster(controllerBytes: 1 << 30, brokerBytes: TinyHeap);
        var request = new CreateTopicsRequest
        {
            Topics = [new() { Name = "t", NumPartitions = 1_000, ReplicationFactor = 1 }],
            TimeoutMs = 30_000,
        };
        CreateTopicsResponse response = cluster.Members[1].Connect().Call<CreateTopicsResponse>(ApiKey.CreateTopics, 7, request);

        Assert.Equal((ErrorCode.ThrottlingQuotaExceeded, 1_000), ((ErrorCode)response.Topics[0].ErrorCode, response.ThrottleTimeMs));
        Assert.Contains(cluster.Log.Lines, static line => line.Contains("The account metadata has", StringComparison.Ordinal));
        cluster.Members[1].Connect().CreateTopic("t", 100);
    }

    private static (SteppedNode Node, SteppedClient Client) Start(long heapBytes, int partitions = Partitions)
    {
        SteppedNode node = SteppedNode.Running(
            options: new() { Properties = SteppedTransactions.Settings(), MemoryBytes = heapBytes, WatchesLocks = false });
        SteppedClient client = node.Connect();
        client.CreateTopic("t", partitions);
        return (node, client);
    }

    private static SteppedCluster StartCluster(long controllerBytes, long brokerBytes)
    {
        var cluster = new SteppedCluster(
            size: 2, seed: 1, options: new() { MemoryBytesOf = id => id == 1 ? controllerBytes : brokerBytes },
            rolesOf: static id => id == 1 ? ProcessRoles.Controller : ProcessRoles.Broker);
        foreach (SteppedMember member in cluster.Members) member.Start();
        Assert.True(cluster.RunUntil(() => cluster.Members[1].IsServing));
        return cluster;
    }

    /// <summary>Returns the first producer that was refused in some partition.</summary>
    private static int FillWithProducers(SteppedClient client) =>
        Enumerable.Range(0, 1_000).First(producer => WriteToAll(client, producer).Exists(static result => result.ErrorCode != 0));

    private static ErrorCode Write(SteppedClient client, long producer, int sequence) =>
        (ErrorCode)client.Produce("t", 0, Batches.Idempotent(producer, 0, sequence, "x")).ErrorCode;

    private static List<ProduceResponsePartitionResponse> WriteToAll(SteppedClient client, long producer, int partitions = Partitions)
    {
        byte[] batch = Batches.Idempotent(producer, 0, 0, "x");
        ProduceRequest request = SteppedRequests.ProduceOf("t", 0, batch);
        for (int i = 1; i < partitions; i++) request.TopicData[0].PartitionData.Add(new() { Index = i, Records = batch });
        return client.Call<ProduceResponse>(ApiKey.Produce, 12, request).Responses[0].PartitionResponses;
    }
}
