using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;

namespace Sluice.Simulation.Schedules;

/// <summary>
/// Computes from the producers' records in one partition of the schedule topic what is pending. It ignores the leaders' notes and copies,
/// and never forgets a record, so that it shares no mistake with the scheduler.
/// </summary>
internal sealed class PendingModel(ClusterWorld world, int delayMs)
{
    private readonly Queue<SentRecord> _unstable = new();
    private readonly Dictionary<long, List<SentRecord>> _transactions = []; // the open ones, by producer id
    private readonly Dictionary<(string Key, string Id), SentRecord> _newest = [];

    /// <summary>The stable, committed records that are neither delivered, nor cancelled, nor replaced.</summary>
    public List<SentRecord> Pending { get; } = [];

    public bool IsStable => _unstable.Count == 0;

    public void Add(SentRecord record, LoggedRecord logged)
    {
        if (record.Offset is not null) throw new ViolationException("scheduled-twice", $"{record} is also at {logged.Offset}");
        (record.Offset, record.DueMs) = (logged.Offset, record.DeliverAtMs ?? logged.TimestampMs + delayMs);
        _unstable.Enqueue(record);
        if (!logged.Batch.IsTransactional) record.IsCommitted = true;
        else if (!_transactions.TryAdd(logged.Batch.ProducerId, [record])) _transactions[logged.Batch.ProducerId].Add(record);
        ApplyStable();
    }

    public void AddMarker(LoggedRecord marker)
    {
        if (!_transactions.Remove(marker.Batch.ProducerId, out List<SentRecord>? records)) return;
        foreach (SentRecord record in records) record.IsCommitted = marker.IsCommitMarker;
        ApplyStable();
    }

    private void ApplyStable()
    {
        while (_unstable.TryPeek(out SentRecord? record) && record.IsCommitted is { } isCommitted)
        {
            _unstable.Dequeue();
            record.StableMs = world.Cluster.NowMs;
            world.Trace.Add($"{(isCommitted ? "committed" : "aborted")}{(record.IsCancellation ? " cancellation" : "")}: {record}");
            if (isCommitted) Apply(record);
        }
    }

    private void Apply(SentRecord record)
    {
        SentRecord? victim = record.CancelledByOffset;
        if (record is { Key: { } key, Id: { } id })
        {
            _newest.Remove((key, id), out victim);
            if (!record.IsCancellation) _newest.Add((key, id), record);
        }
        if (!record.IsCancellation) Pending.Add(record);
        if (victim is null || !Pending.Remove(victim)) return;
        victim.RevokedBy = record;
        world.Tally.Count(record.IsCancellation ? Counter.CancelledRecords : Counter.ReplacedRecords);
    }
}
