using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Protocol;
using Sluice.Server.Network;
using Xunit;
using static Sluice.Tests.Server.Network.ScriptedConnection;

namespace Sluice.Tests.Server.Network;

/// <summary>When the requests of a connection start, in which order their responses are sent, and how the connection ends.</summary>
public sealed class ClientConnectionTests
{
    private readonly ScriptedConnection _client = new();

    private List<RequestContext> Started => _client.Started;

    [Theory]
    [InlineData(ApiKey.Produce, true, 0, 64, 100)]
    [InlineData(ApiKey.Fetch, true, 0, 64, 100)]
    [InlineData(ApiKey.ListGroups, true, 0, 8, 16, 20)]
    [InlineData(ApiKey.Produce, false, NetworkLimits.TurnNs, 8, 16, 20)]
    [InlineData(ApiKey.Fetch, true, NetworkLimits.TurnNs, 1, 2, 3)]
    public void A_turn_ends_after_a_number_of_requests_or_when_they_take_long(ApiKey key, bool answers, long costNs, params int[] started)
    {
        _client.Handler = context =>
        {
            _client.Time.Advance(costNs);
            if (answers) Answer(context);
        };

        _client.Send(key, count: started[^1]);

        Assert.Equal(started, _client.Turns.Select(static turn => turn.Started));
    }

    [Fact]
    public void A_large_request_is_received_in_turns_of_a_megabyte()
    {
        const int Megabyte = NetworkLimits.TurnBytes;

        _client.Send(ApiKey.Produce, bytes: BufferPool.SlabBytes - sizeof(int) + (2 * Megabyte) + 1);

        Assert.Equal([(0, Megabyte + 1), (0, 1), (1, 0)], _client.Turns);
    }

    [Theory]
    [InlineData(HeaderBytes, false, 3)]
    [InlineData(HeaderBytes, true, 1)]
    [InlineData(NetworkLimits.TurnBytes - 1, false, 2)]
    [InlineData(NetworkLimits.TurnBytes, false, 1)]
    public void Unsent_responses_end_a_turn_if_they_have_a_megabyte_or_the_budget_is_used_up(int bytes, bool isUsedUp, int started)
    {
        _client.Handler = context => Answer(context, Started.Count < 3 ? bytes : HeaderBytes);
        if (isUsedUp) _client.UseUpBudget();

        _client.Send(ApiKey.ListGroups, count: 3);

        Assert.Equal(started, _client.Turns[0].Started);
        Assert.Equal([1, 2, 3], _client.Socket.Responses());
    }

    [Theory]
    [InlineData(ApiKey.Produce, ApiKey.Produce, NetworkLimits.PipelinedProduces)]
    [InlineData(ApiKey.Produce, ApiKey.Fetch, 1)]
    [InlineData(ApiKey.Fetch, ApiKey.Produce, 1)]
    [InlineData(ApiKey.Fetch, ApiKey.Fetch, 1)]
    public void Only_a_limited_number_of_Produce_requests_are_in_progress_together(ApiKey first, ApiKey others, int together)
    {
        _client.Send(first);
        _client.Send(others, count: together);
        Assert.Equal(together, Started.Count);

        _client.OnLoop(() => Answer(Started[0]));

        Assert.Equal(together + 1, Started.Count);
    }

    [Fact]
    public void A_Produce_request_waits_while_those_in_progress_hold_too_much_memory()
    {
        _client.Send(ApiKey.Produce, bytes: NetworkLimits.PipelinedBytes - HeaderBytes);
        _client.Send(ApiKey.Produce, count: 2);
        Assert.Equal(2, Started.Count);

        _client.OnLoop(Started[0].ReleaseFrame);

        Assert.Equal(3, Started.Count);
    }

    [Fact]
    public void A_turn_to_exceed_the_budget_is_good_for_one_large_request()
    {
        _client.Handler = static context => Answer(context);
        _client.UseUpBudget();
        _client.Send(ApiKey.Produce, bytes: BufferPool.SlabBytes);
        _client.Pass(50);

        _client.Send(ApiKey.Produce, bytes: BufferPool.SlabBytes);
        Assert.Single(Started);

        _client.Pass(50);
        Assert.Equal(2, Started.Count);
    }

    [Fact]
    public void While_the_budget_is_used_up_nothing_is_received_behind_a_request_in_progress()
    {
        _client.UseUpBudget();
        _client.Send(ApiKey.Produce);
        _client.Send(ApiKey.Produce);
        Assert.Equal((1, sizeof(int) + HeaderBytes), (Started.Count, _client.Socket.UnreadBytes));

        _client.FreeBudget();
        _client.OnLoop(Started[0].ReleaseFrame);

        Assert.Equal(2, Started.Count);
    }

