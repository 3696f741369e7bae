namespace Sluice.Streams.Watermarks;

/// <summary>Gives watermarks their places in a partition. Each holds only after the records that were committed with it.</summary>
internal sealed class InputWatermarks
{
    private const int MaxPending = 1024;

    private Queue<(Watermark Watermark, long End)> _pending = [];
    private long _end; // of the current watermark
    private (long ClockMs, long End) _nextCaughtUp = (-1, 0);

    /// <summary>What holds after the records that were read.</summary>
    public Watermark Current { get; private set; } = Watermark.None;

    /// <summary>The next watermark and the offset at which it holds, or null.</summary>
    public (Watermark Watermark, long End)? Next => _pending.Count > 0 ? _pending.Peek() : null;

    /// <summary>All that was written to the application's inputs before this time of the clock has been processed here.</summary>
    public long CaughtUpMs { get; private set; } = -1;

    public void Add(Watermark watermark, long end)
    {
        if (_pending.Count == MaxPending) _pending = new(_pending.Where(static (_, index) => index % 2 == 0));
        _pending.Enqueue((watermark, end));
    }

    public void OnRead(long position)
    {
        while (_pending.TryPeek(out var next) && next.End <= position)
            (Current, _end) = (Current.Max(_pending.Dequeue().Watermark), next.End);
    }

    /// <summary>An older goal stays until it is reached, so that steady lag only delays clock timers.</summary>
    public void OnProcessed(long offset)
    {
        if (offset < _nextCaughtUp.End) return;
        CaughtUpMs = offset >= _end ? Current.ClockMs : _nextCaughtUp.ClockMs;
        _nextCaughtUp = (Current.ClockMs, _end);
    }
}
