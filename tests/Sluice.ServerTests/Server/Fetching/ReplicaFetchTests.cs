using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Followers;
using Sluice.Server.Replicas.Repair;
using Sluice.Storage.Compaction;
using Sluice.Storage.Logs;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Fetching;

/// <summary>What a leader tells other replicas besides the records.</summary>
public sealed class ReplicaFetchTests : BrokerPair
{
    public ReplicaFetchTests()
    {
        TakeOverTopic();
        Assert.Equal(0, Client.Produce("t", 0, Batches.Of("a")).ErrorCode);
    }

    private PartitionLog Log => PartitionOf("t").Log!;

    [Fact]
    public void Only_a_follower_hears_the_age_of_the_segment_that_it_reads_and_only_with_committed_records()
    {
        Log.Roll(Nodes.NowMs);
        Pass(2_000);
        Assert.Equal(0, Client.Produce("t", 0, Batches.Of("b", "c")).ErrorCode);
        Assert.Equal(ErrorCode.None, Client.AlterTopic("t", ("min.insync.replicas", "2")));
        Assert.Equal(0, Client.Produce("t", 0, Batches.Of("not committed"), acks: 1).ErrorCode);

        Assert.Equal(
            ["2 s below 1", "0 s below 4", null, null],
            [Age(replicaId: 2, offset: 0), Age(replicaId: 2, offset: 1), Age(replicaId: 2, offset: 3), Age(replicaId: -1, offset: 0)]);

        string? Age(int replicaId, long offset)
        {
            FetchResponsePartition result = Fetch("t", replicaId, offset, FetchedPartitions.LowestVersion);
            Assert.NotEmpty(result.Records!);
            return result.RecordAges?.Select(static age => $"{age.AgeMs / 1_000} s below {age.EndOffset}").Single();
        }
    }

    [Fact]
    public void A_repair_that_reads_below_removed_tombstones_hears_of_them_and_postpones_further_removals()
    {
        Assert.Equal(0, Client.Produce("t", 0, Batches.Of("b")).ErrorCode);
        Assert.True(Log.TryInherit(new RemovalMark(EndOffset: 1, PartitionOf("t").LeaderEpoch)));
        Assert.Equal((0, 0), Removals(replicaId: -1, offset: 0));
        Assert.False(PartitionOf("t").PostponesRemovals(Nodes.Time.Now));

        Assert.Equal((1, 0), Removals(RepairFetch.ReplicaId, offset: 0));
        Log.State.RemovalCount = 1;
        Assert.Equal([(1, 1), (0, 0)], [Removals(RepairFetch.ReplicaId, offset: 0), Removals(RepairFetch.ReplicaId, offset: 1)]);
        Assert.True(PartitionOf("t").PostponesRemovals(Nodes.Time.Now));

        (long End, int Count) Removals(int replicaId, long offset)
        {
            FetchResponsePartition result = Fetch("t", replicaId, offset);
            return (result.RemovedEndOffset, result.RemovalCount);
        }
    }
}
