using Sluice.Coordination.Groups;
using Sluice.Server.Coordinators;
using Sluice.Server.Groups;
using Sluice.Server.Lifecycle;
using Sluice.Server.Network;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Coordinators;

/// <summary>What a coordinator on broker 1 learns about logs. Each broker leads one partition, which has the offsets 1 and 2.</summary>
public sealed class LogBoundTests
{
    private readonly SteppedCluster _cluster = ClusterFixture.Run(2);
    private readonly Uuid _topicId;

    public LogBoundTests()
    {
        _topicId = _cluster.Members[0].Connect().CreateTopic("t", partitions: 2);
        _cluster.RunUntil(static () => false, 500);
        for (int i = 0; i < 2; i++)
        {
            SteppedClient leader = _cluster.Members[Parts.View.Current.Image.Topics.Partition("t", i)!.Leader - 1].Connect();
            Assert.Equal(0, leader.Produce("t", i, Batches.Of("a", "b", "c")).ErrorCode);
            Assert.Equal(0, leader.DeleteRecords("t", i, 1).ErrorCode);
        }
    }

    private NodeParts Parts => _cluster.Members[0].Broker!.Parts;

    private ProcessorLoop Loop => Parts.Network.Loops[0];

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 3)]
    public void This_broker_and_another_tell_where_a_log_begins_or_ends_and_an_unknown_one_has_no_offset(bool findsStarts, long offset)
    {
        LogBoundRequests requests = Requests(findsStarts);
        List<(bool IsFound, long Offset)> found = [];

        Loop.Lane.Post(_ => Array.ForEach(
            [0, 1, 2], index => requests.Find(new("t", index), bound => found.Add((bound.Error == ErrorCode.None, bound.Offset)))));

        Assert.True(_cluster.RunUntil(() => found.Count == 3));
        Assert.Equal([(false, -1), (true, offset), (true, offset)], found.Order());
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 0)]
    public void A_search_passes_over_many_unknown_partitions_and_over_a_topic_that_is_replaced_meanwhile(bool isReplaced, int count)
    {
        var before = new FakeCluster();
        var after = new FakeCluster();
        before.SetTopic("t", 2, _topicId);
        after.SetTopic("t", 2, isReplaced ? new Uuid(1, 1) : _topicId);
        IEnumerable<AssignedPartition> unknown = Enumerable.Range(0, 300).Select(static i => new AssignedPartition(Uuid.Zero, i));
        AssignedPartition[] partitions = [new(_topicId, 0), .. unknown, new(_topicId, 1)];
        int looks = 0;
        Dictionary<AssignedPartition, long>? starts = null;

        Loop.Lane.Post(
            new LogStartSearch(partitions, Requests(findsStarts: true), () => looks++ == 0 ? before : after, found => starts = found));

        Assert.True(_cluster.RunUntil(() => starts is not null));
        Assert.Equal(Enumerable.Repeat(1L, count), starts!.Values);
    }

    private LogBoundRequests Requests(bool findsStarts) =>
        findsStarts ? Parts.Groups.LogStartsOf!(Loop) : Parts.ShareStates.ClientOf(Loop).LogEnds;
}
