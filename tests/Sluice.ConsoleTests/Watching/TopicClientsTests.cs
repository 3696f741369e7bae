using System.Text.Json.Nodes;
using Sluice.Testing;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

public sealed class TopicClientsTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_producer_is_one_row_for_all_brokers_and_a_broker_that_is_down_is_named()
    {
        await using TestConsole console = await TestConsole.StartAsync(options => options.Topic("orders", 3, 1).Brokers = 3);
        await using KafkaClient shop = console.Cluster.CreateClient(static config => config.ClientId = "shop");
        for (int i = 0; i < 20; i++) await shop.ProduceAsync("orders", $"key-{i}", "value", cancellationToken: Token);
        TestBroker broker = await console.Cluster.Topic("orders").GetLeaderAsync(0, Token);

        JsonNode page = await console.WaitForAsync("topics/orders/clients", static page => page["notes"]!.AsArray().Count == 0);
        Assert.Equal("shop", (string?)Assert.Single(page["clients"]!.AsArray())!["clientId"]);

        await broker.StopAsync(Token);

        await console.WaitForAsync("topics/orders/clients", page =>
            page["notes"]!.ToJsonString().Contains($"The clients of broker {broker.Id} are unknown.", StringComparison.Ordinal));
    }
}
