namespace EventSourcing;

/// <summary>Something that has happened to an order. It is never changed or deleted.</summary>
/// <param name="Version">1 for the first event of the order, 2 for the second, and so on.</param>
/// <param name="Amount">What the event adds to the order's total.</param>
internal sealed record OrderEvent(string OrderId, int Version, string Type, int Amount, DateTimeOffset At)
{
    public const string Topic = "order-events";
}
