using System.Data.Common;
using Samples;
using Sluice.Outbox;

namespace EventSourcing;

/// <summary>The events of all orders. They are the truth: the topic and the summaries are made from them.</summary>
internal sealed class EventLog(Database database, IOutbox outbox)
{
    private const string Select = "select order_id, version, type, amount, at_ms from order_events";
    private const string SelectOrder = $"{Select} where order_id = @p1 order by version";

    /// <summary>Stores and publishes an event. Returns why it was refused, or null.</summary>
    public Task<string?> AppendAsync(string orderId, Change change) => database.WriteAsync(async (connection, transaction) =>
    {
        while (true)
        {
            List<OrderEvent> history = await connection.QueryAsync(SelectOrder, ReadRow, orderId);
            // A client that got no response sends its change again.
            if (history.Any(past => new Change(past.Version, past.Type, past.Amount) == change)) return null;
            if (Order.Replay(history).FindObjection(change) is { } objection) return objection;

            // The times of an order never go back, even if a clock does. Otherwise, a past state could lack an earlier event.
            long atMs = history.Select(past => past.At).Append(DateTimeOffset.UtcNow).Max().ToUnixTimeMilliseconds();
            int added = await connection.ExecuteAsync(
                "insert into order_events values (@p1, @p2, @p3, @p4, @p5) on conflict do nothing",
                orderId, change.Version, change.Type, change.Amount, atMs);
            if (added == 0) continue; // Another request has just taken the version. Its event decides the response.

            var next = new OrderEvent(orderId, change.Version, change.Type, change.Amount, DateTimeOffset.FromUnixTimeMilliseconds(atMs));
            await outbox.AddAsync(transaction, OrderEvent.Topic, orderId, next);
            return (string?)null;
        }
    });

    /// <summary>Rebuilds an order as it was at a moment.</summary>
    public async Task<Order> LoadAsync(string orderId, DateTimeOffset at) =>
        Order.Replay((await ReadAsync(orderId)).TakeWhile(past => past.At <= at));

    public Task<List<OrderEvent>> ReadAsync(string orderId) => database.QueryAsync(SelectOrder, ReadRow, orderId);

    public Task<List<OrderEvent>> ReadAllAsync() => database.QueryAsync($"{Select} order by order_id, version", ReadRow);

    public Task<List<OrderEvent>> ReadLatestAsync() => database.QueryAsync($"{Select} order by at_ms desc limit 10", ReadRow);

    public async Task<long> CountAsync() => (await database.QueryAsync("select count(*) from order_events", row => row.GetInt64(0)))[0];

    private static OrderEvent ReadRow(DbDataReader row) =>
        new(row.GetString(0), row.GetInt32(1), row.GetString(2), row.GetInt32(3), DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(4)));
}
