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
        var customers = orders.GroupBy("by-customer", static order => order.Customer);

        customers.Aggregate("totals", static () => Total.Zero, static (total, order) => total.Add(order))
            .ToStream().SelectKey(static (customer, _) => $"total {customer}").To(Results);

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

    private static async ValueTask WaitAsync(Order order, KeyContext<string, Total, Total> waiting)
    {
        if (order.Number < 0) return;
        if (order.Number % 25 == 0) await Task.Yield();
        waiting.Value = (waiting.Value ?? Total.Zero).Add(order);
        if (order.Number % 2 == 0) waiting.Timer = order.Time.AddSeconds(3);
        else waiting.ClockTimer = waiting.Now.AddSeconds(2);
    }
}
