using Sluice.Coordination.Shards;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;
using Sluice.Stepped;

namespace Sluice.Simulation.Transactions;

/// <summary>
/// The workload <c>delayed-endtxn</c> (KAFKA-17754): requests of a transaction arrive again after its end, and in the middle of the next
/// one. The old protocol can refuse them only if the producer has got a new epoch in between.
/// </summary>
internal sealed class LateEnder(ClusterWorld world, TransactionModel model, string id) : TransactionalProducer(world, model, id)
{
    private (TransactionRequests Requests, bool IsCommit, bool RaisesEpoch)? _held;

    protected override IEnumerable<Action> Work()
    {
        foreach (Action step in Write(LedgerAt(0), "before")) yield return step;
        if (_held is { } late && late.Requests != Requests)
        {
            yield return () => SendEnd(
                late.Requests, late.IsCommit, late.RaisesEpoch, response => ExpectRefusal(response.ErrorCode, "late-end-accepted"));
            if (OneIn(2)) yield return ProduceOutside(late.Requests, late.RaisesEpoch ? 12 : 11);
        }
        foreach (Action step in Write(LedgerAt(1), "after")) yield return step;
    }

    protected override IEnumerable<Action> AfterEnd(TransactionRequests ended, bool isCommit)
    {
        _held = (ended, isCommit, RaisesEpochs);
        if (OneIn(3))
            yield return () => SendEnd(ended, !isCommit, RaisesEpochs, response => ExpectRefusal(response.ErrorCode, "result-changes"));
        if (OneIn(3))
        {
            yield return () => SendEnd(ended, isCommit, RaisesEpochs, response =>
            {
                var next = new ProducerIdentity(response.ProducerId, response.ProducerEpoch);
                if (response.ErrorCode != 0 || !RaisesEpochs || next == Requests.Producer) return response.ErrorCode;
                throw new ViolationException("repeated-end-differs", $"{Attempt.Name} got {Requests.Producer}, and then {next}");
            });
        }
        if (!RaisesEpochs && OneIn(2)) yield return Restart;
    }
}
