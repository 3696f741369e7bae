using System.Diagnostics;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Epoll;
using Sluice.Load.Measuring;
using Sluice.Load.Servers;
using Sluice.Load.Wire;

namespace Sluice.Load.Loops;

/// <summary>Sends requests over several connections and waits for the responses, with one thread and epoll.</summary>
internal sealed class LoadLoop : IDisposable
{
    private const int ScratchBytes = 256 * 1024;
    private const long StallSeconds = 60;

    private readonly IPoller _poller;
    private readonly List<LoadConnection> _connections = [];
    private readonly byte[] _scratch = new byte[ScratchBytes];
    private readonly int _depth;
    private FrameRing[] _rings = [];
    private int _left;
    private long _deadline = long.MaxValue;

    /// <summary>Opens the connections, each to the address for its number.</summary>
    public LoadLoop(Func<int, Endpoint> endpointOf, int connections, int depth)
    {
        var transport = new EpollTransport();
        _poller = transport.CreatePoller();
        _depth = depth;
        for (int i = 0; i < connections; i++)
        {
            Endpoint endpoint = endpointOf(i);
            var connection = new LoadConnection(endpoint.Connect(transport));
            connection.Connection.Register(_poller, connection);
            _connections.Add(connection);
        }
    }

    public LatencyHistogram Latencies { get; } = new();

    public long ResponseBytes { get; private set; }

    /// <summary>The number of responses in the last run.</summary>
    public int Answered { get; private set; }

    /// <summary>Sets the requests of each connection, by its number.</summary>
    public void Use(Func<int, FrameRing> rings)
    {
        _rings = [.. Enumerable.Range(0, _connections.Count).Select(rings)];
        for (int i = 0; i < _connections.Count; i++) _connections[i].Use(_rings[i]);
    }

    /// <summary>Sends so many requests, or fewer if the time is over, and waits for the responses. Returns the seconds.</summary>
    public double Run(int requests, double? mostSeconds = null) => Send(requests, requests, mostSeconds);

    /// <summary>Sends the same number of requests over each connection. Returns the seconds.</summary>
    public double RunEvenly(int requests) => Send(requests, requests / _connections.Count, mostSeconds: null);

    /// <summary>Sends <paramref name="rate"/> requests per second, over one connection after the other. Returns the seconds.</summary>
    public double RunPaced(int requests, int rate)
    {
        Clear();
        long interval = Stopwatch.Frequency / rate;
        long start = Stopwatch.GetTimestamp() + (Stopwatch.Frequency / 100);
        for (int i = 0; i < requests; i++) _connections[i % _connections.Count].Expect(start + (i * interval));
        using var sender = new PacedSender([.. _connections], _rings, start, interval, requests);
        sender.Start();
        AwaitResponses(requests);
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    public void Dispose()
    {
        foreach (LoadConnection connection in _connections) connection.Dispose();
        _poller.Dispose();
    }

    private double Send(int requests, int share, double? mostSeconds)
    {
        Clear();
        long start = Stopwatch.GetTimestamp();
        if (mostSeconds is { } seconds) _deadline = start + (long)(seconds * Stopwatch.Frequency);
        _left = Math.Min(requests, share * _connections.Count);
        int wanted = _left;
        foreach (LoadConnection connection in _connections)
        {
            connection.Share = share;
            Feed(connection);
        }
        AwaitResponses(wanted);
        return Stopwatch.GetElapsedTime(start).TotalSeconds;
    }

    private void Clear()
    {
        Latencies.Clear();
        ResponseBytes = 0;
        Answered = 0;
        _deadline = long.MaxValue;
    }

    private void AwaitResponses(int wanted)
    {
        var ready = new ReadyEvent[256];
        while (Answered < wanted)
        {
            int count = _poller.Poll(ready, StallSeconds * 1_000_000_000);
            if (count == 0) throw new TimeoutException("no response for a minute");
            for (int i = 0; i < count; i++)
            {
                var connection = (LoadConnection)ready[i].Token;
                long bytes = ResponseBytes;
                if ((ready[i].Readiness & ~Readiness.Writable) != 0) Answered += connection.Receive(_scratch, Latencies, ref bytes);
                ResponseBytes = bytes;
                Feed(connection);
            }
            if (Stopwatch.GetTimestamp() < _deadline) continue;
            wanted -= _left;
            _left = 0;
        }
    }

    private void Feed(LoadConnection connection)
    {
        while (_left > 0 && connection.Share > 0 && connection.UnderWay < _depth)
        {
            connection.Grant();
            _left--;
        }
        connection.Send();
    }
}
