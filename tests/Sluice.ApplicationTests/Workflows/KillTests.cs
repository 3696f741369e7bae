using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Workflows;

/// <summary>Workflows keep their promises while callers, listeners and brokers are killed. The seed chooses the faults.</summary>
[Trait("Category", "Slow")]
public sealed class KillTests : IAsyncDisposable
{
    private const string Group = "desk";
    private const int CallsAtOnce = 3;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);
    private static readonly RequestOptions Patient = new() { Timeout = TimeSpan.FromDays(30) };

    private readonly CancellationTokenSource _limit = new(TimeSpan.FromMinutes(10));
    private readonly List<KillableHost> _hosts = []; // also those that were killed
    private readonly ConcurrentQueue<Task> _loops = [];
    private readonly ConcurrentDictionary<KillableHost, int[]> _replies = new(); // for each loop of each caller
    private readonly KillableHost[] _callers = new KillableHost[2];
    private readonly KillableHost[] _listeners = new KillableHost[2];
    private TestCluster _cluster = null!;
    private volatile bool _isOver;

    private enum Fault { Caller, Listener, LeaderOfRequests, LeaderOfReplies, ListenerInCommit, LeaderOfMarks }

    private CancellationToken Token => _limit.Token;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task No_caller_misses_its_reply_or_gets_that_of_another_and_no_occurrence_is_lost_or_doubled(int seed)
    {
        var random = new Random(seed);
        _cluster = await TestCluster.StartAsync(static options => options.Topic("claims", partitions: 2).Brokers = 3, Token);
        for (int i = 0; i < _callers.Length; i++) _callers[i] = await StartCallerAsync();
        for (int i = 0; i < _listeners.Length; i++) _listeners[i] = await StartListenerAsync();
        Fault[] faults = [.. Enum.GetValues<Fault>(), Fault.Caller, Fault.Listener];
        random.Shuffle(faults);

        foreach (Fault fault in faults)
        {
            await WaitForRepliesAsync();
            await CauseAsync(fault, random);
        }
        await WaitForRepliesAsync();
        _isOver = true;

        await Task.WhenAll(_loops).WaitAsync(Token); // A missed reply would leave its loop waiting.
        await CheckOccurrencesAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _limit.CancelAsync();
        await Task.WhenAll(_hosts.Select(static host => host.DisposeAsync().AsTask()));
        if (_cluster is not null) await _cluster.DisposeAsync();
        _limit.Dispose();
    }

    private async Task CauseAsync(Fault fault, Random random)
    {
        int victim = random.Next(2);
        switch (fault)
        {
            case Fault.Caller:
                _callers[victim].Kill();
                _callers[victim] = await StartCallerAsync();
                break;
            case Fault.Listener:
                _listeners[victim].Kill();
                _listeners[victim] = await StartListenerAsync();
                await _cluster.Group(Group).RemoveMembersAsync(Token); // instead of waiting until its session has ended
                break;
            case Fault.ListenerInCommit:
                await KillInCommitAsync(commitArrives: victim == 0);
                break;
            case Fault.LeaderOfMarks:
                await RestartAsync(await _cluster.Topic("ticks.recurring-marks").GetLeaderAsync(0, Token));
                break;
            case Fault.LeaderOfRequests:
                await RestartAsync(await _cluster.Topic("claims").GetLeaderAsync(victim, Token));
                break;
            case Fault.LeaderOfReplies:
                await RestartAsync(await _cluster.Topic("claims.replies").GetLeaderAsync(0, Token));
                break;
        }
    }

    /// <summary>A new host schedules further occurrences, and never learns the outcome of its commit.</summary>
    private async Task KillInCommitAsync(bool commitArrives)
    {
        await _cluster.AdvanceAsync(Period, Token);
        int commits = _cluster.Faults.Count(ApiKey.EndTxn);
        _cluster.Faults.On(ApiKey.EndTxn).Times(int.MaxValue)
            .DropConnection(commitArrives ? DropPoint.AfterProcessing : DropPoint.BeforeProcessing);
        var host = new KillableHost(_cluster, AddJob);
        _hosts.Add(host);
        Task starting = host.App.StartAsync(Token);
        await Until.TrueAsync(() => _cluster.Faults.Count(ApiKey.EndTxn) > commits);
        host.Kill();
        await starting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _cluster.Faults.Clear();
    }

    /// <summary>The hosts have scheduled five minutes ahead, so it takes that long until the work of each host is delivered.</summary>
    private async Task CheckOccurrencesAsync()
    {
        DateTimeOffset end = _cluster.Time.GetUtcNow().AddMinutes(5) - Period;
        await StartListenerAsync();
        await _cluster.WaitUntilIdleAsync(TimeSpan.FromMinutes(10), Token);
        foreach (KillableHost host in _hosts) host.Kill();
        await _cluster.AdvanceAsync(TimeSpan.FromMinutes(5), Token);
        await _cluster.WaitUntilIdleAsync(TimeSpan.FromMinutes(10), Token);

        DateTimeOffset[] delivered =
            [.. from tick in await _cluster.Topic("ticks").ReadAsync<string>(Token) select tick.Headers.GetDueTime()!.Value];
        Assert.Equal(delivered.Select((_, i) => delivered[0] + (i * Period)), delivered);
        Assert.True(delivered[^1] >= end, $"The occurrences end at {delivered[^1]:O}, before {end:O}.");
    }

    private static void AddJob(ISluiceBuilder sluice) =>
        sluice.AddScheduleTopic("ticks-later", target: "ticks").AddRecurring("tick", "*/2 * * * * *", "ticks-later", "tick");

    /// <summary>The broker comes back only after others have taken its place.</summary>
    private async Task RestartAsync(TestBroker broker)
    {
        await broker.KillAsync();
        await WaitForRepliesAsync();
        await broker.StartAsync(Token);
    }

    private async Task<KillableHost> StartListenerAsync()
    {
        var host = new KillableHost(_cluster, AddJob);
        _hosts.Add(host);
        host.App.MapTopic("claims", static (string claim) => $"for {claim}").WithGroup(Group).WithReply();
        await host.App.StartAsync(Token);
        return host;
    }

    private async Task<KillableHost> StartCallerAsync()
    {
        var host = new KillableHost(_cluster);
        _hosts.Add(host);
        await host.App.StartAsync(Token);
        _replies[host] = new int[CallsAtOnce];
        for (int loop = 0; loop < CallsAtOnce; loop++) _loops.Enqueue(CallAsync(host, loop));
        return host;
    }

    private async Task CallAsync(KillableHost host, int loop)
    {
        KafkaClient kafka = host.Kafka;
        try
        {
            while (!_isOver)
            {
                string claim = $"{Guid.NewGuid()}";
                Assert.Equal($"for {claim}", await kafka.RequestAsync<string, string>("claims", claim, claim, Patient, host.Killed));
                Interlocked.Increment(ref _replies[host][loop]);
                await Task.Delay(loop * 10 + 5, host.Killed); // This only limits the CPU time of the test.
            }
        }
        catch (Exception failure) when (host.Killed.IsCancellationRequested && failure is not Xunit.Sdk.XunitException)
        {
            // A process that was killed misses its replies.
        }
    }

    /// <summary>Waits until each loop of each living caller has got further replies, and so the one that it was waiting for.</summary>
    private async Task WaitForRepliesAsync()
    {
        int[] before = [.. Count()];
        IEnumerable<Task> failed = _loops.Where(static loop => loop.IsFaulted);
        await Until.TrueAsync(() => failed.Any() || Count().Zip(before).All(static count => count.First > count.Second + 2));
        await Task.WhenAll(failed);

        IEnumerable<int> Count() => _callers.SelectMany(caller => _replies[caller]);
    }
}
