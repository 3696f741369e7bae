using Sluice.Confluent;
using Xunit;

namespace ConfluentApplication;

public sealed class SlowHandlerTests
{
    [Fact]
    public void Consume_returns_although_statistics_take_longer_than_their_interval()
    {
        int calls = 0;
        var config = new ConsumerConfig { BootstrapServers = "127.0.0.1:1", GroupId = "g", StatisticsIntervalMs = 1 };
        using var consumer = new ConsumerBuilder<string, string>(config)
            .SetStatisticsHandler((_, _) => Thread.Sleep(++calls < 10 ? 200 : 0)).Build();
        SpinWait.SpinUntil(() => consumer.Consume(0) is null && calls > 0);
        Assert.Equal(1, calls);
    }
}
