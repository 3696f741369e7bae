using System.Net.WebSockets;
using Sluice.WebConsole;
using Xunit;

namespace Sluice.ConsoleTests.Core;

public sealed class SocketTests : IAsyncLifetime
{
    private TestConsole _console = null!;

    public async ValueTask InitializeAsync() => _console = await TestConsole.StartAsync(console: new Probes().Attach);

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    public async Task A_feed_waits_for_credit_while_others_go_on()
    {
        using TestSocket socket = await _console.SubscribeAsync("count", new { to = "2" });
        Assert.Equal("0", (string?)(await socket.ReceiveAsync())["data"]);
        await socket.SendAsync(new { type = "subscribe", id = 2, feed = "unknown" });
        Assert.Equal(404, (int?)(await socket.ReceiveAsync())["problem"]?["status"]);
        await socket.SendAsync(new { type = "credit", id = 1, credit = int.MaxValue });
        Assert.Equal("1", (string?)await socket.NextAsync());
        Assert.Equal("end", (string?)(await socket.ReceiveAsync())["type"]);
    }

    [Fact]
    public async Task Subscriptions_are_limited_and_end_with_unsubscribe_or_with_the_socket()
    {
        const int Most = ConsoleLimits.SubscriptionsPerSocket;
        using (TestSocket socket = await _console.ConnectAsync())
        {
            for (int id = 0; id <= Most; id++) await socket.SendAsync(new { type = "subscribe", id, feed = "count" });
            Assert.Equal(429, (int?)(await socket.ReceiveAsync())["problem"]?["status"]);
            await socket.SendAsync(new { type = "unsubscribe", id = 3 });
            await Until.TrueAsync(() => _console.Server.Usage.Subscriptions == Most - 1);
        }
        await Until.TrueAsync(() => _console.Server.Usage is { Sockets: 0, Subscriptions: 0 });
    }

    [Fact]
    public async Task A_subscription_with_many_arguments_closes_the_socket()
    {
        Dictionary<string, string> args = Enumerable.Range(0, ConsoleLimits.Arguments + 1).ToDictionary(i => $"{i}", _ => "");
        using TestSocket socket = await _console.SubscribeAsync("count", args);
        await Assert.ThrowsAsync<WebSocketException>(socket.ReceiveAsync);
    }

    [Fact]
    public async Task Sockets_are_limited()
    {
        TestSocket[] sockets = await Task.WhenAll(Enumerable.Range(0, ConsoleCapacity.Min.Sockets).Select(_ => _console.ConnectAsync()));
        await Assert.ThrowsAsync<WebSocketException>(_console.ConnectAsync);
        foreach (TestSocket socket in sockets) socket.Dispose();
    }

    [Fact]
    public async Task A_malformed_or_long_message_closes_the_socket()
    {
        foreach (object message in (object[])["text", new { type = "subscribe", feed = new string('x', ConsoleLimits.ArgumentBytes) }])
        {
            using TestSocket socket = await _console.ConnectAsync();
            await Assert.ThrowsAsync<WebSocketException>(() => Task.WhenAll(socket.SendAsync(message), socket.ReceiveAsync()));
        }
    }
}
