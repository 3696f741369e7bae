using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Settings;
using Sluice.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>After an election, producers don't wait until a follower's fetch for other partitions ends. The time is simulated.</summary>
public sealed class LeaderChangeDelayTests
{
    private const string Topic = "t";
    private const string Other = "other";

    private readonly SteppedCluster _cluster = ClusterFixture.Run(3, static id => id == 3 ? ProcessRoles.Controller : ProcessRoles.Broker);
    private readonly SteppedMember _former;
    private readonly SteppedMember _next;

    public LeaderChangeDelayTests()
    {
        SteppedClient client = _cluster.Members[0].Connect();
        client.CreateTopic(Topic, partitions: 1, replicas: 2);
        client.CreateTopic(Other, partitions: 2, replicas: 2);
        Pass(3_000);
        _former = _cluster.Members.First(static member => Replica(member).Leader is not null);
        _next = _cluster.Members[2 - _former.Id];
        Assert.Equal(0, _former.Connect().Produce(Topic, 0, Batches.Of("a")).ErrorCode);
        var request = new AlterPartitionReassignmentsRequest
        {
            TimeoutMs = 30_000,
            Topics = [new() { Name = Topic, Partitions = [new() { PartitionIndex = 0, Replicas = [_next.Id, _former.Id] }] }],
        };
        client.Call<AlterPartitionReassignmentsResponse>(ApiKey.AlterPartitionReassignments, 1, request);
        Pass(3_000);
    }

    private SteppedMember Controller => _cluster.Members[2];

    [Fact]
    public void A_follower_gives_up_a_fetch_that_has_just_begun_to_wait()
    {
        int led = Replica(_next, Other).Leader is null ? 1 : 0;
        Assert.Equal(0, _next.Connect().Produce(Other, led, Batches.Of("a")).ErrorCode);

        Elect();

        Assert.InRange(MeasureWriteMs(), 0, 70);
    }

    [Fact]
    public void A_follower_that_hears_of_the_election_before_the_leader_soon_asks_again()
    {
        _cluster.Links.Stall(Controller.Host, _next.Host, static _ => true, milliseconds: 40);

        Elect();

        Assert.InRange(MeasureWriteMs(), 0, 60);
    }

    [Fact]
    public void A_former_leader_fetches_soon_after_it_has_truncated_its_log()
    {
        // A leader that hands over has nothing to truncate.
        Controller.Metadata!.Active!.Controller.View.Reports.Of(_former.Id)!.CannotHandOver = true;
        _cluster.Links.Stall(Controller.Host, _former.Host, static _ => true, milliseconds: 50);
        Elect();
        Assert.Equal(0, _former.Connect().Produce(Topic, 0, Batches.Of("lost"), acks: 1).ErrorCode);

        Assert.InRange(MeasureWriteMs(), 0, 150);
    }

    private static Partition Replica(SteppedMember member, string topic = Topic) => member.Broker!.View.Topics.Find(topic)![0]!;

    private void Elect()
    {
        SteppedClient admin = Controller.Connect(port: SteppedMember.ControllerPort);
        var request = new ElectLeadersRequest { TopicPartitions = [new() { Topic = Topic, Partitions = [0] }], TimeoutMs = 30_000 };
        admin.Call<ElectLeadersResponse>(ApiKey.ElectLeaders, 2, request);
        _next.RunUntil(() => Replica(_next).Leader is not null);
    }

    private long MeasureWriteMs()
    {
        long startMs = _cluster.NowMs;
        Assert.Equal(0, _next.Connect().Produce(Topic, 0, Batches.Of("b")).ErrorCode);
        return _cluster.NowMs - startMs;
    }

    private void Pass(int milliseconds) => _cluster.RunUntil(static () => false, milliseconds);
}
