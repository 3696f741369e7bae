using Sluice.Confluent;
using Sluice.Testing;
using Xunit;
using static ConfluentApplication.Broker;

namespace ConfluentApplication;

[Collection(nameof(Broker))]
public sealed class SubscriptionTests(Broker broker)
{
    [Theory]
    [InlineData("group.protocol=classic heartbeat.interval.ms=20")]
    [InlineData("group.protocol=consumer")]
    public async Task A_consumer_joins_when_it_subscribes_and_holds_nobody_up_until_it_consumes(string settings)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options =>
        {
            options.Topic("t", partitions: 2).UseTcp = true;
            options.BrokerConfig["group.consumer.min.heartbeat.interval.ms"] = "20";
            options.BrokerConfig["group.consumer.heartbeat.interval.ms"] = "20";
        });
        settings += $" bootstrap.servers={cluster.BootstrapServers} max.poll.interval.ms=3600000";
        using IConsumer<string, string> idle = broker.Consumer("g", settings).Build();
        using IConsumer<string, string> busy = broker.Consumer("g", settings).Build();

        idle.Subscribe("t");
        Until(() => idle.MemberId.Length > 0);
        busy.Subscribe("t");

        Until(() => busy.Consume(10) is null && busy.Assignment.Count == 1);
        Until(() => idle.Consume(10) is null && idle.Assignment.Count == 1);
        Assert.NotEqual(idle.Assignment, busy.Assignment);
    }

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    [Trait("Category", "Slow")]
    public async Task A_pattern_can_have_the_classes_of_POSIX(string protocol)
    {
        using IProducer<string, string> producer = broker.Producer().Build();
        await producer.ProduceAsync($"{protocol}-x", Text("no"), TestContext.Current.CancellationToken);
        await producer.ProduceAsync($"{protocol}-12", Text("yes"), TestContext.Current.CancellationToken);
        using IConsumer<string, string> consumer = broker.Consumer($"posix-{protocol}", $"group.protocol={protocol}").Build();

        consumer.Subscribe($"^{protocol}[[:punct:]][[:digit:]_]+$");

        Assert.Equal("yes", consumer.Consume(Patience).Message.Value);
        Assert.Single(consumer.Assignment);
    }

    [Theory]
    [InlineData("^a[^[:alpha:][:space:]]", @"^a[^A-Za-z \t-\r]")]
    [InlineData("^[:digit:]", "^[:digit:]")]
    [InlineData(@"^\[[:digit:]\]", @"^\[[:digit:]\]")]
    public void Only_classes_within_brackets_are_replaced(string pattern, string expected) =>
        Assert.Equal(expected, PosixClasses.Replace(pattern));
}
