using Sluice.CliTests.Waiting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Membership;

/// <summary>Just after a cluster has grown, its controller moves the same partitions that a user wants more replicas for.</summary>
public sealed class ReplicationFactorRaceTests() : MembershipRig(brokers: 3)
{
    [Fact]
    public async Task A_partition_that_has_moved_since_the_plan_gets_its_replicas_by_a_new_plan()
    {
        await CreateTopicAsync("orders", 1);
        await CreateTopicAsync("prices", 1);

        // The plan lists the reassignments twice, and the third request looks whether the moves can start.
        FaultGate firstLook = Cluster.Faults.On(ApiKey.ListPartitionReassignments).Skip(2).Times(1).Hold();
        Task<ProgramResult> running = Cluster.Start("topic alter --all --replicas 3").WaitAsync();
        await Task.WhenAny(firstLook.Entered, running);
        Dictionary<TopicPartition, IReadOnlyList<int>?> move = new() { [new("orders", 0)] = [2] };
        (await Admin.AlterPartitionReassignmentsAsync(move, cancellationToken: TestContext.Current.CancellationToken))[0].EnsureSuccess();
        await Until.TrueAsync(async () => (await DescribeAsync("orders")).Replicas is [2]);
        firstLook.Release();
        ProgramResult result = await running;

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.Contains("Planning again for 1 partition", result.Error, StringComparison.Ordinal);
        Assert.Equal([1, 2, 3], (await DescribeAsync("orders")).Replicas.Order());
        Assert.Equal([1, 2, 3], (await DescribeAsync("prices")).Replicas.Order());
    }
}
