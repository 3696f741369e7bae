using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.Metadata;

public sealed class MetadataAgeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>
    /// The pings of a health check keep the rest of the metadata fresh, and a topic that is written to rarely is easily forgotten.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    [Trait("Category", "Slow")]
    public async Task A_producer_notices_new_partitions_whatever_others_ask_for(int minutesBetweenRecords)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        string topic = await cluster.NewTopicAsync();
        await using KafkaClient kafka = cluster.CreateClient();
        var partitions = new HashSet<int>();
        for (int i = 0; i < 15; i++)
        {
            if (i == 7) await kafka.Admin.CreatePartitionsAsync(topic, 2, cancellationToken: Token);
            await kafka.PingAsync(Token);
            partitions.Add((await kafka.ProduceAsync(topic, "value", Token)).Partition);
            await cluster.AdvanceAsync(TimeSpan.FromMinutes(minutesBetweenRecords), Token);
        }
        Assert.Equal(2, partitions.Count);
    }

    [Fact]
    public async Task A_request_is_repeated_if_the_only_broker_closes_an_old_connection_just_then()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(cancellationToken: Token);
        await using KafkaClient kafka = cluster.CreateClient();
        await kafka.PingAsync(Token);
        cluster.Faults.On(ApiKey.Metadata).Times(1).DropConnection();

        await kafka.PingAsync(Token);
    }
}
