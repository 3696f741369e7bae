using Samples;
using Sluice;
using Sluice.Outbox;

namespace EventSourcing;

/// <summary>Keeps a row for each order, from the topic alone, as another service would. A repeat must not add its amount again.</summary>
internal sealed class Summaries(Database database, IInbox inbox)
{
    public const string Group = "order-summaries";

    private const string Update = """
        insert into order_summaries as s values (@p1, 1, @p2, @p3)
        on conflict (order_id) do update set events = s.events + 1, status = excluded.status, total = s.total + excluded.total
        """;

    private long _repeats;

    /// <summary>How many repeated events this process has skipped.</summary>
    public long Repeats => Interlocked.Read(ref _repeats);

    public Task ApplyAsync(ConsumeBatch<string, OrderEvent> batch) => database.WriteAsync(async (connection, transaction) =>
    {
        foreach (ConsumeResult<string, OrderEvent> record in batch)
        {
            OrderEvent next = record.Value!;
            if (await inbox.TryAddAsync(transaction, Group, record.Headers.GetString(OutboxHeaders.EventId)!))
                await connection.ExecuteAsync(Update, next.OrderId, Order.GetStatusAfter(next), next.Amount);
            else
                Interlocked.Increment(ref _repeats);
        }
        return batch.Count;
    });

    public async Task<long> CountEventsAsync() =>
        (await database.QueryAsync("select coalesce(sum(events), 0) from order_summaries", row => row.GetInt64(0)))[0];

    public async Task<Dictionary<string, Order>> ReadAllAsync() => (await database.QueryAsync(
        "select order_id, events, status, total from order_summaries",
        row => (row.GetString(0), new Order(row.GetInt32(1), row.GetString(2), row.GetInt64(3))))).ToDictionary();
}
