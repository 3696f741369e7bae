using System.Diagnostics;
using Samples;
using Sluice;

namespace EventSourcing;

/// <summary>Compares the event log with the topic and the summaries. Orders may change meanwhile.</summary>
internal sealed class Audit(EventLog log, Summaries summaries, KafkaClient kafka)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    public async Task<Verdict> CheckAsync(CancellationToken token)
    {
        List<OrderEvent> due = await log.ReadAllAsync();
        Dictionary<string, Order> rows = await summaries.ReadAllAsync();
        var waited = Stopwatch.StartNew();
        while (due.Find(e => e.Version > (rows.GetValueOrDefault(e.OrderId)?.Version ?? 0)) is { } missing)
        {
            if (waited.Elapsed > Patience) return new(false, $"Event {missing.Version} of order {missing.OrderId} has not arrived.");
            await Task.Delay(500, token);
            rows = await summaries.ReadAllAsync();
        }

        // These are read against the flow of the events, so each must contain what was read before it.
        List<OrderEvent> records = await kafka.ReadLogAsync<OrderEvent>(OrderEvent.Topic, token).Select(r => r.Value!).ToListAsync(token);
        ILookup<string, OrderEvent> published = records.Distinct().ToLookup(e => e.OrderId);
        ILookup<string, OrderEvent> committed = (await log.ReadAllAsync()).ToLookup(e => e.OrderId);

        if (published.FirstOrDefault(events => !events.SequenceEqual(committed[events.Key].Take(events.Count()))) is { } wrong)
            return new(false, $"The topic does not have the events of order {wrong.Key} as they were committed.");
        foreach ((string id, Order row) in rows)
        {
            if (row != Order.Replay(published[id].Take(row.Version))) return new(false, $"The summary of order {id} is wrong: {row}.");
        }
        int repeats = records.Count - published.Sum(events => events.Count());
        return new(true, $"All {due.Count:N0} committed events are in the topic in order, with {repeats:N0} repeats and nothing else. "
            + $"The summaries of {rows.Count:N0} orders count each event once.");
    }
}
