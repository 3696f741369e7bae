using System.Data.Common;
using System.Runtime.CompilerServices;
using Sluice;

namespace Samples;

/// <summary>The server's side of wwwroot/sample.js. Anybody may use the buttons, so a real application has none of this.</summary>
internal sealed class Page<TState>(WebApplication app, OwnBroker? broker, LoadSwitch load, Func<CancellationToken, Task<TState>> getState)
{
    public void Map(Func<CancellationToken, Task<Verdict>> check)
    {
        // All samples have the same address, so a browser must not keep the page of one for the next.
        app.UseFileServer(new FileServerOptions
        {
            StaticFileOptions = { OnPrepareResponse = static file => file.Context.Response.Headers.CacheControl = "no-store" },
        });
        app.MapGet("/sample/state", (CancellationToken token) => getState(token));
        app.MapGet("/sample/events", (CancellationToken token) => TypedResults.ServerSentEvents(WatchAsync(token)));
        app.MapGet("/sample/check", (CancellationToken token) => check(token));
        app.MapPut("/sample/load", load.Start);
        app.MapDelete("/sample/load", load.Stop);
        if (broker is not null) app.MapDelete("/sample/broker", broker.KillAndRestartAsync);
        if (app.Configuration.GetValue<bool>("load")) app.Lifetime.ApplicationStarted.Register(load.Start);
    }

    private async IAsyncEnumerable<Update> WatchAsync([EnumeratorCancellation] CancellationToken token)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        do yield return await GetUpdateAsync(token);
        while (await timer.WaitForNextTickAsync(token) && !app.Lifetime.ApplicationStopping.IsCancellationRequested);
    }

    private async Task<Update> GetUpdateAsync(CancellationToken token)
    {
        var update = new Update(app.Configuration.GetConnectionString("kafka"), broker?.IsReady, load.IsOn);
        try
        {
            return update with { State = await getState(token) };
        }
        catch (Exception failure) when (failure is DbException or KafkaException)
        {
            return update with { Problem = failure.Message };
        }
    }

    private sealed record Update(string? Broker, bool? IsBrokerReady, bool IsLoadOn, TState? State = default, string? Problem = null);
}
