using Sluice.Base;
using Sluice.Replication.Moves;

namespace Sluice.Tests.Replication.Moves;

/// <summary>
/// The link into a new node: one queue without a limit, served in order. A producer sends ten bursts a second through it. Each leader sends
/// whole batches, with as many bytes in flight as the receive buffer allows. A new connection takes five round trips.
/// </summary>
internal sealed class LinkModel
{
    private const double RunMs = 20_000;
    private const double BurstMs = 100;

    private readonly PriorityQueue<Action, double> _events = new();
    private readonly MovePacer[] _pacers;
    private readonly double _bytesPerMs;
    private readonly double _roundTripMs;
    private readonly int _batchBytes;
    private double _nowMs;
    private double _freeAtMs;
    private long _movedBytes;

    public LinkModel(int megabits, double roundTripMs, int leaders, int batchBytes)
    {
        (_bytesPerMs, _roundTripMs, _batchBytes) = (megabits * 125.0, roundTripMs, batchBytes);
        _pacers = [.. Enumerable.Range(0, leaders).Select(static _ => new MovePacer())];
        foreach ((int index, MovePacer pacer) in _pacers.Index()) _events.Enqueue(() => Begin(pacer), index * 1000);
    }

    public bool IsPaced { get; init; } = true;

    public int WindowBytes => _pacers[0].WindowBytes;

    private Instant Now => new((long)(_nowMs * 1e6));

    /// <summary>Lets twenty seconds pass. The shares are those of the link's capacity.</summary>
    public (double P99Ms, double MoveShare) Run(double producerShare)
    {
        List<double> latencies = [];
        double endMs = _nowMs + RunMs;
        _movedBytes = 0;
        for (double atMs = _nowMs; atMs < endMs; atMs += BurstMs)
            _events.Enqueue(() => latencies.Add(Send(producerShare * _bytesPerMs * BurstMs) - _nowMs), atMs);
        while (_nowMs < endMs && _events.TryDequeue(out Action? next, out _nowMs)) next();
        return (latencies.Order().ElementAt(latencies.Count * 99 / 100), _movedBytes / (_bytesPerMs * RunMs));
    }

    /// <summary>Returns when bytes that are asked for now have arrived.</summary>
    private double Send(double bytes)
    {
        _freeAtMs = Math.Max(_freeAtMs, _nowMs) + (bytes / _bytesPerMs);
        return _freeAtMs + _roundTripMs;
    }

    private void Begin(MovePacer pacer)
    {
        Instant sentAt = Now;
        _events.Enqueue(OnResponse, Send(600));

        void OnResponse()
        {
            pacer.OnRoundTrip(sentAt, Now);
            if (pacer.NeedsRoundTrip) Begin(pacer);
            else Fetch(pacer);
        }
    }

    private void Fetch(MovePacer pacer)
    {
        const int Pieces = 4; // of a window
        Instant sentAt = Now;
        int buffer = pacer.ReceiveBufferBytes;
        int total = IsPaced ? Math.Max(1, pacer.FetchBytes / _batchBytes) * _batchBytes : 1 << 20;
        int pieceBytes = IsPaced && buffer > 0 ? buffer / Pieces : total;
        (int unsent, int missing) = (total, total);
        _events.Enqueue(() => pacer.OnRoundTrip(sentAt, Now), Send(600));
        for (int i = 0; i < Pieces; i++) SendPiece();

        void SendPiece()
        {
            int bytes = Math.Min(unsent, pieceBytes);
            unsent -= bytes;
            if (bytes > 0) _events.Enqueue(() => OnArrived(bytes), Send(bytes));
        }

        void OnArrived(int bytes)
        {
            _movedBytes += bytes;
            missing -= bytes;
            SendPiece();
            if (missing > 0) return;
            pacer.OnFetched(total, sentAt, Now);
            _events.Enqueue(() => Fetch(pacer), _nowMs + (buffer == pacer.ReceiveBufferBytes ? 0 : 5 * _roundTripMs));
        }
    }
}
