using Sluice.Base;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Tests.Server.Cluster;
using Xunit;

namespace Sluice.Tests.Server.Coordinators;

/// <summary>Broker 1 writes batches of its own, such as dead letters.</summary>
public sealed class BrokerProducerTests : BrokerPair
{
    private readonly List<(ErrorCode Error, Instant At)> _results = [];

    [Fact]
    public void Batches_for_another_broker_share_a_request_only_if_none_has_more_than_four_kilobytes()
    {
        int[] sizes = [1_000, 4_097, 1_000, 4_096, 4_097];
        Uuid id = Create("t", [2], sizes.Length);

        // The first is sent at once, and the others wait for its response.
        Store("t", id, [.. sizes.Select(BatchOfSize)]);

        Assert.All(_results, static result => Assert.Equal(ErrorCode.None, result.Error));
        Assert.Equal([1, 1, 2, 1], _results.CountBy(static result => result.At).Select(static request => request.Value));

        static byte[] BatchOfSize(int bytes) => Batches.Of(new string('x', (2 * bytes) - Batches.Of(new string('x', bytes)).Length));
    }

    [Fact]
    public void A_batch_waits_like_that_of_a_client_while_its_partition_is_being_handed_over()
    {
        Uuid id = Create("t", [1]);
        Partition partition = PartitionOf("t");
        partition.HoldClients();

        Store("t", id, Batches.Of("a"));
        Assert.Equal((0, 0), (_results.Count, partition.Log!.LogEndOffset));

        partition.ReleaseClients();
        Pass(100);
        Assert.Equal((ErrorCode.None, 1), (Assert.Single(_results).Error, partition.Log.LogEndOffset));
    }

    [Fact]
    public void A_batch_gets_nothing_of_the_reserve_that_a_full_disk_lends_to_a_schedule_topic()
    {
        Uuid id = Create("later", [1], configs: ScheduleOfNewTarget());
        Partition partition = PartitionOf("later");
        var disk = Nodes.Members[0].Disk;
        for (int i = 0; i < 9 && !partition.LacksSpace; i++)
        {
            disk.CapacityBytes = disk.UsedBytes + Math.Min(disk.UsedBytes / 9, 3 << 19);
            Nodes.RunUntil(() => partition.LacksSpace, maxMs: 3_000);
        }
        Assert.Equal((true, true), (partition.LacksSpace, partition.MayUseReserve));

        Store("later", id, Batches.Of("a"));

        Assert.Equal(ErrorCode.KafkaStorageError, Assert.Single(_results).Error);
    }

    [Fact]
    public void A_schedule_topic_that_needs_a_follower_with_a_full_disk_refuses_brokers_and_clients()
    {
        Uuid id = Create("later", [1, 2], configs: [ScheduleOfNewTarget(), ("min.insync.replicas", "2")]);
        Second.Process!.IsPaused = true;
        Pass(20);
        Fetch("later", replicaId: 2, PartitionOf("later").Log!.LogEndOffset, usesReserve: true);

        Store("later", id, Batches.Of("a"));
        ProduceResponsePartitionResponse refusal = Client.Produce("later", 0, Batches.Of("a"));

        Assert.Equal(ErrorCode.KafkaStorageError, Assert.Single(_results).Error);
        Assert.Equal(ErrorCode.KafkaStorageError, (ErrorCode)refusal.ErrorCode);
        Assert.StartsWith("The disk of a follower is full", refusal.ErrorMessage, StringComparison.Ordinal);
    }

    private (string, string) ScheduleOfNewTarget()
    {
        Create("due", [1]);
        return (ScheduleSettings.Target, "due");
    }

    /// <summary>Each batch goes to the partition with its index.</summary>
    private void Store(string topic, Uuid id, params byte[][] batches)
    {
        Loop.Lane.Post(lane =>
        {
            foreach ((int index, byte[] batch) in batches.Index())
                Parts.ShareStates.ClientOf(Loop).Letters.Store(new(topic, index), id, batch, error => _results.Add((error, lane.Now)));
        });
        Pass(100);
    }
}
