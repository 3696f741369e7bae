using Sluice.Administration;
using Sluice.Connections;
using Sluice.Metadata;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;

namespace Sluice.CliTests.Replay;

/// <summary>A member of a share group or streams group with a fixed id, which joins and then stays silent until it leaves.</summary>
internal sealed class RawMember(AdminCalls calls, AdminRequests requests, string group, string topic)
{
    private const string Id = "the-member-of-the-group";

    /// <summary>Obeys the words of <c>@ join KIND GROUP TOPIC</c> or <c>@ leave KIND GROUP</c>.</summary>
    public static async Task ObeyAsync(string broker, string[] words)
    {
        var runtime = ClientRuntime.Create(new ClientConfig { BootstrapServers = broker, ClientId = "raw" }, new KafkaClientOptions());
        await using var connections = new BrokerConnections(runtime);
        using var metadata = new ClusterMetadata(runtime, connections);
        var requests = new AdminRequests(runtime, metadata, connections);
        var member = new RawMember(new AdminCalls(runtime, requests), requests, words[2], words[^1]);
        using var patience = new CancellationTokenSource(ReplayOptions.Patience);
        for (int epoch = words[0] == "join" ? 0 : -1; ; await Task.Delay(20, patience.Token))
        {
            (epoch, bool hasWork) = await (words[1] == "share" ? member.SendShareAsync(epoch) : member.SendStreamsAsync(epoch));
            if (hasWork || epoch < 0) return;
        }
    }

    private async Task<(int Epoch, bool HasWork)> SendShareAsync(int epoch)
    {
        var request = new ShareGroupHeartbeatRequest { GroupId = group, MemberId = Id, MemberEpoch = epoch };
        if (epoch == 0) request.SubscribedTopicNames = [topic];
        var response = await SendAsync<ShareGroupHeartbeatResponse>(ApiKey.ShareGroupHeartbeat, request, static one => one.ErrorCode);
        return (response.MemberEpoch, response.Assignment?.TopicPartitions.Count > 0);
    }

    private async Task<(int Epoch, bool HasWork)> SendStreamsAsync(int epoch)
    {
        StreamsGroupHeartbeatRequest request = epoch != 0 ? new() : new()
        {
            RebalanceTimeoutMs = 600_000, ProcessId = "process", ActiveTasks = [], StandbyTasks = [], WarmupTasks = [],
            UserEndpoint = new() { Host = "host", Port = 80 },
            Topology = new()
            {
                Subtopologies =
                [
                    new() { SubtopologyId = "0", SourceTopics = [topic], RepartitionSinkTopics = [$"{group}-repartition"] },
                    new()
                    {
                        SubtopologyId = "1", RepartitionSourceTopics = [new() { Name = $"{group}-repartition" }],
                        StateChangelogTopics = [new() { Name = $"{group}-changelog" }, new() { Name = "foreign-changelog" }],
                    },
                ],
            },
        };
        (request.GroupId, request.MemberId, request.MemberEpoch) = (group, Id, epoch);
        var response = await SendAsync<StreamsGroupHeartbeatResponse>(ApiKey.StreamsGroupHeartbeat, request, static one => one.ErrorCode);
        if (response.TopologyDescriptionRequired && group == "counter") await DescribeTopologyAsync();
        return (response.MemberEpoch, response.ActiveTasks?.Count > 0);
    }

    private async Task DescribeTopologyAsync()
    {
        var request = new StreamsGroupTopologyDescriptionUpdateRequest { GroupId = group, MemberId = Id };
        request.TopologyDescription.Subtopologies.Add(new()
        {
            SubtopologyId = "0",
            Nodes =
            [
                new() { Name = "read", NodeType = 1, SourceTopics = [topic], Successors = ["write", "route"] },
                new() { Name = "write", NodeType = 3, SinkTopic = $"{group}-repartition" },
                new() { Name = "route", NodeType = 3 },
            ],
        });
        request.TopologyDescription.GlobalStores.Add(new()
        {
            Source = new() { Name = "watch", NodeType = 1, SourceTopics = ["prices"], Successors = ["keep"] },
            Processor = new() { Name = "keep", NodeType = 2, Stores = ["latest"] },
        });
        await SendAsync<StreamsGroupTopologyDescriptionUpdateResponse>(
            ApiKey.StreamsGroupTopologyDescriptionUpdate, request, static response => response.ErrorCode);
    }

    private Task<TResponse> SendAsync<TResponse>(ApiKey key, IMessage request, Func<TResponse, short> errorOf)
        where TResponse : IMessage, new() => calls.RunAsync(
        async token =>
        {
            BrokerNode coordinator = (await requests.FindCoordinatorsAsync([group], token)).Single();
            TResponse response = await requests.SendAsync<TResponse>(coordinator, key, request, token);
            AdminErrors.OfBroker($"send {key}", errorOf(response)).ThrowIfAny();
            return response;
        },
        CancellationToken.None);
}
