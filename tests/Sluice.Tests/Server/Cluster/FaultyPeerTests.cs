using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Replication.Raft;
using Sluice.Server.Quorum;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>What a faulty node says, or somebody who claims to be a node, does no lasting harm.</summary>
public sealed class FaultyPeerTests
{
    private const string Topic = "t";

    [Fact]
    public void The_quorum_elects_a_leader_after_a_vote_request_with_the_highest_epoch()
    {
        SteppedCluster cluster = ClusterFixture.Run();
        SteppedClient peer = cluster.Leader!.Connect(port: SteppedMember.ControllerPort);

        Assert.Equal(ErrorCode.InvalidRequest, Vote(int.MaxValue));
        Assert.Equal(ErrorCode.None, Vote(QuorumState.MaxEpoch));

        Assert.True(cluster.RunUntil(() => cluster.Leader?.Metadata!.Node.Epoch > QuorumState.MaxEpoch));

        ErrorCode Vote(int epoch)
        {
            var request = new VoteRequest
            {
                Topics = [new() { TopicName = "__cluster_metadata", Partitions = [new() { ReplicaEpoch = epoch, ReplicaId = 77 }] }],
            };
            return (ErrorCode)peer.Call<VoteResponse>(ApiKey.Vote, 0, request).Topics[0].Partitions[0].ErrorCode;
        }
    }

    [Fact]
    public void A_fetch_with_an_invented_broker_epoch_does_not_lock_out_the_follower()
    {
        SteppedCluster cluster = ClusterFixture.Run();
        Uuid id = cluster.Members[0].Connect().CreateTopic(Topic, partitions: 1, replicas: 3);
        PartitionImage state = cluster.Leader!.Metadata!.Image.Topics.Partition(Topic, 0)!;
        SteppedMember leader = cluster.Members[state.Leader - 1];
        Assert.True(cluster.RunUntil(() => leader.Broker!.View.Topics.Find(Topic)?[0]?.Leader is not null));

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Fetch(brokerEpoch: 0));
        Assert.Equal(ErrorCode.None, Fetch(brokerEpoch: 1L << 62));

        Assert.Equal(0, leader.Connect().Produce(Topic, 0, Batches.Of("a")).ErrorCode);

