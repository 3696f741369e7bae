using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class LoginProbeTests : IDisposable
{
    private const string Doctor = "doctor --timeout 10m";
    private const string Patience = "-X default.api.timeout.ms=600000 -X socket.connection.setup.timeout.ms=600000";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<byte> _firstBytes = [];

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task The_doctor_begins_with_TLS_if_the_settings_ask_for_it()
    {
        _ = AnswerAsync("HTTP/1.1 400 Bad Request\r\n\r\n");

        string output = await RunAsync($"{Doctor} -b {_listener.LocalEndpoint} -X security.protocol=SSL");

        Assert.Equal(0x16, _firstBytes.First());
        Assert.Contains("HTTP", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Doctor)]
    [InlineData("topic list")]
    public async Task A_command_soon_says_that_the_provider_of_tokens_fails(string command)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(UseOAuth, TestContext.Current.CancellationToken);
        _ = AnswerAsync("HTTP/1.1 503 Down\r\nContent-Length: 0\r\n\r\n");

        string output = await RunAsync($"{command} -b {cluster.BootstrapServers} -X security.protocol=SASL_PLAINTEXT "
            + $"-X sasl.mechanism=OAUTHBEARER -X sasl.oauthbearer.token.endpoint.url=http://{_listener.LocalEndpoint} "
            + "-X sasl.oauthbearer.client.credentials.client.id=a -X sasl.oauthbearer.client.credentials.client.secret=b "
            + "-X sasl.login.connect.timeout.ms=600000");

        Assert.Contains("has answered with the status 503", output, StringComparison.Ordinal);
        Assert.InRange(_firstBytes.Count, 1, 3);
    }

    private static void UseOAuth(TestClusterOptions options)
    {
        options.User("alice", "secret").UseTcp = true;
        options.BrokerConfig["listener.name.sasl_plaintext.sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER";
        options.BrokerConfig["sluice.sasl.oauthbearer.allow.unsecured"] = "true";
        options.BrokerConfig["sluice.login.timeout.ms"] = "600000";
    }

    private static Task<string> RunAsync(string command) => Task.Run(() => RunningCommand.Run($"{command} {Patience}").ToString());

    private async Task AnswerAsync(string answer)
    {
        _listener.Start();
        byte[] first = new byte[1];
        while (true)
        {
            await using var stream = new NetworkStream(await _listener.AcceptSocketAsync(), ownsSocket: true);
            if (await stream.ReadAsync(first) == 0) continue;
            _firstBytes.Enqueue(first[0]);
            await stream.WriteAsync(Encoding.ASCII.GetBytes(answer));
            stream.Socket.Shutdown(SocketShutdown.Send);
            await stream.CopyToAsync(Stream.Null).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
