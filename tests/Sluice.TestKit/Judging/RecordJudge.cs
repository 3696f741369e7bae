using System.Collections.Concurrent;

namespace Sluice.TestKit;

/// <summary>
/// Judges that no record is lost, repeated, reordered, changed or invented. It takes outcomes and readings as they come, because a history
/// of all of them would be too large. The first who names a record's offset fixes it, and everybody else must agree. For any thread.
/// </summary>
public sealed class RecordJudge
{
    private const int MostProblems = 20;

    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = []; // by id
    private readonly Dictionary<(TopicPartition Partition, long Offset), Entry> _places = [];
    private readonly Dictionary<(string Producer, TopicPartition Partition), int> _lastRead = [];
    private readonly ConcurrentDictionary<TopicPartition, long> _ends = [];
    private readonly ConcurrentQueue<string> _problems = [];

    /// <summary>A producer with <c>acks=1</c> and without idempotence. Its records may be lost, repeated and reordered.</summary>
    public string? UnsafeProducer { get; init; }

    /// <summary>True if producers may give up records. Such a record may be stored or not, but not twice.</summary>
    public bool MayGiveUp { get; init; }

    /// <summary>How many records are planned, which is also the next id.</summary>
    public int Planned => _entries.Count;

    /// <summary>How many records have no outcome yet.</summary>
    public int Pending { get; private set; }

    public int Acknowledged { get; private set; }

    /// <summary>The first problems.</summary>
    public IReadOnlyCollection<string> Problems => _problems;

    /// <summary>Returns for each partition the offset behind the last record that anybody has seen.</summary>
    public Dictionary<TopicPartition, long> ReadEnds() => new(_ends);

    public PlannedRecord Plan(string producer, TopicPartition partition, int bytes = 0)
    {
        lock (_lock)
        {
            Pending++;
            _entries.Add(new Entry(new PlannedRecord(Planned, producer, partition, Math.Max(bytes, PlannedRecord.LeastBytes))));
            return _entries[^1].Plan;
        }
    }

    /// <summary>Takes what a producer was told. The offset is negative if the client doesn't know it.</summary>
    public void NoteOutcome(PlannedRecord record, long offset, string? error = null)
    {
        lock (_lock)
        {
            Entry entry = _entries[record.Id];
            if (entry.HasOutcome) Fail($"{record} has two outcomes");
            if (error is null)
            {
                if (offset >= 0 && IsSafe(entry)) Place(record.Producer, entry, offset);
                Acknowledged++;
            }
            else if (!MayGiveUp) Fail($"{record} has failed: {error}");
            (entry.HasOutcome, entry.IsPromised) = (true, error is null);
            Pending--;
        }
    }

    /// <summary>Takes what a consumer has got. A <see cref="JudgedReading"/> also checks that it gets each offset in turn.</summary>
    public void NoteRead(string reader, ReadRecord read)
    {
        lock (_lock)
        {
            Entry? entry = _entries.ElementAtOrDefault(read.Id);
            if (entry is null || (entry.Plan.Partition, entry.Plan.Bytes) != (read.Partition, read.Bytes))
            {
                Fail($"{reader} got a record that nobody has sent to {read.Partition}, at offset {read.Offset}");
                return;
            }
            Place(reader, entry, read.Offset);
            if (entry.WasRead) return;

            // Consumers skip nothing, so records are read for the first time in the order of their offsets.
            entry.WasRead = true;
            int before = _lastRead.GetValueOrDefault((entry.Plan.Producer, read.Partition));
            if (before > read.Id && IsSafe(entry)) Fail($"{entry.Plan} was overtaken by record {before}");
            _lastRead[(entry.Plan.Producer, read.Partition)] = read.Id;
        }
    }

    /// <summary>Takes back what was promised from an offset on, as the restore of a backup does.</summary>
    public void ForgetFrom(TopicPartition partition, long offset)
    {
        lock (_lock)
        {
            for (long at = offset; _places.Remove((partition, at), out Entry? entry); at++)
                (entry.IsPromised, entry.WasRead) = (false, false);
            _ends[partition] = offset;
        }
    }

    /// <summary>The producers have ended, and this consumer is at the ends. It must have all that was acknowledged or ever read.</summary>
    /// <returns>The acknowledged records of the <see cref="UnsafeProducer"/> that are gone.</returns>
    public PlannedRecord[] CheckWhole(JudgedReading reading)
    {
        lock (_lock)
        {
            foreach (Entry entry in _entries)
            {
                bool isDue = entry.WasRead || (entry.IsPromised && IsSafe(entry));
                bool isThere = entry.WasRead && entry.Offset < reading.PositionIn(entry.Plan.Partition);
                if (!entry.HasOutcome) Fail($"nobody knows what became of {entry.Plan}");
                if (isDue && !isThere) Fail($"{entry.Plan} is lost: {reading.Name} has not got it");
            }
            return [.. from entry in _entries where entry is { IsPromised: true, WasRead: false } && !IsSafe(entry) select entry.Plan];
        }
    }

    /// <summary>Does the same for a new consumer that has got these records.</summary>
    public PlannedRecord[] CheckWhole(IEnumerable<ReadRecord> stored)
    {
        var reading = new JudgedReading("the last reader", this);
        foreach (ReadRecord record in stored) reading.Note(record);
        return CheckWhole(reading);
    }

    /// <summary>Each transaction wrote its number to all partitions. One that is committed or visible must be in each once.</summary>
    public void CheckTransactions(IEnumerable<int> committed, IEnumerable<ReadRecord> stored, int partitions)
    {
        ILookup<int, int> places = stored.ToLookup(static record => record.Id, static record => record.Partition.Partition);
        foreach (int number in committed.Union(places.Select(static place => place.Key)))
        {
            if (!places[number].Order().SequenceEqual(Enumerable.Range(0, partitions)))
                Fail($"transaction {number} is in the partitions [{string.Join(", ", places[number])}]");
        }
    }

    public void Fail(string problem)
    {
        if (_problems.Count < MostProblems) _problems.Enqueue(problem);
    }

    public void ThrowIfFailed()
    {
        if (!_problems.IsEmpty) throw new InvalidOperationException(string.Join('\n', _problems));
    }

    private bool IsSafe(Entry entry) => entry.Plan.Producer != UnsafeProducer;

    private void Place(string witness, Entry entry, long offset)
    {
        TopicPartition partition = entry.Plan.Partition;
        bool isElsewhere = entry.Offset is { } known && known != offset;
        if (isElsewhere && IsSafe(entry)) Fail($"{entry.Plan} is at offset {entry.Offset}, and for {witness} also at {offset}");
        Entry owner = _places.GetValueOrDefault((partition, offset), entry);
        if (owner != entry) Fail($"{entry.Plan} is for {witness} at offset {offset}, where record {owner.Plan.Id} was");
        entry.Offset ??= offset;
        _places[(partition, offset)] = owner;
        _ends[partition] = Math.Max(_ends.GetValueOrDefault(partition), offset + 1);
    }

    private sealed class Entry(PlannedRecord plan)
    {
        public PlannedRecord Plan => plan;

        public long? Offset { get; set; }

        public bool HasOutcome { get; set; }

        public bool IsPromised { get; set; }

        public bool WasRead { get; set; }
    }
}
