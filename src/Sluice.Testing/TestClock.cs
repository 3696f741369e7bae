namespace Sluice.Testing;

/// <summary>
/// The clock of a cluster and its clients. It is as fast as the real one, but a test can skip time. Timers that are due then run at once.
/// </summary>
internal sealed class TestClock : TimeProvider, ISkippingClock
{
    /// <summary>The real clock has this limit too. It is about 49 days.</summary>
    public static readonly TimeSpan LongestTimer = TimeSpan.FromMilliseconds(uint.MaxValue - 1);

    private readonly Lock _gate = new();
    private readonly HashSet<Timer> _running = [];
    private readonly List<WeakReference<ClientThread>> _clients = [];
    private readonly long _start = System.GetTimestamp();
    private long _skippedTicks;
    private long _leapedTicks;
    private int _firing; // timers whose callbacks run now

    /// <summary>The real and the skipped time since the clock was created, without leaps. Timers are due by this time.</summary>
    public TimeSpan Elapsed => new(System.GetElapsedTime(_start).Ticks + Interlocked.Read(ref _skippedTicks));

    /// <summary>When the next timer is due, or null if none is running.</summary>
    public TimeSpan? NextDue
    {
        get
        {
            lock (_gate) return _running.Count == 0 ? null : _running.Min(static timer => timer.Due);
        }
    }

    /// <summary>The idle time that has passed in leaps.</summary>
    public TimeSpan Leaped => new(Interlocked.Read(ref _leapedTicks));

    /// <inheritdoc/>
    public TimeProvider Routine => field ??= new RoutineClock(this);

    /// <summary>When the next timer is due that no leap may pass, or null.</summary>
    public TimeSpan? NextStop
    {
        get
        {
            lock (_gate) return _running.Where(static timer => !timer.IsRoutine).Min(static timer => (TimeSpan?)timer.Due);
        }
    }

    /// <summary>When such a timer has last fired.</summary>
    public TimeSpan LastStop { get; private set; }

    /// <summary>True while a timer is due whose callback hasn't ended.</summary>
    public bool IsAnyDue
    {
        get
        {
            lock (_gate) return _firing > 0 || NextDue <= Elapsed;
        }
    }

    /// <inheritdoc/>
    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <inheritdoc/>
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    /// <inheritdoc/>
    public override long GetTimestamp() => (Elapsed + Leaped).Ticks;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => System.GetUtcNow().AddTicks(Interlocked.Read(ref _skippedTicks)) + Leaped;

    /// <inheritdoc/>
    public void AddClient(ClientThread thread)
    {
        lock (_gate)
        {
            _clients.RemoveAll(static client => !client.TryGetTarget(out _));
            _clients.Add(new(thread));
        }
    }

    /// <summary>Waits until the threads of the clients have done the work that waits for them now.</summary>
    public Task WaitForClientsAsync()
    {
        WeakReference<ClientThread>[] clients;
        lock (_gate) clients = [.. _clients];
        return Task.WhenAll(clients.Select(static client =>
            client.TryGetTarget(out ClientThread? thread) ? thread.Start(static async () => await Task.Yield()) : Task.CompletedTask));
    }

    /// <summary>Lets some time be over at once.</summary>
    public void Skip(TimeSpan time)
    {
        Interlocked.Add(ref _skippedTicks, time.Ticks);
        lock (_gate)
        {
            foreach (Timer timer in _running) timer.Schedule();
        }
    }

    /// <summary>Lets some time be over at once, except for the timers and timestamps of <see cref="Routine"/>.</summary>
    public void Leap(TimeSpan time)
    {
        lock (_gate)
        {
            Interlocked.Add(ref _leapedTicks, time.Ticks);
            foreach (Timer timer in _running.Where(static timer => !timer.IsRoutine))
            {
                timer.Due -= time;
                timer.Schedule();
            }
        }
    }

    /// <summary>Lets no timer of <see cref="Routine"/> that runs now be due before a time.</summary>
    public void PostponeRoutine(TimeSpan until)
    {
        lock (_gate)
        {
            foreach (Timer timer in _running.Where(timer => timer.IsRoutine && timer.Due < until)) timer.Due = until;
        }
    }

    public bool HasRoutineTimerBetween(TimeSpan from, TimeSpan to)
    {
        lock (_gate) return _running.Any(timer => timer.IsRoutine && timer.Due > from && timer.Due <= to);
    }

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class RoutineClock(TestClock clock) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

        public override long GetTimestamp() => clock.Elapsed.Ticks;

        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = new Timer(clock, callback, state) { IsRoutine = true };
            timer.Change(dueTime, period);
            return timer;
        }
    }

    private sealed class Timer : ITimer
    {
        private readonly TestClock _clock;
        private readonly TimerCallback _callback;
        private readonly object? _state;
        private readonly ITimer _real;
        private TimeSpan _period;
        private bool _isDisposed;

        public Timer(TestClock clock, TimerCallback callback, object? state)
        {
            (_clock, _callback, _state) = (clock, callback, state);
            _real = System.CreateTimer(static timer => ((Timer)timer!).Fire(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public TimeSpan Due { get; set; }

        public bool IsRoutine { get; init; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThan(dueTime, LongestTimer);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(period, LongestTimer);
            lock (_clock._gate)
            {
                if (_isDisposed) return false;
                _period = period;
                Restart(dueTime);
                return true;
            }
        }

        /// <summary>Asks the real timer to run when this one is due.</summary>
        public void Schedule()
        {
            double leftMs = Math.Ceiling((Due - _clock.Elapsed).TotalMilliseconds);
            _real.Change(TimeSpan.FromMilliseconds(Math.Clamp(leftMs, 0, int.MaxValue)), Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            lock (_clock._gate)
            {
                _isDisposed = true;
                _clock._running.Remove(this);
            }
            _real.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void Restart(TimeSpan dueTime)
        {
            if (dueTime == Timeout.InfiniteTimeSpan)
            {
                _clock._running.Remove(this);
                _real.Change(dueTime, dueTime);
                return;
            }
            Due = _clock.Elapsed + dueTime;
            _clock._running.Add(this);
            Schedule();
        }

        private void Fire()
        {
            lock (_clock._gate)
            {
                if (!_clock._running.Contains(this)) return; // it was stopped or disposed meanwhile
                if (Due > _clock.Elapsed)
                {
                    Schedule(); // the real timer was a little early
                    return;
                }
                Restart(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan);
                if (!IsRoutine) _clock.LastStop = _clock.Elapsed;
                _clock._firing++;
            }
            try
            {
                _callback(_state);
            }
            finally
            {
                lock (_clock._gate) _clock._firing--;
            }
        }
    }
}
