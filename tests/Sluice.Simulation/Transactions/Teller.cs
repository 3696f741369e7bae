using System.Globalization;
using Sluice.Base;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Clusters;

namespace Sluice.Simulation.Transactions;

/// <summary>
/// The workload <c>bank</c>. The balance of an account is the offset of its group. A transfer reads it, appends a debit and a credit to
/// different partitions, and writes the new balance. The check uses only what consumers read, as a second opinion.
/// </summary>
internal sealed class Teller(ClusterWorld world, TransactionModel model, string id, bool isRival = false)
    : TransactionalProducer(world, model, id, isRival)
{
    private const long OpeningBalance = 1_000_000;

    public override void Check()
    {
        long balance = OpeningBalance;
        foreach (string[] debit in TransactionModel.TextsOf(Id, Model.Ledger[0]).Select(static text => text.Split(':')))
        {
            if (Parse(debit[0]) != balance) throw new ViolationException("wrong-balance", $"{Id} had {balance}, but {debit[0]} was read");
            balance -= Parse(debit[1]);
        }
        long total = balance + Model.Ledger.Skip(1).SelectMany(values => TransactionModel.TextsOf(Id, values)).Sum(Parse);
        if (total != OpeningBalance) throw new ViolationException("wrong-total", $"{Id} and its payees have {total}");
    }

    protected override IEnumerable<Action> Work()
    {
        yield return FetchOffset;
        long balance = Offset < 0 ? OpeningBalance : Offset;
        int amount = World.Random.NextInt(200) - 100;
        IEnumerable<Action>[] parts =
        [
            Write(LedgerAt(0), FormattableString.Invariant($"{balance}:{amount}")),
            Write(LedgerAt(OneIn(2) ? 1 : 2), amount.ToString(CultureInfo.InvariantCulture)),
            CommitOffset(balance - amount),
        ];
        foreach (Action step in parts.OrderBy(_ => World.Random.Next()).SelectMany(static part => part)) yield return step;
    }

    private static long Parse(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
