using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>A small request for groups can have a large response, whose parts wait for commits and for one another.</summary>
public sealed class GroupResponseMemoryTests
{
    private const int ShareBytes = 4 << 20;

    private readonly SteppedNode _node = SteppedNode.Running(
        options: SteppedOptions.With(("offsets.topic.replication.factor", "1"), ("sluice.log.flush.before.ack", "true"))
            with { MemoryBytes = 32L * ShareBytes });

    private readonly SteppedClient _client;

    public GroupResponseMemoryTests()
    {
        _client = _node.Connect();
        _client.FindCoordinator("group");
    }

    [Fact]
    public void Responses_that_wait_for_a_commit_are_limited()
    {
        const int Offsets = 1000;
        _client.CreateTopic("t", Offsets);
        var topic = new OffsetCommitRequestTopic { Name = "t" };
        for (int i = 0; i < Offsets; i++) topic.Partitions.Add(new OffsetCommitRequestPartition { PartitionIndex = i });
        var commit = new OffsetCommitRequest { GroupId = "group", Topics = [topic] };
        _node.Scheduler.Held = static lane => lane.StartsWith("flusher-", StringComparison.Ordinal);
        _client.Send(ApiKey.OffsetCommit, 8, commit);
        _client.Settle();
        var fetch = new OffsetFetchRequest { Groups = [new() { GroupId = "group", Topics = null }] };
        List<SteppedClient> clients = [];
        for (int i = 0; i < 100; i++)
        {
            clients.Add(_node.Connect());
            clients[i].Send(ApiKey.OffsetFetch, 8, fetch);
            clients[i].Settle();
        }

        _node.Scheduler.Held = null;

        int served = clients.Count(static one => one.Receive<OffsetFetchResponse>(ApiKey.OffsetFetch, 8).Groups[0].ErrorCode == 0);
        Assert.InRange(served, 10, 1 + (ShareBytes / Offsets / 100));
        Assert.Equal((ErrorCode.None, 0), _node.Connect().FetchOffset("group", "t", 0));
    }

    [Fact]
    public void A_request_for_very_many_groups_is_served_in_parts()
    {
        var request = new DescribeGroupsRequest { Groups = [.. Enumerable.Range(0, 10_000).Select(static i => $"{i}")] };
        for (int round = 0; round < 2; round++)
        {
            var response = _client.Call<DescribeGroupsResponse>(ApiKey.DescribeGroups, 5, request);
            Assert.InRange(response.Groups.Count(static group => group.ErrorCode == 0), 1_000, 5_000);
        }
    }
}
