namespace Sluice.PipeTests.Sinks;

/// <summary>
/// A clock for a client on which a read that finds no record waits until the test ends it. No other limit of a client is as short as
/// the quarter of a second for which a sink reads, so all others keep to the cluster's time.
/// </summary>
internal sealed class HeldReads(TimeProvider cluster) : TimeProvider
{
    private volatile Read? _last;

    /// <summary>The read that waits for records now, or null.</summary>
    public Read? Waiting => _last is { IsOver: false } read ? read : null;

    public override long TimestampFrequency => cluster.TimestampFrequency;

    public override long GetTimestamp() => cluster.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        bool isRead = state is CancellationTokenSource && dueTime.TotalMilliseconds is > 0 and <= 250;
        if (!isRead) return cluster.CreateTimer(callback, state, dueTime, period);
        var read = new Read(dueTime, () => callback(state));
        return _last = read;
    }

    internal sealed class Read(TimeSpan limit, Action timeOut) : ITimer
    {
        private volatile bool _isOver;

        public double LimitMs => limit.TotalMilliseconds;

        public bool IsOver => _isOver;

        public void End()
        {
            Dispose();
            timeOut();
        }

        public bool Change(TimeSpan dueTime, TimeSpan period) => false;

        public void Dispose() => _isOver = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
