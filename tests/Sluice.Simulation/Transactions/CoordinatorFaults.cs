using Sluice.Base;
using Sluice.Coordination.Transactions;
using Sluice.Protocol.Records;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>
/// Waits until a coordinator writes a chosen state, and takes it away at once or a few steps later: before or after the state is
/// replicated, or between two markers.
/// </summary>
internal sealed class CoordinatorFaults(ClusterWorld world, ClusterFaults faults, StateLog[] logs)
{
    private const int LongestWaitMs = 1000;
    private const int LongestCommitMs = 50;

    private TransactionStatus _target;
    private long _fromMs;

    /// <summary>Runs the nodes for about so long, if a fault is due. Otherwise it returns false.</summary>
    public bool TryRun(int milliseconds)
    {
        long nowMs = world.Cluster.NowMs;
        if (nowMs > _fromMs + LongestWaitMs) Aim(mostDelayMs: 1);
        if (nowMs < _fromMs) return false;
        StateLog shard = logs[world.Random.NextInt(logs.Length)];
        SteppedMember? leader = Array.Find(world.Brokers, one => !one.IsStopping && shard.On(one)?.Leader is not null);
        if (leader is null || shard.On(leader) is not { Log: { } log } partition) return false;
        for (long end = log.LogEndOffset; world.Cluster.RunUntil(() => log.LogEndOffset > end, milliseconds); end++)
        {
            if (partition.Leader is null) break;
            if (StatusOf(CommittedLog.Read(leader, log, end, log.LogEndOffset)) == _target)
            {
                if (world.Random.NextInt(2) == 0) world.Cluster.RunUntil(() => log.HighWatermark > end, LongestCommitMs);
                Strike(leader);
                break;
            }
            if (world.Cluster.NowMs >= nowMs + milliseconds) break;
        }
        return true;
    }

    private static TransactionStatus? StatusOf(byte[] bytes)
    {
        if (!RecordBatchView.TryRead(bytes, out RecordBatchView batch)) return null;
        batch.OpenRecords(scratch: null, out RecordReader records);
        return records.Read() ? StateLog.Decode(in records).State?.Status ?? TransactionStatus.Dead : null;
    }

    private void Aim(int mostDelayMs)
    {
        _target = (TransactionStatus)world.Random.NextInt((int)TransactionStatus.Dead + 1);
        _fromMs = world.Cluster.NowMs + world.Random.NextInt(mostDelayMs);
    }

    private void Strike(SteppedMember coordinator)
    {
        world.Cluster.Scheduler.RunUntil(static () => false, world.Random.NextInt(1 << world.Random.NextInt(8)));
        world.Trace.Add($"{coordinator.Id} has written {_target}");
        if (faults.TryDepose(coordinator)) world.Tally.Count(Counter.FaultsAtEmpty + (int)_target);
        Aim(mostDelayMs: 4000);
    }
}
