using Microsoft.Extensions.Logging;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A producer with acks=0 hears of no planned move, so the former leader passes its records on.</summary>
public sealed class WriteForwardingTests : MovingLeader
{
    [Theory]
    [InlineData("election")]
    [InlineData("reassignment")]
    [InlineData("drain")]
    [InlineData("stop")]
    public void Records_without_acks_that_are_sent_throughout_a_move_arrive_once_and_in_order(string move)
    {
        List<string> sent = ["a"];
        Producer.IsReading = false;
        for (int i = 0, afterMove = 0; afterMove < 300 && i < 30_000; i++)
        {
            if (i == 20) Begin(move);
            sent.Add($"{i}");
            Send(sent[^1], acks: 0);
            if (i % 3 == 0) Pass(1);
            if (State.Leader == Next.Id) afterMove++;
        }

        Assert.Equal(Next.Id, State.Leader);
        Assert.Equal(sent, ReadAfterMove());
    }

    [Fact]
    public void More_held_records_without_acks_than_a_connection_may_have_in_progress_are_passed_on_although_the_client_has_gone()
    {
        HoldWithoutController();
        string[] held = [.. Enumerable.Range(0, 200).Select(static i => $"{i}")];
        foreach (string value in held) Send(value, acks: 0);
        Pass(100);
        Producer.Close();

        Nodes.Links.Repair(Former.Host, Controller.Host);

        Assert.Equal(["a", "b", "c", .. held], ReadAfterMove());
    }

    [Fact]
    public void A_stop_waits_for_the_records_that_are_being_passed_on_for_a_client_that_has_gone()
    {
        BeginElection();
        Pass(3_000);
        Nodes.Links.Cut(Former.Host, Next.Host);
        Send("b", acks: 0);
        Send("c", acks: 0);
        Pass(20);
        Producer.Close();

        Former.BeginStop();
        Pass(1_500);
        Nodes.Links.Repair(Former.Host, Next.Host);

        Assert.True(Nodes.RunUntil(() => Former.HasStopped));
        Assert.Equal(["a", "b", "c"], ReadAfterMove());
    }

    [Fact]
    public void An_idle_producer_without_acks_hardly_delays_a_stop()
    {
        Former.Connect().CreateTopic("single", partitions: 2, replicas: 1);
        Send("b", acks: 0);
        Pass(100);

        Former.BeginStop();

        Assert.True(Nodes.RunUntil(() => Former.HasStopped, maxMs: 2_000));
    }

    [Fact]
    public void After_a_forwarded_record_the_client_sees_the_end_of_the_stream_and_only_requests_without_a_response_are_served()
    {
        Former.Connect().CreateTopic("stays", partitions: 2, replicas: 2);
        BeginElection();
        Pass(3_000);
        int stays = Controller.Metadata!.Image.Topics.Find("stays")!.Partitions[0].Leader == Former.Id ? 0 : 1;
        Producer.IsReading = false;
        Send("b", acks: 0);
        Pass(200);

        Producer.Send(ApiKey.ApiVersions, 0, new ApiVersionsRequest());
        Producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf("stays", stays, Batches.Of("x"), acks: 1));
        Send("c", acks: 0);

