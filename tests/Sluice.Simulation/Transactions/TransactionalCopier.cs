using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>
/// A stage of the workload <c>etl-exactly-once</c>. It copies what its source has committed to the next partition of the ledger, and
/// commits its position with it. The first stage has no source, and invents records.
/// </summary>
internal sealed class TransactionalCopier(
    ClusterWorld world, TransactionModel model, int stage, TransactionalCopier? source, bool isRival = false)
    : TransactionalProducer(world, model, $"etl{stage}", isRival)
{
    protected override bool HasWork => LastText is null || (source is not null && !Output.Contains(LastText));

    private string? LastText => source is null ? Last?.Name : source.LastText;

    private IEnumerable<string> Output => TransactionModel.TextsOf(Id, Model.Ledger[stage]);

    public override void Check()
    {
        if (source is null) return;
        World.Tally.Count(Counter.CopiedRecords, Output.Count());
        if (Output.SequenceEqual(source.Output)) return;
        throw new ViolationException("not-exactly-once", $"{Id} has\n{string.Join(' ', Output)}\nnot\n{string.Join(' ', source.Output)}");
    }

    protected override IEnumerable<Action> Work()
    {
        Pause(100);
        return source is null ? Write(LedgerAt(stage), Attempt.Name) : Copy(source.Id);
    }

    private IEnumerable<Action> Copy(string sourceId)
    {
        yield return FetchOffset;
        long position = Math.Max(0, Offset);
        List<string> texts = [];
        for (long before = -1; position > before && texts.Count < 20;)
        {
            before = position;
            FetchRequest request = CommittedReads.Fetch(TransactionPlan.Ledger, stage - 1, position);
            yield return () => Call<FetchResponse>(LedgerAt(stage - 1), ApiKey.Fetch, SteppedRequests.FetchVersion, request, response =>
            {
                if (response.Responses is [{ Partitions: [{ ErrorCode: 0 } fetched] }])
                    texts.AddRange(TransactionModel.TextsOf(sourceId, Model.Read(fetched, ref position)));
                return 0;
            });
        }
        if (texts.Count == 0) yield break;
        foreach (Action step in Write(LedgerAt(stage), [.. texts]).Concat(CommitOffset(position))) yield return step;
    }
}
