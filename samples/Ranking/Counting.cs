using Sluice;
using Sluice.Streams;

namespace Ranking;

/// <summary>The topology: it turns the orders of each partition into a tally.</summary>
internal static class Counting
{
    public static void Define(StreamsBuilder streams) => streams.From<string, Order?>(Order.Topic)
        .Process<Order, Tally>("orders", Replace)
        .OnTimer(static order => order.Clear())
        .SelectKey(static change => change.Partition)
        .Process<Tally, Tally>("batches", static (change, batch) =>
        {
            // A whole tally is too large to be written for each order.
            batch.Value = batch.Value?.Append(change, batch.Now) ?? change;
            batch.ClockTimer ??= batch.Now.AddMilliseconds(250);
        })
        .OnTimer(static batch =>
        {
            batch.Emit(batch.Value);
            batch.Clear();
        })
        .Process("tallies", static (Tally batch, KeyState<Tally> tally) => tally.Value = tally.Value?.Append(batch, tally.Now) ?? batch)
        .To(Tally.Topic);

    /// <summary>Emits what a record changes: it subtracts the earlier order with its id, and adds its own. A tombstone has none.</summary>
    private static void Replace(Order? order, KeyContext<string, Order, Tally> known)
    {
        // An order belongs to the window in which it was completed, however late it arrives.
        long age = order is null ? 0 : Scoreboard.GetWindow(known.Now) - Scoreboard.GetWindow(order.CompletedAt);
        bool isTooOld = age >= Scoreboard.Windows;
        bool isLate = !isTooOld && known.Time - order?.CompletedAt > TimeSpan.FromSeconds(Scoreboard.WindowSeconds);
        var counts = new Counts(Read: 1, Repeated: known.HasValue ? 1 : 0, Late: isLate ? 1 : 0, TooOld: isTooOld ? 1 : 0);
        TopicPartitionOffset record = known.Origin!.Value;
        var change = new Tally(record.Partition, record.Offset.Value, record.Offset.Value + 1, counts, []);

        if (known.Value is { } earlier) change.Add(Scoreboard.GetWindow(earlier.CompletedAt), earlier.Product, -earlier.Quantity);
        known.Clear();
        if (order is not null && !isTooOld)
        {
            change.Add(Scoreboard.GetWindow(order.CompletedAt), order.Product, order.Quantity);
            known.Value = order;
            known.ClockTimer = order.CompletedAt.AddSeconds(Scoreboard.Windows * Scoreboard.WindowSeconds); // This limits the state.
        }
        known.Emit(change);
    }
}
