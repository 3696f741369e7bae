using System.Globalization;
using Sluice.TestKit.Histories;

namespace Sluice.Scenarios.Queues;

/// <summary>Collects what the members of a share group print, and checks the promises of the group against it.</summary>
/// <remarks>
/// Locks are only in the memory of a leader, and end with a connection. So a member can still work on a record that it has lost. That is
/// allowed only around a fault that takes locks, and never for two deliveries whose acknowledgements were both confirmed.
/// </remarks>
internal sealed class QueueHistory
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(int Partition, long Offset), List<Delivery>> _records = [];
    private readonly Dictionary<int, double> _ends = []; // of members
    private readonly List<(double From, double To)> _lockLosses = [];
    private readonly List<string> _problems = [];
    private int _confirmed;
    private int _excused;

    public int Confirmed => Volatile.Read(ref _confirmed);

    public void OnKilling(int member) => _ends[member] = Worker.Now;

    public void OnLocksLost(double since) => _lockLosses.Add((since, Worker.Now));

    public void Read(int member, string? line)
    {
        lock (_lock)
        {
            if (line?.Split(' ') is ["got" or "say" or "result", _, _, _, _, _] words) Add(member, words);
            else if (line is not null) _problems.Add($"member {member}: {line}");
        }
    }

    /// <summary>Describes the written records that were neither acknowledged nor delivered as often as they may be.</summary>
    public string[] FindUnfinished(HistoryEntry[] written)
    {
        lock (_lock)
        {
            return
            [
                .. from entry in written
                   let deliveries = _records.GetValueOrDefault((entry.Partition, entry.Offset)) ?? []
                   where !IsFinished(deliveries) || deliveries.Exists(one => one.Value != entry.Record)
                   select $"record {entry.Record} at ({entry.Partition}, {entry.Offset}) is not done: {string.Join(' ', deliveries)}",
            ];
        }
    }

    /// <summary>Describes the written records that no member has accepted, and that have no dead letter with their value.</summary>
    public string[] FindLost(HistoryEntry[] written, Dictionary<(int, long), long> letters)
    {
        lock (_lock)
        {
            return
            [
                .. from entry in written
                   let position = (entry.Partition, entry.Offset)
                   let deliveries = _records.GetValueOrDefault(position) ?? []
                   where letters.TryGetValue(position, out var letter) ? letter != entry.Record : !deliveries.Exists(MayBeAccepted)
                   select $"record {entry.Record} at {position} has no dead letter, or a wrong one: {string.Join(' ', deliveries)}",
            ];
        }

        static bool MayBeAccepted(Delivery delivery) =>
            delivery is { Said: AcknowledgeType.Accept, Result: not (ErrorCode.InvalidRecordState or ErrorCode.ShareSessionNotFound) };
    }

    /// <summary>Returns the broken promises. Call it when all members have ended.</summary>
    public List<string> Check()
    {
        foreach (((int, long) position, List<Delivery> deliveries) in _records)
        {
            deliveries.Sort(static (one, other) => one.GotAt.CompareTo(other.GotAt));
            string? problem = deliveries.Exists(static one => one.Count > Worker.DeliveryLimit)
                ? "was delivered too often"
                : deliveries.SelectMany((_, i) => deliveries.Skip(i + 1), Compare).FirstOrDefault(static one => one is not null);
            if (problem is not null) _problems.Add($"{position} {problem}: {string.Join(' ', deliveries)}");
        }
        return _problems;
    }

    public override string ToString()
    {
        Delivery[] all = [.. _records.Values.SelectMany(static one => one)];
        IEnumerable<string> results = all.CountBy(static one => one.Result?.ToString() ?? "no result")
            .Select(static one => $"{one.Value} {(one.Key == nameof(ErrorCode.None) ? "confirmed" : one.Key)}");
        return $"{_records.Count} records, {all.Length} deliveries ({string.Join(", ", results)}), "
            + $"{all.Count(static one => one.Count == Worker.DeliveryLimit)} at the limit, "
            + $"{all.Count(static one => one.IsConfirmed && one.SaidAt - one.GotAt > Worker.LockMs)} kept by renewals, "
            + $"{_excused} overlapped after a fault took their locks";
    }

    private void Add(int member, string[] words)
    {
        double time = double.Parse(words[1], CultureInfo.InvariantCulture);
        (int, long) position = (Number(2), Number(3));
        if (!_records.TryGetValue(position, out List<Delivery>? deliveries)) _records[position] = deliveries = [];
        if (words[0] == "got")
        {
            foreach (Delivery one in deliveries) one.IsReplaced |= one.Member == member && one.Said == AcknowledgeType.None;
            deliveries.Add(new Delivery(member, time, Number(4), Number(5)));
            return;
        }
        var type = Enum.Parse<AcknowledgeType>(words[5]);
        List<Delivery> own = deliveries.FindAll(one => one.Member == member && one.Result is null);
        if (words[0] == "say")
        {
            Delivery delivery = own.First(one => one.Said == AcknowledgeType.None && one.Count == Number(4));
            if (type == AcknowledgeType.Renew) delivery.RenewedAt = time;
            else (delivery.Said, delivery.SaidAt) = (type, time);
            return;
        }
        var result = Enum.Parse<ErrorCode>(words[4]);
        if (type != AcknowledgeType.Renew)
        {
            Delivery? delivery = own.Where(one => one.Said == type).MaxBy(one => one.IsReplaced == (result != ErrorCode.None));
            if (delivery is null) _problems.Add($"{position} has a result that member {member} has not asked for");
            else delivery.Result = result;
            if (result == ErrorCode.None) _confirmed++;
        }
        else if (result == ErrorCode.None && own is [var only]) only.LockedAt = Math.Max(only.LockedAt, only.RenewedAt);

        int Number(int index) => int.Parse(words[index], CultureInfo.InvariantCulture);
    }

    /// <summary>An acknowledgement without a response may have counted, and a fault may have swallowed the very last deliveries.</summary>
    private bool IsFinished(List<Delivery> deliveries) => deliveries.Exists(one =>
        (one.IsFinal && one.Result is not (ErrorCode.InvalidRecordState or ErrorCode.ShareSessionNotFound))
        || one.Count == Worker.DeliveryLimit
        || (Worker.IsPoison(one.Value) && one.Count >= Worker.DeliveryLimit - 2 && IsBeforeFault(one.GotAt)));

    private bool IsBeforeFault(double time) =>
        MayHaveLostLocks(time, time + Worker.LockMs) || _ends.Values.Any(end => Math.Abs(end - time) < Worker.LockMs);

    private bool MayHaveLostLocks(double from, double to) => _lockLosses.Exists(loss => loss.From <= to && from <= loss.To);

    private string? Compare(Delivery first, Delivery later)
    {
        // The lock began some time before the member got the record.
        double heldUntil = Math.Min(first.SaidAt, _ends[first.Member]);
        if (!first.IsConfirmed) heldUntil = Math.Min(heldUntil, first.LockedAt + (Worker.LockMs / 2));
        string? problem = null;
        if (later.Member != first.Member && later.GotAt < heldUntil) problem = "was with two members at a time";
        else if (first is { IsConfirmed: true, IsFinal: true }) problem = "came again after its confirmed acknowledgement";
        else if (first.IsConfirmed && later.Count <= first.Count) problem = "was released, but its delivery count did not rise";
        if (problem is null || (first.IsConfirmed && later.IsConfirmed) || !MayHaveLostLocks(first.GotAt, later.GotAt)) return problem;
        _excused++;
        return null;
    }
}
