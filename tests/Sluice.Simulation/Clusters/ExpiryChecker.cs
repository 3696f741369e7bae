using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Storage.Logs;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// No replica of one partition deletes a record before the cluster has had it for <c>retention.ms</c>, whatever its timestamp and the
/// nodes' clocks say. A record can't have arrived before the last check that saw its first replica without the offset. No check sees a
/// log while its broker is down, or while its topic is deleted or has another name.
/// </summary>
internal sealed class ExpiryChecker(PartitionModel model)
{
    /// <summary>Nodes round their ages to milliseconds.</summary>
    private const long ToleranceMs = 5;

    private readonly List<(long EndOffset, long NotBeforeMs)> _arrivals = [];
    private readonly Dictionary<int, long> _lastSeenMs = [];
    private long _checkedMs;
    private long _shortestMs = long.MaxValue;

    public void Check(IReadOnlyList<(int Broker, PartitionLog Log)> replicas, long nowMs)
    {
        foreach ((int broker, PartitionLog log) in replicas.OrderBy(one => _lastSeenMs.GetValueOrDefault(one.Broker, _checkedMs)))
        {
            long notBeforeMs = _lastSeenMs.GetValueOrDefault(broker, _checkedMs);
            if (_arrivals is [] || log.LogEndOffset > _arrivals[^1].EndOffset) _arrivals.Add((log.LogEndOffset, notBeforeMs));
            _lastSeenMs[broker] = nowMs;
            if (log.Settings.RetentionMs >= 0) _shortestMs = Math.Min(_shortestMs, log.Settings.RetentionMs);
            if (log.Settings.RetentionBytes >= 0) _shortestMs = 0;
        }

        _checkedMs = nowMs;
        foreach (PartitionLog log in replicas.Select(static one => one.Log).Where(log => log.LogStartOffset > model.AskedToTrimTo))
        {
            long ageMs = nowMs - _arrivals[~_arrivals.BinarySearch((log.LogStartOffset, long.MinValue))].NotBeforeMs;
            if (ageMs + ToleranceMs >= _shortestMs) continue;
            throw new ViolationException(
                "expired-early", $"{model.Name} begins at {log.LogStartOffset} after {ageMs} ms, although retention.ms is {_shortestMs}");
        }
    }
}
