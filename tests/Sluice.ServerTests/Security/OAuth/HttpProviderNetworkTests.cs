using System.Net;
using System.Net.Sockets;
using System.Text;
using Sluice.Security.OAuth;
using Xunit;

namespace Sluice.Tests.Security.OAuth;

/// <summary>What a hostile web server can make a node or a client do.</summary>
public sealed class HttpProviderNetworkTests
{
    private const int PatienceMs = 600_000;

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_response_that_never_ends_is_given_up() => Assert.Contains(
        "in time", (await Assert.ThrowsAsync<IOException>(() => PostAsync("200 OK\r\nContent-Length: 9\r\n\r\nabc", 500))).Message);

    [Fact]
    public Task A_response_above_a_mebibyte_is_refused() => Assert.ThrowsAsync<IOException>(
        () => PostAsync($"200 OK\r\nTransfer-Encoding: chunked\r\n\r\n100001\r\n{new string('a', 0x100001)}\r\n0\r\n\r\n", PatienceMs));

    [Fact]
    public async Task Secrets_do_not_follow_a_redirect() =>
        Assert.Equal(307, await PostAsync("307 Go\r\nLocation: http://127.0.0.1:1/\r\nContent-Length: 0\r\n\r\n", PatienceMs));

    private static async Task<int> PostAsync(string response, int timeoutMs)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        Task<int> sending = Task.Run(() => new HttpProviderNetwork().Send(new ProviderRequest
        {
            Url = new Uri($"http://{listener.LocalEndpoint}/"),
            Form = new Dictionary<string, string>(),
            ConnectTimeoutMs = timeoutMs,
            TimeoutMs = timeoutMs,
        }).Status);
        _ = ServeAsync();
        return await sending;

        async Task ServeAsync()
        {
            using Socket socket = await listener.AcceptSocketAsync();
            await socket.ReceiveAsync(new byte[4096]);
            await socket.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {response}"));
            await Task.WhenAny(sending);
        }
    }
}
