using Microsoft.Extensions.Logging;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Settings;
using Sluice.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>
/// A leader that is replaced as planned first lets its followers get all records. Demotion is off, so that a cut link moves no leader.
/// </summary>
public sealed class PlannedMoveTests
{
    private const string Topic = "t";

    private readonly SteppedCluster _cluster = ClusterFixture.Run(
        3, static id => id == 3 ? ProcessRoles.Controller : ProcessRoles.Broker, isDynamic: false, ("sluice.demotion.enable", "false"));

    private readonly SteppedMember _former;
    private readonly SteppedMember _next;
    private readonly SteppedClient _producer;
    private readonly SteppedClient _admin;

    public PlannedMoveTests()
    {
        _cluster.Members[0].Connect().CreateTopic(Topic, partitions: 1, replicas: 2);
        Pass(3_000);
        _former = _cluster.Members[State.Leader - 1];
        _next = _cluster.Members[2 - _former.Id];
        _producer = _former.Connect();
        _admin = Controller.Connect(port: SteppedMember.ControllerPort);
        Assign(_next.Id, _former.Id);
        Assert.Equal(0, _producer.Produce(Topic, 0, Batches.Of("a")).ErrorCode);
        Pass(100);
    }

    private SteppedMember Controller => _cluster.Members[2];

    private PartitionImage State => Controller.Metadata!.Image.Topics.Partition(Topic, 0)!;

    [Theory]
    [InlineData("election")]
    [InlineData("reassignment")]
    [InlineData("drain")]
    [InlineData("stop")]
    public void A_record_that_only_the_leader_has_acknowledged_survives_the_move(string move)
    {
        WriteWhileFollowerIsCutOff();

        Begin(move);
        Pass(400);
        Assert.Equal(_former.Id, State.Leader);
        Reconnect();

        Assert.Equal(["a", "b", "c"], ReadAfterMove());
    }

    [Fact]
    public void A_record_that_waits_for_its_follower_is_acknowledged_before_the_move()
    {
        _cluster.Links.Cut(_next.Host, _former.Host);
        Send("b", acks: -1);
        Pass(50);

        BeginElection();
        Pass(200);
        Reconnect();

        Assert.Equal(ErrorCode.None, Receive());
        Assert.Equal(["a", "b"], ReadAfterMove());
    }

