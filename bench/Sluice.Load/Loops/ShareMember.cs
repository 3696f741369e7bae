using System.Buffers.Text;
using Sluice.Load.Servers;
using Sluice.Load.Wire;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Load.Loops;

/// <summary>Reads one partition for a share group. Like Java's consumer, it accepts the records of a fetch with the next one.</summary>
internal sealed class ShareMember(Server server, string group, Uuid topic, int partition, int maxRecords) : IDisposable
{
    private const sbyte GroupResource = 32;
    private const sbyte Accept = 1;

    private readonly AdminConnection _leader = new(server.LeaderOf(partition));
    private readonly ShareFetchRequest _fetch = new()
    {
        GroupId = group,
        MemberId = CreateId(),
        MaxWaitMs = 50,
        MinBytes = 1,
        MaxBytes = 50 << 20,
        MaxRecords = maxRecords,
        BatchSize = maxRecords,
        Topics = [new() { TopicId = topic, Partitions = [new() { PartitionIndex = partition, AcknowledgementBatches = [] }] }],
    };

    public int Partition => partition;

    /// <summary>Creates a group that begins with the first record, and returns the id of its topic once that is assigned.</summary>
    public static Uuid CreateGroup(Server server, string group, string topic)
    {
        using var node = new AdminConnection(server.FindCoordinator(group, keyType: 0));
        var earliest = new IncrementalAlterConfigsRequestConfig { Name = "share.auto.offset.reset", Value = "earliest" };
        var alter = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = GroupResource, ResourceName = group, Configs = [earliest] }],
        };
        node.Ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, alter, static one => one.Responses[0].ErrorCode);
        var heartbeat = new ShareGroupHeartbeatRequest { GroupId = group, MemberId = CreateId(), SubscribedTopicNames = [topic] };
        for (int attempt = 0; attempt < 600; attempt++)
        {
            Thread.Sleep(100);
            var response = node.Ask<ShareGroupHeartbeatResponse>(ApiKey.ShareGroupHeartbeat, 1, heartbeat, static one => one.ErrorCode);
            if (response.Assignment?.TopicPartitions is [var assigned]) return assigned.TopicId;
            heartbeat.MemberEpoch = response.MemberEpoch;
        }
        throw new InvalidOperationException($"{group} got no partitions");
    }

    /// <summary>Returns the number of records that were accepted.</summary>
    public long AcceptAndFetch()
    {
        var held = _fetch.Topics[0].Partitions[0].AcknowledgementBatches;
        long accepted = held.Sum(static batch => batch.LastOffset - batch.FirstOffset + 1);
        var response = _leader.Ask<ShareFetchResponse>(ApiKey.ShareFetch, 2, _fetch, static one => one.ErrorCode);
        _fetch.ShareSessionEpoch++;
        held.Clear();
        if (response.Responses is not [{ Partitions: [var fetched] }]) return accepted;
        if (fetched.ErrorCode != 0 || fetched.AcknowledgeErrorCode != 0)
            throw new InvalidOperationException($"ShareFetch: {(ErrorCode)fetched.ErrorCode}, {(ErrorCode)fetched.AcknowledgeErrorCode}");
        foreach (var range in fetched.AcquiredRecords)
            held.Add(new() { FirstOffset = range.FirstOffset, LastOffset = range.LastOffset, AcknowledgeTypes = [Accept] });
        return accepted;
    }

    public void Dispose() => _leader.Dispose();

    private static string CreateId() => Base64Url.EncodeToString(Guid.NewGuid().ToByteArray());
}
