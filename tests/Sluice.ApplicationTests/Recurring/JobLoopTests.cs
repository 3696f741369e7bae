using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;
using Sluice.Hosting.Recurring;
using Xunit;

namespace Sluice.ApplicationTests.Recurring;

/// <summary>The pauses, the health and the log of a job whose polls fail, and what a test's clock learns of them.</summary>
public sealed class JobLoopTests : JobHost
{
    private const string Hangs = "hangs";

    private readonly SteppedClock _clock = new();
    private readonly ConcurrentQueue<string> _duringPolls = [];
    private string? _problem;

    [Fact]
    public async Task Two_failures_are_repeated_at_once_and_further_ones_degrade_the_job_and_are_logged_once()
    {
        await PrepareAsync();
        using var job = new RecurringJob("job", CreateScheduler("v1", beforeSetUp: FailAsync), _clock, Log);
        Action next = () => _ = job.StartAsync(new CancellationToken(canceled: true));
        List<string> afterPolls = [];

        foreach (string? problem in (string?[])["down", "down", "down", "down", "denied", Hangs, null])
        {
            _problem = problem;
            next();
            (_, Action timeOut) = await _clock.TakeTimerAsync(Token);
            await Until.TrueAsync(() => _duringPolls.Count > afterPolls.Count);
            if (problem == Hangs) timeOut();
            (TimeSpan pause, next) = await _clock.TakeTimerAsync(Token);
            string alarm = _clock.Alarm > TimeSpan.FromDays(1) ? "tomorrow" : $"{_clock.Alarm.TotalSeconds}";
            afterPolls.Add($"{pause.TotalSeconds} {alarm} {(await job.CheckHealthAsync(new(), Token)).Status}");
            Assert.Equal("0 ", await _clock.DescribeWorkAsync());
        }
        await job.StopAsync(Token);

        Assert.Equal(["1 1 Healthy", "1 1 Healthy", .. Enumerable.Repeat("10 10 Degraded", 4), "10 tomorrow Healthy"], afterPolls);
        Assert.Equal(["1 It is being scheduled.", .. Enumerable.Repeat("0 It is being scheduled.", 6)], _duringPolls);
        Assert.Equal(
            from reason in (string[])["down", "denied", "The cluster has not responded in time."]
            select $"SLU5115 The job job can't be scheduled. The host keeps trying. {reason}",
            Log.All.Take(3));
        Assert.Null(_clock.FindBacklog);
    }

    [Fact]
    public async Task The_start_waits_for_the_first_poll_which_is_outside_of_its_trace_and_the_stop_for_the_last_one()
    {
        await PrepareAsync();
        TaskCompletionSource<Activity?> polling = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource mayEnd = new();
        using var job = new RecurringJob("job", CreateScheduler("v1", beforeSetUp: WaitAsync), _clock, Log);

        using var request = new Activity("a request that starts the host");
        request.Start();
        Task start = job.StartAsync(Token);
        Assert.Null(await polling.Task.WaitAsync(Token));
        Task stop = job.StopAsync(Token);
        await Until.TrueAsync(() => _problem == "stopped");
        Assert.Equal((false, false), (start.IsCompleted, stop.IsCompleted));
        mayEnd.SetResult();
        await Task.WhenAll(start, stop).WaitAsync(Token);

        Assert.Empty(Log.All);

        async Task WaitAsync(CancellationToken stopping)
        {
            polling.SetResult(Activity.Current);
            await Task.Delay(Timeout.Infinite, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _problem = "stopped";
            await mayEnd.Task;
        }
    }

    private async Task FailAsync(CancellationToken token)
    {
        _duringPolls.Enqueue(await _clock.DescribeWorkAsync());
        if (_problem == Hangs) await Task.Delay(Timeout.Infinite, token);
        if (_problem is not null) throw new IOException(_problem);
    }

    /// <summary>Hands each timer to the test, which fires it or not.</summary>
    private sealed class SteppedClock : TimeProvider, ISkippingClock
    {
        private readonly Channel<(TimeSpan, Action)> _timers = Channel.CreateUnbounded<(TimeSpan, Action)>();
        private int _running;

        public TimeSpan Alarm { get; private set; }

        public Func<CancellationToken, Task<string?>>? FindBacklog { get; private set; }

        public ValueTask<(TimeSpan DueIn, Action Fire)> TakeTimerAsync(CancellationToken token) => _timers.Reader.ReadAsync(token);

        public async Task<string> DescribeWorkAsync() => $"{_running} {await FindBacklog!(default)}";

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime != Timeout.InfiniteTimeSpan) _timers.Writer.TryWrite((dueTime, () => callback(state)));
            return Stub.Of<ITimer>((_, arguments) =>
            {
                if (arguments is [TimeSpan changed, _]) Alarm = changed;
                return true;
            });
        }

        public void AddClient(ClientThread thread) => throw new NotSupportedException();

        public IDisposable BeginWork(string name, TimeSpan after = default)
        {
            _running++;
            return Stub.Of<IDisposable>((_, _) => _running--);
        }

        public IDisposable AddIdleCheck(string name, Func<CancellationToken, Task<string?>> findBacklog)
        {
            FindBacklog = findBacklog;
            return Stub.Of<IDisposable>((_, _) => FindBacklog = null);
        }
    }
}