        ErrorCode Fetch(long brokerEpoch)
        {
            var request = new FetchRequest
            {
                ReplicaState = new() { ReplicaId = state.Replicas[1], ReplicaEpoch = brokerEpoch },
                Topics = [new() { TopicId = id, Partitions = [new() { PartitionMaxBytes = 1000 }] }],
            };
            return (ErrorCode)leader.Connect().Fetch(request, 15).Responses[0].Partitions[0].ErrorCode;
        }
    }

    [Fact]
    public void A_fetch_offset_inside_a_metadata_batch_does_not_end_the_active_controller()
    {
        SteppedCluster cluster = ClusterFixture.Run();
        SteppedMember leader = cluster.Leader!;
        SteppedMember other = cluster.Members.First(one => one != leader);
        foreach (SteppedMember member in cluster.Members) cluster.Links.Cut(leader.Host, member.Host);
        RaftNode node = leader.Metadata!.Node;
        long before = node.Log.EndOffset;
        var create = new CreateTopicsRequest { Topics = [new() { Name = Topic, NumPartitions = 9, ReplicationFactor = 1 }] };
        leader.Connect().Send(ApiKey.CreateTopics, 7, create);
        Assert.True(cluster.RunUntil(() => node.Log.FlushedOffset > before + 5));
        long inside = node.Log.EndOffset - 2;

        var fetch = new RaftMessage.Fetch(node.Epoch, other.Metadata!.Node.Settings.Local, inside, node.Epoch, -1, MaxWaitMs: 0);
        Assert.True(leader.Metadata.TryReceive(fetch, other.Id, new RaftCaller(1000, static (_, _, _) => { })));

        Assert.True(cluster.RunUntil(() => node.HighWatermark == inside));
        Assert.Null(leader.Failure);
    }

    [Fact]
    public void A_node_that_is_only_a_broker_does_not_become_a_voter()
    {
        SteppedCluster cluster = ClusterFixture.Run(
            2, static id => id == 1 ? ProcessRoles.Controller : ProcessRoles.Broker, isDynamic: true);
        SteppedMember broker = cluster.Members[1];
        var voter = new Voter(broker.Metadata!.Node.Settings.Local, [new("CONTROLLER", broker.Host, SteppedMember.ClientPort)]);
        var change = new VoterChange(new RaftMessage.AddVoter(0, voter, TimeoutMs: 5000, AwaitsCommit: true));

        Assert.True(cluster.Leader!.Metadata!.TrySubmit(change));

        Assert.True(cluster.RunUntil(() => change.Error is not null));
        Assert.Equal(ErrorCode.InvalidRequest, change.Error);
    }

    [Fact]
    public void A_broker_keeps_its_session_while_another_process_registers_as_its_controller()
    {
        SteppedCluster cluster = ClusterFixture.Run();
        SteppedMember member = cluster.Members.First(one => one != cluster.Leader);
        SteppedClient other = cluster.Leader!.Connect(port: SteppedMember.ControllerPort);
        var request = new ControllerRegistrationRequest { ControllerId = member.Id, IncarnationId = new Uuid(7, 7) };
        cluster.RunUntil(static () => false, maxMs: 3_000);

        for (long end = cluster.NowMs + 12_000; cluster.NowMs < end;)
            Assert.Equal(0, other.Call<ControllerRegistrationResponse>(ApiKey.ControllerRegistration, 0, request).ErrorCode);

        Assert.True(cluster.Leader.Metadata!.Image.Cluster.IsAlive(member.Id));
        Assert.Contains(cluster.Log.Lines, static line => line.Contains("has registered as controller", StringComparison.Ordinal));
    }

    [Fact]
    public void A_broker_that_was_replaced_while_it_was_cut_off_does_not_lead_for_its_successor()
    {
        SteppedCluster cluster = ClusterFixture.Run(2, static id => id == 1 ? ProcessRoles.Controller : ProcessRoles.Broker);
        (SteppedMember controller, SteppedMember old) = (cluster.Members[0], cluster.Members[1]);
        old.Connect().CreateTopic(Topic);
        cluster.Links.Cut(old.Host, controller.Host);
        Assert.True(cluster.RunUntil(() => !controller.Metadata!.Image.Cluster.IsAlive(old.Id)));
        BrokerImage known = controller.Metadata!.Image.Cluster.Broker(old.Id)!;
        SteppedClient successor = controller.Connect(port: SteppedMember.ControllerPort);
        var registration = new BrokerRegistrationRequest
        {
            BrokerId = old.Id,
            ClusterId = SteppedNode.ClusterId,
            IncarnationId = new Uuid(7, 7),
            LogDirs = [.. known.Directories],
            Features = [.. known.Features.Select(static one => new BrokerRegistrationRequestFeature
            {
                Name = one.Key, MinSupportedVersion = one.Value.Min, MaxSupportedVersion = one.Value.Max,
            })],
        };
        long epoch = successor.Call<BrokerRegistrationResponse>(ApiKey.BrokerRegistration, 4, registration).BrokerEpoch;
        var heartbeat = new BrokerHeartbeatRequest { BrokerId = old.Id, BrokerEpoch = epoch, CurrentMetadataOffset = epoch };
        Assert.False(successor.Call<BrokerHeartbeatResponse>(ApiKey.BrokerHeartbeat, 1, heartbeat).IsFenced);

        cluster.Links.Repair(old.Host, controller.Host);

        Assert.True(cluster.RunUntil(() => old.Broker!.View.Image.Cluster.Broker(old.Id) is { Fenced: false } now && now.Epoch == epoch));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, (ErrorCode)old.Connect().Produce(Topic, 0, Batches.Of("a")).ErrorCode);
    }
}
