using Sluice.Base;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Compaction;
using Sluice.Storage.Logs;

namespace Sluice.Server.Replicas.Background;

/// <content>Chooses the log that is compacted next.</content>
internal sealed partial class CleanerLane
{
    private void Measure()
    {
        _restingSince = null;
        _due.Clear();
        _maxDirtyRatio = 0;
        List<Partition> candidates = _cleaner.FindCandidates();
        _awaited = candidates.Count + 1;
        Func<PartitionLog, long> timeOf = ReadExpiryTime();
        foreach (Partition partition in candidates)
        {
            bool postpones = partition.PostponesRemovals(Lane.Now);
            partition.RunAsWriter(
                Lane, (log, nowMs) => log.MeasureDirtiness(nowMs, timeOf(log), postpones), dirtiness => OnMeasured(partition, dirtiness));
        }

        OnMeasured(null, default);
    }

    private void OnMeasured(Partition? partition, LogDirtiness dirtiness)
    {
        _awaited--;
        if (partition is not null)
        {
            _maxDirtyRatio = Math.Max(_maxDirtyRatio, dirtiness.Ratio);
            if (dirtiness.NeedsFlush) Services.RequestFlush(partition);
            if (dirtiness.IsDue(partition.Rules.Log.MinCleanableDirtyRatio)) _due.Add((partition, dirtiness));
        }

        if (_awaited > 0 || !_isWorking) return;
        _cleaner.OnMeasured(Lane.Now, _maxDirtyRatio);
        foreach ((Partition postponed, Instant at) in _postponedAt)
        {
            if (Lane.Now.MsSince(at) > PostponedMs) _postponedAt.Remove(postponed);
        }

        foreach ((Partition due, _) in _due.OrderBy(PostponementOf).ThenByDescending(static one => one.Dirtiness.Urgency))
        {
            if (due.Log is null || !_cleaner.TryTake(due)) continue;
            Begin(due);
            return;
        }

        Rest();
    }

    private long PostponementOf((Partition Partition, LogDirtiness Dirtiness) due) =>
        _postponedAt.TryGetValue(due.Partition, out Instant at) ? at.Nanoseconds : long.MinValue;
}
