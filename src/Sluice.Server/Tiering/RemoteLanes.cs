using Sluice.Base.Lanes;
using Sluice.Server.Background;

namespace Sluice.Server.Tiering;

/// <summary>Lanes that may wait for the store. They share one queue, so a call that hangs holds up nothing while a lane is free.</summary>
internal sealed class RemoteLanes
{
    private const int MaxLanes = 256;

    private readonly Lane[] _lanes;
    private readonly Stack<Lane> _idle;
    private readonly Queue<Action> _waiting = []; // also the lock

    public RemoteLanes(IScheduler scheduler, string name, int count, Action<Lane, Exception> fault)
    {
        _lanes = [.. Enumerable.Range(0, Math.Min(count, MaxLanes))
            .Select(i => scheduler.Create(new LaneSettings($"{name}-{i}"), PassiveLaneOwner.Instance, transport: null, fault))];
        _idle = new Stack<Lane>(_lanes);
    }

    /// <summary>Queues work without a limit. The caller must have one, such as one job for each partition.</summary>
    public void Run(Action work) => TryRun(work, int.MaxValue);

    /// <summary>Returns false if the queue is full.</summary>
    public bool TryRun(Action work, int maxWaiting)
    {
        Lane? lane;
        lock (_waiting)
        {
            if (_waiting.Count >= maxWaiting) return false;
            _waiting.Enqueue(work);
            _idle.TryPop(out lane);
        }

        lane?.Post(RunNext);
        return true;
    }

    /// <summary>Drops the queued work. It does not wait for calls that are under way.</summary>
    public void Stop(IScheduler scheduler) => Array.ForEach(_lanes, scheduler.Stop);

    private void RunNext(Lane lane)
    {
        Action? work;
        lock (_waiting)
        {
            if (!_waiting.TryDequeue(out work)) _idle.Push(lane);
        }

        if (work is null) return;
        work();
        lane.Post(RunNext);
    }
}
