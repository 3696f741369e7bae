using Sluice.Streams;

namespace Sluice.StreamsInstance;

/// <summary>The topology. All results go to one topic, and the first word of a key says which step has made it.</summary>
public static class Shop
{
    public const string Orders = "orders", Payments = "payments", Rates = "rates", Results = "results";
    public const int WindowSeconds = 5, GraceSeconds = 20;

    internal static void Define(StreamsBuilder streams)
    {
        TimeSpan grace = TimeSpan.FromSeconds(GraceSeconds);
        var orders = streams.From<string, Order>(Orders, time: static order => order.Time);
        var payments = streams.From<string, Order>(Payments, time: static payment => payment.Time)
            .Join(streams.GlobalTable<string, long>(Rates), static payment => payment.Customer)
            .Select(static pair => pair.Left.Amount * pair.Right);
        var customers = orders.SelectKey(static order => order.Customer).Repartition("by-customer").SelectAsync(LookUpAsync).GroupByKey();

        var totals = customers.Aggregate("totals", static () => Total.Zero, static (total, order) => total.Add(order));
        totals.ToStream().SelectAsync(LookUpAsync).SelectKey(static (customer, _) => $"total {customer}").To(Results);
        totals.MergeUpdates("each-commit").SelectKey(static (customer, _) => $"merged commit {customer}").To(Results);
        totals.MergeUpdates("each-second", TimeSpan.FromSeconds(1)).SelectAsync(LookUpAsync)
            .SelectKey(static (customer, _) => $"merged second {customer}").To(Results);

        customers.Window(TimeWindows.Tumbling(TimeSpan.FromSeconds(WindowSeconds), grace))
            .Aggregate("sales", static () => Total.Zero, static (total, order) => total.Add(order))
            .WhenClosed().SelectKey(static (window, _) => $"window {window.Key} {window.Start.ToUnixTimeSeconds()}").To(Results);

        orders.LeftJoin("paid", payments, within: TimeSpan.FromSeconds(1), grace)
            .Map(static (key, pair) => ($"{(pair.HasRight ? "paid" : "unpaid")} {key}", new Total(1, pair.Right, pair.Left.Number)))
            .To(Results);

        orders.Process<Total, Total>("waiting", WaitAsync)
            .OnTimer(static waiting =>
            {
                waiting.Emit(waiting.Value);
                waiting.Clear();
            })
            .SelectKey(static (key, _) => $"timer {key}").To(Results);
    }

    /// <summary>Stands for a web service. Some calls are slow, so that others overtake them, and a few fail.</summary>
    private static async Task<T> LookUpAsync<T>(T value)
    {
        int luck = Random.Shared.Next(2000);
        if (luck < 40) await Task.Delay(luck / 2);
        return luck == 0 ? throw new TimeoutException("The pretended service has not answered.") : value;
    }

    private static async ValueTask WaitAsync(Order order, KeyContext<string, Total, Total> waiting)
    {
        if (order.Number < 0) return;
        waiting.Value = (waiting.Value ?? Total.Zero).Add(await LookUpAsync(order));
        if (order.Number % 2 == 0) waiting.Timer = order.Time.AddSeconds(3);
        else waiting.ClockTimer = waiting.Now.AddSeconds(2);
    }
}
