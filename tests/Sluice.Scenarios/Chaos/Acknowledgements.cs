using System.Diagnostics;

namespace Sluice.Scenarios.Chaos;

/// <summary>Remembers which records of a partition were acknowledged, and how long there were none.</summary>
internal sealed class Acknowledgements
{
    private readonly Lock _lock = new();
    private readonly List<WrittenRecord> _records = [];
    private long _lastAt = Stopwatch.GetTimestamp();
    private long _newestSentAt;
    private TimeSpan _longestGap;

    public int Count => _records.Count;

    public void Add(WrittenRecord record, long sentAt)
    {
        lock (_lock)
        {
            _records.Add(record);
            _newestSentAt = Math.Max(_newestSentAt, sentAt);
            TimeSpan gap = Stopwatch.GetElapsedTime(_lastAt);
            if (gap > _longestGap) _longestGap = gap;
            _lastAt = Stopwatch.GetTimestamp();
        }
    }

    /// <summary>True if a record was acknowledged that was sent after this time.</summary>
    public bool HasOneSentAfter(long time)
    {
        lock (_lock) return _newestSentAt > time;
    }

    /// <summary>Returns the longest time without an acknowledgement since the last call.</summary>
    public TimeSpan TakeLongestGap()
    {
        lock (_lock)
        {
            (TimeSpan gap, _longestGap) = (_longestGap, TimeSpan.Zero);
            return gap;
        }
    }

    /// <summary>Compares the acknowledged records with all that the partition contains, and returns what is wrong.</summary>
    public IEnumerable<string> Compare(IReadOnlyList<WrittenRecord> read)
    {
        var last = new Dictionary<int, WrittenRecord>();
        foreach (WrittenRecord record in read)
        {
            bool isAgain = last.TryGetValue(record.Writer, out WrittenRecord before) && before.Number >= record.Number;
            if (isAgain) yield return $"{record} follows {before}";
            last[record.Writer] = record;
        }
        Dictionary<(int, int), long> offsets = [];
        foreach (WrittenRecord record in read) offsets[(record.Writer, record.Number)] = record.Offset;
        foreach (WrittenRecord record in _records)
        {
            // An acknowledgement of a batch that was written earlier has no offset.
            bool isThere = offsets.TryGetValue((record.Writer, record.Number), out long offset);
            if (!isThere) yield return $"{record} was acknowledged and is missing";
            else if (record.Offset >= 0 && record.Offset != offset) yield return $"{record} was acknowledged, but is at offset {offset}";
        }
    }
}
