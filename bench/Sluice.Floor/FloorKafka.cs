using System.Buffers.Binary;
using System.Net;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.Floor;

/// <summary>
/// As much of Kafka's protocol as kcat and Java need to produce. Every topic exists. A Produce request has one batch, which is
/// decompressed, but whose records are not looked at. An instance belongs to one thread.
/// </summary>
internal sealed class FloorKafka
{
    private const short ProduceVersion = 7;
    private const int ClientIdAt = 10;
    private const int CodecAt = 22;
    private const int CodecMask = 7;
    private const int SequenceAt = 53;
    private const int RecordsAt = 61;

    // librdkafka compresses only if the server also offers certain versions of Fetch and FindCoordinator.
    private static readonly (ApiKey Key, short Least, short Most)[] Versions =
    [
        (ApiKey.Produce, 0, ProduceVersion), (ApiKey.Fetch, 0, 11), (ApiKey.Metadata, 0, 4), (ApiKey.FindCoordinator, 0, 2),
        (ApiKey.ApiVersions, 0, 3), (ApiKey.InitProducerId, 0, 1),
    ];

    private readonly FloorCodecs _codecs = new();

    /// <summary>
    /// Adds the response to those of the connection. The request is without its length. Returns the partition for Produce, or else null.
    /// </summary>
    public int? Answer(ReadOnlySpan<byte> request, FloorConnection connection)
    {
        WireWriter output = connection.KafkaResponses!;
        var key = (ApiKey)BinaryPrimitives.ReadInt16BigEndian(request);
        short version = BinaryPrimitives.ReadInt16BigEndian(request[2..]);
        int size = output.ReserveInt32();
        int start = output.Length;
        output.WriteInt32(BinaryPrimitives.ReadInt32BigEndian(request[4..]));
        ReadOnlySpan<byte> body = SkipString(request[8..]);
        int? partition = null;
        if (key == ApiKey.Produce) partition = Produce(body, output, isKcat: request[ClientIdAt..].StartsWith("rdkafka"u8));
        else Introduce(key, version, body, (IPEndPoint)connection.Connection.Local).Write(output, version);
        output.PatchInt32(size, output.Length - start);
        return partition;
    }

    private static IMessage Introduce(ApiKey key, short version, ReadOnlySpan<byte> body, IPEndPoint local) => key switch
    {
        ApiKey.ApiVersions => new ApiVersionsResponse
        {
            ApiKeys = [.. Versions.Select(api => Offer(api.Key, api.Least, api.Most))],
        },
        ApiKey.Metadata => Describe(version, body, local.Port),
        ApiKey.InitProducerId => new InitProducerIdResponse { ProducerId = 1 },
        _ => throw new InvalidDataException($"the floor does not answer {key}"),
    };

    private static ApiVersionsResponseApiKey Offer(ApiKey key, short least, short most) =>
        new() { ApiKey = (short)key, MinVersion = least, MaxVersion = most };

    private static MetadataResponse Describe(short version, ReadOnlySpan<byte> body, int port)
    {
        var reader = new WireReader(body);
        var asked = new MetadataRequest();
        asked.Read(ref reader, version);
        var response = new MetadataResponse { Brokers = [new() { NodeId = 1, Host = "127.0.0.1", Port = port }], Topics = [] };
        List<MetadataResponsePartition> partitions = [];
        for (int i = 0; i < FloorFiles.Partitions; i++)
            partitions.Add(new() { PartitionIndex = i, LeaderId = 1, ReplicaNodes = [1], IsrNodes = [1] });
        foreach (MetadataRequestTopic topic in asked.Topics ?? [])
            response.Topics.Add(new() { Name = topic.Name, Partitions = partitions });
        return response;
    }

    private static ReadOnlySpan<byte> SkipString(ReadOnlySpan<byte> bytes) =>
        bytes[(sizeof(short) + Math.Max(0, (int)BinaryPrimitives.ReadInt16BigEndian(bytes)))..];

    // The request has a transactional id, acks 2, timeout 4, topics 4, a name, partitions 4, index 4, length 4 and the batch. The response
    // repeats it from the topics to the index. The sequence number of a partition's only producer serves as the offset.
    private int Produce(ReadOnlySpan<byte> body, WireWriter output, bool isKcat)
    {
        ReadOnlySpan<byte> topics = SkipString(body)[6..];
        ReadOnlySpan<byte> index = SkipString(topics[4..])[4..];
        ReadOnlySpan<byte> records = index[4..];
        ReadOnlySpan<byte> batch = records[4..];
        int codec = batch[CodecAt] & CodecMask;
        // librdkafka silently stops compressing if it misses a version, and that must fail the cell.
        if (codec != 0 || isKcat) _codecs.Decompress(codec, batch[RecordsAt..]);
        output.WriteRaw(topics[..^records.Length]);
        output.WriteInt16(0);
        output.WriteInt64(BinaryPrimitives.ReadInt32BigEndian(batch[SequenceAt..]));
        output.WriteInt64(-1);
        output.WriteInt64(0);
        output.WriteInt32(0);
        return BinaryPrimitives.ReadInt32BigEndian(index);
    }
}
