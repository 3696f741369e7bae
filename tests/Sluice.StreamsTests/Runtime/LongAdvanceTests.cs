using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Sluice.Protocol;
using Sluice.Streams;
using Sluice.Testing;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

[Trait("Category", "Slow")]
public sealed class LongAdvanceTests : ShopFixture
{
    [Fact]
    public async Task A_day_passes_with_all_its_timers_and_its_retention_but_with_few_of_its_fetches()
    {
        var retention = new Dictionary<string, string> { ["retention.ms"] = $"{23.5 * TimeSpan.MillisecondsPerHour}" };
        await Kafka.Admin.CreateTopicAsync("brief", 1, configs: retention, cancellationToken: Token);
        await Kafka.ProduceAsync("brief", "old", cancellationToken: Token);
        Instance shop = await StartAsync(
            streams => streams.From<string, string>("in")
                .Process<DateTimeOffset, int>("reminders", (_, key) => (key.Value, key.ClockTimer) = (key.Now, key.Now.AddMinutes(450)))
                .OnTimer(key =>
                {
                    key.Emit((int)Math.Round((key.Now - key.Value).TotalMinutes));
                    key.ClockTimer = key.Now.AddMinutes(450);
                })
                .To("out"),
            configure: options => (options.Consumer.HeartbeatIntervalMs, options.Producer.TransactionTimeoutMs) = (null, null));
        await SendAsync(A, "remind me");
        await shop.IdleAsync();
        (long start, int joins) = (Cluster.Time.GetTimestamp(), Cluster.Faults.Count(ApiKey.JoinGroup));
        ConcurrentQueue<int> ticks = [];
        TimeSpan period = TimeSpan.FromMinutes(700);
        using ITimer timer = Cluster.Time.CreateTimer(_ => ticks.Enqueue(CountMinutes()), null, period, period);

        await Cluster.AdvanceAsync(TimeSpan.FromDays(1), Token);

        Assert.Equal(1440, CountMinutes());
        await shop.IdleAsync();
        Assert.Equal("450 900 1350", await ReadOutputAsync<int>());
        Assert.Equal([700, 1400], ticks);
        Assert.Empty(await ReadAsync<string>("brief"));
        Assert.Equal((joins, 0), (Cluster.Faults.Count(ApiKey.JoinGroup), shop.Status.Aborts));
        Assert.InRange(Cluster.Faults.Count(ApiKey.Fetch), 1, 864_000 / 100);

        int CountMinutes() => (int)Cluster.Time.GetElapsedTime(start).TotalMinutes;
    }

    [Fact]
    public async Task The_clock_does_not_leap_while_a_handler_of_a_timer_or_of_a_listener_is_at_work()
    {
        ConcurrentQueue<int> minutes = [];
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.UseTestCluster(Cluster).AddSluice();
        using IHost host = builder.Build();
        host.MapTopic("out", (string _) => WorkAsync()).WithGroup("mailer");
        await host.StartAsync(Token);
        Instance shop = await StartAsync(
            streams => streams.From<string, string>("in")
                .Process<int, string>("reminders", (_, key) => key.ClockTimer = key.Now.AddHours(1))
                .OnTimer(async key =>
                {
                    await WorkAsync();
                    key.Emit("due");
                })
                .To("out"),
            configure: options => options.Consumer.HeartbeatIntervalMs = null);
        await SendAsync(A, "remind me");
        await shop.IdleAsync();

        await Cluster.AdvanceAsync(TimeSpan.FromDays(1), Token);

        Assert.Equal([0, 0], minutes);
        await host.StopAsync(Token);

        // Like a call of a database, this wait has no timer at which the clock would stop.
        async Task WorkAsync()
        {
            long start = Cluster.Time.GetTimestamp();
            await Task.Delay(TimeSpan.FromSeconds(12), ((ISkippingClock)Cluster.Time).Routine!, CancellationToken.None);
            minutes.Enqueue((int)Cluster.Time.GetElapsedTime(start).TotalMinutes);
        }
    }

    [Fact]
    public async Task State_expires_in_an_idle_week_beside_a_table_and_a_listener_that_retries_after_a_day()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("in", 2), Token);
        using var folder = new TemporaryDirectory();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.UseTestCluster(cluster).AddSluice().AddTable<string, string>("in");
        using IHost host = builder.Build();
        List<DateTimeOffset> attempts = [];
        host.MapTopic("in", (string _) =>
        {
            attempts.Add(cluster.Time.GetUtcNow());
            if (attempts.Count == 1) throw new IOException("The mail server is away.");
        }).WithGroup("mailer").WithRetry(inPlace: 1, TimeSpan.FromDays(1));
        IStreamsApplication shop = host.MapStreams(
            "shop",
            streams => streams.From<string, string>("in").GroupBy("by-word", word => word).Count("n").ExpireAfter(TimeSpan.FromDays(6)),
            options =>
            {
                (options.StateDirectory, options.IdleClockDelay) = (folder.Path, TimeSpan.FromMinutes(1));
                options.UseSqlite();
            });
        await host.StartAsync(Token);
        await cluster.CreateClient().ProduceAsync("in", A, "tea", cancellationToken: Token);
        await shop.WaitUntilIdleAsync(Patience, Token);
        await UntilAsync(() => attempts.Count > 0);
        Assert.True(await shop.Store<string, long>("n").ContainsKeyAsync("tea", Token));

        await cluster.AdvanceAsync(TimeSpan.FromDays(7), Token).WaitAsync(Patience, Token);

        await shop.WaitUntilIdleAsync(Patience, Token);
        Assert.False(await shop.Store<string, long>("n").ContainsKeyAsync("tea", Token));
        Assert.Equal(1440, Math.Round((attempts[1] - attempts[0]).TotalMinutes));
        await host.StopAsync(Token);
    }
}
