using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text.Json.Nodes;
using Sluice.Testing;
using Sluice.WebConsole;
using Xunit;

namespace Sluice.ConsoleTests;

/// <summary>A cluster in memory, its console on a free port, and one browser. Paths are relative to <c>/api/v1/</c>.</summary>
internal sealed class TestConsole : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private KafkaClient? _kafka;

    private TestConsole(TestCluster cluster, ConsoleServer server)
    {
        (Cluster, Server) = (cluster, server);
        var address = new UriBuilder(server.Addresses[0]) { Host = "127.0.0.1", Path = "/api/v1/" };
        Http = new HttpClient(Browser) { BaseAddress = address.Uri, Timeout = Patience, DefaultRequestHeaders = { { "X-Sluice", "1" } } };
    }

    public TestCluster Cluster { get; }

    public ConsoleServer Server { get; }

    public SocketsHttpHandler Browser { get; } = new() { UseProxy = false };

    public HttpClient Http { get; }

    /// <summary>A client for the test itself.</summary>
    public KafkaClient Kafka => _kafka ??= Cluster.CreateClient();

    /// <summary>If the cluster has users, the test must call <see cref="LogInAsync"/>.</summary>
    public static async Task<TestConsole> StartAsync(Action<TestClusterOptions>? cluster = null, Action<ConsoleOptions>? console = null)
    {
        TestCluster started = await TestCluster.StartAsync(cluster);
        ClientConfig client = started.CreateClientConfig();
        var options = new ConsoleOptions { Listeners = [new("127.0.0.1", 0)], Client = client, Dial = started.CreateClientOptions().Dial };
        if (client.SaslMechanism is { } mechanism) options.Mechanisms = [mechanism];
        console?.Invoke(options);
        return new TestConsole(started, await ConsoleServer.StartAsync(options));
    }

    /// <summary>The topic is there first, because a registry that doesn't find it waits half a second for it to appear.</summary>
    public async Task<TestRegistry> StartRegistryAsync()
    {
        await Kafka.Admin.CreateTopicAsync("_schemas", 1, configs: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        return Cluster.StartSchemaRegistry();
    }

    public Task<JsonNode> LogInAsync(string user, string password) => SendAsync("POST", "session", new { user, password });

    public Task<JsonNode> GetAsync(string path) => SendAsync("GET", path);

    /// <summary>Asks until the call succeeds and its response fulfills a condition.</summary>
    public async Task<JsonNode> WaitForAsync(string path, Func<JsonNode, bool> condition)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            (int status, JsonNode body) = await TryAsync("GET", path);
            if (status == 200 && condition(body)) return body;
            await Task.Delay(20, patience.Token);
        }
    }

    /// <summary>Makes a call that must succeed.</summary>
    public async Task<JsonNode> SendAsync(string method, string path, object? body = null)
    {
        (int status, JsonNode response) = await TryAsync(method, path, body);
        Assert.True(status < 300, $"{method} {path}: {response}");
        return response;
    }

    public async Task<(int Status, JsonNode Body)> TryAsync(string method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (body is not null) request.Content = JsonContent.Create(body);
        using HttpResponseMessage response = await Http.SendAsync(request);
        string text = response.StatusCode == HttpStatusCode.NoContent ? "{}" : await response.Content.ReadAsStringAsync();
        return ((int)response.StatusCode, JsonNode.Parse(text)!);
    }

    public async Task<TestSocket> ConnectAsync()
    {
        var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws{Http.BaseAddress!.AbsoluteUri["http".Length..]}live"), Http, CancellationToken.None);
        return new TestSocket(socket);
    }

    /// <summary>Opens a socket with one subscription, whose id is 1. The members of the arguments are strings.</summary>
    public async Task<TestSocket> SubscribeAsync(string feed, object? args = null, int credit = 1)
    {
        TestSocket socket = await ConnectAsync();
        await socket.SendAsync(new { type = "subscribe", id = 1, feed, args, credit });
        return socket;
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await Server.DisposeAsync();
        if (_kafka is not null) await _kafka.DisposeAsync();
        await Cluster.DisposeAsync();
    }
}
