using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Tests.Client.Consuming.Groups;

namespace Sluice.StreamsTests.Rules;

/// <summary>
/// Serves topics, at first only <c>in</c>, to a real client. A partition is a text with a character for each offset: a letter is a
/// record, a capital one is aborted, and <c>.</c> was removed by compaction.
/// </summary>
internal sealed class PlayedLeader : IAsyncDisposable
{
    private const long AbortingProducer = 9;

    public PlayedLeader(params string[] logs)
    {
        SetTopic("in", logs);
        SetTopic("out", [""]);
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

    public OrderedDictionary<string, string[]> Topics { get; } = [];

    public string[] Logs => Topics["in"];

    public FakeBroker Broker { get; } = new();

    public KafkaClient Client { get; }

    /// <summary>Fetches from this offset on are refused.</summary>
    public long RefusedFrom { get; set; } = long.MaxValue;

    public void SetTopic(string name, string[] logs)
    {
        Topics[name] = logs;
        Broker.Topics = [.. Topics.Select(topic => (topic.Key, topic.Value.Length))];
    }

    public ValueTask DisposeAsync() => Client.DisposeAsync();

    private ListOffsetsResponsePartition FindOffset(ListOffsetsRequestPartition asked) =>
        new() { PartitionIndex = asked.PartitionIndex, Offset = asked.Timestamp == -1 ? Logs[asked.PartitionIndex].Length : 0 };

    private FetchResponse Fetch(FetchRequest request)
    {
        FetchResponse response = new() { Responses = [] };
        foreach (var topic in request.Topics)
        {
            var partitions = topic.Partitions.ConvertAll(asked => Fetch(Topics[topic.Topic][asked.Partition], asked));
            if (request.IsolationLevel == 0) partitions.ForEach(fetched => fetched.AbortedTransactions = null);
            response.Responses.Add(new() { Topic = topic.Topic, Partitions = partitions });
        }
        return response;
    }

    /// <summary>Returns at most one record.</summary>
    private FetchResponsePartition Fetch(string log, FetchRequestPartition asked)
    {
        if (asked.FetchOffset >= RefusedFrom)
            return new() { PartitionIndex = asked.Partition, ErrorCode = (short)ErrorCode.TopicAuthorizationFailed };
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
