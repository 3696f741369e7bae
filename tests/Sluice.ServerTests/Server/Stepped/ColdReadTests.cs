using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Tests.Server.Authentication;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>
/// Records that are not in the page cache are read on lanes that may wait for the disk. Meanwhile, processor loops serve other clients,
/// including producers of the same partition.
/// </summary>
public sealed class ColdReadTests
{
    private readonly NoColdReadsOnLoops _watch = new();
    private readonly SteppedNode _node;

    public ColdReadTests()
    {
        _node = new SteppedNode(1, new SteppedOptions
        {
            Loops = 1,
            Faults = _watch,
            Properties = [.. SecureNode.Settings(("log.dirs", "/data/a,/data/b"), ("metadata.log.dir", "/meta"))],
        });
        _watch.Node = _node;
        _node.Start();
    }

    [Fact]
    public void Other_clients_are_served_while_a_fetch_waits_for_the_disk()
    {
        SteppedClient producer = Produced("t", batches: 50, bytes: 1_000);
        MakeCold();
        SteppedClient consumer = _node.Connect("consumer");
        HoldColdLanes();
        consumer.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, SteppedRequests.FetchOf("t", (0, 0)));
        consumer.Settle();

        Produce(producer, "t", batches: 10, bytes: 1_000);
        Assert.Equal(60, producer.Produce("t", 0, Batches.Of("new")).BaseOffset);
        _node.AssertAlive();
        Assert.Equal("new", Assert.Single(Batches.Read(_node.Connect("tail").Fetch("t", 0, 60).Records)).Value);
        Assert.Null(consumer.TryReceive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion));

        _node.Scheduler.Held = null;
        FetchResponse response = consumer.Receive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion);
        Assert.Equal(61, Batches.Read(response.Responses[0].Partitions[0].Records).Count);
        Assert.True(_watch.ColdReads > 0);
    }

    [Fact]
    public void Records_that_are_encrypted_for_TLS_are_not_read_from_the_disk_by_the_processor_loop()
    {
        Produced("t", batches: 50, bytes: 100_000);
        MakeCold();

        FetchResponse response = _node.ConnectTls().Fetch(Large(4 << 20));

        Assert.Equal(Enumerable.Range(0, 41).Select(i => ((long)i, new string('x', 100_000))),
            Batches.Read(response.Responses[0].Partitions[0].Records));
        Assert.True(_watch.ColdReads > 0);
    }

    [Fact]
    public void A_response_ends_with_a_whole_batch_although_the_next_header_is_only_on_the_disk()
    {
        Produced("t", batches: 9, bytes: 550_000);
        MakeCold();

        FetchResponse response = _node.Connect().Fetch(Large(4 << 20));

        Assert.Equal(7 * Batches.Of(new string('x', 550_000)).Length, response.Responses[0].Partitions[0].Records!.Length);
    }

    [Fact]
    public void Files_and_indexes_are_opened_on_another_lane_than_the_processor_loop()
    {
        Produced("t", batches: 30, bytes: 100_000, ("segment.bytes", "1048576"));
        _node.Stop();
        _node.Start();
        MakeCold();

        List<(long Offset, string Value)> all = _node.Connect().ReadAll("t");

        Assert.Equal(Enumerable.Range(0, 30).Select(i => (long)i), all.Select(r => r.Offset));
        Assert.True(_watch.ColdReads > 0);
    }

    [Fact]
    public void A_large_response_is_read_into_memory_in_pieces()
    {
        Produced("t", batches: 50, bytes: 100_000);
        MakeCold();
        SteppedClient consumer = _node.Connect("consumer");

        FetchResponse response = consumer.Fetch(Large(4 << 20));

        Assert.Equal(41 * Batches.Of(new string('x', 100_000)).Length, response.Responses[0].Partitions[0].Records!.Length);
        Assert.Equal(41, Batches.Read(response.Responses[0].Partitions[0].Records).Count);
    }

    [Fact]
    public void A_consumer_that_begins_within_a_segment_does_not_wait_for_what_comes_before()
    {
        Produced("t", batches: 200, bytes: 100_000);
        MakeCold();

        FetchResponsePartition result = _node.Connect().Fetch("t", 0, 150);

        Assert.Equal(150, Batches.Read(result.Records)[0].Offset);
        Assert.True(_watch.FirstColdPosition > 10_000_000, $"the disk was read from position {_watch.FirstColdPosition} on");
    }

    [Fact]
    public void Responses_stay_in_order_if_one_waits_for_the_disk()
    {
        Produced("t", batches: 50, bytes: 100_000);
        MakeCold();
        SteppedClient consumer = _node.Connect("consumer");
        consumer.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, Large(4 << 20));
        consumer.Send(ApiKey.ApiVersions, 3, new ApiVersionsRequest { ClientSoftwareName = "stepped", ClientSoftwareVersion = "1" });

        Assert.Single(consumer.Receive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion).Responses);
        Assert.NotEmpty(consumer.Receive<ApiVersionsResponse>(ApiKey.ApiVersions, 3).ApiKeys);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_connection_that_closes_while_it_waits_for_the_disk_leaves_no_file_open(bool whileSending)
    {
        SteppedClient producer = Produced("t", batches: 50, bytes: 100_000);
        FileLeases files = _node.Node!.View.Topics.Find("t")![0]!.Directory!.Files;
        int others = files.OpenCount - 1;
        MakeCold();
        SteppedClient consumer = _node.Connect("consumer");
        if (!whileSending) HoldColdLanes();
        else _watch.OnColdRead = HoldColdLanes; // the fetch first reads the headers of batches
        consumer.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, Large(4 << 20));
        consumer.Settle();
        Assert.Null(consumer.TakeResponse<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion));

        consumer.Reset();
        _node.RunUntilIdle();
        _watch.OnColdRead = null;
        _node.Scheduler.Held = null;
        _node.RunUntilIdle();

        producer.Call<DeleteTopicsResponse>(ApiKey.DeleteTopics, 5, new DeleteTopicsRequest { TopicNames = ["t"], TimeoutMs = 1000 });
        _node.Skip(120_000);
        Assert.Equal(others, files.OpenCount);
        _node.AssertAlive();
    }

    [Fact]
    public void A_read_that_fails_takes_its_directory_offline()
    {
        Produced("t", batches: 50, bytes: 100_000);
        MakeCold();
        _watch.Failure = DiskFailure.Io;

        Assert.Equal(ErrorCode.KafkaStorageError, (ErrorCode)_node.Connect().Fetch("t", 0, 0).ErrorCode);
        Assert.Null(_node.Failure);
        _node.AssertAlive();
    }

    [Fact]
    public void A_node_can_stop_while_a_fetch_waits_for_the_disk()
    {
        Produced("t", batches: 50, bytes: 1_000);
        MakeCold();
        HoldColdLanes();
        SteppedClient consumer = _node.Connect("consumer");
        consumer.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, SteppedRequests.FetchOf("t", (0, 0)));
        consumer.Settle();

        _node.Stop();
        _node.Scheduler.Held = null;
        _node.Start();

        Assert.Equal(50, _node.Connect().ReadAll("t").Count);
    }

    private static FetchRequest Large(int bytes)
    {
        FetchRequest request = SteppedRequests.FetchOf("t", (0, 0));
        request.Topics[0].Partitions[0].PartitionMaxBytes = bytes;
        return request;
    }

    private SteppedClient Produced(string topic, int batches, int bytes, params (string Name, string Value)[] configs)
    {
        SteppedClient producer = _node.Connect("producer");
        producer.CreateTopic(topic, 1, configs);
        Produce(producer, topic, batches, bytes);
        return producer;
    }

    private static void Produce(SteppedClient producer, string topic, int batches, int bytes)
    {
        string value = new('x', bytes);
        for (int i = 0; i < batches; i++) producer.Produce(topic, 0, Batches.Of(value));
    }

    /// <summary>Advances the clock until no records count as recent, and empties the page cache.</summary>
    private void MakeCold()
    {
        _node.Skip(120_000);
        _node.Disk.DropCaches();
        _watch.IsWatching = true;
    }

    private void HoldColdLanes() => _node.Scheduler.Held = static name => name.StartsWith("cold-", StringComparison.Ordinal);

    private sealed class NoColdReadsOnLoops : IDiskFaults
    {
        public SteppedNode? Node { get; set; }

        public bool IsWatching { get; set; }

        public int ColdReads { get; private set; }

        public long FirstColdPosition { get; private set; } = long.MaxValue;

        public DiskFailure? Failure { get; set; }

        public Action? OnColdRead { get; set; }

        public DiskFault Before(in DiskOperation operation)
        {
            if (!IsWatching || operation.Kind != DiskOperationKind.ColdRead) return default;
            ColdReads++;
            FirstColdPosition = Math.Min(FirstColdPosition, operation.Position);
            string lane = Node!.Scheduler.Running ?? "";
            Assert.False(lane.StartsWith("processor", StringComparison.Ordinal), $"{lane} reads {operation.Path} at {operation.Position}");
            OnColdRead?.Invoke();
            return new DiskFault(Failure);
        }
    }
}
