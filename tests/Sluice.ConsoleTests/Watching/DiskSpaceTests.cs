using Sluice.Testing;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

public sealed class DiskSpaceTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_broker_tells_the_space_that_it_has_measured_in_the_background()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("t"), Token);
        await using KafkaClient kafka = cluster.CreateClient();
        int broker = (await cluster.Topic("t").GetLeaderAsync(0, Token)).Id;

        // A measurement can come between two requests, but not every time.
        long? before = null;
        for (int attempts = 0; await WriteAndAskAsync() is var free && free != before; before = free) Assert.True(++attempts < 50);

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(11), Token);
        Assert.NotEqual(before, await WriteAndAskAsync());

        async Task<long?> WriteAndAskAsync()
        {
            await kafka.ProduceAsync("t", "value", Token);
            return (await kafka.Admin.DescribeReplicaLogDirectoriesAsync([broker], [], Token))[0].EnsureSuccess()[0].UsableBytes;
        }
    }
}
