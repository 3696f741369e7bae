using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

public sealed class SkippedTimeTests
{
    [Fact]
    public async Task The_clock_waits_for_a_client_whose_thread_is_busy()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        KafkaClient client = cluster.CreateClient();
        Task work = client.Thread.Start(static async () =>
        {
            await Task.Yield();
            Thread.Sleep(500); // as on a busy machine
        });

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.True(work.IsCompleted);
    }
}
