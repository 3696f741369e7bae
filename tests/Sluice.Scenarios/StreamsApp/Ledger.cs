using Sluice.StreamsInstance;

namespace Sluice.Scenarios.StreamsApp;

/// <summary>Knows the results that each order must have, and throws at the first one that is wrong or comes twice.</summary>
internal sealed class Ledger
{
    /// <summary>What the global table multiplies payments by.</summary>
    public const long Rate = 3;

    private readonly Lock _lock = new();
    private readonly List<Order> _orders = [];
    private readonly HashSet<int> _uncounted = [];
    private readonly Dictionary<string, Total> _due = [];
    private readonly Dictionary<string, Total> _totals = [];
    private readonly Dictionary<string, Total> _lastMerged = [];
    private readonly HashSet<(string Customer, Total Total)> _committed = [], _queried = [], _merged = [];
    private int _done;

    public int Count => Locked(() => _orders.Count);

    /// <summary>All orders before this one are in their totals, and have met their payments.</summary>
    public int Done => Locked(() =>
    {
        while (_done < _orders.Count && !_uncounted.Contains(_done) && !_due.ContainsKey($"paid {_done}")) _done++;
        return _done;
    });

    public string[] Missing =>
        Locked<string[]>(() => [.. _uncounted.Select(static number => $"total with {number}"), .. _due.Keys, .. ListStaleMerged()]);

    public void Expect(Order order, bool isPaid)
    {
        lock (_lock)
        {
            _orders.Add(order);
            _uncounted.Add(order.Number);
            _due[$"timer {order.Number}"] = new(1, order.Amount, 0);
            _due[$"{(isPaid ? "paid" : "unpaid")} {order.Number}"] = new(1, isPaid ? order.Amount * Rate : 0, 0);
            string window = $"window {order.Customer} {order.Time.ToUnixTimeSeconds() / Shop.WindowSeconds * Shop.WindowSeconds}";
            _due[window] = _due.GetValueOrDefault(window, Total.Zero).Add(order);
        }
    }

    public void OnResult(string key, Total result)
    {
        if (result.Last < 0) return;
        lock (_lock)
        {
            if (key.Split(' ') is ["total", var customer]) OnTotal(customer, result);
            else if (key.Split(' ') is ["merged", _, var owner]) OnMerged(key, owner, result);
            else if (!_due.Remove(key, out Total? due)) throw new InvalidDataException($"\"{key}\" is wrong or came twice: {result}.");
            else if ((due.Count, due.Sum) != (result.Count, result.Sum))
                throw new InvalidDataException($"\"{key}\" is {result}, not {due}.");
        }
    }

    public void OnReport(Report report)
    {
        if (report.Dropped > 0) throw new InvalidDataException($"An instance has dropped {report.Dropped} records.");
        lock (_lock) _queried.UnionWith(TotalsOf(report));
    }

    /// <summary>Judges all queries, once all results are there. Returns what was compared.</summary>
    public string Close(Report[] last) => Locked(() =>
    {
        var final = _totals.Select(static total => (total.Key, total.Value)).ToHashSet();
        final.SymmetricExceptWith(last.SelectMany(TotalsOf));
        if (final.Count > 0) throw new InvalidDataException($"Queries and outputs differ in {string.Join(", ", final.Take(10))}.");
        if (_queried.Except(_committed).ToArray() is [var dirty, ..])
            throw new InvalidDataException($"A query saw the uncommitted {dirty}.");
        if (_merged.Except(_committed).ToArray() is [var wrong, ..])
            throw new InvalidDataException($"The merged update {wrong} has never been a total.");
        return $"{_orders.Count:N0} orders with the sum {_totals.Values.Sum(one => one.Sum):N0}, {_queried.Count:N0} queried totals";
    });

    private static IEnumerable<(string, Total)> TotalsOf(Report report) =>
        report.Totals.Where(static total => total.Value.Last >= 0).Select(static total => (total.Key, total.Value));

    /// <summary>Each update must add one new order to the previous one. So a loss and a duplicate can't cancel each other.</summary>
    private void OnTotal(string customer, Total result)
    {
        Order order = _orders[result.Last];
        Total before = _totals.GetValueOrDefault(customer, Total.Zero);
        if (!_uncounted.Remove(order.Number)) throw new InvalidDataException($"{order} was counted twice.");
        if (order.Customer != customer || result != before.Add(order))
            throw new InvalidDataException($"{order} has changed the total of {customer} from {before} to {result}.");
        _totals[customer] = result;
        _committed.Add((customer, result));
    }

    private void OnMerged(string key, string customer, Total result)
    {
        Total before = _lastMerged.GetValueOrDefault(key, Total.Zero);
        if (result.Count <= before.Count) throw new InvalidDataException($"\"{key}\" was {before}, and is now {result}.");
        _lastMerged[key] = result;
        _merged.Add((customer, result));
    }

    /// <summary>Merging may leave out any update of a customer except the last.</summary>
    private IEnumerable<string> ListStaleMerged() =>
        from total in _totals
        from key in new[] { $"merged commit {total.Key}", $"merged second {total.Key}" }
        where _lastMerged.GetValueOrDefault(key) != total.Value
        select key;

    private T Locked<T>(Func<T> read)
    {
        lock (_lock) return read();
    }
}
