using Sluice.Base.Buffers;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>What requests of all sizes hold of the node's memory, and what happens when its budget is used up.</summary>
public sealed class RequestMemoryTests
{
    private const int BudgetBytes = 2 << 20;

    [Theory]
    [InlineData(12, "producer", 300)]
    [InlineData(12, "producer", 400_000)]
    [InlineData(13, "producer", 400_000)]
    [InlineData(12, "gzip", 300)]
    [InlineData(12, "gzip", 400_000)]
    public void A_produce_that_waits_for_its_acknowledgement_holds_no_records(short version, string compression, int recordBytes)
    {
        SteppedNode node = SteppedNode.Running(1, SteppedOptions.With(("sluice.log.flush.before.ack", "true")));
        Uuid id = node.Connect().CreateTopic("topic", 2, ("compression.type", compression));
        node.Scheduler.Held = static lane => lane.StartsWith("flusher-", StringComparison.Ordinal);
        SteppedClient[] producers = [.. Enumerable.Range(0, 5).Select(i => node.Connect($"producer-{i}"))];
        ProduceRequest request = SteppedRequests.ProduceOf("topic", 1, Batches.Of(new string('x', recordBytes)), timeoutMs: 60_000);
        request.TopicData.Add(SteppedRequests.ProduceOf("missing", 7, Batches.Of("y")).TopicData[0]);
        if (version >= 13) request.TopicData[0].TopicId = id;
        foreach (SteppedClient producer in producers) producer.Send(ApiKey.Produce, version, request);

        foreach (SteppedClient producer in producers) Assert.Null(producer.TryReceive<ProduceResponse>(ApiKey.Produce, version));
        Assert.Equal(0, RentedBytes(node));

        node.Scheduler.Held = null;
        long[] offsets = [.. producers.Select(producer => CheckResponse(producer, version, id)).Order()];
        Assert.Equal([0, 1, 2, 3, 4], offsets);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10_000)]
    public void A_fetch_that_waits_for_records_holds_no_memory(int forgottenTopics)
    {
        SteppedNode node = SteppedNode.Running();
        SteppedClient consumer = node.Connect();
        consumer.CreateTopic("topic");
        FetchRequest request = SteppedRequests.FetchOf("topic", (0, 0));
        request.MaxWaitMs = 30_000;
        for (int i = 0; i < forgottenTopics; i++)
            request.ForgottenTopicsData.Add(new FetchRequestForgottenTopic { Topic = "gone", Partitions = [0] });
        consumer.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, request);

        Assert.Null(consumer.TryReceive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion));
        Assert.Equal(0, RentedBytes(node));

        node.Connect("producer").Produce("topic", 0, Batches.Of("x"));
        FetchResponse response = consumer.Receive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion);
        Assert.Equal("x", Assert.Single(Batches.Read(response.Responses[0].Partitions[0].Records)).Value);
    }

    /// <summary>Each has sent so much of its request that there is no memory for the rest.</summary>
    [Fact]
    public void Large_requests_that_arrive_at_the_same_time_do_not_wait_for_one_another()
    {
        SteppedNode node = SteppedNode.Running(1, SteppedOptions.With(
            ("queued.max.request.bytes", $"{BudgetBytes}"), ("socket.request.max.bytes", "1048576")));
        node.Connect().CreateTopic("topic");
        ProduceRequest request = SteppedRequests.ProduceOf("topic", 0, Batches.Of(new string('x', 900_000)), timeoutMs: 60_000);
        SteppedClient[] producers = [.. Enumerable.Range(0, 10).Select(i => node.Connect($"producer-{i}"))];
        byte[][] frames = [.. producers.Select(one => one.Frame(ApiKey.Produce, SteppedRequests.ProduceVersion, request))];
        for (int i = 0; i < frames.Length; i++) producers[i].SendRaw(frames[i].AsSpan(0, 800_000));
        foreach (SteppedClient producer in producers) producer.Settle();

        for (int i = 0; i < frames.Length; i++) producers[i].SendRaw(frames[i].AsSpan(800_000));
        for (int i = 0; i < 50; i++)
        {
            node.RunFor(100);
            foreach (SteppedClient producer in producers) producer.Pump();
        }

        foreach (SteppedClient producer in producers)
        {
            ProduceResponse? response = producer.TryReceive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion);
            Assert.NotNull(response);
            Assert.Equal(0, response.Responses[0].PartitionResponses[0].ErrorCode);
        }
    }

    [Fact]
    public void Requests_that_wait_for_the_controller_are_refused_when_they_need_too_much_memory()
    {
        SteppedNode node = SteppedNode.Running(options: new SteppedOptions { MemoryBytes = 64 << 20 });
        var request = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = 2, ResourceName = new string('x', 30_000) }],
        };
        node.Scheduler.Held = static lane => lane == "metadata";
        SteppedClient[] clients = [.. Enumerable.Range(0, 30).Select(i => node.Connect($"admin-{i}"))];
        foreach (SteppedClient client in clients) client.Send(ApiKey.IncrementalAlterConfigs, 1, request);
        node.RunFor(1_000);

        int refused = clients.Count(
            static one => one.TryReceive<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1) is not null);

        Assert.InRange(refused, 10, 20);
        node.Scheduler.Held = null;
        Assert.Equal(ErrorCode.None, node.Connect().AlterBrokers(("log.retention.ms", "1000")));
    }

    [Fact]
    public void Requests_that_wait_for_the_pool_are_limited_and_end_with_their_connections()
    {
        SteppedNode node = SteppedNode.Running(options: new SteppedOptions { MemoryBytes = 32 << 20 });
        var request = new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = 2, ResourceName = new string('x', 30_000) }],
        };
        node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);
        SteppedClient[] clients = [.. Enumerable.Range(0, 20).Select(i => node.Connect($"admin-{i}"))];
        foreach (SteppedClient client in clients) client.Send(ApiKey.DescribeConfigs, 4, request);
        node.RunFor(1_000);
        foreach (SteppedClient client in clients) client.Pump();
        Assert.InRange(clients.Count(static one => one.IsClosed), 5, 15);

        foreach (SteppedClient client in clients.Where(static one => !one.IsClosed)) client.Close();
        node.Scheduler.Held = null;
        node.RunFor(1_000);
        DescribeConfigsResponse response = node.Connect().Call<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, request);
        Assert.Single(response.Results);
    }

    [Fact]
    public void A_closed_connection_counts_until_its_records_are_released_and_they_are_not_checked_any_more()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(("max.connections.per.ip", "2")));
        SteppedClient admin = node.Connect();
        admin.CreateTopic("topic", 1, ("compression.type", "gzip"));
        node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);
        SteppedClient producer = node.Connect("producer");
        producer.Send(ApiKey.Produce, 12, SteppedRequests.ProduceOf("topic", 0, Batches.Of(new string('x', 400_000))));
        producer.Settle();
        producer.Reset();
        node.RunFor(100);
        Assert.True(IsRefused());

        node.Scheduler.Held = null;
        node.RunFor(100);
        Assert.False(IsRefused());
        Assert.Empty(admin.ReadAll("topic"));

        bool IsRefused()
        {
            SteppedClient next = node.Connect("next");
            node.RunFor(100);
            next.Pump();
            return next.IsClosed;
        }
    }

    [Fact]
    public void A_member_that_waits_for_others_holds_no_memory_of_requests()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(("offsets.topic.replication.factor", "1")));
        SteppedClient member = node.Connect();
        member.FindCoordinator("group");
        var request = new JoinGroupRequest
        {
            GroupId = "group",
            SessionTimeoutMs = 10_000,
            RebalanceTimeoutMs = int.MaxValue,
            ProtocolType = "consumer",
            Protocols = [new() { Name = "range", Metadata = new byte[1 << 20] }],
        };
        member.Send(ApiKey.JoinGroup, 3, request);

        Assert.Null(member.TryReceive<JoinGroupResponse>(ApiKey.JoinGroup, 3));
        Assert.Equal(0, RentedBytes(node));

        Assert.Equal(ErrorCode.None, (ErrorCode)member.Receive<JoinGroupResponse>(ApiKey.JoinGroup, 3).ErrorCode);
    }

    [Fact]
    public void Groups_take_no_more_memory_than_is_free()
    {
        SteppedNode node = SteppedNode.Running(1, new SteppedOptions
        {
            Properties = [("offsets.topic.replication.factor", "1"), ("group.initial.rebalance.delay.ms", "0")],
            MemoryBytes = 8 * BudgetBytes,
            Loops = 1,
        });
        SteppedClient client = node.Connect();
        client.FindCoordinator("group");
        ErrorCode[] errors = Join([.. Enumerable.Range(0, 30)]);
        Assert.Equal([ErrorCode.None, ErrorCode.CoordinatorNotAvailable], errors.Distinct());
        Assert.InRange(Array.IndexOf(errors, ErrorCode.CoordinatorNotAvailable), 20, 27);
        Assert.Equal([ErrorCode.None], Join(4)); // a static member may come back

        node.RunFor(20_000);
        client = node.Connect();
        Assert.Equal([ErrorCode.None], Join(29));

        ErrorCode[] Join(params int[] groups) => Array.ConvertAll(groups, i => (ErrorCode)client.Call<JoinGroupResponse>(
            ApiKey.JoinGroup, 5, new JoinGroupRequest
            {
                GroupId = $"group-{i}",
                GroupInstanceId = "instance",
                SessionTimeoutMs = 10_000,
                RebalanceTimeoutMs = 10_000,
                ProtocolType = "consumer",
                Protocols = [new() { Name = "range", Metadata = new byte[BudgetBytes / 5] }],
            }).ErrorCode);
    }

    [Fact]
    public void Topics_settings_and_quotas_take_no_more_memory_than_is_free()
    {
        SteppedNode node = SteppedNode.Running(1, new SteppedOptions { MemoryBytes = 8 * BudgetBytes, Loops = 1 });
        SteppedClient client = node.Connect();
        string value = new('x', 30_000);
        Assert.Equal(ErrorCode.None, Set("first", value));
        int settings = 0;
        while (settings < 100 && Set($"{settings}", value) == ErrorCode.None) settings++;
        Assert.InRange(settings, 70, 95);
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, Create("topic", 150));

        node.Stop();
        node.Start();
        client = node.Connect();
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, Set("another", value));
        Assert.Equal(ErrorCode.None, Set("first", value)); // takes no more than before
        Assert.Equal(ErrorCode.None, Set("first", null));
        Assert.Equal(ErrorCode.None, Create("topic", 25));
        Assert.Equal(ErrorCode.ThrottlingQuotaExceeded, Set("another", value));
        client.DeleteTopic("topic");
        Assert.Equal(ErrorCode.None, Set("another", value));

        ErrorCode Set(string name, string? text) => client.AlterBrokers(($"plugin.{name}", text));
        ErrorCode Create(string name, int partitions) => (ErrorCode)client.Call<CreateTopicsResponse>(ApiKey.CreateTopics, 7,
            new CreateTopicsRequest
            {
                Topics = [new() { Name = name, NumPartitions = partitions, ReplicationFactor = 1 }],
                TimeoutMs = 1_000,
            }).Topics[0].ErrorCode;
    }

    [Fact]
    public void Small_requests_that_wait_for_a_disk_count_against_the_budget()
    {
        const int perProducer = 30;
        SteppedNode node = SteppedNode.Running(1, SteppedOptions.With(
            ("sluice.log.append.lane", "always"), ("queued.max.request.bytes", $"{BudgetBytes}"), ("socket.request.max.bytes", "1048576")));
        node.Connect().CreateTopic("topic");
        node.Scheduler.Held = static lane => lane.StartsWith("append-", StringComparison.Ordinal);
        SteppedClient[] producers = [.. Enumerable.Range(0, 10).Select(i => node.Connect($"producer-{i}"))];
        ProduceRequest request = SteppedRequests.ProduceOf("topic", 0, Batches.Of(new string('x', 50_000)), timeoutMs: 60_000);
        foreach (SteppedClient producer in producers)
        {
            for (int i = 0; i < perProducer; i++) producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        }
        for (int round = 0; round < perProducer; round++)
        {
            foreach (SteppedClient producer in producers) producer.Settle();
        }

        Assert.All(producers, static producer => Assert.True(producer.BytesUnsent > 0, "the node receives without a limit"));
        Assert.InRange(RentedBytes(node), BudgetBytes / 2, BudgetBytes + (3 * producers.Length * BufferPool.SlabBytes));
        node.AssertAlive();

        node.Scheduler.Held = null;
        foreach (SteppedClient producer in producers)
        {
            for (int i = 0; i < perProducer; i++)
            {
                ProduceResponse response = producer.Receive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion);
                Assert.Equal(ErrorCode.None, (ErrorCode)response.Responses[0].PartitionResponses[0].ErrorCode);
            }
        }
        node.RunUntilIdle();
        Assert.Equal(0, RentedBytes(node));
    }

    [Fact]
    public void Large_responses_that_nobody_receives_are_within_the_budget()
    {
        const int partitions = 300;
        SteppedNode node = SteppedNode.Running(1, SteppedOptions.With(("offsets.topic.replication.factor", "1"),
            ("queued.max.request.bytes", $"{BudgetBytes}"), ("socket.request.max.bytes", "1048576")));
        SteppedClient client = node.Connect();
        client.CreateTopic("topic", partitions);
        client.FindCoordinator("group");
        foreach (int[] some in Enumerable.Range(0, partitions).Chunk(100))
        {
            var topic = new OffsetCommitRequestTopic { Name = "topic" };
            foreach (int i in some) topic.Partitions.Add(new() { PartitionIndex = i, CommittedMetadata = new string('x', 4_000) });
            client.Call<OffsetCommitResponse>(ApiKey.OffsetCommit, 8, new OffsetCommitRequest { GroupId = "group", Topics = [topic] });
        }
        var request = new OffsetFetchRequest { Groups = [new() { GroupId = "group", Topics = null }] };
        SteppedClient[] clients = [.. Enumerable.Range(0, 10).Select(i => node.Connect($"client-{i}"))];
        foreach (SteppedClient silent in clients)
        {
            silent.IsReading = false;
            silent.Send(ApiKey.OffsetFetch, 8, request);
            silent.Settle();
        }

        Assert.InRange(RentedBytes(node), BudgetBytes / 2, 2 * BudgetBytes);
        node.AssertAlive();
        foreach (SteppedClient silent in clients) silent.IsReading = true;
        OffsetFetchResponse first = clients[0].Receive<OffsetFetchResponse>(ApiKey.OffsetFetch, 8);
        Assert.Equal(partitions, first.Groups[0].Topics[0].Partitions.Count);
        Assert.Null(clients[^1].TryReceive<OffsetFetchResponse>(ApiKey.OffsetFetch, 8));
        Assert.True(clients[^1].IsClosed);
    }

    [Fact]
    public void A_fetch_that_has_waited_and_runs_out_of_memory_ends_only_its_connection()
    {
        var shortage = new MemoryShortage();
        SteppedNode node = SteppedNode.Running(1, new SteppedOptions { Faults = shortage });
        SteppedClient producer = node.Connect("producer");
        producer.CreateTopic("topic");
        SteppedClient consumer = node.Connect("consumer");
        FetchRequest request = SteppedRequests.FetchOf("topic", (0, 0));
        request.MaxWaitMs = 30_000;
        consumer.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, request);
        consumer.Settle();

        shortage.HasBegun = true;
        Assert.Equal(ErrorCode.None, (ErrorCode)producer.Produce("topic", 0, Batches.Of("x")).ErrorCode);
        Assert.Null(consumer.TryReceive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion));
        Assert.True(consumer.IsClosed);

        shortage.HasBegun = false;
        Assert.Single(producer.ReadAll("topic"));
    }

    [Fact]
    public void Batches_that_are_decompressed_take_no_more_than_their_share_of_the_memory()
    {
        const int lanes = 2; // a loop and a worker of the pool
        SteppedNode node = SteppedNode.Running(1, new SteppedOptions { MemoryBytes = 8 * lanes * BudgetBytes, Loops = 1 });
        SteppedClient producer = node.Connect();
        producer.CreateTopic("topic");

        Assert.Equal(ErrorCode.None, Produce(BudgetBytes - 100));
        Assert.Equal(ErrorCode.MessageTooLarge, Produce(BudgetBytes));

        ErrorCode Produce(int bytes) => (ErrorCode)producer.Produce("topic", 0, Batches.Of(
            new RecordBatchSettings { Codec = CompressionType.Zstd }, Batches.NowMs, new string('x', bytes))).ErrorCode;
    }

    [Fact]
    public void The_partitions_of_waiting_fetches_and_of_sessions_take_no_more_memory_than_they_may_borrow()
    {
        const int partitions = 2_000;
        SteppedNode node = SteppedNode.Running(1, new SteppedOptions { MemoryBytes = 4 << 20, Loops = 1 });
        node.Connect().CreateTopic("topic");
        FetchRequest request = SteppedRequests.FetchOf("topic", [.. Enumerable.Range(0, partitions).Select(static i => (i, 0L))]);
        request.MaxWaitMs = 30_000;
        request.SessionEpoch = 0; // creates a session

        SteppedClient[] consumers = [.. Enumerable.Range(0, 10).Select(i => node.Connect($"consumer-{i}"))];
        foreach (SteppedClient consumer in consumers) consumer.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, request);
        FetchResponse?[] responses =
            Array.ConvertAll(consumers, static consumer => consumer.TryReceive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion));

        Assert.Single(responses, static response => response is null); // an eighth of the memory is not enough for two
        Assert.InRange(responses.Count(static response => response is { SessionId: 0 }), 6, 8);
    }

    private static long RentedBytes(SteppedNode node) => node.Node!.Network.Loops.Sum(static loop => loop.Buffers.RentedBytes);

    private static long CheckResponse(SteppedClient producer, short version, Uuid id)
    {
        ProduceResponse response = producer.Receive<ProduceResponse>(ApiKey.Produce, version);
        Assert.Equal(2, response.Responses.Count);
        if (version >= 13) Assert.Equal([id, default], response.Responses.Select(static topic => topic.TopicId));
        else Assert.Equal(["topic", "missing"], response.Responses.Select(static topic => topic.Name));
        ProduceResponsePartitionResponse written = Assert.Single(response.Responses[0].PartitionResponses);
        Assert.Equal((1, ErrorCode.None), (written.Index, (ErrorCode)written.ErrorCode));
        ProduceResponsePartitionResponse missing = Assert.Single(response.Responses[1].PartitionResponses);
        Assert.Equal(7, missing.Index);
        Assert.NotEqual(ErrorCode.None, (ErrorCode)missing.ErrorCode);
        return written.BaseOffset;
    }
}
