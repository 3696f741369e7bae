using Xunit;

namespace Sluice.OperationsTests.Monitoring;

/// <summary>An application that writes and reads a few records a second, and whose consumer can hang.</summary>
internal sealed class Shop(string bootstrap) : IAsyncDisposable
{
    private const string DeadLetters = "orders.shop.DLT";

    private readonly KafkaClient _kafka = new(bootstrap);
    private readonly CancellationTokenSource _end = new();
    private Task _work = Task.CompletedTask;
    private volatile bool _hangs;

    public async Task StartAsync()
    {
        IReadOnlyList<AdminResult<string, CreatedTopic>> created = await _kafka.Admin.CreateTopicsAsync(
        [
            new("orders") { Replicas = [[1, 2, 3], [2, 3, 1], [3, 1, 2]] },
            new("payments") { Replicas = [[1, 2, 3]], Configs = new Dictionary<string, string> { ["min.insync.replicas"] = "3" } },
            new("archive") { Replicas = [[1]], Configs = new Dictionary<string, string> { ["remote.storage.enable"] = "true" } },
            new(DeadLetters) { Replicas = [[1, 2, 3]] },

            // Whichever node coordinates the group has only one of these partitions.
            new("clicks") { Replicas = [[1], [2], [3]] },
        ]);
        Assert.All(created, static topic => Assert.Null(topic.Error));
        await ClickAsync(30);
        _work = Task.WhenAll(RepeatAsync(OrderAsync), RepeatAsync(ConsumeAsync));
    }

    public void Hang() => _hangs = true;

    public void Resume() => _hangs = false;

    public Task DrainAsync(string brokers) =>
        _kafka.Admin.AlterConfigAsync(ConfigTarget.AllBrokers, [ConfigChange.Set("sluice.drained.brokers", brokers)]);

    public Task ClickAsync(int count) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(i => _kafka.ProduceAsync("clicks", $"{i}", "click").AsTask()));

    public async Task WriteDeadLetterAsync() => await _kafka.ProduceAsync(DeadLetters, "broken");

    /// <summary>Makes the topic "forecasts" on broker 1, with a record from tomorrow.</summary>
    public async Task WriteForecastAsync()
    {
        var configs = new Dictionary<string, string> { ["message.timestamp.after.max.ms"] = $"{long.MaxValue}" };
        (await _kafka.Admin.CreateTopicsAsync([new("forecasts") { Replicas = [[1]], Configs = configs }]))[0].EnsureSuccess();
        await using IProducer<string, string> producer = _kafka.CreateProducer<string, string>();
        await producer.ProduceAsync(
            new ProducerRecord<string, string>("forecasts", "key", "rain") { Timestamp = DateTimeOffset.UtcNow.AddDays(1) });
    }

    /// <summary>Makes the topic "mails", and rejects its record in a share group whose dead-letter topic is missing.</summary>
    public async Task RejectMailAsync()
    {
        await _kafka.Admin.AlterConfigAsync(
            ConfigTarget.Group("mailers"),
            [ConfigChange.Set("share.auto.offset.reset", "earliest"), ConfigChange.Set("errors.deadletterqueue.topic.name", "dlq.none")]);
        await _kafka.Admin.CreateTopicAsync("mails");
        await _kafka.ProduceAsync("mails", "broken");
        await using var consumer = _kafka.CreateShareConsumer<string, string>(new ShareConsumerConfig { GroupId = "mailers" });
        consumer.Subscribe("mails");
        await foreach (ShareRecord<string, string> mail in consumer.ConsumeAsync().Take(1)) mail.Reject();
    }

    /// <summary>Makes the schedule topic "reminders-later", with a record that is two minutes overdue and has lost its target.</summary>
    public async Task StrandReminderAsync()
    {
        const string Later = "reminders-later";
        const string Delay = "sluice.schedule.delay.ms";
        await _kafka.Admin.CreateTopicAsync("reminders");
        var configs = new Dictionary<string, string> { ["sluice.schedule.target"] = "reminders", [Delay] = "3600000" };
        (await _kafka.Admin.CreateTopicsAsync([new(Later) { Configs = configs }]))[0].EnsureSuccess();
        await using IProducer<string, string> producer = _kafka.CreateProducer<string, string>();
        await producer.ProduceAsync(
            new ProducerRecord<string, string>(Later, "key", "pay") { Timestamp = DateTimeOffset.UtcNow.AddMinutes(-2) });
        await DeleteAsync("reminders");
        await _kafka.Admin.AlterConfigAsync(ConfigTarget.Topic(Later), [ConfigChange.Set(Delay, "0")]);
    }

    public Task ScrubAsync(string topic) => _kafka.Admin.StartScrubAsync([1], new Uuid(1, 1), topic);

    public Task DeleteAsync(string topic) => _kafka.Admin.DeleteTopicAsync(topic);

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _work;
        await _kafka.DisposeAsync();
        _end.Dispose();
    }

    private async Task OrderAsync()
    {
        for (int i = 0; ; i++)
        {
            await _kafka.ProduceAsync("orders", $"{i}", "shoes", cancellationToken: _end.Token);
            await Task.Delay(150, _end.Token);
        }
    }

    private async Task ConsumeAsync()
    {
        await using IConsumer<string, string> consumer = _kafka.CreateConsumer<string, string>(
            new ConsumerConfig { GroupId = "shop", EnableAutoCommit = false, AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Subscribe(["orders", "clicks"]);
        await foreach (ConsumeBatch<string, string> batch in consumer.ConsumeBatchesAsync(cancellationToken: _end.Token))
        {
            while (_hangs) await Task.Delay(100, _end.Token);
            await batch.CommitAsync();
        }
    }

    private async Task RepeatAsync(Func<Task> work)
    {
        while (!_end.IsCancellationRequested)
        {
            try
            {
                await work();
            }
            catch (Exception failure) when (failure is KafkaException or OperationCanceledException)
            {
                // Requests time out while most nodes are down.
            }
        }
    }
}