    [Fact]
    public void The_rest_of_a_large_request_is_received_when_the_budget_has_room_again()
    {
        _client.UseUpBudget();
        _client.Send(ApiKey.Produce, bytes: BufferPool.SlabBytes);
        Assert.Equal((0, sizeof(int)), (Started.Count, _client.Socket.UnreadBytes));

        _client.FreeBudget();
        _client.Pass(50);

        Assert.Single(Started);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_request_mutes_its_connection_until_it_is_answered_or_lets_the_next_one_start(bool isAnswered)
    {
        _client.Handler = static context => context.Mute();
        _client.Send(ApiKey.Produce, count: 3);
        RequestContext first = Assert.Single(Started);

        _client.OnLoop(isAnswered ? () => Answer(first) : first.Unmute);

        Assert.Equal(2, Started.Count);
    }

    [Theory]
    [InlineData(100, 500)]
    [InlineData(500, 100)]
    public void The_longer_of_two_throttle_times_counts(int firstMs, int secondMs)
    {
        _client.Send(ApiKey.Produce, count: 2);
        (Started[0].ThrottleTimeMs, Started[1].ThrottleTimeMs) = (firstMs, secondMs);
        _client.OnLoop(() => Started.ForEach(static context => Answer(context)));

        _client.Send(ApiKey.Produce);
        _client.Pass(499);
        Assert.Equal(2, Started.Count);

        _client.Pass(2);
        Assert.Equal(3, Started.Count);
    }

    [Fact]
    public void A_handler_that_throws_closes_the_connection_after_the_earlier_responses_and_no_later_request_starts()
    {
        _client.Send(ApiKey.Produce);
        _client.Handler = static _ => throw new InvalidOperationException("broken");
        _client.Send(ApiKey.Produce, count: 2);
        Assert.False(_client.Socket.IsClosed);

        _client.OnLoop(() => Answer(Started[0]));

        Assert.Equal([1], _client.Socket.Responses());
        Assert.Equal((2, true), (Started.Count, _client.Socket.IsClosed));
        Assert.Equal(["InternalError", "broken"], _client.Logged);
    }

    [Fact]
    public void A_request_that_closes_its_connection_does_not_wait_for_later_ones_and_their_responses_hold_no_file()
    {
        var file = new ContentFile(descriptor: 1);
        _client.Send(ApiKey.Produce, count: 2);

        _client.OnLoop(() => Started[0].Close(CloseReason.RefusedRequest));
        Assert.True(_client.Socket.IsClosed);

        _client.OnLoop(() => Answer(Started[1], records: file.Region(0, 10)));
        Assert.Equal((0, 0), (file.Held, _client.Socket.Responses().Count()));
    }

    [Fact]
    public void A_dropped_response_is_logged_at_once_although_the_close_waits_for_an_earlier_one()
    {
        _client.Send(ApiKey.Produce, count: 2);
        _client.UseUpBudget();
        _client.Socket.SendStatus = IoStatus.WouldBlock;
        _client.OnLoop(() => Answer(Started[0]));

        _client.OnLoop(() => Answer(Started[1], NetworkLimits.TurnBytes + 1));

        Assert.Equal((false, "OutOfMemory"), (_client.Socket.IsClosed, Assert.Single(_client.Logged)));
    }

    [Fact]
    public void The_requests_before_an_invalid_size_are_answered()
    {
        _client.Send(ApiKey.Produce);
        _client.SendRaw(0, 0, 0, 1);

        _client.OnLoop(() => Answer(Started[0]));

        Assert.Equal([1], _client.Socket.Responses());
        Assert.Equal((true, "InvalidFrameSize"), (_client.Socket.IsClosed, Assert.Single(_client.Logged)));
    }

    [Fact]
    public void A_large_response_without_room_in_the_budget_closes_the_connection_and_no_later_response_takes_its_place()
    {
        _client.Send(ApiKey.Produce, count: 2);
        _client.UseUpBudget();

        _client.OnLoop(() =>
        {
            Answer(Started[1]);
            Answer(Started[0], NetworkLimits.TurnBytes + 1);
        });

        Assert.Empty(_client.Socket.Responses());
        Assert.Equal((true, "OutOfMemory"), (_client.Socket.IsClosed, Assert.Single(_client.Logged)));
    }

    [Theory]
    [InlineData("PeerClosed")]
    [InlineData("FileTooShort")]
    public void A_response_that_cannot_be_sent_closes_the_connection(string reason)
    {
        var file = new ContentFile(descriptor: 1);
        if (reason == "PeerClosed") _client.Socket.SendStatus = IoStatus.Closed;
        long position = reason == "PeerClosed" ? 0 : ContentFile.Content.Length;
        _client.Handler = context => Answer(context, records: file.Region(position, 10));

        _client.Send(ApiKey.Fetch);

        Assert.Equal((true, reason, 0), (_client.Socket.IsClosed, Assert.Single(_client.Logged), file.Held));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_client_that_reads_nothing_for_a_minute_is_closed_only_while_the_budget_is_used_up(bool isUsedUp)
    {
        _client.Handler = static context => Answer(context);
        _client.Socket.SendStatus = IoStatus.WouldBlock;
        _client.Send(ApiKey.Fetch);
        if (isUsedUp) _client.UseUpBudget();

        _client.Pass(61_000);

        Assert.Equal(isUsedUp ? ["SlowReader"] : [], _client.Logged);
    }

    [Theory]
    [InlineData(ApiKey.Fetch, true, 0, 1)]
    [InlineData(ApiKey.Fetch, false, 5, 1)]
    [InlineData(ApiKey.Fetch, false, 4, 0)]
    [InlineData(ApiKey.Produce, false, 5, 0)]
    public void The_send_buffer_grows_once_for_a_follower_or_a_distant_consumer(ApiKey key, bool isFollower, int roundTripMs, int growths)
    {
        _client.Socket.RoundTrip = TimeSpan.FromMilliseconds(roundTripMs);
        _client.Handler = context =>
        {
            context.IsFollowerFetch = isFollower;
            Answer(context);
        };

        _client.Send(key, count: 3);

        Assert.Equal(growths, _client.Socket.Growths);
    }

    [Theory]
    [InlineData("idle", true, true)]
    [InlineData("unsent response", false, false)]
    [InlineData("half a request", true, false)]
    [InlineData("half a request", false, true)]
    [InlineData("unread request", true, false)]
    [InlineData("forwarded", true, false)]
    [InlineData("forwarded", false, true)]
    [InlineData("forwarded, open", false, false)]
    [InlineData("forwarded, answered", false, false)]
    [InlineData("forwarded, done without a response", false, true)]
    public void The_stream_ends_once_when_no_response_is_due_and_if_wanted_only_in_a_pause(string state, bool waitsForPause, bool ends)
    {
        if (state == "half a request") _client.SendRaw(0, 0);
        if (state == "unread request") _client.OnLoop(_client.Connection.Loop.StopReading);
        if (state == "unsent response") _client.Socket.SendStatus = IoStatus.WouldBlock;
        if (state is not ("idle" or "half a request")) _client.Send(ApiKey.Produce, count: state.Split(',').Length);
        if (state is "unsent response" or "forwarded, answered") _client.OnLoop(() => Answer(Started[^1]));
        if (state == "forwarded, done without a response") _client.OnLoop(Started[^1].CompleteWithoutResponse);
        List<bool> results = [];

        for (int i = 0; i < 2; i++) _client.OnLoop(() => results.Add(_client.Connection.TryEndSending(IsForwarded, waitsForPause)));

        Assert.Equal([ends, ends], results);
        Assert.Equal(ends ? 1 : 0, _client.Socket.Shutdowns);

        static bool IsForwarded(RequestContext context) => context.CorrelationId == 1;
    }

    [Fact]
    public void After_the_end_of_the_stream_only_Produce_requests_start_and_the_others_hold_no_memory()
    {
        _client.Handler = static context => context.CompleteWithoutResponse();
        _client.OnLoop(() => _client.Connection.TryEndSending(static _ => false, waitsForPause: false));

        _client.Send(ApiKey.Fetch, count: 2);
        _client.Send(ApiKey.Produce);

        Assert.Equal((1, 0), (Started.Count, _client.Connection.Loop.Buffers.RentedBytes));
    }

    [Theory]
    [InlineData("nothing", "second")]
    [InlineData("a request", "first")]
    [InlineData("half a request", "first")]
    [InlineData("a throttle", "first")]
    [InlineData("a response", "first")]
    public void A_connection_moves_to_the_loop_that_decides_its_requests_only_while_nothing_is_pending(string pending, string loop)
    {
        ProcessorLoop second = _client.AddLoop("second");
        _client.Connection.SendsWithoutAcks = true;
        _client.Handler = context => context.Connection.OnPassedTo(second);
        _client.Send(ApiKey.Produce, count: 4);
        if (pending == "half a request") _client.SendRaw(0, 0);
        if (pending == "a throttle") Started[0].ThrottleTimeMs = 100;
        if (pending == "a response") _client.Socket.SendStatus = IoStatus.WouldBlock;

        _client.OnLoop(() => Started[..(pending == "a request" ? 3 : 4)].ForEach(static context => Answer(context)));

        Assert.Equal((loop, true), (_client.Connection.Loop.Name, _client.Connection.SendsWithoutAcks));
    }
}
