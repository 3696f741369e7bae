using Sluice.Base.Transports.Memory;
using Sluice.Protocol.Errors;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>Whole nodes in simulated time, which don't all probe one another. Of ten, the odd ids form one group.</summary>
public sealed class ProbeGroupClusterTests
{
    /// <summary>Broker 5 is the sick one, and has its followers in the other group.</summary>
    private static SickCluster CreateCluster() => new(size: 10, replicas: [[5, 6, 8], [7, 9, 10], [4, 1, 2], [3, 4, 7]]);

    [Fact]
    [Trait("Category", "Slow")]
    public void An_idle_broker_has_no_more_connections_and_traffic_in_a_larger_cluster()
    {
        (int Connections, long Bytes) small = MeasureIdleBroker(brokers: 7), large = MeasureIdleBroker(brokers: 14);

        Assert.InRange(large.Connections, 1, small.Connections * 1.25);
        Assert.InRange(large.Bytes, 1, small.Bytes * 1.25);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_cut_between_a_leader_and_a_follower_of_another_group_is_cured_and_all_nodes_name_the_same_end()
    {
        SickCluster cluster = CreateCluster();

        cluster.Cut(cluster.Sick, cluster.Nodes.Members[6 - 1]);
        cluster.WaitUntilSickNodeHasNoRoles(withinMs: 5_000);

        Assert.Equal(ErrorCode.None, cluster.Produce(cluster.Nodes.Members[8 - 1], partition: 0, acks: -1));
        cluster.RunFor(40_000);
        Assert.Equal([5], cluster.Demoted);
        Assert.All(cluster.Nodes.Members, member => Assert.Equal(["port-unreachable 5"], SickCluster.AskForFindings(member)));

        cluster.Repair();
        cluster.WaitFor(() => cluster.Partitions.All(partition => partition.Isr.Length == 3), withinMs: 50_000);
        cluster.RunFor(2_000);
        int packets = 0;
        cluster.Filter(packet =>
        {
            if (packet.From == SteppedMember.HostOf(6)) packets++;
            return PacketFate.Pass;
        });
        cluster.RunFor(2_000);
        Assert.Equal(0, packets);
    }

    [Fact]
    public void A_link_between_two_groups_that_flaps_gets_one_end_demoted()
    {
        SickCluster cluster = CreateCluster();

        for (int flap = 0; flap < 3; flap++)
        {
            cluster.Cut(cluster.Sick, cluster.Nodes.Members[6 - 1]);
            cluster.RunFor(3_000);
            cluster.Repair();
            cluster.RunFor(2_000);
        }

        Assert.Equal([5], cluster.Demoted);
    }

    [Fact]
    public void A_broker_that_is_cut_only_from_an_active_controller_of_another_group_is_demoted_before_its_session_ends()
    {
        SickCluster cluster = CreateCluster();
        SteppedMember controller = cluster.Nodes.Leader!;
        cluster.Sick = cluster.Nodes.Members[(controller.Id % 2 == 0 ? 9 : 10) - 1];

        cluster.Cut(cluster.Sick, controller);

        cluster.WaitUntilSickNodeHasNoRoles(withinMs: 4_000);
    }

    [Fact]
    public void A_new_broker_that_its_group_does_not_reach_is_demoted_before_it_is_unfenced()
    {
        var nodes = new SteppedCluster(9, seed: 1, rolesOf: id => id == 1 ? ClusterFixture.Combined : ProcessRoles.Broker);
        foreach (SteppedMember member in nodes.Members.SkipLast(1)) member.Start();
        ClusterFixture.WaitForBrokers(nodes);
        SteppedClient client = nodes.Members[0].Connect();
        client.CreateTopic("old", partitions: 8, replicas: 3);
        nodes.Scheduler.RunFor(2_000);

        nodes.Members[^1].Configure(("advertised.listeners", "PLAINTEXT://node-9:9999"));
        nodes.Members[^1].Start();
        ClusterFixture.WaitForBrokers(nodes);
        client.CreateTopic("while-closed", partitions: 9, replicas: 3);

        Assert.Equal(0, nodes.Leader!.Metadata!.Image.Topics.CountReplicas(9));
    }

    [Fact]
    public void A_leader_whose_large_packets_do_not_reach_another_group_is_demoted()
    {
        SickCluster cluster = CreateCluster();
        cluster.Filter(packet => packet.Bytes > 1_000 ? PacketFate.Drop : PacketFate.Pass);

        Assert.NotEqual(ErrorCode.None, cluster.Produce(cluster.Sick, partition: 0, acks: -1, new string('x', 5_000)));

        cluster.WaitUntilSickNodeHasNoRoles(withinMs: 100);
    }

    [Fact]
    public void A_broker_that_is_cut_off_is_replaced_as_quickly_as_in_a_small_cluster_and_sends_its_clients_away()
    {
        SickCluster cluster = CreateCluster();

        cluster.Cut(cluster.Sick, cluster.Others);
        cluster.WaitUntilSickNodeHasNoRoles(withinMs: 4_000);

        Assert.Null(cluster.Produce(cluster.Sick, partition: 0, acks: 1));
        cluster.RunFor(1_500);
        Assert.All(cluster.Others, member => Assert.Equal(["node-silent 5"], SickCluster.AskForFindings(member)));
    }

    [Fact]
    public void A_dead_connection_to_another_group_is_replaced_and_nobody_is_accused()
    {
        SickCluster cluster = CreateCluster();
        int? dead = null;
        cluster.Filter(packet =>
        {
            if (packet.From == SteppedMember.HostOf(6)) dead ??= packet.Connection;
            return packet.Connection == dead ? PacketFate.Drop : PacketFate.Pass;
        });

        Assert.Equal(ErrorCode.None, cluster.Produce(cluster.Sick, partition: 0, acks: -1));

        cluster.RunFor(5_000);
        Assert.DoesNotContain(cluster.Nodes.Log.Lines, line => line.Contains("Health:", StringComparison.Ordinal));
    }

    [Fact]
    public void Brokers_go_on_serving_while_the_machines_of_all_voters_are_silent()
    {
        SickCluster cluster = CreateCluster();

        foreach (SteppedMember voter in cluster.Nodes.Members.Take(3)) voter.Process!.IsPaused = true;
        cluster.RunFor(10_000);

        Assert.Equal(ErrorCode.None, cluster.Produce(cluster.Sick, partition: 0, acks: 1));
    }

    private static (int Connections, long Bytes) MeasureIdleBroker(int brokers)
    {
        SteppedCluster nodes = ClusterFixture.Run(brokers, static id => id <= 3 ? ClusterFixture.Combined : ProcessRoles.Broker);
        nodes.Scheduler.RunFor(3_000, int.MaxValue);
        string host = nodes.Members[^1].Host;
        HashSet<int> connections = [];
        long bytes = 0;
        nodes.Network.Firewall = packet =>
        {
            if (packet.From != host && packet.To != host) return PacketFate.Pass;
            connections.Add(packet.Connection);
            bytes += packet.Bytes;
            return PacketFate.Pass;
        };
        nodes.Scheduler.RunFor(30_000, int.MaxValue); // Each connection is renewed once.
        return (connections.Count, bytes);
    }
}
