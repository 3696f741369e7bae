using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>
/// Two brokers with a partition that has the record "a", and whose leader is about to move. Demotion is off, so that a cut link moves no
/// leader.
/// </summary>
public abstract class MovingLeader
{
    private protected const string Topic = "t";

    private readonly SteppedClient _admin;

    protected MovingLeader()
    {
        Nodes.Members[0].Connect().CreateTopic(Topic, partitions: 1, replicas: 2);
        Pass(3_000);
        Former = Nodes.Members[State.Leader - 1];
        Next = Nodes.Members[2 - Former.Id];
        Producer = Former.Connect();
        _admin = Controller.Connect(port: SteppedMember.ControllerPort);
        Assign(Next.Id, Former.Id);
        Assert.Equal(0, Producer.Produce(Topic, 0, Batches.Of("a")).ErrorCode);
        Pass(100);
    }

    private protected SteppedCluster Nodes { get; } = ClusterFixture.Run(
        3, static id => id == 3 ? ProcessRoles.Controller : ProcessRoles.Broker, isDynamic: false, ("sluice.demotion.enable", "false"));

    private protected SteppedMember Former { get; }

    private protected SteppedMember Next { get; }

    /// <summary>It is connected to the former leader.</summary>
    private protected SteppedClient Producer { get; }

    private protected SteppedMember Controller => Nodes.Members[2];

    private protected PartitionImage State => Controller.Metadata!.Image.Topics.Partition(Topic, 0)!;

    private protected static long LogEndOf(SteppedMember broker) => broker.Broker!.View.Topics.Find(Topic)![0]!.Log!.LogEndOffset;

    /// <summary>Moves the leader behind the back of the producer.</summary>
    private protected void Move()
    {
        Producer.IsReading = false;
        BeginElection();
        Assert.Equal(ErrorCode.None, ReceiveElection());
        Pass(1_000);
    }

    private protected void Begin(string move)
    {
        if (move == "election") BeginElection();
        else if (move == "reassignment") Assign(Next.Id);
        else if (move == "drain") Former.Connect().AlterBrokers((DemotedBrokers.DrainedSetting, $"{Former.Id}"));
        else Former.BeginStop();
    }

    /// <summary>The fetch that waits at the leader still takes the first record along.</summary>
    private protected void WriteWhileFollowerIsCutOff()
    {
        Nodes.Links.Cut(Next.Host, Former.Host);
        Assert.Equal(0, Producer.Produce(Topic, 0, Batches.Of("b"), acks: 1).ErrorCode);
        Pass(20);
        Assert.Equal(0, Producer.Produce(Topic, 0, Batches.Of("c"), acks: 1).ErrorCode);
    }

    /// <summary>Lets the leader drain the partition, and keeps its offer from the controller.</summary>
    private protected void HoldWithoutController()
    {
        WriteWhileFollowerIsCutOff();
        BeginElection();
        Pass(100);
        Nodes.Links.Cut(Former.Host, Controller.Host);
        Reconnect();
        Assert.True(Nodes.RunUntil(() => Former.Broker!.View.Topics.Find(Topic)![0]!.Leader!.HasOfferedHandover));
    }

    private protected void Reconnect() => Nodes.Links.Repair(Next.Host, Former.Host);

    private protected List<string> ReadAfterMove()
    {
        Assert.True(Nodes.RunUntil(() => State.Leader == Next.Id));
        Pass(1_500);
        return Next.Connect().ReadAll(Topic).ConvertAll(static record => record.Value);
    }

    private protected void Send(string value, short acks) => Producer.Send(
        ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf(Topic, 0, Batches.Of(value), acks, timeoutMs: 30_000));

    private protected ErrorCode Receive() => (ErrorCode)Producer.Receive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion)
        .Responses[0].PartitionResponses[0].ErrorCode;

    private protected void BeginElection() => _admin.Send(
        ApiKey.ElectLeaders, 2, new ElectLeadersRequest { TopicPartitions = [new() { Topic = Topic, Partitions = [0] }] });

    private protected ErrorCode ReceiveElection() =>
        (ErrorCode)_admin.Receive<ElectLeadersResponse>(ApiKey.ElectLeaders, 2).ReplicaElectionResults[0].PartitionResult[0].ErrorCode;

    private protected void Assign(params int[] replicas) => _admin.Call<AlterPartitionReassignmentsResponse>(
        ApiKey.AlterPartitionReassignments, 1,
        new AlterPartitionReassignmentsRequest { Topics = [new() { Name = Topic, Partitions = [new() { Replicas = [.. replicas] }] }] });

    private protected void Pass(int milliseconds) => Nodes.RunUntil(static () => false, milliseconds);
}
