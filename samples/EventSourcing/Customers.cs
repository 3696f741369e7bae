using System.Text.Json;
using Samples;

namespace EventSourcing;

/// <summary>The load: each customer places an order, adds to it, and pays or cancels it.</summary>
internal static class Customers
{
    private const int Steps = 5;
    private const int OrdersAtOnce = 100;

    public static Task RunAsync(Uri server, int perSecond, CancellationToken token)
    {
        string run = Random.Shared.GetHexString(6, lowercase: true);
        return new HttpLoad(server, number => CreateRequest(run, number)) { PerSecond = perSecond, Connections = 16 }.RunAsync(token);
    }

    private static LoadRequest CreateRequest(string run, long number)
    {
        long order = (number / (Steps * OrdersAtOnce) * OrdersAtOnce) + (number % OrdersAtOnce);
        int version = 1 + (int)(number / OrdersAtOnce % Steps), price = 5 + (int)(number * 37 % 91);
        Change change = version switch
        {
            1 => new(version, "Placed", price),
            2 or 3 => new(version, "ItemAdded", price),
            4 => new(version, order % 10 == 0 ? "Cancelled" : "Paid"),
            _ => new(version, "Shipped"), // This is refused for the cancelled orders.
        };
        return new("POST", $"/orders/{run}-{order}/events", JsonSerializer.Serialize(change));
    }
}
