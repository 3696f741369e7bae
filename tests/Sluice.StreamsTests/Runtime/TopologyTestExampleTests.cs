using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Streams;
using Sluice.Testing;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

/// <summary>A test as an application would write it, with all defaults.</summary>
public sealed class TopologyTestExampleTests
{
    [Fact]
    public async Task A_cart_is_abandoned_when_the_clock_of_the_cluster_has_advanced()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("carts").Topic("abandoned"), token);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.UseTestCluster(cluster).AddSluice();
        using IHost host = builder.Build();
        IStreamsApplication site = host.MapStreams("site", streams => streams.From<string, string>("carts")
            .Process("items", (string item, KeyState<string> cart) => { (cart.Value, cart.ClockTimer) = (item, cart.Now.AddMinutes(1)); })
            .OnTimer(cart => cart.Emit($"left {cart.Value}"))
            .Where(text => text.StartsWith("left", StringComparison.Ordinal))
            .To("abandoned"));
        await host.StartAsync(token);

        await cluster.CreateClient().ProduceAsync("carts", "ann", "tea", null, token);
        await site.WaitUntilIdleAsync(ShopFixture.Patience, token);
        Assert.Empty(await cluster.Topic("abandoned").ReadAsync<string>(token));
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(1), token);
        await site.WaitUntilIdleAsync(ShopFixture.Patience, token);

        Assert.Equal("left tea", Assert.Single(await cluster.Topic("abandoned").ReadAsync<string>(token)).Value);
    }
}
