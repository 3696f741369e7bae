using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Sluice.Hosting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>What must neither end a host nor make it hang.</summary>
public sealed class HostSurvivalTests : TestHost
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_early_record_waits_for_its_topic_instead_of_creating_it()
    {
        TestCluster cluster = await UseClusterAsync();
        await cluster.Brokers[0].KillAsync();
        Set("Kafka:Producer:MaxBlockMs=600000");
        Builder.AddSluice().AddTopic("news", partitions: 7);
        await App.StartAsync(Token);
        Task sent = Kafka.ProduceAsync("news", "early", Token).AsTask();
        await cluster.Brokers[0].StartAsync(Token);
        await sent;
        Assert.Equal(7, (await Kafka.Admin.DescribeTopicAsync("news", Token)).Partitions.Count);
    }

    [Fact]
    public async Task A_record_of_the_client_itself_does_not_outlast_the_time_for_the_stop()
    {
        TestCluster cluster = await UseClusterAsync();
        Set("Kafka:Producer:DeliveryTimeoutMs=3600000");
        Builder.AddSluice();
        await App.StartAsync(Token);
        await Kafka.ProduceAsync("orders", "first", Token);
        await cluster.Brokers[0].KillAsync();
        Task sent = Kafka.ProduceAsync("orders", "second", Token).AsTask();
        await StopAtOnceAsync();
        await Assert.ThrowsAnyAsync<KafkaException>(() => sent);
    }

    [Fact]
    public async Task A_consumer_that_cannot_commit_does_not_outlast_the_time_for_the_stop()
    {
        TestCluster cluster = await UseClusterAsync();
        Set("Kafka:Consumer:GroupId=g", "Kafka:Consumer:AutoCommitIntervalMs=3600000");
        Set("Kafka:default.api.timeout.ms=3600000", "Kafka:Consumer:RequestTimeoutMs=3600000");
        Builder.AddSluice().AddConsumer<string, string>(configure: static config => config.AutoOffsetReset = AutoOffsetReset.Earliest);
        await App.StartAsync(Token);
        for (int i = 0; i < 2; i++) await Kafka.ProduceAsync("orders", "x", Token);
        Get<IConsumer<string, string>>().Subscribe("orders");
        await Get<IConsumer<string, string>>().ConsumeAsync(Token).Take(2).ToArrayAsync(Token);
        await cluster.Brokers[0].KillAsync();
        await StopAtOnceAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_dead_letter_on_its_way_does_not_outlast_the_time_for_the_stop()
    {
        TestCluster cluster = await UseClusterAsync();
        Set("Kafka:Producer:DeliveryTimeoutMs=3600000");
        Builder.AddSluice();
        App.MapTopic("orders", static void () => throw new IOException()).WithRetry(1).WithDeadLetter();
        await App.StartAsync(Token);
        IListener listener = Get<IListenerRegistry>()["orders"];
        await Kafka.ProduceAsync("orders", "x", Token);
        await Until.TrueAsync(() => listener.Status.DeadLettered >= 1);
        cluster.Faults.On(ApiKey.Produce).ForTopic("orders.Shop.orders.DLT").Times(int.MaxValue).FailWith(ErrorCode.NotEnoughReplicas);
        await Kafka.ProduceAsync("orders", "y", Token);
        await Until.TrueAsync(() => listener.Status.Failed >= 2);
        await StopAtOnceAsync();
    }

    [Theory]
    [InlineData("Batch:MaxRecords")]
    [InlineData("Consumer:MaxPollRecords")]
    public async Task A_batch_without_a_limit_is_not_allocated(string setting)
    {
        await UseClusterAsync();
        Set($"Kafka:Listeners:orders:{setting}={int.MaxValue}");
        Builder.AddSluice();
        App.MapTopic("orders", (IReadOnlyList<string> texts) => See(texts[0]));
        await App.StartAsync(Token);
        await Kafka.ProduceAsync("orders", "x", Token);
        Assert.Equal(["x"], await SeenAsync(1));
    }

    [Fact]
    public async Task A_logger_that_throws_does_not_end_a_listener()
    {
        await UseClusterAsync();
        Builder.Logging.AddProvider(new BrokenLog());
        Builder.AddSluice();
        App.MapTopic("orders", (string text, MessageContext context) => See(context.Attempt > 1 ? text : throw new IOException()));
        await App.StartAsync(Token);
        await Kafka.ProduceAsync("orders", "x", Token);
        Assert.Equal(["x"], await SeenAsync(1));
    }

    [Theory]
    [InlineData(1_048_400, CompressionType.None)]
    [InlineData(1_500_000, CompressionType.Gzip)]
    [Trait("Category", "Slow")]
    public async Task A_record_that_fitted_its_topic_fits_the_dead_letter_topic(int size, CompressionType compression)
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapTopic("orders", static void () => throw new IOException()).WithRetry(1).WithDeadLetter();
        await App.StartAsync(Token);
        byte[] value = new byte[size];
        if (compression == CompressionType.None) Random.Shared.NextBytes(value);
        await Kafka.CreateProducer<string, byte[]>(new() { MaxRequestSize = 2 * size, CompressionType = compression })
            .ProduceAsync("orders", null, value, null, Token);
        IListener listener = Get<IListenerRegistry>()["orders"];
        await Until.TrueAsync(() => listener.Status is not { DeadLettered: 0, Blocked: [] });
        Assert.IsType<IOException>(listener.Status.LastError);
    }

    private async Task StopAtOnceAsync()
    {
        await App.StopAsync(new CancellationToken(canceled: true)).WaitAsync(Token);
        await ((IAsyncDisposable)App).DisposeAsync().AsTask().WaitAsync(Token);
    }
}
