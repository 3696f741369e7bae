using System.Runtime.InteropServices;
using Sluice.Base.Lanes;
using Sluice.Protocol.Records;
using Sluice.Server.Background;
using Sluice.Server.Partitions;
using Sluice.Server.Requests;
using Sluice.Storage.Logs;

namespace Sluice.Server.Producing;

/// <summary>
/// A Produce request with <see cref="CopiedBatches"/>. The pool checks them, in turns with other requests. Then the writer of each log
/// appends them as a follower would, but in its own leader epoch, and the operation waits for the replicas as it always does.
/// </summary>
internal sealed class CopyAppend(ProduceOperation operation, BlockingPool pool) : IPoolWork, ILaneWork
{
    private readonly List<BatchAppend>?[] _batches = new List<BatchAppend>?[operation.Slots.Length];
    private int _checkedBytes;

    public void Begin(BrokerView view)
    {
        operation.Acks = -1;
        ProduceRefusals.CheckCopy(operation, view);
        operation.Context.Mute();
        pool.Run(this);
    }

    public void Run(BlockingPool.Worker worker)
    {
        bool isDone = true;
        try
        {
            if (operation.Context.Connection.IsClosed) operation.RefuseAll(ErrorCode.RequestTimedOut);
            else isDone = TryCheckRest(worker.Scratch);
        }
        catch (Exception fault)
        {
            operation.Context.Loop.Log.OnFailed(operation.Context.Connection.Listener, operation.Context.Connection.Remote, fault);
            operation.RefuseAll(ErrorCode.UnknownServerError);
        }
        worker.Scratch.Clear();
        if (isDone) operation.Context.Loop.Lane.Post(this);
        else pool.RunBatches(this);
    }

    public void Run(Lane lane)
    {
        operation.Context.Unmute();
        for (int i = 0; i < operation.Slots.Length; i++)
        {
            if (operation.Slots[i].Error == ErrorCode.None) Submit(i, lane);
        }
        operation.EndStaging();
    }

    /// <summary>Returns the last batch with its result. If one fails, so do all behind it.</summary>
    private static (BatchAppend Last, AppendOutcome Outcome) Append(
        Partition partition, PartitionLog log, Span<BatchAppend> batches, Lane lane, WakeList wake)
    {
        if (partition.Leader is not { } leader) return Refuse(ErrorCode.NotLeaderOrFollower);
        if (batches[0].Header.BaseOffset != log.LogEndOffset) return Refuse(ErrorCode.OffsetOutOfRange);
        foreach (ref BatchAppend batch in batches)
        {
            batch.Header = batch.Header with { PartitionLeaderEpoch = leader.LeaderEpoch };
            RecordBatchEdit.SetOffsetAndEpoch(batch.Bytes.Span, batch.Header.BaseOffset, leader.LeaderEpoch);
        }
        AppendOutcome outcome = partition.Append(batches, AppendOrigin.Replica, leader, lane, lane.Now, wake);
        return (batches[^1] with { BaseOffset = batches[0].BaseOffset }, outcome);
    }

    private static (BatchAppend Last, AppendOutcome Outcome) Refuse(ErrorCode error) => (new() { Error = error }, AppendOutcome.Refused);

    private bool TryCheckRest(BatchScratch scratch)
    {
        for (long work = 0; operation.CheckedSlots < operation.Slots.Length; operation.CheckedSlots++, _checkedBytes = 0)
        {
            ref ProducePartition slot = ref operation.Slots[operation.CheckedSlots];
            while (slot.Error == ErrorCode.None && _checkedBytes < slot.RecordsLength)
            {
                if (work > BatchPreparer.QuickWorkLimit) return false;
                List<BatchAppend> batches = _batches[operation.CheckedSlots] ??= [];
                ErrorCode error = CheckNext(in slot, batches, scratch);
                if (error != ErrorCode.None) slot.Refuse(error);
                work += error == ErrorCode.None ? batches[^1].Bytes.Length + scratch.Plain.Length : BatchPreparer.QuickWorkLimit;
            }
        }
        return true;
    }

    private ErrorCode CheckNext(in ProducePartition slot, List<BatchAppend> batches, BatchScratch scratch)
    {
        int start = slot.RecordsStart + _checkedBytes;
        if (!RecordBatchView.TryRead(operation.Context.Frame.Span.Slice(start, slot.RecordsLength - _checkedBytes), out var batch))
            return ErrorCode.InvalidRecord;
        if (batches.Count > 0 && batch.Header.BaseOffset != batches[^1].Header.NextOffset) return ErrorCode.InvalidRecord;
        batches.Add(new BatchAppend { Bytes = operation.Context.Frame.Slice(start, batch.Bytes.Length), Header = batch.Header });
        _checkedBytes += batch.Bytes.Length;
        if (batch.Header.NextOffset - batches[0].Header.BaseOffset > CopiedBatches.MaxOffsets) return ErrorCode.InvalidRecord;

        // Old batches were accepted under the max.message.bytes of their time.
        int maxBytes = (int)Math.Min(slot.Partition!.Rules.Log.SegmentBytes, slot.Partition.Directory?.MaxBatchBytes ?? int.MaxValue);
        var rules = new BatchRules { MaxMessageBytes = maxBytes, MaxPlainBytes = scratch.MaxPlainBytes };
        return CopiedBatches.Validate(in batch, in rules, scratch.Plain);
    }

    private void Submit(int slot, Lane loop)
    {
        Partition partition = operation.Slots[slot].Partition!;
        (BatchAppend Last, AppendOutcome Outcome) result = Refuse(partition.OfflineError);
        operation.Stage(operation.Slots[slot]);
        if (partition.Submit(new LogTask(Write, isSlow: true), loop) == SubmitResult.NoLog) Finish(loop);

        void Write(PartitionLog log, Lane lane)
        {
            var wake = new WakeList();
            try
            {
                result = Append(partition, log, CollectionsMarshal.AsSpan(_batches[slot]), lane, wake);
            }
            finally
            {
                wake.PostAll();
                loop.Post(Finish);
            }
        }

        void Finish(Lane lane) => operation.OnAppended(slot, partition, in result.Last, in result.Outcome);
    }
}