    [Fact]
    public void A_write_during_the_handover_is_refused_unwritten_when_the_new_leader_is_known()
    {
        HoldWithoutController();
        Send("held", acks: 1);
        Pass(200);
        Assert.Null(_producer.TakeFrame());

        _cluster.Links.Repair(_former.Host, Controller.Host);

        var told = _producer.Receive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion).Responses[0].PartitionResponses[0];
        Assert.Equal((ErrorCode.NotLeaderOrFollower, _next.Id), ((ErrorCode)told.ErrorCode, told.CurrentLeader.LeaderId));
        Assert.Equal(["a", "b", "c"], ReadAfterMove());
    }

    [Fact]
    public void Writes_stay_held_while_the_controller_may_still_accept_the_offer()
    {
        HoldWithoutController();
        Send("held", acks: -1);
        Pass(5_000);

        _cluster.Links.Repair(_former.Host, Controller.Host);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Receive());
        Assert.Equal(["a", "b", "c"], ReadAfterMove());
    }

    [Fact]
    public void Held_writes_go_on_after_a_long_outage_of_the_controller_and_the_old_offer_moves_no_leader()
    {
        HoldWithoutController();
        Controller.Kill();
        _cluster.Links.Repair(_former.Host, Controller.Host);
        _cluster.Links.Cut(_next.Host, _former.Host);
        Send("d", acks: 1);
        Send("e", acks: 1);

        Assert.True(_cluster.RunUntil(() => _former.Broker!.View.Topics.Find(Topic)![0]!.Log!.LogEndOffset == 5));
        Pass(100);
        Assert.Null(_producer.TakeFrame());
        Controller.Start();
        Assert.True(_cluster.RunUntil(() => _former.Broker!.View.Topics.Find(Topic)![0]!.Leader is not { HasOfferedHandover: true }));
        Assert.Equal(_former.Id, State.Leader);
        Reconnect();

        Assert.Equal([ErrorCode.None, ErrorCode.None], [Receive(), Receive()]);
        Assert.Equal(["a", "b", "c", "d", "e"], ReadAfterMove());
    }

    [Theory]
    [InlineData("election")]
    [InlineData("reassignment")]
    [InlineData("drain")]
    [InlineData("stop")]
    public void Records_without_acks_that_are_sent_throughout_a_move_arrive_once_and_in_order(string move)
    {
        List<string> sent = ["a"];
        _producer.IsReading = false;
        for (int i = 0, afterMove = 0; afterMove < 300 && i < 30_000; i++)
        {
            if (i == 20) Begin(move);
            sent.Add($"{i}");
            Send(sent[^1], acks: 0);
            if (i % 3 == 0) Pass(1);
            if (State.Leader == _next.Id) afterMove++;
        }

        Assert.Equal(_next.Id, State.Leader);
        Assert.Equal(sent, ReadAfterMove());
    }

    [Fact]
    public void More_held_records_without_acks_than_a_connection_may_have_in_progress_are_passed_on_although_the_client_has_gone()
    {
        HoldWithoutController();
        string[] held = [.. Enumerable.Range(0, 200).Select(static i => $"{i}")];
        foreach (string value in held) Send(value, acks: 0);
        Pass(100);
        _producer.Close();

        _cluster.Links.Repair(_former.Host, Controller.Host);

        Assert.Equal(["a", "b", "c", .. held], ReadAfterMove());
    }

    [Fact]
    public void A_stop_waits_for_the_records_that_are_being_passed_on_for_a_client_that_has_gone()
    {
        BeginElection();
        Pass(3_000);
        _cluster.Links.Cut(_former.Host, _next.Host);
        Send("b", acks: 0);
        Send("c", acks: 0);
        Pass(20);
        _producer.Close();

        _former.BeginStop();
        Pass(1_500);
        _cluster.Links.Repair(_former.Host, _next.Host);

        Assert.True(_cluster.RunUntil(() => _former.HasStopped));
        Assert.Equal(["a", "b", "c"], ReadAfterMove());
    }

    [Fact]
    public void An_idle_producer_without_acks_hardly_delays_a_stop()
    {
        _former.Connect().CreateTopic("single", partitions: 2, replicas: 1);
        Send("b", acks: 0);
        Pass(100);

        _former.BeginStop();

        Assert.True(_cluster.RunUntil(() => _former.HasStopped, maxMs: 2_000));
    }

    [Fact]
    public void After_a_forwarded_record_the_client_sees_the_end_of_the_stream_and_only_requests_without_a_response_are_served()
    {
        _former.Connect().CreateTopic("stays", partitions: 2, replicas: 2);
        BeginElection();
        Pass(3_000);
        int stays = Controller.Metadata!.Image.Topics.Find("stays")!.Partitions[0].Leader == _former.Id ? 0 : 1;
        _producer.IsReading = false;
        Send("b", acks: 0);
        Pass(200);

        _producer.Send(ApiKey.ApiVersions, 0, new ApiVersionsRequest());
        _producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf("stays", stays, Batches.Of("x"), acks: 1));
        Send("c", acks: 0);

        Assert.Equal(["a", "b", "c"], ReadAfterMove());
        Assert.Empty(_former.Connect().ReadAll("stays", stays));
        _producer.IsReading = true;
        _producer.Pump();
        Assert.Equal((true, 0), (_producer.IsClosed, _producer.BytesWaiting));
    }

    [Fact]
    public void A_follower_that_has_handed_nothing_over_drops_a_record_without_acks()
    {
        SteppedClient stray = _next.Connect();
        stray.Call<ApiVersionsResponse>(ApiKey.ApiVersions, 0, new ApiVersionsRequest());

        stray.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf(Topic, 0, Batches.Of("b"), acks: 0));
        Pass(200);

        stray.Pump();
        Assert.True(stray.IsClosed);
        Assert.Equal("a", Assert.Single(_producer.ReadAll(Topic)).Value);
    }

    [Fact]
    public void The_response_to_an_election_comes_when_the_preferred_replica_leads()
    {
        BeginElection();

        Assert.Equal(ErrorCode.None, ReceiveElection());
        Assert.Equal(_next.Id, State.Leader);
    }

    [Fact]
    public void While_the_follower_lacks_records_producers_go_on_and_the_election_reports_that_it_waits()
    {
        WriteWhileFollowerIsCutOff();

        BeginElection();

        Assert.Equal(ErrorCode.PreferredLeaderNotAvailable, ReceiveElection());
        Assert.Equal(0, _producer.Produce(Topic, 0, Batches.Of("d"), acks: 1).ErrorCode);
        Reconnect();
        Assert.Equal(["a", "b", "c", "d"], ReadAfterMove());
    }

    [Fact]
    public void More_partitions_than_one_wave_all_move()
    {
        SteppedClient client = _former.Connect();
        client.CreateTopic("many", partitions: 240, replicas: 2);
        Pass(3_000);

        client.AlterBrokers((DemotedBrokers.DrainedSetting, $"{_former.Id}"));

        Assert.True(_cluster.RunUntil(() => Controller.Metadata!.Image.Topics.RolesOf(_former.Id).Leaders == 0));
    }

    [Fact]
    public void Fifty_partitions_hold_their_writes_at_a_time_and_no_further_ones_while_the_controller_is_silent()
    {
        _former.Connect().CreateTopic("many", partitions: 120, replicas: 2);
        Pass(3_000);
        _former.Connect().AlterBrokers((DemotedBrokers.DrainedSetting, $"{_former.Id}"));
        Assert.True(_cluster.RunUntil(() => _former.Broker!.View.Image.Topics.HasAny(PartitionTrait.HandingOver)));

        _cluster.Links.Cut(_former.Host, Controller.Host);
        Pass(12_000);

        Assert.Equal(50, _former.Broker!.View.Topics.Topics.Sum(
            static topic => topic.Partitions.ToArray().Count(static partition => partition?.Leader is { HasOfferedHandover: true })));
    }

    [Fact]
    public void The_controller_stops_waiting_for_a_leader_that_turns_out_to_know_no_handovers()
    {
        HoldWithoutController();

        Controller.Metadata!.Active!.Controller.View.Reports.Of(_former.Id)!.CannotHandOver = true;

        Assert.True(_cluster.RunUntil(() => State.Leader == _next.Id, maxMs: 1_500));
    }

    [Fact]
    public void Held_writes_go_on_at_once_when_the_move_is_called_off()
    {
        WriteWhileFollowerIsCutOff();
        Assign(_next.Id);
        Pass(100);
        _cluster.Links.Cut(_former.Host, Controller.Host);
        Reconnect();
        Assert.True(_cluster.RunUntil(() => _former.Broker!.View.Topics.Find(Topic)![0]!.Leader!.HasOfferedHandover));
        Send("held", acks: -1);

        Assign(_former.Id, _next.Id);
        _cluster.Links.Repair(_former.Host, Controller.Host);
        long beganMs = _cluster.NowMs;

        Assert.Equal(ErrorCode.None, Receive());
        Assert.InRange(_cluster.NowMs - beganMs, 0, 900);
    }

    [Theory]
    [InlineData("idempotent", "has the error NOT_LEADER_OR_FOLLOWER.")]
    [InlineData("too large", "has the error NOT_LEADER_OR_FOLLOWER.")]
    [InlineData("corrupt", "passing the records on to its leader has ended with the error CORRUPT_MESSAGE.")]
    [InlineData("leader gone", "passing the records on to its leader has ended with the error N")]
    public void A_record_without_acks_that_cannot_be_passed_on_closes_its_connection_with_the_reason(string obstacle, string reason)
    {
        _producer.AlterTopic(Topic, ("max.message.bytes", "200"));
        BeginElection();
        Pass(3_000);
        _cluster.Log.Level = LogLevel.Debug;
        string value = new('b', obstacle == "too large" ? 200 : 1);
        byte[] batch = obstacle == "idempotent" ? Batches.Idempotent(1, 0, 0, value) : Batches.Of(value);
        if (obstacle == "corrupt") batch[^2] ^= 1;
        if (obstacle == "leader gone") _next.Kill();

        _producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf(Topic, 0, batch, acks: 0));

        Assert.True(_cluster.RunUntil(() => _cluster.Log.Lines.Any(line => line.Contains(reason, StringComparison.Ordinal)), 500));
    }

    [Fact]
    public void One_request_is_passed_on_for_several_topics_and_partitions_and_megabytes_keep_their_order()
    {
        _producer.CreateTopic("other", partitions: 4, replicas: 2);
        Pass(3_000);
        int[] moved = [.. Enumerable.Range(0, 4).Where(i => _former.Broker!.View.Topics.Find("other")![i]!.Leader is not null)];
        _producer.AlterBrokers((DemotedBrokers.DrainedSetting, $"{_former.Id}"));
        Pass(3_000);
        _producer.IsReading = false;

        foreach (char value in "bcdefg")
        {
            ProduceRequest request = SteppedRequests.ProduceOf(Topic, 0, Batches.Of(new string(value, 600_000)), acks: 0);
            request.TopicData.Add(new() { Name = "other" });
            foreach (int i in moved) request.TopicData[1].PartitionData.Add(new() { Index = i, Records = Batches.Of($"{value}") });
            _producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        }

        _cluster.RunUntil(() => !_producer.Pump() && _producer.BytesUnsent == 0);
        Assert.Equal("abcdefg", string.Concat(ReadAfterMove().Select(static value => value[0])));
        Assert.Equal(
            ["bcdefg", "bcdefg"],
            moved.Select(i => string.Concat(_next.Connect().ReadAll("other", i).Select(static one => one.Value))));
        Assert.All(_former.Broker!.Parts.Network.Loops, static loop => Assert.DoesNotContain(loop.Forwarders, static one => one.IsBusy));
        _producer.Close();
        Pass(100);
        Assert.All(_former.Broker.Parts.Network.Loops, static loop => Assert.Empty(loop.Forwarders));
    }

    private void Begin(string move)
    {
        if (move == "election") BeginElection();
        else if (move == "reassignment") Assign(_next.Id);
        else if (move == "drain") _former.Connect().AlterBrokers((DemotedBrokers.DrainedSetting, $"{_former.Id}"));
        else _former.BeginStop();
    }

    /// <summary>The fetch that waits at the leader still takes the first record along.</summary>
    private void WriteWhileFollowerIsCutOff()
    {
        _cluster.Links.Cut(_next.Host, _former.Host);
        Assert.Equal(0, _producer.Produce(Topic, 0, Batches.Of("b"), acks: 1).ErrorCode);
        Pass(20);
        Assert.Equal(0, _producer.Produce(Topic, 0, Batches.Of("c"), acks: 1).ErrorCode);
    }

    /// <summary>Lets the leader drain the partition, and keeps its offer from the controller.</summary>
    private void HoldWithoutController()
    {
        WriteWhileFollowerIsCutOff();
        BeginElection();
        Pass(100);
        _cluster.Links.Cut(_former.Host, Controller.Host);
        Reconnect();
        Assert.True(_cluster.RunUntil(() => _former.Broker!.View.Topics.Find(Topic)![0]!.Leader!.HasOfferedHandover));
    }

    private void Reconnect() => _cluster.Links.Repair(_next.Host, _former.Host);

    private List<string> ReadAfterMove()
    {
        Assert.True(_cluster.RunUntil(() => State.Leader == _next.Id));
        Pass(1_500);
        return _next.Connect().ReadAll(Topic).ConvertAll(static record => record.Value);
    }

    private void Send(string value, short acks) => _producer.Send(
        ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf(Topic, 0, Batches.Of(value), acks, timeoutMs: 30_000));

    private ErrorCode Receive() => (ErrorCode)_producer.Receive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion)
        .Responses[0].PartitionResponses[0].ErrorCode;

    private void BeginElection() => _admin.Send(
        ApiKey.ElectLeaders, 2, new ElectLeadersRequest { TopicPartitions = [new() { Topic = Topic, Partitions = [0] }] });

    private ErrorCode ReceiveElection() =>
        (ErrorCode)_admin.Receive<ElectLeadersResponse>(ApiKey.ElectLeaders, 2).ReplicaElectionResults[0].PartitionResult[0].ErrorCode;

    private void Assign(params int[] replicas) => _admin.Call<AlterPartitionReassignmentsResponse>(
        ApiKey.AlterPartitionReassignments, 1,
        new AlterPartitionReassignmentsRequest { Topics = [new() { Name = Topic, Partitions = [new() { Replicas = [.. replicas] }] }] });

    private void Pass(int milliseconds) => _cluster.RunUntil(static () => false, milliseconds);
}
