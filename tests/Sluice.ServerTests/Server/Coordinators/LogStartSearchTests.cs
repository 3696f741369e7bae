using Sluice.Coordination.Groups;
using Sluice.Server.Groups;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Coordinators;

public sealed class LogStartSearchTests : BrokerPair
{
    [Fact]
    public void The_start_of_a_log_that_has_changed_its_leader_is_reported_once_records_were_deleted()
    {
        TakeOverTopic();
        Assert.Equal(0, Client.Produce("t", 0, Batches.Of("a", "b")).ErrorCode);
        Assert.Empty(Search());

        Assert.Equal(0, Client.DeleteRecords("t", 0, 1).ErrorCode);

        Assert.Equal([1], Search());
    }

    private long[] Search()
    {
        long[]? starts = null;
        AssignedPartition[] partitions = [new(PartitionOf("t").TopicId, 0)];
        Loop.Lane.Post(new LogStartSearch(
            partitions, Parts.Groups.LogStartsOf!(Loop), Parts.Groups.Services.Cluster, found => starts = [.. found.Values]));
        Assert.True(Nodes.RunUntil(() => starts is not null));
        return starts!;
    }
}
