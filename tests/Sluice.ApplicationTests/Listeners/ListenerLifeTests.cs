using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>How listeners commit, share partitions and stop.</summary>
public sealed class ListenerLifeTests : ListenerFixture
{
    [Fact]
    public async Task Late_acknowledgements_count_once_and_in_any_order()
    {
        Options.AckMode = AckMode.Manual;
        await SendAsync(0, 0, 3);
        var calls = new ConcurrentQueue<(MessageContext Context, Stream Scoped)>();
        Listener listener = Listen((_, context) => calls.Enqueue((context, context.Services.GetRequiredService<MemoryStream>())));
        await Until.TrueAsync(() => calls.Count == 3);
        MessageContext[] first = [.. calls.Select(static call => call.Context)];
        first[1].Nack();
        foreach (int index in (int[])[2, 2, 1, 0]) first[index].Ack();
        await Until.TrueAsync(() => calls.Count == 4);
        await UntilCommittedAsync(1);
        calls.Last().Context.Ack();
        await UntilCommittedAsync(3);
        Assert.Equal((3, 2, false), (listener.Status.Processed, calls.Last().Context.Attempt, calls.First().Scoped.CanRead));
        Assert.Equal(2, first[2].Offset.Value); // a context outlives its record
    }

    [Fact]
    public async Task Commits_pass_markers_and_aborted_records()
    {
        Options.Consumer.IsolationLevel = IsolationLevel.ReadCommitted;
        Listener listener = Listen();
        await using var producer = Client.CreateProducer<string, int>(new ProducerConfig { TransactionalId = "x" });
        for (int i = 1; i <= 2; i++)
        {
            await using var transaction = await producer.BeginTransactionAsync();
            await transaction.ProduceAsync(new ProducerRecord<string, int>("t", "k", i) { Partition = 0 });
            await (i == 1 ? transaction.CommitAsync() : transaction.AbortAsync());
            await UntilCommittedAsync(2 * i);
        }
        Assert.Equal((1, 0), (Assert.Single(Seen), listener.Status.Lag));
    }

    [Fact]
    public async Task An_offset_beyond_the_log_is_reset()
    {
        await SendAsync(0, 0, 2);
        await Client.Admin.AlterGroupOffsetsAsync("g", [new TopicPartitionOffset("t", 0, 100)]);
        Listen();
        await UntilCommittedAsync(2);
        Assert.Equal([0, 1], Seen);
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    [Trait("Category", "Slow")]
    public async Task Members_that_come_and_go_neither_repeat_nor_reorder_records(GroupProtocol protocol)
    {
        (Options.Consumer.GroupProtocol, Options.Concurrency, Options.CommitInterval) = (protocol, 2, TimeSpan.FromHours(1));
        if (protocol == GroupProtocol.Classic) Options.Consumer.HeartbeatIntervalMs = 100;
        await SendAsync(0, 0, 2000);
        await SendAsync(1, 2000, 2000);
        int delayMs = 20;
        Listener first = Listen(HandleAsync);
        await Until.TrueAsync(() => !Seen.IsEmpty);
        Listener second = Listen(HandleAsync);
        await Until.TrueAsync(() => second.Status.Processed > 0 || Seen.Count >= 4000);
        await first.StopAsync(default);
        Volatile.Write(ref delayMs, 0);
        await Until.TrueAsync(() => Seen.Count >= 4000);
        Assert.Equal(Enumerable.Range(0, 4000).Cast<int?>(), Seen.OrderBy(static value => value / 2000));

        Task HandleAsync(ConsumeResult<Ignore, int?>[] records, MessageContext context, CancellationToken token)
        {
            Seen.Enqueue(records[0].Value);
            return Task.Delay(Volatile.Read(ref delayMs), token);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_lost_partition_cancels_its_handler_and_ignores_its_acknowledgement()
    {
        Options.AckMode = AckMode.Manual;
        await SendAsync(0, 0);
        Listener listener = Listen(async (records, context, token) =>
        {
            Seen.Enqueue(records[0].Value);
            await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            context.Ack();
        });
        await Until.TrueAsync(() => Seen.Count == 1);
        await Cluster.Group("g").RemoveMembersAsync();
        await Until.TrueAsync(() => Seen.Count == 2);
        await listener.StopAsync(new CancellationToken(canceled: true));
        Assert.Equal((0, "Stopped"), ((await GetCommittedAsync()).Offset.Value, listener.Status.State));
    }

    [Fact]
    public async Task A_handler_that_blocks_its_thread_is_unhealthy_while_the_listener_reads_on()
    {
        using var gate = new ManualResetEventSlim();
        await SendAsync(0, 0);
        Listener listener = Listen(value => value == 0 && !gate.Wait(TimeSpan.FromMinutes(10)));
        Options.Consumer.MaxPollIntervalMs = 100; // only for the health check, because the consumer has its settings by now
        await Until.TrueAsync(() => listener.CheckHealth() is (HealthStatus.Unhealthy, string why) && why.Contains('@'));
        await SendAsync(1, 1);
        await Until.TrueAsync(() => listener.Status.InFlight == 2);
        await listener.SetConcurrencyAsync(2);
        await UntilCommittedAsync(1, partition: 1);
        gate.Set();
        await Until.TrueAsync(() => listener.CheckHealth().Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_paused_listener_falls_behind_until_it_is_resumed()
    {
        Options.LagDegraded = 2;
        Listener listener = Listen();
        await listener.PauseAsync();
        await SendAsync(0, 0, 3);
        await Until.TrueAsync(() => listener.Status.InFlight == 3);
        Assert.Equal((0, "Paused", HealthStatus.Degraded), (Seen.Count, listener.Status.State, listener.CheckHealth().Status));
        await listener.ResumeAsync();
        await UntilCommittedAsync(3);
    }

    [Fact]
    public async Task A_listener_whose_client_is_gone_stops_the_host()
    {
        Listener listener = Listen();
        await Until.TrueAsync(() => listener.Status.Partitions == 2);
        await Client.DisposeAsync();
        await Until.TrueAsync(() => listener.Status.State == "Failed" && HostStop.Task.IsCompleted);
    }

    [Fact]
    public async Task The_handler_continues_the_trace_of_the_producer_and_is_measured()
    {
        const string Parent = "00-0123456789abcdef0123456789abcdef-0123456789abcdef-01";
        using var spans = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Sluice.Hosting",
            Sample = static (ref options) => options.Name == "process t" ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
        };
        ActivitySource.AddActivityListener(spans);
        var measured = new ConcurrentDictionary<string, bool>();
        using var meters = new MeterListener();
        meters.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Meter.Name == "Sluice.Hosting") self.EnableMeasurementEvents(instrument);
        };
        meters.SetMeasurementEventCallback<double>((instrument, _, _, _) => measured[instrument.Name] = true);
        meters.SetMeasurementEventCallback<long>((instrument, _, _, _) => measured[instrument.Name] = true);
        meters.Start();
        await Client.ProduceAsync("t", "k", 1, new Headers { { "traceparent", Parent } });
        Activity? span = null;
        Listener listener = Listen((_, _) => span = Activity.Current);
        await Until.TrueAsync(() => listener.Status.Processed == 1);
        meters.RecordObservableInstruments();
        Assert.Equal((Parent, 1, 7), (span!.ParentId, span.Links.Count(), measured.Count));
    }
}
