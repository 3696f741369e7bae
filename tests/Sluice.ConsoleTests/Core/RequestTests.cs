using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Sluice.Protocol;
using Sluice.WebConsole;
using Xunit;

namespace Sluice.ConsoleTests.Core;

public sealed class RequestTests : IAsyncLifetime
{
    private readonly Probes _probes = new();
    private TestConsole _console = null!;

    public async ValueTask InitializeAsync() => _console = await TestConsole.StartAsync(console: _probes.Attach);

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Theory]
    [InlineData("Host", "127.0.0.1.example.com")]
    [InlineData("X-Forwarded-For", "10.0.0.1")]
    [InlineData("X-Real-IP", "10.0.0.1")]
    [InlineData("Origin", "http://127.0.0.1:1")]
    [InlineData("Origin", "null")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    public async Task Other_sites_and_machines_can_neither_call_nor_open_a_socket(string header, string value)
    {
        _console.Http.DefaultRequestHeaders.Add(header, value);
        Assert.Equal(403, (await _console.TryAsync("GET", "user")).Status);
        await Assert.ThrowsAsync<WebSocketException>(_console.ConnectAsync);
    }

    [Fact]
    public async Task A_tunnel_may_have_another_port_but_a_change_needs_the_header()
    {
        _console.Http.DefaultRequestHeaders.Host = "[::1]:1234";
        _console.Http.DefaultRequestHeaders.Add("Origin", "http://[::1]:1234");
        await _console.SendAsync("PUT", "notes/a", "text");
        _console.Http.DefaultRequestHeaders.Remove("X-Sluice");
        Assert.Equal(403, (await _console.TryAsync("PUT", "notes/a", "text")).Status);
    }

    [Fact]
    public async Task Each_change_is_one_line_in_the_log_without_its_body_or_its_error()
    {
        await _console.GetAsync("user");
        await _console.SendAsync("PUT", "notes/a%0A%22", "secret");
        await _console.TryAsync("PUT", "notes/b?x=1", "wrong secret");
        Assert.Equal(
            [
                """Console: "anonymous" at 127.0.0.1 asked for "note a\n\": PUT /api/v1/notes/a%0A%22", with the result 204.""",
                """Console: "anonymous" at 127.0.0.1 asked for "note b: PUT /api/v1/notes/b?x=1", with the result 400.""",
            ],
            _probes.Lines);
    }

    [Fact]
    public async Task Failures_become_problems_and_only_the_log_has_the_details_of_a_mistake()
    {
        Assert.Equal(404, (await _console.TryAsync("GET", "nothing")).Status);
        Assert.Equal(405, (await _console.TryAsync("GET", "notes/a")).Status);
        Assert.Equal(400, (await _console.TryAsync("PUT", "notes/a", 5)).Status);
        (int status, JsonNode problem) = await _console.TryAsync("GET", "mistake");
        Assert.Equal(500, status);
        Assert.DoesNotContain("inner detail", problem.ToString(), StringComparison.Ordinal);
        Assert.EndsWith("inner detail", _probes.Lines.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_large_body_is_refused_before_it_is_sent()
    {
        _console.Browser.Expect100ContinueTimeout = TestConsole.Patience;
        _console.Http.DefaultRequestHeaders.ExpectContinue = true;
        using var body = new ByteArrayContent(new byte[ConsoleLimits.BodyBytes + 1]);
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, (await _console.Http.PutAsync("notes/a", body)).StatusCode);
    }

    [Fact]
    public async Task Calls_above_the_limit_wait_for_their_turn()
    {
        Task all = Task.WhenAll(Enumerable.Range(0, 2 * ConsoleLimits.Calls).Select(_ => _console.GetAsync("wait")));
        for (int left = 2 * ConsoleLimits.Calls; left > 0; left--)
        {
            await Until.TrueAsync(() => _probes.Waiting.Count >= Math.Min(left, ConsoleLimits.Calls));
            await _console.GetAsync("session");
            Assert.InRange(_probes.Waiting.Count, 1, ConsoleLimits.Calls);
            Assert.True(_probes.Waiting.TryDequeue(out TaskCompletionSource<string>? call));
            call.SetResult("");
        }
        await all;
    }

    [Fact]
    public async Task Silent_connections_push_out_one_another_but_no_socket()
    {
        using TestSocket socket = await _console.ConnectAsync();
        int port = _console.Http.BaseAddress!.Port;
        TcpClient[] crowd = [.. Enumerable.Range(0, 2 * ConsoleServer.MaxConnections).Select(_ => new TcpClient("127.0.0.1", port))];
        await _console.GetAsync("user");
        await Until.TrueAsync(() => crowd[0].Client.Poll(0, SelectMode.SelectRead));
        await socket.SendAsync(new { type = "subscribe", id = 1, feed = "count", credit = 1 });
        Assert.Equal("0", (string?)await socket.NextAsync());
        foreach (TcpClient one in crowd) one.Dispose();
    }

    [Fact]
    public async Task The_watch_starts_after_a_minute_without_any_visitor()
    {
        Assert.Equal(0, _console.Cluster.Faults.Count(ApiKey.ListGroups));
        _probes.Advance(TimeSpan.FromMinutes(1));
        await Until.TrueAsync(() => _console.Cluster.Faults.Count(ApiKey.ListGroups) > 0);
    }

    [Fact]
    public async Task Each_screen_gets_the_index_whose_script_is_compressed_and_cached()
    {
        using HttpResponseMessage index = await _console.Http.GetAsync("/topics/orders.v1");
        Assert.StartsWith("default-src 'self';", index.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);
        Assert.Equal(404, (await _console.TryAsync("GET", "/assets/..%2Findex.html")).Status);
        string html = await index.Content.ReadAsStringAsync();
        Assert.SkipWhen(html.Contains("has no console", StringComparison.Ordinal), "needs a build with Node.js");
        Assert.True(index.Headers.CacheControl!.NoCache);

        _console.Http.DefaultRequestHeaders.Add("Accept-Encoding", "br, gzip");
        using HttpResponseMessage script = await _console.Http.GetAsync(Regex.Match(html, "/assets/[^\"]+js").Value);
        Assert.Equal(["gzip"], script.Content.Headers.ContentEncoding);
        Assert.Equal(TimeSpan.FromDays(365), script.Headers.CacheControl!.MaxAge);
    }
}