        Assert.Equal(["a", "b", "c"], ReadAfterMove());
        Assert.Empty(Former.Connect().ReadAll("stays", stays));
        Producer.IsReading = true;
        Producer.Pump();
        Assert.Equal((true, 0), (Producer.IsClosed, Producer.BytesWaiting));
    }

    [Fact]
    public void A_follower_that_has_handed_nothing_over_drops_a_record_without_acks()
    {
        SteppedClient stray = Next.Connect();
        stray.Call<ApiVersionsResponse>(ApiKey.ApiVersions, 0, new ApiVersionsRequest());

        stray.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf(Topic, 0, Batches.Of("b"), acks: 0));
        Pass(200);

        stray.Pump();
        Assert.True(stray.IsClosed);
        Assert.Equal("a", Assert.Single(Producer.ReadAll(Topic)).Value);
    }

    [Theory]
    [InlineData("idempotent", "has the error NOT_LEADER_OR_FOLLOWER.")]
    [InlineData("two batches", "has the error INVALID_RECORD.")]
    [InlineData("no records", "has the error INVALID_RECORD.")]
    [InlineData("too large", "has the error NOT_LEADER_OR_FOLLOWER.")]
    [InlineData("corrupt", "passing the records on to its leader has ended with the error CORRUPT_MESSAGE.")]
    [InlineData("leader gone", "passing the records on to its leader has ended with the error N")]
    public void A_record_without_acks_that_cannot_be_passed_on_closes_its_connection_with_the_reason(string obstacle, string reason)
    {
        Producer.AlterTopic(Topic, ("max.message.bytes", "200"));
        BeginElection();
        Pass(3_000);
        Nodes.Log.Level = LogLevel.Debug;
        string value = new('b', obstacle == "too large" ? 200 : 1);
        byte[]? batch = obstacle == "idempotent" ? Batches.Idempotent(0, 0, 0, value) : Batches.Of(value);
        if (obstacle == "corrupt") batch[^2] ^= 1;
        if (obstacle == "two batches") batch = [.. batch, .. batch];
        if (obstacle == "no records") batch = null;
        if (obstacle == "leader gone") Next.Kill();

        Producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf(Topic, 0, batch, acks: 0));

        Assert.True(Nodes.RunUntil(() => Nodes.Log.Lines.Any(line => line.Contains(reason, StringComparison.Ordinal)), 500));
    }

    [Fact]
    public void One_request_is_passed_on_for_several_topics_and_partitions_and_megabytes_keep_their_order()
    {
        Producer.CreateTopic("other", partitions: 4, replicas: 2);
        Pass(3_000);
        int[] moved = [.. Enumerable.Range(0, 4).Where(i => Former.Broker!.View.Topics.Find("other")![i]!.Leader is not null)];
        Producer.AlterBrokers((DemotedBrokers.DrainedSetting, $"{Former.Id}"));
        Pass(3_000);
        Producer.IsReading = false;

        foreach (char value in "bcdefg")
        {
            ProduceRequest request = SteppedRequests.ProduceOf(Topic, 0, Batches.Of(new string(value, 600_000)), acks: 0);
            request.TopicData.Add(new() { Name = "other" });
            foreach (int i in moved) request.TopicData[1].PartitionData.Add(new() { Index = i, Records = Batches.Of($"{value}") });
            Producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, request);
        }

        Nodes.RunUntil(() => !Producer.Pump() && Producer.BytesUnsent == 0);
        Assert.Equal("abcdefg", string.Concat(ReadAfterMove().Select(static value => value[0])));
        Assert.Equal(
            ["bcdefg", "bcdefg"],
            moved.Select(i => string.Concat(Next.Connect().ReadAll("other", i).Select(static one => one.Value))));
        Assert.All(Former.Broker!.Parts.Network.Loops, static loop => Assert.DoesNotContain(loop.Forwarders, static one => one.IsBusy));
        Producer.Close();
        Pass(100);
        Assert.All(Former.Broker.Parts.Network.Loops, static loop => Assert.Empty(loop.Forwarders));
    }

    [Fact]
    public void Only_the_moved_part_of_a_request_is_passed_on_and_a_batch_may_have_the_largest_size()
    {
        Producer.CreateTopic("stays", partitions: 2, replicas: 2);
        Producer.AlterTopic(Topic, ("max.message.bytes", $"{Batches.Of("b").Length}"));
        Move();
        int stays = Controller.Metadata!.Image.Topics.Find("stays")!.Partitions[0].Leader == Former.Id ? 0 : 1;
        ProduceRequest request = SteppedRequests.ProduceOf("stays", stays, Batches.Of("x"), acks: 0);
        request.TopicData.AddRange(SteppedRequests.ProduceOf(Topic, 0, Batches.Of("b")).TopicData);

        Producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, request);

        Assert.Equal(["a", "b"], ReadAfterMove());
        Assert.Equal("x", Assert.Single(Former.Connect().ReadAll("stays", stays)).Value);
    }

    [Fact]
    public void Records_that_have_piled_up_are_passed_on_two_megabytes_at_a_time()
    {
        const int Bytes = ((2 << 20) - 1) / 49; // so many batches leave one byte of room, which is enough for another
        Move();
        Nodes.Links.Cut(Next.Host, Former.Host);
        string value = new('x', (2 * Bytes) - Batches.Of(new string('x', Bytes)).Length);
        for (int i = 0; i < 53; i++) Send(value, acks: 0);
        Assert.True(Nodes.RunUntil(() => !Producer.Pump() && Producer.BytesUnsent == 0));
        Pass(50);

        Assert.Equal([1, 50, 2], [CountNextRound(), CountNextRound(), CountNextRound()]);

        long CountNextRound()
        {
            long before = LogEndOf(Next);
            Reconnect();
            Assert.True(Nodes.RunUntil(() => LogEndOf(Next) > before, maxMs: 500));
            Nodes.Links.Cut(Next.Host, Former.Host);
            Pass(200);
            return LogEndOf(Next) - before;
        }
    }

    [Fact]
    public void A_record_does_not_overtake_one_that_is_being_passed_on_when_the_leadership_comes_back()
    {
        Move();
        HashSet<int> known = [];
        Nodes.Links.Stall(Former.Host, Next.Host, connection => known.Add(connection) && false, milliseconds: 1_500);
        Pass(1_600);
        int? forwarding = null;
        Nodes.Links.Stall(Former.Host, Next.Host, one => !known.Contains(one) && (forwarding ??= one) == one, milliseconds: 2_000);
        Send("b", acks: 0);
        Pass(50);
        Assign(Former.Id, Next.Id);
        BeginElection();
        Assert.True(Nodes.RunUntil(() => State.Leader == Former.Id, maxMs: 1_000));
        Pass(200);

        Send("c", acks: 0);
        Pass(200);
        Assert.Equal(1, LogEndOf(Former));

        Pass(2_000);
        Nodes.Links.Cut(Former.Host, Former.Host); // Later records are appended directly.
        Send("d", acks: 0);
        Pass(200);
        Assert.Equal(["a", "b", "c", "d"], Former.Connect().ReadAll(Topic).Select(static record => record.Value));
    }

    [Fact]
    public void The_connection_to_the_new_leader_is_shared_and_ends_with_the_last_client_that_needs_it()
    {
        Move();
        int before = Next.Broker!.Network.Loops[0].ConnectionCount;
        SteppedClient[] producers = [Producer, Former.Connect()];
        Pass(50);
        foreach (SteppedClient producer in producers)
            producer.Send(ApiKey.Produce, SteppedRequests.ProduceVersion, SteppedRequests.ProduceOf(Topic, 0, Batches.Of("b"), acks: 0));

        Assert.Equal([1, 1, 0], [CountAfter(static () => { }), CountAfter(producers[0].Close), CountAfter(producers[1].Close)]);

        int CountAfter(Action change)
        {
            change();
            Pass(200);
            return Next.Broker.Network.Loops[0].ConnectionCount - before;
        }
    }

    [Fact]
    public void A_record_waits_for_a_partition_without_a_leader_until_its_own_time_is_over()
    {
        Move();
        Assign(Next.Id);
        Pass(500);
        Nodes.Links.Cut(Former.Host, Next.Host);
        Send("under way", acks: 0);
        Pass(1_000);
        Send("waits", acks: 0);
        Pass(20);
        Next.Kill();
        var forwarders = Former.Broker!.Network.Loops[0].Forwarders;

        Pass(29_900);
        Assert.Equal((false, true), (State.HasLeader, Assert.Single(forwarders).IsBusy));

        Pass(200);
        Assert.Empty(forwarders);
    }

    [Fact]
    public void A_stop_that_cannot_pass_a_record_on_says_so()
    {
        Move();
        Nodes.Log.Level = LogLevel.Debug;
        Nodes.Links.Cut(Former.Host, Next.Host);
        Send("b", acks: 0);
        Pass(20);
        var loop = Former.Broker!.Network.Loops[0];

        Former.BeginStop();

        Assert.True(Nodes.RunUntil(() => Former.HasStopped));
        Assert.Single(Nodes.Log.Lines, static line => line.Contains("has ended because this broker stops", StringComparison.Ordinal));
        Assert.Empty(loop.Forwarders);
    }

    [Fact]
    public void A_stop_hands_over_at_once_and_ends_the_stream_of_a_producer_without_acks_while_it_still_passes_records_on()
    {
        Send("b", acks: 0);
        Pass(100);

        Former.BeginStop();

        Assert.True(Nodes.RunUntil(() => !Producer.Pump() && Producer.IsClosed, maxMs: 200));
        Assert.Equal(Next.Id, State.Leader);
        Assert.Single(Former.Broker!.Network.Loops[0].SendersWithoutAcks);
    }

    [Fact]
    public void A_stop_goes_on_passing_records_on_for_as_long_as_their_producer_does_not_pause_for_a_quarter_of_a_second()
    {
        Producer.IsReading = false;
        Send("b", acks: 0);
        Pass(100);

        Former.BeginStop();
        foreach (string value in (string[])["c", "d", "e", "f"])
        {
            Pass(200);
            Send(value, acks: 0);
        }

        Assert.Equal(["a", "b", "c", "d", "e", "f"], ReadAfterMove());
    }

    [Fact]
    public void A_record_that_the_new_leader_refuses_because_it_has_not_heard_of_the_move_is_passed_on_again_before_later_ones()
    {
        HoldWithoutController();
        Producer.IsReading = false;
        Nodes.Links.Cut(Controller.Host, Next.Host);
        Nodes.Links.Repair(Former.Host, Controller.Host);
        Send("d", acks: 0);
        Send("e", acks: 0);
        Pass(300);
        Assert.Equal((Next.Id, 3), (State.Leader, LogEndOf(Next)));

        Nodes.Links.Repair(Controller.Host, Next.Host);

        Assert.Equal(["a", "b", "c", "d", "e"], ReadAfterMove());
    }

    [Fact]
    public void A_client_with_a_request_that_waits_sees_the_end_of_the_stream_only_after_the_response()
    {
        Former.Connect().CreateTopic("stays", partitions: 2, replicas: 2);
        Move();
        int stays = Controller.Metadata!.Image.Topics.Find("stays")!.Partitions[0].Leader == Former.Id ? 0 : 1;
        FetchRequest fetch = SteppedRequests.FetchOf("stays", (stays, 0));
        fetch.MaxWaitMs = 300;
        Producer.IsReading = true;

        Send("b", acks: 0);
        Producer.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, fetch);

        Assert.Equal(0, Producer.Receive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion).ErrorCode);
        Assert.True(Nodes.RunUntil(() => !Producer.Pump() && Producer.IsClosed, maxMs: 50));
    }

    [Fact]
    public void Only_one_record_is_passed_on_until_the_new_leader_has_taken_it()
    {
        HoldWithoutController();
        foreach (string value in (string[])["d", "e", "f"]) Send(value, acks: 0);
        Pass(50);

        Nodes.Links.Repair(Former.Host, Controller.Host);
        Assert.True(Nodes.RunUntil(() => LogEndOf(Next) > 3));
        Nodes.Links.Cut(Next.Host, Former.Host);
        Pass(200);

        Assert.Equal(4, LogEndOf(Next));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Records_that_have_arrived_are_passed_on_although_their_connection_is_reset(bool areHeld)
    {
        HoldWithoutController();
        Producer.IsReading = false;
        if (!areHeld)
        {
            Nodes.Links.Repair(Former.Host, Controller.Host);
            Pass(500);
            Nodes.Links.Cut(Former.Host, Next.Host);
        }

        foreach (string value in (string[])["d", "e", "f"]) Send(value, acks: 0);
        Pass(50);

        Producer.Reset();
        Pass(50);

        foreach (SteppedMember other in (SteppedMember[])[Controller, Next]) Nodes.Links.Repair(Former.Host, other.Host);
        Assert.Equal(["a", "b", "c", "d", "e", "f"], ReadAfterMove());
        Assert.Empty(Former.Broker!.Network.Loops[0].Forwarders);
    }
}
