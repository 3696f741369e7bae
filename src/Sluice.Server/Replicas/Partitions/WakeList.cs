using Sluice.Base.Lanes;

namespace Sluice.Server.Replicas.Partitions;

/// <summary>
/// Requests whose wait is over. They are collected under the lock of a partition and continue after it is released. Reused, to avoid
/// allocations.
/// </summary>
internal sealed class WakeList
{
    private const int FewWaiters = 4;

    private readonly List<PartitionWaiter> _waiters = [];

    public void Add(PartitionWaiter waiter) => _waiters.Add(waiter);

    /// <summary>Posts the requests to their lanes. Must not be called under the lock of a partition.</summary>
    public void PostAll()
    {
        foreach (PartitionWaiter waiter in _waiters) waiter.Lane.Post(waiter);
        _waiters.Clear();
    }

    /// <summary>The same with one post for each lane. Otherwise a lane could wake up and fall asleep again for each of hundreds.</summary>
    public void PostTogether()
    {
        if (_waiters.Count > FewWaiters)
        {
            foreach (IGrouping<Lane, PartitionWaiter> ofLane in _waiters.GroupBy(static waiter => waiter.Lane))
            {
                ofLane.Key.Post(lane =>
                {
                    foreach (PartitionWaiter waiter in ofLane) waiter.Run(lane);
                });
            }
            _waiters.Clear();
        }
        PostAll();
    }
}
