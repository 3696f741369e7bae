namespace EventSourcing;

/// <summary>The state of an order, and the rules for changing it. The state follows from the events alone.</summary>
internal sealed record Order(int Version = 0, string Status = "Unknown", long Total = 0)
{
    public static Order Replay(IEnumerable<OrderEvent> events) => events.Aggregate(new Order(), static (order, next) => order.Apply(next));

    public static string GetStatusAfter(OrderEvent last) => last.Type is "Placed" or "ItemAdded" ? "Open" : last.Type;

    /// <summary>Returns why the change is not allowed, or null if it is.</summary>
    public string? FindObjection(Change change)
    {
        if (change.Version != Version + 1) return $"The order has version {Version}, so its next event must have {Version + 1}.";
        return (Status, change.Type) switch
        {
            ("Unknown", "Placed") or ("Open", "ItemAdded") => change.Amount >= 0 ? null : "The amount must not be negative.",
            ("Open", "Paid" or "Cancelled") or ("Paid", "Shipped") => change.Amount == 0 ? null : $"{change.Type} has no amount.",
            _ => $"{change.Type} is not possible while the order is {Status}.",
        };
    }

    private Order Apply(OrderEvent next) => new(next.Version, GetStatusAfter(next), Total + next.Amount);
}
