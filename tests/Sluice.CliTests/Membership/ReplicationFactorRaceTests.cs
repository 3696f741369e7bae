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

        ProgramResult result = await RaceAsync("topic alter --all --replicas 3", [[2]]);

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.Contains("Planning again for 1 partition", result.Error, StringComparison.Ordinal);
        Assert.Equal([1, 2, 3], (await DescribeAsync("orders")).Replicas.Order());
        Assert.Equal([1, 2, 3], (await DescribeAsync("prices")).Replicas.Order());
    }

    [Fact]
    public async Task A_new_plan_for_all_topics_keeps_the_replicas_that_somebody_has_added_since_the_first()
    {
        await CreateTopicAsync("orders", 1);

        ProgramResult result = await RaceAsync("topic alter --all --replicas 2", [[1, 2, 3]]);

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.Contains("Planning again for 1 partition", result.Error, StringComparison.Ordinal);
        Assert.Equal([1, 2, 3], (await DescribeAsync("orders")).Replicas.Order());
    }

    [Fact]
    public async Task The_command_gives_up_when_four_plans_in_a_row_are_overtaken()
    {
        await CreateTopicAsync("orders", 1);

        ProgramResult result = await RaceAsync("topic alter orders --replicas 3", [[2], [3], [1], [2]]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("Run the same command again for a new plan.", result.Error, StringComparison.Ordinal);
        Assert.Equal([2], (await DescribeAsync("orders")).Replicas);
    }

    /// <summary>Runs the command, and moves "orders" to the next of these replicas while each plan is being made.</summary>
    private async Task<ProgramResult> RaceAsync(string command, int[][] rivalMoves)
    {
        Task<ProgramResult>? running = null;
        FaultGate? previous = null;
        foreach (int[] replicas in rivalMoves)
        {
            // A plan asks for the sizes of the replicas after it has read where they are.
            FaultGate sizes = Cluster.Faults.On(ApiKey.DescribeLogDirs).ToBroker(1).Hold();
            previous?.Release();
            running ??= Cluster.Start(command).WaitAsync();
            await Task.WhenAny(sizes.Entered, running);
            Dictionary<TopicPartition, IReadOnlyList<int>?> move = new() { [new("orders", 0)] = replicas };
            var results = await Admin.AlterPartitionReassignmentsAsync(move, cancellationToken: TestContext.Current.CancellationToken);
            results[0].EnsureSuccess();
            await Until.TrueAsync(async () => await DescribeAsync("orders") is var now && now.Replicas.SequenceEqual(replicas)
                && now.InSync.Count == replicas.Length);
            previous = sizes;
        }
        previous!.Release();
        return await running!;
    }
}
