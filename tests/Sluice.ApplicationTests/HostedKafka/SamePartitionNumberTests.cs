using Sluice.ApplicationTests.Hosts;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.HostedKafka;

/// <summary>The topics orders and payments have six partitions each, and two instances match their records by key.</summary>
public sealed class SamePartitionNumberTests : TestHost
{
    [Theory]
    [InlineData("", "uniform,range", GroupKind.Consumer, "range")]
    [InlineData("group.protocol=consumer", "uniform,range", GroupKind.Consumer, "range")]
    [InlineData("group.protocol=classic", "uniform,range", GroupKind.Classic, "range")]
    [InlineData("", "uniform", GroupKind.Classic, "range")]
    [InlineData("group.protocol=consumer", "uniform", GroupKind.Consumer, "uniform")]
    [InlineData("group.remote.assignor=uniform", "range,uniform", GroupKind.Consumer, "uniform")]
    [Trait("Category", "Slow")]
    public async Task Several_topics_get_the_range_assignor_if_they_can(string settings, string ofBroker, GroupKind kind, string assignor)
    {
        await using TestCluster cluster = await StartAsync(ofBroker);
        await using KafkaClient client = cluster.CreateClient();
        await using IConsumer<string, string> first = Join(client, settings, "orders", "payments");
        await using IConsumer<string, string> second = Join(client, settings, "orders", "payments");
        GroupDescription group = await WaitAsync(client, [first, second], partitions: 12);
        Assert.Equal((kind, assignor), (group.Kind, group.Assignor));
        if (assignor == "range") AssertTogether(group);
    }

    [Theory]
    [InlineData("uniform,range")]
    [InlineData("uniform")]
    public async Task A_single_topic_has_the_choice_of_the_broker_until_a_second_one_is_added(string ofBroker)
    {
        await using TestCluster cluster = await StartAsync(ofBroker);
        await using KafkaClient client = cluster.CreateClient();
        await using IConsumer<string, string> first = Join(client, "", "orders");
        await using IConsumer<string, string> second = Join(client, "", "orders");
        Assert.Equal("uniform", (await WaitAsync(client, [first, second], partitions: 6)).Assignor);

        first.Subscribe("orders", "payments");
        second.SubscribePattern("orders|payments");
        AssertTogether(await WaitAsync(client, [first, second], partitions: 12));
    }

    private static void AssertTogether(GroupDescription group) => Assert.All(
        group.Members,
        static member => Assert.Equal([2, 2, 2], member.Partitions.CountBy(static id => id.Partition).Select(static one => one.Value)));

    private static IConsumer<string, string> Join(KafkaClient client, string settings, params string[] topics)
    {
        var config = Config.Parse<ConsumerConfig>($"{settings}\ngroup.id=g\nheartbeat.interval.ms=50\nfetch.max.wait.ms=20");
        IConsumer<string, string> consumer = client.CreateConsumer<string, string>(config);
        consumer.Subscribe(topics);
        return consumer;
    }

    private Task<TestCluster> StartAsync(string assignors) => TestCluster.StartAsync(
        options =>
        {
            options.Topic("orders", 6).Topic("payments", 6).BrokerConfig["group.consumer.assignors"] = assignors;
            options.BrokerConfig["group.consumer.heartbeat.interval.ms"] = "50";
            options.BrokerConfig["group.consumer.min.heartbeat.interval.ms"] = "50";
        },
        Token);

    private async Task<GroupDescription> WaitAsync(KafkaClient client, IConsumer<string, string>[] consumers, int partitions)
    {
        while (true)
        {
            await Task.WhenAll(consumers.Select(async one => await one.ConsumeOneAsync(TimeSpan.FromMilliseconds(50), Token)));
            if (!Array.TrueForAll(consumers, consumer => consumer.Assignment.Count == partitions / 2)) continue;
            GroupDescription group = await client.Admin.DescribeGroupAsync("g", Token);
            if (group.State == GroupState.Stable && group.Members.Sum(static one => one.Partitions.Count) == partitions) return group;
        }
    }
}
