using System.Net;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;

namespace Sluice.Server.Authentication;

/// <summary>
/// The lanes that compute handshakes and logins, so that no loop does. Addresses take turns, so one with thousands of connections delays
/// another by one login only. A connection has at most one piece of work here, and takes it back when it is closed. Any lane may use it.
/// </summary>
internal sealed class LoginLanes : ILaneOwner
{
    private readonly Lock _lock = new();
    private readonly LinkedList<LinkedList<LoginWork>> _turns = new();
    private readonly Dictionary<IPAddress, LinkedListNode<LinkedList<LoginWork>>> _byAddress = [];
    private readonly LinkedList<LoginWork> _urgent = new();
    private readonly List<Lane> _idle = [];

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
            work.Place = (isUrgent ? _urgent : QueueOf(work.Address)).AddLast(work);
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
            if (work is { Place: null })
            {
                work.DropResult(used);
                return;
            }
            if (work is not null) Remove(work);
        }

        used?.Dispose();
    }

    void ILaneOwner.OnReady(Lane lane, in ReadyEvent ready)
    {
    }

    bool ILaneOwner.EndOfStep(Lane lane)
    {
        LoginWork work;
        lock (_lock)
        {
            if ((_urgent.First ?? TakeTurn()?.First) is not { } next)
            {
                MarkIdle(lane);
                return false;
            }

            Remove(work = next.Value);
        }

        work.Compute(lane);
        return true;
    }

    private LinkedList<LoginWork> QueueOf(IPAddress address) =>
        (_byAddress.GetValueOrDefault(address) ?? (_byAddress[address] = _turns.AddLast(new LinkedList<LoginWork>()))).Value;

    private LinkedList<LoginWork>? TakeTurn()
    {
        if (_turns.First is not { } turn) return null;
        _turns.Remove(turn);
        _turns.AddLast(turn);
        return turn.Value;
    }

    private void MarkIdle(Lane lane)
    {
        if (!_idle.Contains(lane)) _idle.Add(lane);
    }

    private void Remove(LoginWork work)
    {
        LinkedList<LoginWork> queue = work.Place!.List!;
        queue.Remove(work.Place);
        work.Place = null;
        if (queue == _urgent || queue.Count > 0) return;
        _turns.Remove(_byAddress[work.Address]);
        _byAddress.Remove(work.Address);
    }
}
