using Sluice.Coordination.Shards;

namespace Sluice.Coordination.Transactions;

/// <summary>A transactional id with its current or last transaction. Only <see cref="State"/> is in the log.</summary>
internal sealed class Transaction
{
    public Transaction(string id, TransactionState state, Action<Transaction, Decision> onDue)
    {
        (Id, State) = (id, state);
        Timer = new ShardTimer(decision => onDue(this, decision));
    }

    public string Id { get; }

    public TransactionState State { get; set; }

    /// <summary>Aborts a transaction that is ongoing, goes on with one that is ending, and otherwise lets the id expire.</summary>
    public ShardTimer Timer { get; }

    /// <summary>What the current producer was before its epoch was raised, because it may have missed that (KIP-360).</summary>
    public ProducerIdentity? Former { get; set; }

    /// <summary>True if a new producer has aborted the last transaction. The old one must not learn the epoch that has fenced it.</summary>
    public bool AwaitsSuccessor { get; set; }

    /// <summary>The user for whom the memory is counted. It is empty until somebody has used the id at this coordinator.</summary>
    public string Owner { get; set; } = "";

    /// <summary>The markers to write, while the transaction is ending.</summary>
    public TransactionEnd? End { get; set; }
}
