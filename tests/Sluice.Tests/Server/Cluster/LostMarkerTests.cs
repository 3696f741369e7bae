using Sluice.Metadata;
using Sluice.Protocol.Errors;
using Sluice.Storage.Damage;
using Xunit;
using static Sluice.Tests.Server.Cluster.DamagedCluster;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A transaction keeps its result although its marker is given up.</summary>
public sealed class LostMarkerTests
{
    [Theory]
    [InlineData("aborted", "committed", 1)]
    [InlineData("aborted", "committed", 3)]
    [InlineData("committed", "aborted", 1)]
    [InlineData("committed", "aborted", 3)]
    public void All_replicas_serve_only_the_committed_record_also_one_that_is_copied_later(string first, string second, long lost)
    {
        var cluster = new DamagedCluster();
        cluster.Leader().Connect().CreateTransactionTopic();
        cluster.WaitUntilSound(InternalTopics.Transactions);
        Transact(cluster, first);
        Transact(cluster, second);
        Assert.Equal(0, cluster.Leader().Connect().Produce(Topic, 0, Batches.Of("plain")).ErrorCode);
        foreach (SteppedMember member in cluster.Replicas)
        {
            Flip(member, lost);
            using SegmentCheck check = Replica(member).Log!.BeginCheck(0)!;
            check.Step(int.MaxValue);
        }
        cluster.WaitFor(() => cluster.Replicas.All(static one => Replica(one).IsBeyondRepair) && cluster.State().Isr.Length == 3);

        cluster.Leader().Broker!.Repairs.AcceptLoss(Replica(cluster.Leader()));
        cluster.WaitUntilSound();
        SteppedMember copied = cluster.Replicas.First(one => one != cluster.Leader());
        cluster.Restart(copied, () => copied.Disk.DeleteDirectory(Folder));
        cluster.WaitUntilSound();

        Assert.All(cluster.Replicas, static one => Assert.Equal(["committed", "plain"], one.Connect().ReadCommitted(Topic)));
    }

    private static void Transact(DamagedCluster cluster, string value)
    {
        long end = Replica(cluster.Leader()).Log!.LogEndOffset + 2;
        SteppedClient coordinator = cluster.Leader(InternalTopics.Transactions).Connect();
        TransactionRequests producer = coordinator.InitTransactions();
        Assert.Equal(ErrorCode.None, cluster.Leader().Connect().Ask(producer.Produce(Topic, 0, sequence: 0, value)));
        Assert.Equal(ErrorCode.None, coordinator.Ask(producer.End(isCommit: value == "committed")));
        cluster.WaitFor(() => Replica(cluster.Leader()).Log!.HighWatermark == end);
        cluster.Pass(1_000);
    }
}
