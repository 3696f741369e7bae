using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Metadata.ControllerRules;

public sealed class ReassignmentTests
{
    [Fact]
    public void A_reassignment_is_done_when_the_added_replica_is_in_sync()
    {
        ControllerHarness harness = Harness();
        Assert.Equal(ErrorCode.None, Reassign(harness, [3, 2]));
        PartitionImage under = Partition(harness);
        Assert.Equal([3, 2, 1], under.Replicas);
        Assert.Equal([3], under.AddingReplicas);
        Assert.Equal([1], under.RemovingReplicas);
        Assert.Equal(1, under.Leader);
        Assert.Single(harness.Controller.Topics.ListReassignments(new ListPartitionReassignmentsRequest()).Topics);
        Assert.Equal(ErrorCode.NewLeaderElected, ChangeIsr(harness, leader: 1, 3, 2, 1));
        PartitionImage done = Partition(harness);
        Assert.Equal([3, 2], done.Replicas);
        Assert.Equal([3, 2], done.Isr);
        Assert.False(done.IsReassigning);
        Assert.Equal(3, done.Leader);
        Assert.Equal([ControllerHarness.Directory(3), ControllerHarness.Directory(2)], done.Directories);
        Assert.Empty(harness.Controller.Topics.ListReassignments(new ListPartitionReassignmentsRequest()).Topics);
    }

    [Fact]
    public void A_partition_that_is_added_during_a_move_gets_no_extra_replica()
    {
        ControllerHarness harness = Harness();
        Reassign(harness, [3, 2]);

        harness.Do(harness.Controller.Topics.CreatePartitions(
            new CreatePartitionsRequest { Topics = [new() { Name = "t", Count = 2, Assignments = null }] }, harness.Random));

        Assert.Equal(2, harness.Image.Topics.Find("t")!.Partitions[1].Replicas.Length);
    }

    [Fact]
    public void A_cancelled_reassignment_restores_the_old_replicas()
    {
        ControllerHarness harness = Harness();
        Reassign(harness, [3, 2]);
        Assert.Equal(ErrorCode.None, Reassign(harness, null));
        PartitionImage partition = Partition(harness);
        Assert.Equal([1, 2], partition.Replicas.Order());
        Assert.False(partition.IsReassigning);
        Assert.Equal(1, partition.Leader);
    }

    [Fact]
    public void Invalid_reassignments_are_refused_with_the_error_code_of_Kafka()
    {
        ControllerHarness harness = Harness();
        Assert.Equal(ErrorCode.NoReassignmentInProgress, Reassign(harness, null));
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(harness, [99]));
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(harness, []));
        Assert.Equal(ErrorCode.InvalidReplicationFactor, Reassign(harness, [1], mayChangeFactor: false));
        Assert.Equal(ErrorCode.None, Reassign(harness, [1, 2]));
        Assert.False(Partition(harness).IsReassigning);
    }

    /// <summary>Its new log is empty.</summary>
    [Fact]
    public void A_replica_that_was_removed_and_added_again_is_not_eligible_to_lead()
    {
        ControllerHarness harness = new ControllerHarness(new Dictionary<string, string> { ["min.insync.replicas"] = "4" }).WithBrokers(5);
        harness.Assign("t", [1, 2, 3, 4]);
        harness.Heartbeat(2, fence: true);
        harness.Heartbeat(3, fence: true);
        Assert.Equal([2, 3], Partition(harness).EligibleLeaderReplicas);
        Assert.Equal(ErrorCode.None, Reassign(harness, [1, 2, 4, 5]));
        ChangeIsr(harness, leader: 1, 1, 4, 5);
        harness.Heartbeat(3);
        Assert.Equal(ErrorCode.None, Reassign(harness, [1, 2, 3, 4, 5]));

        harness.Heartbeat(1, fence: true);
        harness.Heartbeat(4, fence: true);
        harness.Heartbeat(5, fence: true);

        Assert.Equal(PartitionImage.NoLeader, Partition(harness).Leader);
    }

    [Fact]
    public void The_last_replica_in_sync_stays_until_another_one_has_its_records()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(4);
        harness.Assign("t", [1, 2]);
        Reassign(harness, [3, 4]);
        ChangeIsr(harness, leader: 1, 1, 2, 3);
        harness.Heartbeat(1, fence: true);
        harness.Heartbeat(2, fence: true);
        Assert.Equal([3], Partition(harness).Isr);

        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Reassign(harness, null));
        Assert.Equal(3, Partition(harness).Leader);

        Assert.Equal(ErrorCode.None, Reassign(harness, [1, 2]));
        Assert.Equal(3, Partition(harness).Leader);
        harness.Heartbeat(1);
        harness.Heartbeat(2);
        ChangeIsr(harness, leader: 3, 3, 1, 2);
        Assert.Equal([1, 2], Partition(harness).Replicas);
        Assert.Equal(1, Partition(harness).Leader);
    }

    [Fact]
    public void A_partition_gets_fewer_replicas_only_when_all_that_stay_are_in_sync()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(3);
        harness.Assign("t", [1, 2, 3]);
        ChangeIsr(harness, leader: 1, 1, 3);

        Assert.Equal(ErrorCode.None, Reassign(harness, [1, 2]));
        Assert.Equal([1, 3], Partition(harness).Isr);

        ChangeIsr(harness, leader: 1, 1, 2, 3);
        Assert.Equal([1, 2], Partition(harness).Replicas);
    }

    private static ControllerHarness Harness()
    {
        ControllerHarness harness = new ControllerHarness().WithBrokers(3);
        harness.Assign("t", [1, 2]);
        return harness;
    }

    private static PartitionImage Partition(ControllerHarness harness) => harness.Image.Topics.Partition("t", 0)!;

    private static ErrorCode Reassign(ControllerHarness harness, List<int>? replicas, bool mayChangeFactor = true)
    {
        AlterPartitionReassignmentsResponse response = harness.Do(harness.Controller.Topics.AlterReassignments(
            new AlterPartitionReassignmentsRequest
            {
                AllowReplicationFactorChange = mayChangeFactor,
                Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = 0, Replicas = replicas }] }],
            }));
        return (ErrorCode)response.Responses[0].Partitions[0].ErrorCode;
    }

    private static ErrorCode ChangeIsr(ControllerHarness harness, int leader, params int[] isr)
    {
        PartitionImage partition = Partition(harness);
        AlterPartitionResponse response = harness.Do(harness.Controller.Topics.AlterPartition(
            new AlterPartitionRequest
            {
                BrokerId = leader,
                BrokerEpoch = harness.Image.Cluster.Broker(leader)!.Epoch,
                Topics =
                [
                    new()
                    {
                        TopicId = harness.Image.Topics.Find("t")!.Id,
                        Partitions =
                        [
                            new()
                            {
                                LeaderEpoch = partition.LeaderEpoch,
                                PartitionEpoch = partition.PartitionEpoch,
                                NewIsrWithEpochs = [.. isr.Select(id => new AlterPartitionRequestNewIsrWithEpoch { BrokerId = id })],
                            },
                        ],
                    },
                ],
            },
            3));
        return (ErrorCode)response.Topics[0].Partitions[0].ErrorCode;
    }
}
