using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Recurring;

/// <summary>Hosts declare a job on a test cluster, and the test reads the target.</summary>
public sealed class RecurringJobTests : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly List<IHost> _hosts = [];
    private readonly ConcurrentQueue<string?> _logged = [];
    private TestCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private DateTimeOffset Now => _cluster.Time.GetUtcNow();

    /// <summary>A daily run whose time is far from now, so that no test depends on when it runs.</summary>
    private string Nightly => $"0 {Now.AddHours(12).Hour} * * *";

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Three_days_give_three_nightly_runs_with_their_type_and_ids_and_a_job_without_hosts_ends_after_the_next()
    {
        await StartClusterAsync();
        IHost host = await StartHostAsync(Nightly, new MakeReport("v1"));
        await _cluster.AdvanceAsync(TimeSpan.FromDays(3), Token);

        var runs = await ReadRunsAsync();
        Assert.Equal(3, runs.Count);
        AssertRegular(runs, TimeSpan.FromDays(1));
        Assert.All(runs, static run => Assert.Equal(("job", nameof(MakeReport)), (run.Key, run.Headers.GetString("event-type"))));
        Assert.Distinct(runs.Select(static run => run.Headers.GetString("event-id")));

        await host.StopAsync(Token);
        await _cluster.AdvanceAsync(TimeSpan.FromDays(3), Token);
        Assert.Equal(4, (await ReadRunsAsync()).Count);

        await StartHostAsync(Nightly, new MakeReport("v1"));
        Assert.Equal(4, (await ReadRunsAsync()).Count);
        Assert.Single(_logged, "OccurrencesWereSkipped");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_host_that_started_last_decides_whatever_the_clocks_say_and_an_older_one_takes_over_when_it_is_gone()
    {
        await StartClusterAsync();
        await StartHostAsync(Nightly, "old", skew: TimeSpan.FromDays(400));
        IHost newer = await StartHostAsync(Nightly, "new", skew: TimeSpan.FromDays(-400), topic: "later-2");
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(4), Token);
        Assert.Equal(["later-2 new"], await ListPendingAsync());

        await newer.StopAsync(Token);
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(4), Token);

        Assert.Equal(["later old"], await ListPendingAsync());
    }

    [Fact]
    public async Task A_host_whose_commit_is_held_until_another_has_fenced_it_schedules_nothing()
    {
        await StartClusterAsync();
        FaultGate commit = _cluster.Faults.On(ApiKey.EndTxn).Hold();
        Task<IHost> older = StartHostAsync(Nightly, "old");
        await commit.Entered.WaitAsync(Limit, Token);

        IHost newer = await StartHostAsync(Nightly, "new", topic: "later-2");
        await Until.TrueAsync(async () => await ListPendingAsync() is [_]);
        commit.Release();
        await older;
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(30), Token);

        Assert.Equal(["later-2 new"], await ListPendingAsync());
        Assert.Contains("sluice-recurring:job", (await newer.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_job_that_can_not_be_scheduled_is_degraded_until_its_topic_gets_a_target()
    {
        await StartClusterAsync();
        await SetTargetAsync("");
        IHost host = await StartHostAsync(Nightly, "v");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(15), Token);
        Assert.Equal((HealthStatus.Degraded, "JobIsNotScheduled"), (await CheckAsync(), Assert.Single(_logged)));

        await SetTargetAsync("reports");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(15), Token);
        await _cluster.WaitUntilIdleAsync(Limit, Token);

        Assert.Equal((HealthStatus.Healthy, "later v"), (await CheckAsync(), Assert.Single(await ListPendingAsync())));

        async Task<HealthStatus> CheckAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Token)).Entries["sluice-recurring:job"].Status;

        Task SetTargetAsync(string target) => _cluster.Client.Admin.AlterConfigAsync(
            ConfigTarget.Topic("later"), [ConfigChange.Set("sluice.schedule.target", target)], false, Token);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _hosts) await ((IAsyncDisposable)host).DisposeAsync();
        await _cluster.DisposeAsync();
    }

    private static void AssertRegular(IReadOnlyList<ConsumeResult<string?, string>> runs, TimeSpan period)
    {
        DateTimeOffset?[] times = [.. runs.Select(static run => run.Headers.GetDueTime())];
        Assert.Equal(times.Select((_, i) => times[0]!.Value + (i * period)), times.OfType<DateTimeOffset>());
    }

    private async Task StartClusterAsync() => _cluster = await TestCluster.StartAsync(
        static options => options.ScheduleTopic("later", "reports", 2).ScheduleTopic("later-2", "reports", 2), Token);

    private async Task<IHost> StartHostAsync<T>(string cron, T message, TimeSpan skew = default, string topic = "later") where T : notnull
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new());
        builder.AddSluice().AddRecurring("job", cron, topic, message).Services.UseTestCluster(_cluster);
        if (skew != default)
            builder.Services.AddSingleton<ClientOverride>((_, _, options) => options.TimeProvider = new SkewedClock(_cluster.Clock, skew));
        ILogger log = Stub.Of<ILogger>((call, arguments) =>
        {
            if (arguments is [LogLevel.Warning, EventId { Id: >= 9160 and <= 9169 } id, ..]) _logged.Enqueue(id.Name);
            return call == nameof(ILogger.IsEnabled) ? true : null;
        });
        builder.Logging.AddProvider(Stub.Of<ILoggerProvider>((_, _) => log));
        IHost host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync(Token);
        return host;
    }

    private async Task<IReadOnlyList<ConsumeResult<string?, string>>> ReadRunsAsync()
    {
        await _cluster.WaitUntilIdleAsync(Limit, Token);
        return await _cluster.Topic("reports").ReadAsync<string>(Token);
    }

    private async Task<List<string>> ListPendingAsync()
    {
        List<string> pending = [];
        foreach (string topic in (string[])["later", "later-2"])
        {
            ScheduledRecords found = await _cluster.Client.Admin.ListScheduledAsync(topic, null, Token);
            pending.AddRange(found.Records.Select(record => $"{topic} {System.Text.Encoding.UTF8.GetString(record.Value!)}"));
        }
        return pending;
    }

    public sealed record MakeReport(string Version);
}
