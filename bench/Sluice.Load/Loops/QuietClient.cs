using System.Diagnostics;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Epoll;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Loops;

/// <summary>
/// A client that sends a small request at fixed times, without waiting for responses. Its latencies begin when a request was really sent,
/// because a late wake-up is not the fault of the server.
/// </summary>
internal sealed class QuietClient : IDisposable
{
    private const int ScratchBytes = 16 << 10;
    private const long StallSeconds = 30;
    private static readonly long NanosecondsPerTick = 1_000_000_000 / Stopwatch.Frequency;

    private readonly IPoller _poller;
    private readonly LoadConnection _connection;
    private readonly byte[] _scratch = new byte[ScratchBytes];

    public QuietClient(Endpoint endpoint, FrameRing ring)
    {
        var transport = new EpollTransport();
        _poller = transport.CreatePoller();
        _connection = new LoadConnection(endpoint.Connect(transport));
        _connection.Connection.Register(_poller, _connection);
        _connection.Use(ring);
    }

    /// Sends <paramref name="count"/> requests at this rate, and adds their latencies.
    public void Run(int count, int perSecond, LatencyHistogram latencies)
    {
        long interval = Stopwatch.Frequency / perSecond;
        long next = Stopwatch.GetTimestamp() + interval;
        long lastResponse = next;
        int answered = 0;
        var ready = new ReadyEvent[16];
        for (int sent = 0; answered < count;)
        {
            long now = Stopwatch.GetTimestamp();
            if (sent < count && now >= next)
            {
                _connection.Grant();
                _connection.Send();
                sent++;
                next += interval;
                continue;
            }
            long wait = sent < count ? next - now : Stopwatch.Frequency;
            if (_poller.Poll(ready, wait * NanosecondsPerTick) > 0)
            {
                long bytes = 0;
                answered += _connection.Receive(_scratch, latencies, ref bytes);
                lastResponse = Stopwatch.GetTimestamp();
            }
            else if (_connection.UnderWay > 0 && Stopwatch.GetElapsedTime(lastResponse).TotalSeconds > StallSeconds)
            {
                throw new TimeoutException($"a quiet client was not answered for {StallSeconds} seconds");
            }
        }
    }

    public void Dispose()
    {
        _connection.Dispose();
        _poller.Dispose();
    }
}
