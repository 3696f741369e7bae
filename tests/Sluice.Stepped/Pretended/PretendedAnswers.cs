using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Stepped.Pretended;

/// <summary>
/// Answers the requests that are about a pretended broker itself, so that commands and the console see a whole cluster. Each of its logs
/// claims the same offsets and size, and it coordinates nothing. Owned by the quick lane.
/// </summary>
internal sealed class PretendedAnswers(PretendedBrokers fleet)
{
    public const long EndOffset = 100;

    private const long LogBytes = 10_000;
    private const long DiskBytes = 1L << 40;
    private const long LatestTimestamp = -1;

    private readonly WireWriter _writer = new();
    private TopicsImage? _indexed;
    private ILookup<int, (string Topic, int Partition)>? _replicas;

    /// <summary>Returns the frame of the response, or null if a real broker has to answer.</summary>
    public byte[]? TryAnswer(PretendedBroker broker, byte[] frame)
    {
        var reader = new WireReader(frame.AsSpan(sizeof(int)), int.MaxValue);
        var key = (ApiKey)reader.ReadInt16();
        short version = reader.ReadInt16();
        int correlationId = reader.ReadInt32();
        if (!MessageCatalog.TryGet(key, out ApiInfo? api) || !api.Request.Has(version)) return null;
        reader.ReadString(flexible: false);
        if (HeaderVersions.Request(key, version) > 1) reader.SkipTags();
        IMessage request = api.Request.Create();
        request.Read(ref reader, version);
        if (Answer(broker, request) is not { } response) return null;

        _writer.Reset();
        _writer.ReserveInt32();
        _writer.WriteInt32(correlationId);
        if (HeaderVersions.Response(key, version) > 0) _writer.WriteUnsignedVarint(0);
        response.Write(_writer, version);
        _writer.PatchInt32(0, _writer.Length - sizeof(int));
        return _writer.Written.ToArray();
    }

    private IMessage? Answer(PretendedBroker broker, IMessage request) => request switch
    {
        ApiVersionsRequest => ListVersions(),
        DescribeClusterRequest { Vitals: { } probe } => broker.Probes.Answer(probe),
        ListGroupsRequest => new ListGroupsResponse(),
        ListTransactionsRequest => new ListTransactionsResponse(),
        ListOffsetsRequest offsets => ListOffsets(offsets),
        DescribeProducersRequest producers => DescribeProducers(producers),
        DescribeLogDirsRequest directories => DescribeLogDirs(broker.Id, directories),
        DescribeConfigsRequest { Resources: [{ ResourceType: (sbyte)ConfigResourceType.Broker, ResourceName: not "" } own] } =>
            new DescribeConfigsResponse { Results = [new() { ResourceType = own.ResourceType, ResourceName = own.ResourceName }] },
        _ => null,
    };

    private ApiVersionsResponse ListVersions()
    {
        var response = new ApiVersionsResponse { FinalizedFeaturesEpoch = fleet.Image.Provenance.Offset };
        foreach (ApiKey key in Enum.GetValues<ApiKey>())
        {
            if (key is ApiKey.GetTelemetrySubscriptions or ApiKey.PushTelemetry || !MessageCatalog.TryGet(key, out ApiInfo? api)) continue;
            response.ApiKeys.Add(new() { ApiKey = (short)key, MinVersion = api.LowestVersion, MaxVersion = api.HighestVersion });
        }

        foreach ((string name, short level) in fleet.Image.Features.All)
            response.FinalizedFeatures.Add(new() { Name = name, MinVersionLevel = level, MaxVersionLevel = level });
        return response;
    }

    private static ListOffsetsResponse ListOffsets(ListOffsetsRequest request) => new()
    {
        Topics = request.Topics.ConvertAll(static topic => new ListOffsetsResponseTopic
        {
            Name = topic.Name,
            Partitions = topic.Partitions.ConvertAll(static partition => new ListOffsetsResponsePartition
            {
                PartitionIndex = partition.PartitionIndex,
                Offset = partition.Timestamp == LatestTimestamp ? EndOffset : 0,
            }),
        }),
    };

    private static DescribeProducersResponse DescribeProducers(DescribeProducersRequest request) => new()
    {
        Topics = request.Topics.ConvertAll(static topic => new DescribeProducersResponseTopic
        {
            Name = topic.Name,
            Partitions = [.. topic.PartitionIndexes.Select(static i => new DescribeProducersResponsePartition { PartitionIndex = i })],
        }),
    };

    private DescribeLogDirsResponse DescribeLogDirs(int brokerId, DescribeLogDirsRequest request)
    {
        IEnumerable<(string Topic, int Partition)> replicas = ListReplicas(brokerId);
        if (request.Topics is { } asked)
            replicas = replicas.Intersect(asked.SelectMany(static topic => topic.Partitions.Select(index => (topic.Topic, index))));
        var directory = new DescribeLogDirsResponseResult { LogDir = "/pretended", TotalBytes = DiskBytes, UsableBytes = DiskBytes / 2 };
        foreach ((string topic, int partition) in replicas)
        {
            if (directory.Topics.Count == 0 || directory.Topics[^1].Name != topic) directory.Topics.Add(new() { Name = topic });
            directory.Topics[^1].Partitions.Add(new() { PartitionIndex = partition, PartitionSize = LogBytes });
        }

        return new DescribeLogDirsResponse { Results = [directory] };
    }

    private IEnumerable<(string Topic, int Partition)> ListReplicas(int brokerId)
    {
        TopicsImage topics = fleet.Image.Topics;
        if (!ReferenceEquals(_indexed, topics))
        {
            var all = topics.ByName.Values.SelectMany(static topic => topic.Partitions.SelectMany((partition, index) =>
                partition.Replicas.Select(id => (Broker: id, Replica: (topic.Name, index)))));
            (_indexed, _replicas) = (topics, all.ToLookup(static one => one.Broker, static one => one.Replica));
        }

        return _replicas![brokerId];
    }
}
