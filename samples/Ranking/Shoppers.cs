using System.Text.Json;
using Samples;

namespace Ranking;

/// <summary>The load: 2,000 orders a second, with a new fashion every ten seconds. Some orders are late, and some are sent again.</summary>
internal static class Shoppers
{
    private static readonly string[] Colors = ["Red", "Blue", "Green", "Black", "White", "Yellow"];
    private static readonly string[] Things = ["kettle", "backpack", "lamp", "umbrella", "keyboard", "scarf", "bicycle", "mug", "tent"];
    private static readonly string[] Products = [.. (from color in Colors from thing in Things select $"{color} {thing}").Shuffle()];

    public static Task RunAsync(Uri server, CancellationToken token)
    {
        long run = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        return new HttpLoad(server, CreateRequest) { PerSecond = 2000, Connections = 100 }.RunAsync(token);

        LoadRequest CreateRequest(long number) =>
            new("PUT", $"/orders/{run}-{number - (number / 100)}", JsonSerializer.Serialize(CreateOrder(), JsonSerializerOptions.Web));
    }

    private static Order CreateOrder()
    {
        Random random = Random.Shared;
        DateTimeOffset now = DateTimeOffset.UtcNow;
        long fashion = now.ToUnixTimeSeconds() / 10 * 7 % Products.Length;
        string product = Products[random.Next(8) == 0 ? fashion : random.Next(1 + random.Next(Products.Length))];
        return new Order(product, random.Next(1, 4), random.Next(20) == 0 ? now.AddSeconds(-random.Next(150)) : now);
    }
}
