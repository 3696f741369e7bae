using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;

namespace Sluice.Server.Authentication;

/// <summary>
/// The lanes that compute handshakes and logins, so that no loop does. Addresses take turns, so one with thousands of connections delays
/// another by a few steps. A connection has at most one piece of work here, and takes it back when it is closed. Any lane may use it.
/// </summary>
internal sealed class LoginLanes : ILaneOwner
{
    /// <summary>After urgent work for this long, another login may begin. Strangers can save up urgent steps, and make them slow.</summary>
    private const int MaxUrgentMs = 20;

    private readonly Lock _lock = new();
    private readonly AddressTurns _ordinary = new();
    private readonly AddressTurns _urgent = new();
    private readonly List<Lane> _idle = [];
    private Instant _ordinaryDue = Instant.Never;

    /// <summary>Adds a lane whose owner this is.</summary>
    public void Add(Lane lane)
    {
        lock (_lock) MarkIdle(lane);
    }

    /// <summary>
    /// Queues work. The further steps of a login are urgent. If they waited behind thousands of first steps, all those logins would hold
    /// their memory at the same time, and none would end.
    /// </summary>
    public LoginWork Run(LoginWork work, bool isUrgent = false)
    {
        Lane? idle;
        lock (_lock)
        {
            (isUrgent ? _urgent : _ordinary).Add(work);
            idle = _idle.LastOrDefault();
            if (idle is not null) _idle.Remove(idle);
        }

        idle?.Post(static _ => { }); // It takes the work at the end of its step.
        return work;
    }

    /// <summary>Takes back unfinished work, if there is any. Disposes <paramref name="used"/> as soon as no lane uses it.</summary>
    public void Cancel(LoginWork? work, IDisposable? used = null)
    {
        lock (_lock)
        {
            if (work is not null && !_urgent.Remove(work) && !_ordinary.Remove(work))
            {
                work.DropResult(used);
                return;
            }
        }

        used?.Dispose();
    }

    void ILaneOwner.OnReady(Lane lane, in ReadyEvent ready)
    {
    }

    bool ILaneOwner.EndOfStep(Lane lane)
    {
        LoginWork? work;
        lock (_lock)
        {
            bool takesUrgent = !_urgent.IsEmpty && (_ordinary.IsEmpty || lane.Now < _ordinaryDue);
            _ordinaryDue = takesUrgent ? Instant.Min(_ordinaryDue, lane.Now.PlusMs(MaxUrgentMs)) : Instant.Never;
            work = (takesUrgent ? _urgent : _ordinary).Take();
            if (work is null) MarkIdle(lane);
        }

        work?.Compute(lane);
        return work is not null;
    }

    private void MarkIdle(Lane lane)
    {
        if (!_idle.Contains(lane)) _idle.Add(lane);
    }
}
