using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;

namespace Sluice.Cli.Engines.Mirroring;

/// <summary>Writes what one fetch has brought. Afterwards no request is under way, and each partition is done or unverified.</summary>
internal sealed class TargetWriter(MirrorContext context)
{
    private readonly SharedProducer _producer = new(context.Source.Id);

    public Task WriteAsync(List<PendingWrites> pending) => Task.WhenAll(pending
        .GroupBy(writes => (context.Target.Find(writes.Log.Partition)?.Leader, writes.Log.State!.KeepsGaps))
        .Select(async ofLeader =>
        {
            if (await context.Report.TryAsync(() => WriteAsync([.. ofLeader], ofLeader.Key.KeepsGaps))) return;
            foreach (PendingWrites writes in ofLeader) writes.Log.MarkUnverified();
        }));

    private async Task WriteAsync(List<PendingWrites> pending, bool keepsGaps)
    {
        if (!keepsGaps) await CheckEndsAsync(pending);
        short acks = keepsGaps ? CopiedBatches.Acks : (short)-1;
        while (PlanRequests(pending) is { Count: > 0 } requests)
        {
            // The client sends in the order of the calls.
            var responses = requests.ConvertAll(
                request => context.Target.ProduceAsync([.. request.Select(static part => (part.Log.Partition, part.Write.Bytes))], acks));
            await ((Task)Task.WhenAll(responses)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            HashSet<MirroredPartition> failed = [];
            foreach (var (request, response) in requests.Zip(responses))
            {
                var results = await response;

                // After a partition's first failure, only a comparison of the logs can say what the target has.
                foreach ((MirroredPartition log, PartitionWrite write) in request.Where(part => !failed.Contains(part.Log)))
                {
                    OnResult(log, write, results[log.Partition]);
                    if (!log.IsVerified) failed.Add(log);
                }
            }
        }
    }

    /// <summary>Sequence numbers say nothing about other producers, and a broker forgets those of a producer that was idle.</summary>
    private async Task CheckEndsAsync(List<PendingWrites> pending)
    {
        var ends = await context.Target.ListOffsetsAsync(pending.Select(static writes => writes.Log.Partition), MirrorSide.Latest);
        foreach (MirroredPartition log in pending.Select(static writes => writes.Log))
        {
            if (ends.GetValueOrDefault(log.Partition, -1) != log.State!.Map.Last.Target) log.MarkUnverified();
        }
    }

    /// <summary>Returns the requests that are sent together. Each has at most one write for a partition.</summary>
    private List<List<Part>> PlanRequests(List<PendingWrites> pending)
    {
        List<List<Part>> requests = [];
        foreach (PendingWrites writes in pending)
        {
            CopyState state = writes.Log.State!;
            long offset = state.Map.Last.Target;
            foreach ((int index, PartitionWrite write) in writes.TakeNext().Index())
            {
                if (!state.KeepsGaps) SetProducer(write.Bytes, offset, state.SequenceBase);
                offset += write.TargetOffsets;
                if (index == requests.Count) requests.Add([]);
                requests[index].Add(new Part(writes.Log, write));
            }
        }
        return requests;
    }

    private void SetProducer(byte[] batch, long offset, long sequenceBase)
    {
        (long id, int sequence) = _producer.Identify(offset, sequenceBase);
        RecordBatchEdit.SetOffsetAndEpoch(batch, 0, -1);
        RecordBatchEdit.SetProducer(batch, id, sequence);
    }

    private void OnResult(MirroredPartition log, PartitionWrite write, ProduceResponsePartitionResponse result)
    {
        long end = log.State!.Map.Last.Target;

        // Before Kafka 2.5, a producer that the broker has forgotten must begin with the sequence number 0.
        if (result.ErrorCode == (short)ErrorCode.UnknownProducerId) log.State = log.State with { SequenceBase = end };
        try
        {
            if ((ErrorCode)result.ErrorCode is ErrorCode.OffsetOutOfRange or ErrorCode.OutOfOrderSequenceNumber)
                throw new ClusterChangedException($"{log.Partition} has changed on the target. Does another mirror or a producer run?");
            context.Target.ThrowIfFailed(result.ErrorCode, log.Partition);

            // Kafka responds to a duplicate with an append time. The batch that it has kept may have other records, if the source was
            // compacted since.
            bool isDuplicate = result.LogAppendTimeMs >= 0 && !log.Topic.HasAppendTime;
            if (result.BaseOffset != end || isDuplicate) log.MarkUnverified();
            else log.OnWritten(write);
        }
        catch (Exception e) when (log.TryHandle(e))
        {
            // The other partitions go on.
        }
    }

    private sealed record Part(MirroredPartition Log, PartitionWrite Write);
}
