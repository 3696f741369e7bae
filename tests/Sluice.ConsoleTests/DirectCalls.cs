using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Sluice.Testing;
using Sluice.WebConsole;
using Sluice.WebConsole.Changing;
using Sluice.WebConsole.Sessions;

namespace Sluice.ConsoleTests;

/// <summary>Runs the console's routes without a web server, so that a test can cancel a call and see what it throws.</summary>
internal sealed class DirectCalls : IAsyncDisposable
{
    private ConsoleUser? _user;

    private DirectCalls(TestCluster cluster)
    {
        Cluster = cluster;
        Options = new() { Listeners = [], Client = cluster.CreateClientConfig(), Dial = cluster.CreateClientOptions().Dial, Time = Clock };
        Areas.Map(Routes);
    }

    public TestCluster Cluster { get; }

    public StillClock Clock { get; } = new() { RunsPauses = true };

    public ConsoleOptions Options { get; }

    public Routes Routes { get; } = new();

    /// <summary>Cancels all calls.</summary>
    public CancellationTokenSource Stop { get; } = new();

    public IPAddress Address { get; set; } = IPAddress.Loopback;

    public ConsoleUser User => _user ??= new(Options, name: null);

    /// <summary>The cluster has the topic <c>t</c>.</summary>
    public static async Task<DirectCalls> StartAsync(int brokers = 1) =>
        new(await TestCluster.StartAsync(cluster => cluster.Topic("t").Brokers = brokers));

    public Call CreateCall() => new(User, static _ => null, Options, Stop.Token) { Parts = [("{topic}", "t")] };

    public async Task<JsonNode?> RunAsync(string method, string url, object? body = null)
    {
        var address = new Uri($"console:///{url}");
        string[] path = address.AbsolutePath[1..].Split('/');
        Routes.Route route = Routes.Find(method, path);
        using MemoryStream request = new(body is null ? [] : JsonSerializer.SerializeToUtf8Bytes(body)), response = new();
        var context = new DefaultHttpContext
        {
            Request = { QueryString = new(address.Query) }, Response = { Body = response }, Connection = { RemoteIpAddress = Address },
        };
        var call = new Call(User, name => context.Request.Query[name].FirstOrDefault(), Options, Stop.Token)
        {
            Parts = route.Pattern.Zip(path), Body = request, OnlyReads = !route.IsChange,
        };
        if (route.Change is { } steps) await new ChangeCalls(Options).RunAsync(context, steps, call);
        else await route.RunAsync!(call, context.Response);
        return response.Length == 0 ? null : JsonNode.Parse(response.ToArray());
    }

    /// <summary>Lets time pass until a call ends. The call must have begun to wait for a party that stays silent.</summary>
    public async Task<T> OutwaitAsync<T>(Task<T> call, Task isWaiting)
    {
        await Task.WhenAny(isWaiting, call);
        await Until.TrueAsync(() =>
        {
            Clock.Now += TimeSpan.FromSeconds(2);
            Clock.FireTimers();
            return call.IsCompleted;
        });
        return await call;
    }

    public async ValueTask DisposeAsync()
    {
        if (_user is not null) await _user.DisposeAsync();
        await Cluster.DisposeAsync();
        Stop.Dispose();
    }
}
