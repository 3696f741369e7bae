using Sluice.Coordination.Shards;
using Sluice.Coordination.Transactions;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;

namespace Sluice.Simulation.Transactions;

/// <summary>Checks that each id in a partition of <c>__transaction_state</c> goes through its states in order.</summary>
internal sealed class StateLog(ClusterWorld world, TopicPartition name) : CommittedLog(world, name)
{
    private readonly Dictionary<string, TransactionState> _states = [];

    /// <summary>The results that the coordinators have decided on.</summary>
    public List<(TopicPartition Partition, ProducerIdentity Writer, bool IsCommit)> Results { get; } = [];

    public override bool IsSettled => base.IsSettled && !(IsComplete && _states.Values.Any(static one => one.IsOngoing || one.IsEnding));

    /// <summary>The state is null if the id has expired.</summary>
    public static (string Id, TransactionState? State) Decode(in RecordReader record) =>
        CoordinatorRecordCodec.Transactions.TryRead(record.Key, record.Value, record.ValueIsNull, out CoordinatorRecord read)
            ? (((TransactionLogKey)read.Key).TransactionalId, read.Value is TransactionLogValue value ? TransactionState.Read(value) : null)
            : throw new ViolationException("unknown-record", $"at {record.Offset}");

    protected override void Add(in RecordBatchHeader header, in RecordReader record)
    {
        (string id, TransactionState? next) = Decode(in record);
        World.Trace.Add($"{Name} at {record.Offset}: {id} is {next?.Status ?? TransactionStatus.Dead}, {next?.Producer}");
        _states.Remove(id, out TransactionState? last);
        if (!MayFollow(last, next)) throw new ViolationException("wrong-transition", $"{id} was {last}, and then {next}");
        if (next is null)
        {
            World.Tally.Count(Counter.ExpiredIds);
            return;
        }
        _states[id] = next;
        if (last is null) return;
        if (next.Producer.Id != last.Producer.Id) World.Tally.Count(Counter.ExhaustedEpochs);
        if (!next.IsEnding) return;
        Results.AddRange(next.Partitions.Select(partition => (partition, last.Producer, next.IsCommit)));
        if (!next.IsCommit && next.UpdatedMs - next.StartedMs >= next.TimeoutMs) World.Tally.Count(Counter.TimedOutTransactions);
    }

    private static bool MayFollow(TransactionState? last, TransactionState? next)
    {
        if (last is null) return next?.Status == TransactionStatus.Empty;
        bool isIdle = !last.IsOngoing && !last.IsEnding;
        if (next is null) return isIdle;
        bool isSame = next.Producer == last.Producer;
        bool isRaised = next.Producer.Id == last.Producer.Id && next.Producer.Epoch == last.Producer.Epoch + 1;
        bool isNew = next.Producer.Id != last.Producer.Id && next.Producer.Epoch == 0 && last.Producer.Epoch >= short.MaxValue - 1;
        bool mayEnd = (isRaised || (isSame && next.Version < 2)) && last.Partitions.SequenceEqual(next.Partitions);
        return next.Status switch
        {
            TransactionStatus.Empty => isIdle && (isSame || isRaised || isNew),
            TransactionStatus.Ongoing => !last.IsEnding && isSame && last.Partitions.All(next.Has),
            TransactionStatus.PrepareCommit => last.IsOngoing && mayEnd,
            TransactionStatus.PrepareAbort => (last.IsOngoing || (isIdle && isRaised)) && mayEnd,
            TransactionStatus.CompleteCommit => last.Status == TransactionStatus.PrepareCommit && (isSame || isNew),
            TransactionStatus.CompleteAbort => last.Status == TransactionStatus.PrepareAbort && (isSame || isNew),
            _ => false,
        };
    }
}
