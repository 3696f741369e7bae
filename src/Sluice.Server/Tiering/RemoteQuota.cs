using Sluice.Base;

namespace Sluice.Server.Tiering;

/// <summary>
/// Keeps transfers within a number of bytes per second on average. The next one may begin when those before are paid for. A window of
/// some seconds would forget a segment that takes minutes at that rate. Any lane may use it.
/// </summary>
internal sealed class RemoteQuota(TimeProvider time, Func<long> bytesPerSecond)
{
    private readonly Lock _gate = new();
    private double _owedBytes;
    private Instant _paidAt = Clock.Now(time);

    /// <summary>Counts a transfer if it may begin now. With 0 bytes, it only asks.</summary>
    public bool TryTake(long bytes)
    {
        long rate = bytesPerSecond();
        lock (_gate)
        {
            Instant now = Clock.Now(time);

            // One second may be saved up, because those who were refused don't ask again at the very moment.
            _owedBytes = rate == long.MaxValue ? 0 : Math.Max(-rate, _owedBytes - (rate * ((now.Nanoseconds - _paidAt.Nanoseconds) / 1e9)));
            _paidAt = now;
            if (_owedBytes > 0) return false;
            _owedBytes += bytes;
            return true;
        }
    }

    /// <summary>Counts bytes whose number was not known before.</summary>
    public void Add(long bytes)
    {
        lock (_gate) _owedBytes += bytes;
    }
}
