using System.Net;
using Sluice.Base.Lanes;
using Sluice.Base.Transports;

namespace Sluice.Server.Authentication;

/// <summary>
/// The lanes that compute handshakes and logins, so that no loop does. Addresses take turns, so one with thousands of connections delays
/// another by one step only. A connection has at most one piece of work here, and takes it back when it is closed. Any lane may use it.
/// </summary>
internal sealed class LoginLanes : ILaneOwner
{
    private readonly Lock _lock = new();
    private readonly LinkedList<LinkedList<LoginWork>> _turns = new();
    private readonly Dictionary<IPAddress, LinkedListNode<LinkedList<LoginWork>>> _byAddress = [];
    private readonly List<Lane> _idle = [];

    /// <summary>Adds a lane whose owner this is.</summary>
    public void Add(Lane lane)
    {
        lock (_lock) MarkIdle(lane);
    }

    public LoginWork Run(LoginWork work)
    {
        Lane? idle;
        lock (_lock)
        {
            if (!_byAddress.TryGetValue(work.Address, out LinkedListNode<LinkedList<LoginWork>>? turn))
                _byAddress[work.Address] = turn = _turns.AddLast(new LinkedList<LoginWork>());
            work.Place = turn.Value.AddLast(work);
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
            if (_turns.First is not { } turn)
            {
                MarkIdle(lane);
                return false;
            }

            _turns.Remove(turn);
            _turns.AddLast(turn);
            Remove(work = turn.Value.First!.Value);
        }

        work.Compute(lane);
        return true;
    }

    private void MarkIdle(Lane lane)
    {
        if (!_idle.Contains(lane)) _idle.Add(lane);
    }

    private void Remove(LoginWork work)
    {
        LinkedListNode<LinkedList<LoginWork>> turn = _byAddress[work.Address];
        turn.Value.Remove(work.Place!);
        work.Place = null;
        if (turn.Value.Count > 0) return;
        _turns.Remove(turn);
        _byAddress.Remove(work.Address);
    }
}
