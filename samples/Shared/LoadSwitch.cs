namespace Samples;

/// <summary>Starts and stops the load of a sample.</summary>
internal sealed class LoadSwitch(WebApplication app, Func<Uri, CancellationToken, Task> load)
{
    /// <summary>A load that somebody forgets must not fill the disk.</summary>
    private static readonly TimeSpan LongestRun = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private CancellationTokenSource? _running;

    public bool IsOn => _running is not null;

    public void Start()
    {
        lock (_lock)
        {
            if (IsOn) return;
            CancellationTokenSource stop = _running = CancellationTokenSource.CreateLinkedTokenSource(app.Lifetime.ApplicationStopping);
            stop.CancelAfter(LongestRun);
            _ = Task.Run(() => RunAsync(stop));
        }
    }

    public void Stop()
    {
        lock (_lock) _running?.CancelAfter(0);
    }

    private async Task RunAsync(CancellationTokenSource stop)
    {
        try
        {
            var server = new UriBuilder(app.Urls.First(static url => url.StartsWith("http:", StringComparison.Ordinal)));
            if (server.Host is "0.0.0.0" or "[::]") server.Host = "localhost";
            Console.WriteLine($"The load runs for {LongestRun.TotalMinutes} minutes. Watch it on {server}");
            await load(server.Uri, stop.Token);
        }
        catch (Exception failure)
        {
            if (!stop.IsCancellationRequested) app.Logger.LogError(failure, "The load has failed.");
        }
        lock (_lock) _running = null;
        stop.Dispose();
    }
}
