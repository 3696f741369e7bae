using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Tests.Client.Consuming.Groups;

namespace Sluice.StreamsTests.Rules;

/// <summary>
/// Serves the topic <c>in</c> to a real client. A partition is a text with a character for each offset: a letter is a record, a capital
/// one is aborted, and <c>.</c> was removed by compaction.
/// </summary>
internal sealed class PlayedLeader : IAsyncDisposable
{
    private const long AbortingProducer = 9;

    public PlayedLeader(params string[] logs)
    {
        (Logs, Broker) = (logs, new(("in", logs.Length), ("out", 1)));
        Broker.Limit(ApiKey.DescribeTopicPartitions, -1);
        Broker.On<FetchRequest>(ApiKey.Fetch, Fetch);
        Broker.On<ListOffsetsRequest>(ApiKey.ListOffsets, request =>
            new ListOffsetsResponse { Topics = [new() { Name = "in", Partitions = request.Topics[0].Partitions.ConvertAll(FindOffset) }] });
        Broker.On<DescribeConfigsRequest>(ApiKey.DescribeConfigs, request => new DescribeConfigsResponse
        {
            Results = request.Resources.ConvertAll(one =>
                new DescribeConfigsResponseResult { ResourceType = one.ResourceType, ResourceName = one.ResourceName }),
        });
        Client = new KafkaClient(new ClientConfig { BootstrapServers = "broker:1", RetryBackoffMs = 1 }, new() { Dial = Broker.DialAsync });
    }

    public string[] Logs { get; }

    public FakeBroker Broker { get; }

    public KafkaClient Client { get; }

    /// <summary>Fetches from this offset on are refused.</summary>
    public long RefusedFrom { get; set; } = long.MaxValue;

    public ValueTask DisposeAsync() => Client.DisposeAsync();

    private ListOffsetsResponsePartition FindOffset(ListOffsetsRequestPartition asked) =>
        new() { PartitionIndex = asked.PartitionIndex, Offset = asked.Timestamp == -1 ? Logs[asked.PartitionIndex].Length : 0 };

    private FetchResponse Fetch(FetchRequest request)
    {
        List<FetchResponsePartition> partitions = [.. request.Topics.SelectMany(topic => topic.Partitions).Select(Fetch)];
        if (request.IsolationLevel == 0) partitions.ForEach(fetched => fetched.AbortedTransactions = null);
        return new() { Responses = [new() { Topic = "in", Partitions = partitions }] };
    }

    /// <summary>Returns at most one record.</summary>
    private FetchResponsePartition Fetch(FetchRequestPartition asked)
    {
        if (asked.FetchOffset >= RefusedFrom)
            return new() { PartitionIndex = asked.Partition, ErrorCode = (short)ErrorCode.TopicAuthorizationFailed };
        string log = Logs[asked.Partition];
        FetchResponsePartition fetched =
            new() { PartitionIndex = asked.Partition, HighWatermark = log.Length, LastStableOffset = log.Length, Records = [] };
        string rest = log[(int)asked.FetchOffset..].TrimStart('.');
        if (rest.Length == 0) return fetched;

        var settings = new RecordBatchSettings { BaseOffset = log.Length - rest.Length };
        if (char.IsUpper(rest[0]))
        {
            settings = settings with { ProducerId = AbortingProducer, ProducerEpoch = 0, IsTransactional = true };
            fetched.AbortedTransactions = [new() { ProducerId = AbortingProducer, FirstOffset = settings.BaseOffset }];
        }
        using var batch = new RecordBatchBuilder(settings);
        batch.Append(1, null, [(byte)rest[0]]);
        fetched.Records = batch.Build();
        return fetched;
    }
}
