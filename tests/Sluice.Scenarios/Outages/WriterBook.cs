using System.Collections.Concurrent;
using System.Diagnostics;
using Sluice.TestKit.Histories;

namespace Sluice.Scenarios.Outages;

/// <summary>Numbers the records of one producer, and notes what becomes of them. A record's value is its number.</summary>
/// <param name="waits">Gets the time from sending to the acknowledgement.</param>
/// <param name="writer">The number of the producer, from which those of its records follow.</param>
/// <param name="partitions">The records go to so many partitions in turn.</param>
internal sealed class WriterBook(Waits waits, int writer, int partitions)
{
    private readonly ConcurrentDictionary<long, long> _sentAt = [];
    private long _next = writer * History.RecordsPerWriter;

    public Waits Waits => waits;

    public History History { get; } = new();

    public bool Owns(long record) => record / History.RecordsPerWriter == writer;

    public int PartitionOf(long record) => (int)(record % History.RecordsPerWriter % partitions);

    /// <summary>The timestamp at which the producer got the record.</summary>
    public long SentAt(long record) => _sentAt[record];

    /// <summary>Returns the number of the record that is about to be sent.</summary>
    public long Next()
    {
        long record = _next++;
        _sentAt[record] = Stopwatch.GetTimestamp();
        History.Add(new HistoryEntry(EntryKind.Sent, waits.Client, Record: record));
        waits.Begin(record);
        return record;
    }

    public void Acknowledge(long record, long offset)
    {
        History.Add(new HistoryEntry(EntryKind.Acknowledged, waits.Client, PartitionOf(record), offset, record));
        waits.End(record);
    }

    public void Fail(long record, string reason)
    {
        History.Add(new HistoryEntry(EntryKind.Failed, reason, Record: record));
        waits.Fail(reason);
        waits.End(record);
    }
}
