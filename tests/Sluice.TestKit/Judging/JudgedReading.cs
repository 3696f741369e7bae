using System.Collections.Concurrent;

namespace Sluice.TestKit;

/// <summary>One consumer's way through partitions without transactions. It begins at offset 0, and must skip nothing.</summary>
public sealed class JudgedReading(string name, RecordJudge judge)
{
    private readonly ConcurrentDictionary<TopicPartition, long> _next = [];

    public string Name => name;

    /// <summary>True for a member of a group, which may get records again after a rebalance.</summary>
    public bool MayRepeat { get; init; }

    public long PositionIn(TopicPartition partition) => _next.GetValueOrDefault(partition);

    /// <summary>Returns how many records below these offsets it has not got.</summary>
    public long CountMissing(IReadOnlyDictionary<TopicPartition, long> ends) =>
        ends.Sum(end => Math.Max(0, end.Value - PositionIn(end.Key)));

    public void Note(ReadRecord record)
    {
        long next = PositionIn(record.Partition);
        bool isInTurn = MayRepeat ? record.Offset <= next : record.Offset == next;
        if (!isInTurn) Fail($"it got offset {record.Offset} of {record.Partition} instead of {next}");
        judge.NoteRead(name, record);
        _next[record.Partition] = Math.Max(next, record.Offset + 1);
    }

    public void Fail(string problem) => judge.Fail($"{name}: {problem}");
}
