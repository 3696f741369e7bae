using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

public sealed class ShareListenerTests : TestHost
{
    private readonly TaskCompletionSource _gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TestCluster _cluster = null!;
    private KafkaClient _other = null!;

    private IListener Listener => Get<IListenerRegistry>().Listeners[0];

    [Fact]
    public async Task Handlers_share_one_partition_and_leave_what_they_cannot_begin_to_other_members()
    {
        await PrepareAsync("a", "b", "c", "d");
        MapWaiting().WithConcurrency(3);
        await App.StartAsync(Token);

        Assert.Equal(["a", "b", "c"], (await SeenAsync(3)).Order());
        Assert.Equal(["d 1"], await TakeAsync(1));
        _gate.SetResult();
        await UntilFinishedAsync();
        await WaitForHealthAsync("sluice-listener:orders", HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_record_is_released_after_its_attempts_in_place_and_comes_again()
    {
        (await PrepareAsync("a")).AddListener<Moody>().WithRetry(2)
            .Configure(static options => options.Retry.WhenExhausted = ExhaustedAction.Release);
        await App.StartAsync(Token);

        Assert.Equal(["a 1 1", "a 1 2", "a 2 1"], await SeenAsync(3));
        await UntilFinishedAsync();
        await App.StopAsync(Token); // the second delivery can overtake the message about the first
        Assert.Single(Warnings, static line => line.Contains("in delivery 1, and has released it", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_event_of_another_type_becomes_a_dead_letter()
    {
        await PrepareAsync();
        ConcurrentQueue<Paid> handled = [];
        App.MapTopic("orders", (Paid paid) => handled.Enqueue(paid))
            .WithShareGroup("g").WithRetry(1).WithDeadLetter(static options => options.AutoCreate = true);
        await App.StartAsync(Token);
        await Kafka.ProduceEventAsync("orders", "k", new Refunded(1), cancellationToken: Token);
        await Kafka.ProduceEventAsync("orders", "k", new Paid(2), cancellationToken: Token);

        var letters = await _cluster.Topic("orders.g.DLT").WaitForAsync<Refunded>(1, TimeSpan.FromMinutes(10), Token);
        await Until.TrueAsync(() => !handled.IsEmpty);
        Assert.Equal((new Refunded(1), new Paid(2)), (Assert.Single(letters).Value, Assert.Single(handled)));
        Assert.Equal(1, Listener.Status.Failed);
    }

    [Fact]
    public async Task Only_the_bad_and_the_unreadable_record_of_a_batch_become_dead_letters()
    {
        await PrepareAsync("good", "no number", "evil", "fine");
        App.MapTopic("orders", static (IReadOnlyList<int> numbers) => Assert.DoesNotContain(0x6576696C, numbers))
            .WithShareGroup("g").WithRetry(1).WithDeadLetter(static options => options.AutoCreate = true);
        await App.StartAsync(Token);

        await UntilFinishedAsync();
        Assert.Equal((2, 2), (Listener.Status.Processed, Listener.Status.DeadLettered));
        var letters = await _cluster.Topic("orders.g.DLT").WaitForAsync<string>(2, TimeSpan.FromMinutes(10), Token);
        Assert.Equal(["evil", "no number"], letters.Select(static one => one.Value).Order());
    }

    [Fact]
    public async Task A_handler_that_a_stop_cancels_does_not_accept_its_record_by_returning()
    {
        await PrepareAsync("a");
        MapWaiting().Configure(static options => options.DrainTimeout = TimeSpan.Zero);
        await App.StartAsync(Token);
        await SeenAsync(1);

        await App.StopAsync(Token);
        Assert.Equal(["a 2"], await TakeAsync(1));
    }

    [Fact]
    public async Task A_pause_gives_back_the_records_that_wait()
    {
        await PrepareAsync("a", "b");
        MapWaiting().Configure(static options => options.Consumer.MaxPollRecords = 2);
        await App.StartAsync(Token);
        string waiting = await SeenAsync(1) is ["a"] ? "b" : "a";

        await Listener.PauseAsync(Token);
        _gate.SetResult();
        Assert.Equal([$"{waiting} 2"], await TakeAsync(1));
        await Listener.ResumeAsync(Token);
        await SendAsync("c");
        Assert.Equal(["c"], await SeenAsync(1));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_record_stays_locked_until_it_is_acknowledged_by_hand()
    {
        await PrepareAsync("slow");
        Set("Kafka:Consumer:FetchMaxWaitMs=500");
        App.MapTopic("orders", (string value, MessageContext context) =>
        {
            See($"{value} {context.DeliveryCount}");
            _ = _gate.Task.ContinueWith(_ => context.Ack(), TaskScheduler.Default);
        }).WithShareGroup("g").WithManualAck();
        await App.StartAsync(Token);
        Assert.Equal(["slow 1"], await SeenAsync(1));

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(45), Token);
        await SendAsync("next");
        Assert.Equal(["next 1"], await SeenAsync(1));
        _gate.SetResult();
        await UntilFinishedAsync();
    }

    private async Task<ISluiceBuilder> PrepareAsync(params string[] values)
    {
        _cluster = await UseClusterAsync();
        _other = _cluster.CreateClient();
        await _other.Admin.AlterShareGroupOffsetsAsync("g", [new("orders", 0, 0)], Token);
        await SendAsync(values);
        Set("Kafka:Consumer:FetchMaxWaitMs=50");
        return Builder.AddSluice();
    }

    private async Task SendAsync(params string[] values)
    {
        await using IProducer<string, string> producer = _other.CreateProducer<string, string>();
        await producer.ProduceAllAsync(values.Select(static value => new ProducerRecord<string, string>("orders", "k", value)), Token);
    }

    private ListenerBuilder MapWaiting() => App.MapTopic("orders", async (string value, CancellationToken token) =>
    {
        See(value);
        await _gate.Task.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }).WithShareGroup("g");

    /// <summary>Accepts records as another member, and returns their values and delivery counts.</summary>
    private async Task<string[]> TakeAsync(int count)
    {
        await using IShareConsumer<string, string> consumer = _other.CreateShareConsumer<string, string>(new() { GroupId = "g" });
        consumer.Subscribe("orders");
        return await consumer.ConsumeAsync(Token).Take(count).Select(static one =>
        {
            one.Accept();
            return $"{one.Value} {one.DeliveryCount}";
        }).ToArrayAsync(Token);
    }

    private async Task UntilFinishedAsync()
    {
        while (await _other.Admin.ListShareGroupOffsetsAsync("g", cancellationToken: Token) is not [{ Lag: 0 }])
            await Task.Delay(20, Token);
    }

    private sealed class Moody(Action<string> see)
    {
        [KafkaListener("orders", GroupId = "g", IsShareGroup = true)]
        public void Handle(string value, MessageContext context)
        {
            see($"{value} {context.DeliveryCount} {context.Attempt}");
            if (context.DeliveryCount == 1) context.Nack();
        }
    }

    private sealed record Paid(int Order);

    private sealed record Refunded(int Order);
}
