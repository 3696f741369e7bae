using Microsoft.Extensions.Logging;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Lifecycle;
using Sluice.Server.Network;
using Sluice.Tests.Server.Authentication;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>What the log says when a node closes a connection.</summary>
public sealed class ClosedConnectionTests
{
    private readonly SteppedNode _node = SteppedNode.Running(
        1, SteppedOptions.With(("socket.request.max.bytes", "2000000"), ("max.connections.per.ip", "20"), ("message.max.bytes", "1000")));

    public ClosedConnectionTests()
    {
        _node.Connect().CreateTopic("orders", 1);
        _node.Log.Level = LogLevel.Information;
    }

    private IEnumerable<string> Closes => _node.Log.Lines.Where(static line => line.Contains("was closed", StringComparison.Ordinal));

    [Theory]
    [InlineData(ApiKey.ListOffsets, 0, "ListOffsets version 0", "must use one from 1 to")]
    [InlineData(ApiKey.Fetch, 3, "Fetch version 3", "must use one from 4 to")]
    [InlineData(ApiKey.Produce, 2, "Produce version 2", "must use one from 3 to")]
    [InlineData(ApiKey.FindCoordinator, 2, "FindCoordinator version 2", "ends too early")]
    [InlineData(ApiKey.Vote, 0, "Vote version 0", "doesn't serve that API")]
    [InlineData((ApiKey)999, 1, "API key 999 version 1", "doesn't serve that API")]
    public void A_request_that_is_not_served_is_named_with_its_client(ApiKey key, short version, string request, string reason)
    {
        Assert.True(Send(Header(key, version, "monitor")).IsClosed);

        AssertOneClose("The connection from 10.", $"(client id \"monitor\", {request})", reason);
    }

    [Fact]
    public void A_request_that_is_too_large_is_named_with_its_size_and_the_setting()
    {
        Send(Header(ApiKey.Produce, 9, "loader", size: 3_000_000));

        AssertOneClose("(client id \"loader\", Produce version 9)", "3000000 bytes", "socket.request.max.bytes allows 2000000");
    }

    [Fact]
    public void A_request_that_never_ends_is_named()
    {
        Send(Header(ApiKey.Produce, 9, "loader", size: 100_000));
        _node.RunFor(2 * _node.Settings.Network.FrameIdleMs + 1);

        AssertOneClose("(client id \"loader\", Produce version 9)", "too slowly");
    }

    [Fact]
    public void Records_that_are_dropped_without_acks_are_reported_although_their_producer_has_left()
    {
        SteppedClient producer = _node.Connect("sensor");
        producer.Send(ApiKey.Produce, 12, SteppedRequests.ProduceOf("orders", 0, Batches.Of(new string('x', 2000)), acks: 0));
        producer.Close();
        _node.RunUntilIdle();

        AssertOneClose("(client id \"sensor\", Produce version 12)", "Partition 0 of topic \"orders\"", "MESSAGE_TOO_LARGE");
    }

    [Fact]
    public void One_connection_too_many_names_the_setting()
    {
        for (int i = 0; i < 21; i++) _node.Connect(from: "busy").Settle();

        AssertOneClose("max.connections.per.ip", "is 20.");
    }

    [Fact]
    public void A_flood_is_counted_and_hides_no_other_API_or_reason()
    {
        for (int i = 0; i < 100; i++) Send(Header(ApiKey.Fetch, 3, "old"));
        for (int i = 0; i < 100; i++) Send(Header((ApiKey)(1000 + i), 0, "odd"));
        Assert.Equal(22, Closes.Count());
        _node.Log.Clear();

        Send(Header(ApiKey.ListOffsets, 0, "old"));
        AssertOneClose("ListOffsets version 0");

        _node.RunFor(60_000);
        for (int i = 0; i < 2; i++) Send(Header(ApiKey.Fetch, 3, "old"));
        Assert.Contains("89 earlier lines", Closes.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_client_id_cannot_forge_or_fill_lines()
    {
        Send(Header(ApiKey.Fetch, 3, "a\"\n\u001b[2J" + new string('x', 30_000)));

        string line = Assert.Single(Closes);
        Assert.DoesNotContain(line, char.IsControl);
        Assert.InRange(line.Length, 300, 600);
    }

    [Fact]
    public void Clients_that_leave_or_are_idle_and_a_stop_are_not_logged()
    {
        _node.Connect().Close();
        SteppedClient idle = _node.Connect();
        _node.Skip(_node.Settings.Network.ConnectionsMaxIdleMs + 1);
        idle.Settle();
        _node.Connect().Settle();
        _node.Stop();

        Assert.True(idle.IsClosed);
        Assert.Empty(Closes);
    }

    [Fact]
    public void A_failed_login_names_the_client_and_its_request()
    {
        SteppedNode node = SecureNode.Start();
        SteppedClient client = node.ConnectSasl("stranger");
        client.Send(ApiKey.Metadata, 12, new MetadataRequest());
        client.Settle();

        node.Log.AssertLogged("\", Metadata version 12). The client sent Metadata before it had logged in.");
    }

    [Fact]
    public void Every_reason_has_words() => Assert.All(
        Enum.GetValues<CloseReason>().Select(static reason => new CloseCause(reason))
            .Where(static one => !one.IsOrdinary && !one.IsOfLogin),
        static cause => Assert.DoesNotContain($"{cause.Reason}", CloseTexts.Explain(cause), StringComparison.Ordinal));

    private static byte[] Header(ApiKey key, short version, string clientId, int? size = null)
    {
        var writer = new WireWriter();
        writer.ReserveInt32();
        new RequestHeader { RequestApiKey = (short)key, RequestApiVersion = version, ClientId = clientId }.Write(writer, 1);
        writer.PatchInt32(0, size ?? writer.Length - sizeof(int));
        return writer.Written.ToArray();
    }

    private SteppedClient Send(byte[] bytes)
    {
        SteppedClient client = _node.Connect();
        client.SendRaw(bytes);
        client.Settle();
        return client;
    }

    private void AssertOneClose(params string[] parts)
    {
        string line = Assert.Single(Closes);
        Assert.All(parts, part => Assert.Contains(part, line, StringComparison.Ordinal));
    }
}
