using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Metadata.Health;

namespace Sluice.Server.Vitals;

/// <summary>
/// Posts empty work to another lane once a tick, and sees how long that lane takes to get to it. Owned by the vitals lane.
/// </summary>
internal sealed class LanePulse(Lane watched, TimeProvider time) : ILaneWork
{
    private Instant _postedAt;
    private volatile bool _isWaiting;
    private volatile int _delayMs;

    public Lane Lane => watched;

    /// <summary>For how long the lane has not responded, counted in ticks.</summary>
    public int StalledMs { get; private set; }

    /// <summary>True if the lane was busy enough in the last tick to make a probe late.</summary>
    public bool WasBusy { get; private set; }

    public void Beat(Instant now)
    {
        if (_isWaiting)
        {
            StalledMs = Math.Min(StalledMs, int.MaxValue - HealthLimits.TickMs) + HealthLimits.TickMs;
            WasBusy = true;
            return;
        }

        (StalledMs, WasBusy) = (0, _delayMs >= HealthLimits.LateMs / 3);
        (_postedAt, _isWaiting) = (now, true);
        watched.Post(this);
    }

    void ILaneWork.Run(Lane lane)
    {
        _delayMs = (int)Math.Min(Clock.Now(time).MsSince(_postedAt), int.MaxValue);
        _isWaiting = false;
    }
}
