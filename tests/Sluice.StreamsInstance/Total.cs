namespace Sluice.StreamsInstance;

/// <summary>A sum of orders, and the number of the last one that was added.</summary>
public sealed record Total(int Count, long Sum, int Last)
{
    public static Total Zero { get; } = new(0, 0, 0);

    public Total Add(Order order) => new(Count + 1, Sum + order.Amount, order.Number);
}
