using System.Text;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;

namespace Sluice.Load.Wire;

/// <summary>Creates requests before the measurement.</summary>
internal static class Requests
{
    public const short ProduceVersion = 9;
    public const short FetchVersion = 12;
    public const short AllAcks = -1;

    private const int RecordBytes = 1000;

    /// The number of records in a batch of <paramref name="bytes"/> bytes.
    public static int RecordCount(int bytes, int recordBytes = RecordBytes) => Math.Max(1, bytes / (recordBytes + 24));

    /// A batch with exactly this size. Its values are random, so that they can't be compressed.
    public static byte[] Batch(int bytes, long nowMs, int recordBytes = RecordBytes)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings { Codec = CompressionType.None });
        int count = RecordCount(bytes, recordBytes);
        var random = new Random(1);
        byte[] value = new byte[bytes];
        random.NextBytes(value);
        for (int i = 0; i < count - 1; i++) builder.AppendSpans(nowMs, default, value.AsSpan(0, recordBytes));
        // The last record gets the remaining size. Its own header depends on its length.
        int rest = bytes - builder.EstimatedSize;
        for (int overhead = 7; overhead < 16; overhead++)
        {
            if (rest - overhead < 0) continue;
            using var trial = new RecordBatchBuilder(new RecordBatchSettings());
            for (int i = 0; i < count - 1; i++) trial.AppendSpans(nowMs, default, value.AsSpan(0, recordBytes));
            trial.AppendSpans(nowMs, default, value.AsSpan(0, rest - overhead));
            if (trial.EstimatedSize == bytes) return trial.Build();
        }
        throw new InvalidOperationException($"no batch of {bytes} bytes");
    }

    /// <summary>A batch of so many records with random values.</summary>
    public static byte[] BatchOfRecords(int count, int recordBytes, long nowMs, ReadOnlySpan<byte> prefix = default)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        byte[] values = new byte[count * recordBytes];
        new Random(1).NextBytes(values);
        for (int i = 0; i < count; i++) prefix.CopyTo(values.AsSpan(i * recordBytes));
        foreach (byte[] value in values.Chunk(recordBytes)) builder.AppendSpans(nowMs, default, value);
        return builder.Build();
    }

    public static byte[] Produce(string topic, int partition, byte[] batch, short acks = 1) =>
        Frame(ApiKey.Produce, ProduceVersion, new ProduceRequest
        {
            Acks = acks,
            TimeoutMs = 30_000,
            TopicData = [new() { Name = topic, PartitionData = [new() { Index = partition, Records = batch }] }],
        });

    /// <summary>The ApiVersions request that clients send first.</summary>
    public static byte[] ApiVersions() => Frame(
        ApiKey.ApiVersions, 3, new ApiVersionsRequest { ClientSoftwareName = "sluice-load", ClientSoftwareVersion = "1" });

    public static byte[] Fetch(string topic, int partition, long offset, int bytes, int waitMs = 500) =>
        Fetch(topic, [new() { Partition = partition, FetchOffset = offset, PartitionMaxBytes = bytes }], waitMs);

    public static byte[] Fetch(string topic, List<FetchRequestPartition> partitions, int waitMs)
    {
        var request = new FetchRequest
        {
            ReplicaId = -1,
            MaxWaitMs = waitMs,
            MinBytes = 1,
            MaxBytes = 55 << 20,
            SessionEpoch = -1,
            Topics = [new() { Topic = topic, Partitions = partitions }],
            ForgottenTopicsData = [],
            RackId = "",
        };
        return Frame(ApiKey.Fetch, FetchVersion, request);
    }

    /// <summary>A Metadata request for all topics.</summary>
    public static byte[] Metadata() => Frame(ApiKey.Metadata, 9, new MetadataRequest { Topics = null });

    /// <summary>A request for the end of partition 0.</summary>
    public static byte[] ListOffsets(string topic) => Frame(ApiKey.ListOffsets, 6, new ListOffsetsRequest
    {
        ReplicaId = -1,
        Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = 0, Timestamp = -1 }] }],
    });

    public static byte[] DescribeQuorum() => Frame(ApiKey.DescribeQuorum, 0, new DescribeQuorumRequest
    {
        Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new() { PartitionIndex = 0 }] }],
    });

    public static byte[] FindCoordinator(string group) =>
        Frame(ApiKey.FindCoordinator, 3, new FindCoordinatorRequest { Key = group });

    /// <summary>A commit by a member, or by nobody if <paramref name="generation"/> is −1.</summary>
    public static byte[] OffsetCommit(string group, string member, int generation, string topic, int partitions = 1) =>
        Frame(ApiKey.OffsetCommit, 8, new OffsetCommitRequest
        {
            GroupId = group,
            MemberId = member,
            GenerationIdOrMemberEpoch = generation,
            Topics =
            [
                new() { Name = topic, Partitions = [.. Enumerable.Range(0, partitions).Select(CommittedPartition)] },
            ],
        });

    public static byte[] ListGroups() => Frame(ApiKey.ListGroups, 4, new ListGroupsRequest());

    /// <summary>Version 3 joins at once, without a member id that was given out before.</summary>
    public static byte[] JoinGroup(string group) => Frame(ApiKey.JoinGroup, 3, new JoinGroupRequest
    {
        GroupId = group,
        MemberId = "",
        SessionTimeoutMs = 1_800_000,
        RebalanceTimeoutMs = 10_000,
        ProtocolType = "load",
        Protocols = [new() { Name = "any", Metadata = [] }],
    });

    public static byte[] SyncGroup(string group, string member, int generation) => Frame(ApiKey.SyncGroup, 2, new SyncGroupRequest
    {
        GroupId = group,
        MemberId = member,
        GenerationId = generation,
        Assignments = [new() { MemberId = member, Assignment = [1] }],
    });

    public static byte[] Heartbeat(string group, string member, int generation) =>
        Frame(ApiKey.Heartbeat, 4, new HeartbeatRequest { GroupId = group, MemberId = member, GenerationId = generation });

    public static byte[][] Login(string mechanism, string message) =>
    [
        Frame(ApiKey.SaslHandshake, 1, new SaslHandshakeRequest { Mechanism = mechanism }),
        Frame(ApiKey.SaslAuthenticate, 1, new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(message) }),
    ];

    public static byte[] Frame(ApiKey key, short version, IMessage body)
    {
        var writer = new WireWriter();
        int size = writer.ReserveInt32();
        new RequestHeader { RequestApiKey = (short)key, RequestApiVersion = version, CorrelationId = 1, ClientId = "sluice-load" }
            .Write(writer, HeaderVersions.Request(key, version));
        body.Write(writer, version);
        writer.PatchInt32(size, writer.Length - sizeof(int));
        return writer.Written.ToArray();
    }

    private static OffsetCommitRequestPartition CommittedPartition(int partition) =>
        new() { PartitionIndex = partition, CommittedOffset = 1, CommittedMetadata = "" };
}
