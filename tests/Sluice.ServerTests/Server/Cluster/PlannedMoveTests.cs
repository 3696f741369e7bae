using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A leader that is replaced as planned first lets its followers get all records.</summary>
public sealed class PlannedMoveTests : MovingLeader
{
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
        Assert.Equal(Former.Id, State.Leader);
        Reconnect();

        Assert.Equal(["a", "b", "c"], ReadAfterMove());
    }

    [Fact]
    public void A_record_that_waits_for_its_follower_is_acknowledged_before_the_move()
    {
        Nodes.Links.Cut(Next.Host, Former.Host);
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
        Assert.Null(Producer.TakeFrame());

        Nodes.Links.Repair(Former.Host, Controller.Host);

        var told = Producer.Receive<ProduceResponse>(ApiKey.Produce, SteppedRequests.ProduceVersion).Responses[0].PartitionResponses[0];
        Assert.Equal((ErrorCode.NotLeaderOrFollower, Next.Id), ((ErrorCode)told.ErrorCode, told.CurrentLeader.LeaderId));
        Assert.Equal(["a", "b", "c"], ReadAfterMove());
    }

    [Fact]
    public void Writes_stay_held_while_the_controller_may_still_accept_the_offer()
    {
        HoldWithoutController();
        Send("held", acks: -1);
        Pass(5_000);

        Nodes.Links.Repair(Former.Host, Controller.Host);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Receive());
        Assert.Equal(["a", "b", "c"], ReadAfterMove());
    }

    [Fact]
    public void Held_writes_go_on_after_a_long_outage_of_the_controller_and_the_old_offer_moves_no_leader()
    {
        HoldWithoutController();
        Controller.Kill();
        Nodes.Links.Repair(Former.Host, Controller.Host);
        Nodes.Links.Cut(Next.Host, Former.Host);
        Send("d", acks: 1);
        Send("e", acks: 1);

        Assert.True(Nodes.RunUntil(() => Former.Broker!.View.Topics.Find(Topic)![0]!.Log!.LogEndOffset == 5));
        Pass(100);
        Assert.Null(Producer.TakeFrame());
        Controller.Start();
        Assert.True(Nodes.RunUntil(() => Former.Broker!.View.Topics.Find(Topic)![0]!.Leader is not { HasOfferedHandover: true }));
        Assert.Equal(Former.Id, State.Leader);
        Reconnect();

        Assert.Equal([ErrorCode.None, ErrorCode.None], [Receive(), Receive()]);
        Assert.Equal(["a", "b", "c", "d", "e"], ReadAfterMove());
    }

    [Fact]
    public void The_response_to_an_election_comes_when_the_preferred_replica_leads()
    {
        BeginElection();

        Assert.Equal(ErrorCode.None, ReceiveElection());
        Assert.Equal(Next.Id, State.Leader);
    }

    [Fact]
    public void While_the_follower_lacks_records_producers_go_on_and_the_election_reports_that_it_waits()
    {
        WriteWhileFollowerIsCutOff();

        BeginElection();

        Assert.Equal(ErrorCode.PreferredLeaderNotAvailable, ReceiveElection());
        Assert.Equal(0, Producer.Produce(Topic, 0, Batches.Of("d"), acks: 1).ErrorCode);
        Reconnect();
        Assert.Equal(["a", "b", "c", "d"], ReadAfterMove());
    }

    [Fact]
    public void More_partitions_than_one_wave_all_move()
    {
        SteppedClient client = Former.Connect();
        client.CreateTopic("many", partitions: 240, replicas: 2);
        Pass(3_000);

        client.AlterBrokers((DemotedBrokers.DrainedSetting, $"{Former.Id}"));

        Assert.True(Nodes.RunUntil(() => Controller.Metadata!.Image.Topics.RolesOf(Former.Id).Leaders == 0));
    }

    [Fact]
    public void Fifty_partitions_hold_their_writes_at_a_time_and_no_further_ones_while_the_controller_is_silent()
    {
        Former.Connect().CreateTopic("many", partitions: 120, replicas: 2);
        Pass(3_000);
        Former.Connect().AlterBrokers((DemotedBrokers.DrainedSetting, $"{Former.Id}"));
        Assert.True(Nodes.RunUntil(() => Former.Broker!.View.Image.Topics.HasAny(PartitionTrait.HandingOver)));

        Nodes.Links.Cut(Former.Host, Controller.Host);
        Pass(12_000);

        Assert.Equal(50, Former.Broker!.View.Topics.Topics.Sum(
            static topic => topic.Partitions.ToArray().Count(static partition => partition?.Leader is { HasOfferedHandover: true })));
    }

    [Fact]
    public void The_controller_stops_waiting_for_a_leader_that_turns_out_to_know_no_handovers()
    {
        HoldWithoutController();

        Controller.Metadata!.Active!.Controller.View.Reports.Of(Former.Id)!.CannotHandOver = true;

        Assert.True(Nodes.RunUntil(() => State.Leader == Next.Id, maxMs: 1_500));
    }

    [Fact]
    public void Held_writes_go_on_at_once_when_the_move_is_called_off()
    {
        WriteWhileFollowerIsCutOff();
        Assign(Next.Id);
        Pass(100);
        Nodes.Links.Cut(Former.Host, Controller.Host);
        Reconnect();
        Assert.True(Nodes.RunUntil(() => Former.Broker!.View.Topics.Find(Topic)![0]!.Leader!.HasOfferedHandover));
        Send("held", acks: -1);

        Assign(Former.Id, Next.Id);
        Nodes.Links.Repair(Former.Host, Controller.Host);
        long beganMs = Nodes.NowMs;

        Assert.Equal(ErrorCode.None, Receive());
        Assert.InRange(Nodes.NowMs - beganMs, 0, 900);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_move_that_was_called_off_can_begin_again(bool hasHeldWrites)
    {
        WriteWhileFollowerIsCutOff();
        Assign(Next.Id);
        Pass(100);
        if (hasHeldWrites)
        {
            Nodes.Links.Cut(Former.Host, Controller.Host);
            Reconnect();
            Assert.True(Nodes.RunUntil(() => Former.Broker!.View.Topics.Find(Topic)![0]!.Leader!.HasOfferedHandover));
        }

        Assign(Former.Id, Next.Id);
        Nodes.Links.Repair(Former.Host, Controller.Host);
        Pass(500);
        Reconnect();
        Assert.Equal(0, Producer.Produce(Topic, 0, Batches.Of("d")).ErrorCode);

        Assign(Next.Id);

        Assert.True(Nodes.RunUntil(() => State.Leader == Next.Id, maxMs: 500));
        Assert.Equal(["a", "b", "c", "d"], ReadAfterMove());
    }

    [Fact]
    public void A_leadership_moves_to_and_fro_and_each_former_leader_refuses_writes_at_once()
    {
        for (int move = 0; move < 4; move++)
        {
            (SteppedMember from, SteppedMember to) = move % 2 == 0 ? (Former, Next) : (Next, Former);
            Assign(to.Id, from.Id);
            BeginElection();
            Assert.Equal(ErrorCode.None, ReceiveElection());
            Pass(100);

            Assert.Equal(ErrorCode.NotLeaderOrFollower, (ErrorCode)from.Connect().Produce(Topic, 0, Batches.Of("b")).ErrorCode);
            Assert.Equal(move + 1, to.Connect().Produce(Topic, 0, Batches.Of("b")).BaseOffset);
        }
    }

    [Fact]
    public void The_batches_of_one_request_are_passed_on_two_megabytes_at_a_time_and_each_of_them_once()
    {
        const int Bytes = 1 << 19;
        Producer.CreateTopic("other", partitions: 10, replicas: 2);
        Pass(1_000);
        int[] moved = [.. Enumerable.Range(0, 10).Where(i => Former.Broker!.View.Topics.Find("other")![i]!.Leader is not null)];
        Producer.AlterBrokers((DemotedBrokers.DrainedSetting, $"{Former.Id}"));
        Pass(3_000);
        byte[] batch = Batches.Of(new string('x', (2 * Bytes) - Batches.Of(new string('x', Bytes)).Length));
        var request = new ProduceRequest { TopicData = [new() { Name = "other" }] };
        foreach (int i in moved) request.TopicData[0].PartitionData.Add(new() { Index = i, Records = batch });
        Producer.IsReading = false;

        Producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        Assert.True(Nodes.RunUntil(() => !Producer.Pump() && Ends().Contains('1', StringComparison.Ordinal)));
        Nodes.Links.Cut(Next.Host, Former.Host);
        Pass(100);
        Assert.Equal("11110", Ends());

        Reconnect();
        Pass(300);
        Assert.Equal("11111", Ends());

        string Ends() => string.Concat(moved.Select(i => Next.Broker!.View.Topics.Find("other")![i]!.Log!.LogEndOffset));
    }
}
