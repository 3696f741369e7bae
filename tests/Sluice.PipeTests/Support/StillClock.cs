namespace Sluice.PipeTests.Support;

/// <summary>A clock that moves only when the test advances it. Its timers fire once, within <see cref="Advance"/>.</summary>
internal sealed class StillClock : TimeProvider
{
    private readonly Dictionary<Timer, long> _dueMs = [];
    private long _nowMs = 1_800_000_000_000;

    public override long TimestampFrequency => TimeSpan.MillisecondsPerSecond;

    public override long GetTimestamp() => Interlocked.Read(ref _nowMs);

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(GetTimestamp());

    public bool HasTimerIn(long ms)
    {
        lock (_dueMs) return _dueMs.ContainsValue(GetTimestamp() + ms);
    }

    public void Advance(long ms)
    {
        long nowMs = Interlocked.Add(ref _nowMs, ms);
        Timer[] due;
        lock (_dueMs) due = [.. _dueMs.Where(one => one.Value <= nowMs).Select(static one => one.Key)];
        foreach (Timer timer in due) timer.Fire();
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer(StillClock clock, Action action) : ITimer
    {
        public void Fire()
        {
            Dispose();
            action();
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._dueMs)
            {
                if (dueTime == Timeout.InfiniteTimeSpan) clock._dueMs.Remove(this);
                else clock._dueMs[this] = clock.GetTimestamp() + (long)dueTime.TotalMilliseconds;
            }
            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
