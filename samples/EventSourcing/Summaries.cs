using System.Data.Common;
using Samples;
using Sluice;
using Sluice.Outbox;

namespace EventSourcing;

/// <summary>Keeps a row for each order, from the topic alone, as another service would. A repeat must not add its amount again.</summary>
internal sealed class Summaries(Database database, IInbox inbox)
{
    public const string Group = "order-summaries";

    private long _repeats;

    /// <summary>How many repeated events this process has skipped.</summary>
    public long Repeats => Interlocked.Read(ref _repeats);

    public Task ApplyAsync(ConsumeBatch<string, OrderEvent> batch) => database.WriteAsync(async (connection, transaction) =>
    {
        string[] ids = [.. batch.Select(record => record.Headers.GetString(OutboxHeaders.EventId)!)];
        bool[] isNew = await inbox.TryAddAllAsync(transaction, Group, ids);
        OrderEvent[] events = [.. batch.Where((_, i) => isNew[i]).Select(record => record.Value!)];
        foreach (IGrouping<string, OrderEvent>[] orders in events.GroupBy(e => e.OrderId).Chunk(100)) await AddAsync(connection, orders);
        return Interlocked.Add(ref _repeats, batch.Count - events.Length);
    });

    public async Task<long> CountEventsAsync() =>
        (await database.QueryAsync("select coalesce(sum(events), 0) from order_summaries", row => row.GetInt64(0)))[0];

    public async Task<Dictionary<string, Order>> ReadAllAsync() => (await database.QueryAsync(
        "select order_id, events, status, total from order_summaries",
        row => (row.GetString(0), new Order(row.GetInt32(1), row.GetString(2), row.GetInt64(3))))).ToDictionary();

    /// <summary>One statement changes many rows, because a round trip for each event could not keep up with many writers.</summary>
    private static Task<int> AddAsync(DbConnection connection, IGrouping<string, OrderEvent>[] orders)
    {
        List<object> values = [];
        List<string> rows = [];
        foreach (IGrouping<string, OrderEvent> events in orders)
        {
            values.AddRange(events.Key, events.Count(), Order.GetStatusAfter(events.Last()), events.Sum(e => (long)e.Amount));
            rows.Add($"(@p{values.Count - 3}, @p{values.Count - 2}, @p{values.Count - 1}, @p{values.Count})");
        }
        string sql = $"""
            insert into order_summaries as s values {string.Join(',', rows)} on conflict (order_id)
            do update set events = s.events + excluded.events, status = excluded.status, total = s.total + excluded.total
            """;
        return connection.ExecuteAsync(sql, [.. values]);
    }
}
