using System.Diagnostics;
using System.Threading.Channels;

namespace Samples;

/// <summary>Plays many users. Each sends one request at a time, and repeats it until it gets a response that is no server error.</summary>
/// <param name="server">The address of the application.</param>
/// <param name="createRequest">Returns the request with this number. Several threads call it.</param>
public sealed class HttpLoad(Uri server, Func<long, LoadRequest> createRequest)
{
    public required int PerSecond { get; init; }

    public long Count { get; init; } = long.MaxValue;

    public int Connections { get; init; } = 500;

    /// <summary>Gets the number of each request, and the status of its last response.</summary>
    public Action<long, int>? OnResponse { get; init; }

    /// <summary>Returns when all requests have a response, or when the token is canceled.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        var due = Channel.CreateBounded<long>(PerSecond);
        try
        {
            await Task.WhenAll([PaceAsync(due, token), .. Enumerable.Range(0, Connections).Select(_ => SendAsync(due, token))]);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            // This is how a load without a count ends.
        }
    }

    /// <summary>If the server falls behind, it has to catch up on the requests of one second at most.</summary>
    private async Task PaceAsync(ChannelWriter<long> due, CancellationToken token)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        var watch = Stopwatch.StartNew();
        long next = 0, offered = 0;
        while (next < Count && await timer.WaitForNextTickAsync(token))
        {
            for (double now = watch.Elapsed.TotalSeconds; offered < now * PerSecond && next < Count; offered++)
                if (due.TryWrite(next)) next++;
        }
        due.Complete();
    }

    private async Task SendAsync(ChannelReader<long> due, CancellationToken token)
    {
        using var connection = new LoadConnection(server);
        try
        {
            while (true)
            {
                long number = await due.ReadAsync(token); // ReadAllAsync would wake all connections for each request
                LoadRequest request = createRequest(number);
                int status;
                while ((status = await connection.SendAsync(request, token)) >= 500) await Task.Delay(TimeSpan.FromSeconds(1), token);
                OnResponse?.Invoke(number, status);
            }
        }
        catch (ChannelClosedException)
        {
            // All requests are sent.
        }
    }
}
