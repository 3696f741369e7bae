using Sluice;

namespace Ranking;

/// <summary>
/// Scores products by their recent orders. A unit that was sold in the current window is worth 24 points, and loses one with each window.
/// The scores follow from the log and the time alone, so all processes come to the same ranking.
/// </summary>
internal sealed class Scoreboard(TimeProvider time)
{
    public const int Places = 20;
    public const int Windows = 24;
    public const int WindowSeconds = 5;

    /// <summary>How far back a new process reads the log. The margin is for clocks that differ.</summary>
    public const int ReplaySeconds = (Windows * WindowSeconds) + 30;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Order> _orders = []; // those that still count, by their ids
    private readonly Dictionary<(long Window, string Product), long> _units = [];
    private readonly Dictionary<int, long> _offsets = [];
    private readonly Dictionary<int, Read> _reads = [];
    private long _window;
    private Counts _counts;

    public void Apply(ConsumeBatch<string, Order> records)
    {
        lock (_lock)
        {
            Advance();
            foreach (ConsumeResult<string, Order> record in records)
            {
                // A listener that has lost its group for a while reads again from its last commit.
                if (record.Offset < _offsets.GetValueOrDefault(record.Partition)) continue;
                Apply(record.Key ?? "", record.Value);
                _offsets[record.Partition] = record.Offset + 1;
                Read read = _reads.GetValueOrDefault(record.Partition, new Read(record.Offset, 0));
                _reads[record.Partition] = read with { Count = read.Count + 1 };
            }
        }
    }

    public Standing GetStanding()
    {
        lock (_lock)
        {
            Advance();
            IEnumerable<Rank> ranks = _units
                .Where(sold => sold.Value > 0 && sold.Key.Window <= _window)
                .GroupBy(static sold => sold.Key.Product, sold => sold.Value * GetPoints(sold.Key.Window))
                .Select(static points => new Rank(points.Key, points.Sum()))
                .OrderByDescending(static rank => rank.Score).ThenBy(static rank => rank.Product, StringComparer.Ordinal);
            return new Standing([.. ranks.Take(Places)], _window, new(_offsets), new(_reads), _counts);
        }
    }

    private void Apply(string id, Order? order)
    {
        _counts.Read++;
        if (_orders.Remove(id, out Order? earlier))
        {
            _units[(GetWindow(earlier.CompletedAt), earlier.Product)] -= earlier.Quantity;
            _counts.Repeated++;
        }
        if (order is null) return; // a tombstone cancels the order

        // An order belongs to the window in which it was completed, however late it arrives.
        long window = GetWindow(order.CompletedAt);
        if (GetPoints(window) <= 0)
        {
            _counts.TooOld++;
            return;
        }
        if (window < _window - 1) _counts.Late++;
        _orders[id] = order;
        _units[(window, order.Product)] = _units.GetValueOrDefault((window, order.Product)) + order.Quantity;
    }

    /// <summary>Forgets what is worth nothing any more. That is what limits the memory.</summary>
    private void Advance()
    {
        long now = GetWindow(time.GetUtcNow());
        if (now <= _window) return;
        _window = now;
        foreach ((string id, Order order) in _orders)
            if (GetPoints(GetWindow(order.CompletedAt)) <= 0) _orders.Remove(id);
        foreach ((long Window, string Product) key in _units.Keys)
            if (GetPoints(key.Window) <= 0) _units.Remove(key);
    }

    private long GetPoints(long window) => Windows - (_window - window);

    private static long GetWindow(DateTimeOffset moment) => moment.ToUnixTimeSeconds() / WindowSeconds;
}
