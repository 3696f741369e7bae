using Sluice.Coordination.Scheduling;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;

namespace Sluice.Simulation.Schedules;

/// <summary>Follows one partition of the schedule topic and the same partition of the target, and has each delivery judged.</summary>
internal sealed class ScheduledPartition
{
    private const string CopyHeader = "sluice-schedule-copy";
    private const string NoteHeader = "sluice-schedule-note";

    private readonly ClusterWorld _world;
    private readonly int _index;
    private readonly List<SentRecord> _sent;
    private readonly PendingModel _model;
    private readonly DeliveryJudge _judge;
    private readonly Queue<LoggedRecord> _unjudged = new();
    private readonly HashSet<(long ProducerId, int Sequence)> _begunDeliveries = [];
    private long _logStart;

    public ScheduledPartition(
        ClusterWorld world, SchedulePlan plan, AgreedClock clock, List<SentRecord> sent, ClusterPartition source, ClusterPartition target)
    {
        (_world, _index, _sent) = (world, source.Index, sent);
        (Source, Target) = (new WatchedLog(world, source), new WatchedLog(world, target));
        _model = new PendingModel(world, plan.DelayMs);
        _judge = new DeliveryJudge(world, plan, clock, _model);
    }

    public WatchedLog Source { get; }

    public WatchedLog Target { get; }

    /// <summary>True if the last call of <see cref="Follow"/> has found new copies, or a new start of the log.</summary>
    public bool IsReclaiming { get; private set; }

    /// <summary>True if the log no longer has the original of a record that is still pending.</summary>
    public bool ReliesOnCopies => _model.Pending.Exists(record => record.Offset < _logStart);

    /// <summary>Returns true if no transaction is open, and if all that is due by a time was delivered and judged.</summary>
    public bool HasDelivered(long timeMs) => _model.IsStable && _unjudged.Count == 0
        && !_model.Pending.Exists(record => record.DueMs <= timeMs) && Source.HasReadAll && Target.HasReadAll;

    public void Follow()
    {
        IsReclaiming = false;
        Source.Follow(logged => IsReclaiming |= logged.FindHeader(CopyHeader) is not null, OnScheduled);
        Target.Follow(logged => Identify(logged).AppendedMs ??= _world.Cluster.NowMs, OnDelivered);

        // A leader may stop before its high watermark is seen here. Then the delivery waits until the model knows all that the leader knew,
        // which is the log up to the note that began the delivery.
        while (_unjudged.TryPeek(out LoggedRecord? delivered)
            && _begunDeliveries.Contains((delivered.Batch.ProducerId, delivered.Batch.BaseSequence))
            && Identify(delivered) is { StableMs: not null } record)
        {
            _judge.Judge(record, _unjudged.Dequeue());
        }

        if (Source.LeaderLog?.LogStartOffset is not { } start || start <= _logStart) return;
        _world.Trace.Add($"{SchedulePlan.Topic}-{_index} is trimmed to {start}");
        _world.Tally.Count(Counter.ScheduleTrims);
        (_logStart, IsReclaiming) = (start, true);
    }

    public override string ToString() => $"partition {_index}: read to {Source.End} and {Target.End}, {_unjudged.Count} not judged, "
        + $"{(_model.IsStable ? "no" : "an")} open transaction, at {_world.Cluster.NowMs}, "
        + $"next {_model.Pending.MinBy(static one => one.DueMs)}";

    private void OnScheduled(LoggedRecord logged)
    {
        if (logged.Batch.IsControl)
        {
            _model.AddMarker(logged);
        }
        else if (logged.FindHeader(NoteHeader) is { } note)
        {
            byte[] bytes = [.. note, .. logged.Value ?? []];
            _world.Trace.Add($"{SchedulePlan.Topic}-{_index} at {logged.Offset}: note {Convert.ToHexString(bytes)}");
            if (ScheduleNote.TryRead(logged.Value, logged.Offset)?.Begun is { } begun)
                _begunDeliveries.Add((begun.ProducerId, begun.Sequence));
        }
        else if (logged.FindHeader(CopyHeader) is not null)
        {
            _world.Trace.Add($"{SchedulePlan.Topic}-{_index} at {logged.Offset}: copy of #{Identify(logged).Number}");
            _world.Tally.Count(Counter.ScheduleCopies);
        }
        else
        {
            _model.Add(Identify(logged), logged);
        }
    }

    private void OnDelivered(LoggedRecord logged)
    {
        SentRecord record = Identify(logged);
        _world.Trace.Add($"{SchedulePlan.Target}-{_index} at {logged.Offset}: #{record.Number} by {logged.Batch.ProducerId}/"
            + $"{logged.Batch.ProducerEpoch}/{logged.Batch.BaseSequence}, at {_world.Cluster.NowMs}");
        record.AppendedMs ??= _world.Cluster.NowMs;
        _unjudged.Enqueue(logged);
        if (Source.Leader != Target.Leader) _world.Tally.Count(Counter.DeliveriesToOtherBrokers);
    }

    private SentRecord Identify(LoggedRecord logged) =>
        logged.FindHeader(SentRecord.NumberHeader) is { } number && _sent[BitConverter.ToInt32(number)] is var record
        && record.Partition == _index
            ? record
            : throw new ViolationException("invented-record", $"nobody has sent offset {logged.Offset} to partition {_index}");
}
