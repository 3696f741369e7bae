namespace Sluice.Scenarios.Everyday;

/// <summary>
/// Knows each record, and judges acknowledgements and readings as they come, because a history of all of them would be too large. The
/// first who names a record's offset fixes it, and everybody else must agree. Any thread may use it.
/// </summary>
internal sealed class RecordBook(Layout layout)
{
    private const int Unknown = -1;

    private readonly Lock _lock = new();
    private readonly List<(PlannedRecord Plan, long Offset)> _records = []; // by id
    private readonly List<int>[] _logs = [.. Enumerable.Range(0, layout.Partitions).Select(static _ => new List<int>())]; // ids by offset
    private readonly List<string> _problems = [];
    private int _acknowledged;

    public int Acknowledged => Volatile.Read(ref _acknowledged);

    public int Unacknowledged
    {
        get
        {
            lock (_lock) return _records.Count - _acknowledged;
        }
    }

    public PlannedRecord Plan(int producer, int partition, int bytes)
    {
        lock (_lock)
        {
            var plan = new PlannedRecord(_records.Count, producer, partition, bytes);
            _records.Add((plan, Unknown));
            return plan;
        }
    }

    /// <summary>The offset is negative if the client doesn't know it.</summary>
    public void Acknowledge(int id, long offset)
    {
        lock (_lock)
        {
            if (offset >= 0) Place($"producer {_records[id].Plan.Producer}", id, offset);
            _acknowledged++;
        }
    }

    public void NoteRead(string reader, int partition, long offset, int id, int bytes)
    {
        lock (_lock)
        {
            if ((uint)id < _records.Count && _records[id].Plan.Partition == partition && _records[id].Plan.Bytes == bytes)
                Place(reader, id, offset);
            else Fail($"{reader} got a record that nobody has sent to {Layout.Find(partition)}, at offset {offset}");
        }
    }

    /// <summary>Returns for each partition the offset behind the last record that anybody has seen.</summary>
    public int[] ReadEnds()
    {
        lock (_lock) return [.. _logs.Select(static log => log.Count)];
    }

    /// <summary>Must be called when all records are acknowledged, and all readers have reached the ends.</summary>
    public void CheckWhole()
    {
        lock (_lock)
        {
            Dictionary<(int Producer, int Partition), long> last = [];
            foreach ((PlannedRecord plan, long offset) in _records)
            {
                if (offset == Unknown) Fail($"{Describe(plan)} was acknowledged, and nobody has read it");
                else if (offset < last.GetValueOrDefault((plan.Producer, plan.Partition)))
                    Fail($"{Describe(plan)} overtook an earlier one");
                last[(plan.Producer, plan.Partition)] = offset;
            }
        }
    }

    public void Fail(string problem)
    {
        lock (_lock)
        {
            if (_problems.Count < Program.MostProblems) _problems.Add(problem);
        }
    }

    /// <summary>Returns the first problems.</summary>
    public string[] ReadProblems()
    {
        lock (_lock) return [.. _problems];
    }

    private static string Describe(PlannedRecord plan) => $"record {plan.Id} of producer {plan.Producer} for {Layout.Find(plan.Partition)}";

    private void Place(string witness, int id, long offset)
    {
        (PlannedRecord plan, long known) = _records[id];
        if (known == offset) return;
        List<int> log = _logs[plan.Partition];
        if (known != Unknown) Fail($"{Describe(plan)} is at offset {known}, and for {witness} also at {offset}");
        else if (offset >= _records.Count) Fail($"{Describe(plan)} is for {witness} at offset {offset}, beyond all that was sent");
        else if (offset < log.Count && log[(int)offset] != Unknown)
            Fail($"{Describe(plan)} is for {witness} at offset {offset}, where record {log[(int)offset]} was");
        else
        {
            while (log.Count <= offset) log.Add(Unknown);
            log[(int)offset] = id;
            _records[id] = (plan, offset);
        }
    }
}
