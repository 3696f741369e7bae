namespace Sluice.Scenarios.Everyday;

/// <summary>
/// What one consumer has read of all partitions, from their beginning. It assigns them itself, because a rebalance may repeat records.
/// Progress is measured towards a goal, so that new records of other partitions can't hide one that is stuck.
/// </summary>
/// <param name="name">Its name in reports, its client id, and its group.</param>
/// <param name="hasSmallLimits">True if its fetches have the limits below, and not the client's defaults.</param>
/// <param name="isLate">True if it ends at its first goal. The others stay, and commit their offsets.</param>
/// <param name="book">Judges the records.</param>
internal sealed class Reading(string name, bool hasSmallLimits, bool isLate, RecordBook book)
{
    public const int SmallPartitionBytes = 64 << 10;
    public const int SmallFetchBytes = 256 << 10;
    public const int CommitIntervalMs = 30_000;

    private readonly Lock _lock = new();
    private readonly long[] _next = new long[book.ReadEnds().Length];
    private int[] _goal = book.ReadEnds();

    public string Name => name;

    public bool HasSmallLimits => hasSmallLimits;

    public bool IsLate => isLate;

    public Progress Progress { get; } = new();

    public void Note(int partition, long offset, int id, int bytes)
    {
        lock (_lock)
        {
            if (offset != _next[partition]) Fail($"it got offset {offset} of {Layout.Find(partition)} instead of {_next[partition]}");
            _next[partition] = offset + 1;
        }
        book.NoteRead(name, partition, offset, id, bytes);
    }

    public void Fail(string problem) => book.Fail($"{name}: {problem}");

    /// <summary>Makes all records that are known by now the goal.</summary>
    public void AimAtEnds()
    {
        lock (_lock) _goal = book.ReadEnds();
    }

    /// <summary>Returns how many records are missing for the goal.</summary>
    public long CountMissing()
    {
        lock (_lock) return _goal.Zip(_next, static (goal, next) => Math.Max(0, goal - next)).Sum();
    }

    public string DescribeMissing()
    {
        lock (_lock)
        {
            int[] behind = [.. Enumerable.Range(0, _goal.Length).Where(i => _next[i] < _goal[i])];
            IEnumerable<string> examples = behind.Take(3).Select(i => $"{Layout.Find(i)} at offset {_next[i]} of {_goal[i]}");
            return $"{behind.Length} partitions, such as {string.Join(", ", examples)}";
        }
    }
}
