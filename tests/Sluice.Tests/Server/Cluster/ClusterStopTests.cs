using Sluice.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>Orderly stops of single nodes, and of the whole cluster.</summary>
public sealed class ClusterStopTests
{
    [Fact]
    public void A_node_that_stopped_in_order_can_register_again_at_once()
    {
        SteppedCluster cluster = ClusterFixture.Run(settings: [("broker.session.timeout.ms", "60000")]);
        SteppedMember member = cluster.Members[1];
        member.BeginStop();
        Assert.True(cluster.RunUntil(() => member.HasStopped));
        member.Kill();

        member.Start();

        Assert.True(cluster.RunUntil(() => member.IsServing, maxMs: 10_000), string.Join('\n', cluster.Log.Lines));
    }

    [Fact]
    public void Clients_of_a_stopping_leader_do_not_wait_for_the_heartbeats_of_other_brokers()
    {
        SteppedCluster cluster =
            ClusterFixture.Run(settings: [("broker.session.timeout.ms", "60000"), ("broker.heartbeat.interval.ms", "10000")]);
        SteppedMember member = cluster.Members[1];
        SteppedClient client = member.Connect();
        client.CreateTopic("t", 3, 3);

        member.BeginStop();

        Assert.False(cluster.RunUntil(() => member.HasStopped, maxMs: 500));
        client.Pump();
        Assert.True(client.IsClosed);
    }

    [Fact]
    public void The_last_node_does_not_wait_for_a_controller_that_nobody_can_elect()
    {
        SteppedCluster cluster = ClusterFixture.Run();

        foreach (SteppedMember member in cluster.Members)
        {
            member.BeginStop();
            Assert.True(cluster.RunUntil(() => member.HasStopped, maxMs: 10_000), $"node {member.Id} does not stop");
            member.Kill();
        }
    }
}
