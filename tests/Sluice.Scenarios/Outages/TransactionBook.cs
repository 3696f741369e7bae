using System.Collections.Concurrent;
using Sluice.TestKit.Histories;

namespace Sluice.Scenarios.Outages;

/// <summary>Notes the commits of one transactional producer. Each transaction writes its number to all partitions.</summary>
internal sealed class TransactionBook
{
    private readonly ConcurrentQueue<long> _committed = new();

    /// <param name="waits">Gets the time between two commits.</param>
    /// <param name="writer">The number of the producer, from which those of its transactions follow.</param>
    public TransactionBook(Waits waits, int writer)
    {
        (Waits, First) = (waits, writer * History.RecordsPerWriter);
        waits.Begin(0);
    }

    public Waits Waits { get; }

    public long First { get; }

    public void Commit(long transaction)
    {
        _committed.Enqueue(transaction);
        Waits.Progress(0);
    }

    /// <summary>Returns what is wrong with the records that a consumer with <c>read_committed</c> has got.</summary>
    public IEnumerable<string> Compare(IEnumerable<HistoryEntry> stored, int partitions)
    {
        ILookup<long, int> places = stored.Where(entry => entry.Record >= First && entry.Record < First + History.RecordsPerWriter)
            .ToLookup(static entry => entry.Record, static entry => entry.Partition);
        return from transaction in _committed.Union(places.Select(static place => place.Key))
               where !places[transaction].Order().SequenceEqual(Enumerable.Range(0, partitions))
               select $"transaction {transaction} of {Waits.Client} is in the partitions [{string.Join(", ", places[transaction])}]";
    }
}
