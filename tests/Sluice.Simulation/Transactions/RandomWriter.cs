using Sluice.Base;
using Sluice.Simulation.Clusters;

namespace Sluice.Simulation.Transactions;

/// <summary>
/// The workload <c>abort</c>: transactions of several batches, some of which are aborted or abandoned at any step. With a rival, it is the
/// workload <c>tx-id-hijack</c>.
/// </summary>
internal sealed class RandomWriter(ClusterWorld world, TransactionModel model, string id, bool isRival = false)
    : TransactionalProducer(world, model, id, isRival)
{
    protected override int AbortsOneIn => 2;

    protected override IEnumerable<Action> Work()
    {
        if (OneIn(2)) Pause(400); // so that a rival also takes over between two transactions
        return Enumerable.Range(0, World.Random.NextInt(5)).SelectMany(_ =>
            Write(Model.Plan.HasTrail && OneIn(3) ? TransactionPlan.Trail : AnyLedger(), OneIn(2) ? ["a"] : ["a", "b"]));
    }
}
