using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>The ids of the records that a handler sends with the headers of its event.</summary>
public sealed class ResultIdTests : TestHost
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_result_of_an_attempt_has_its_own_id_and_the_next_attempt_has_the_same_ids(bool isBatch)
    {
        await UseClusterAsync(configure: static options => options.Topic("parcels"));
        Builder.AddSluice();
        ListenerBuilder shipping = isBatch
            ? App.MapTopic("orders", (ConsumeBatch<string, Paid> all, MessageContext context) =>
                ShipAsync(all[0].Value!, all[0].Headers, context))
            : App.MapTopic("orders", ShipAsync);
        shipping.Configure(static options => (options.Retry.InPlaceAttempts, options.Retry.InPlaceBackoff) = (2, TimeSpan.Zero));
        App.MapTopic("parcels", (string _, Headers headers) => See(headers.GetString("event-id")!));
        await App.StartAsync(Token);
        await Kafka.ProduceAsync("orders", "k", """{"order":1}""", new Headers { { "event-id", "e1" } }, Token);

        string[] ids = await SeenAsync(8);
        Assert.Equal(("e1", 4), (ids[0], ids.Distinct().Count()));
        Assert.Equal(ids[..4], ids[4..]);

        async Task ShipAsync(Paid paid, Headers headers, MessageContext context)
        {
            foreach (string content in (string[])["shoes", "shoes", $"hat of attempt {context.Attempt}"])
                await Kafka.ProduceAsync("parcels", "k", new Note(paid.Order, content), new Headers(headers), Token);
            await Kafka.ProduceAsync("parcels", "k", "socks"u8.ToArray(), headers, Token);
            if (context.Attempt == 1) throw new TimeoutException();
        }
    }

    private sealed record Paid(int Order);

    private sealed record Note(int Order, string Text);
}
