using Sluice.Streams.Operators;
using Sluice.Streams.Tasks;
using Sluice.Streams.Watermarks;

namespace Sluice.Streams.Runtime;

/// <summary>Connects a running task with the tasks before and after it: what it waits for, and what it reports with its offsets.</summary>
internal sealed class TaskWatermarks : IRecordGate
{
    private readonly StreamsContext _context;
    private readonly TaskCore _core;
    private readonly InputFeed[] _feeds;
    private readonly InputFeed[] _awaited;
    private readonly RepartitionOutput[] _outputs;
    private readonly OutputBuffer _records;
    private readonly bool _hasWatchedInput;
    private readonly ITimer? _testStop;
    private int _spentRecords;
    private bool _isBusy = true;
    private long _committedSettled = long.MinValue;

    public TaskWatermarks(StreamsContext context, TaskRun run, TaskCore core, TaskStart start)
    {
        (_context, _core, _feeds, _records) = (context, core, run.Feeds, run.Output.Records);
        WatermarkPlan plan = context.Watermarks.Plan;
        _awaited = Array.FindAll(_feeds, feed => plan.IsAwaited(feed.Id.Topic));
        _hasWatchedInput = Array.Exists(_feeds, feed => context.Watermarks.Table.Topics.ContainsKey(feed.Id.Topic));
        _outputs =
        [
            .. from topic in plan.Topics
               where _feeds.Any(feed => topic.Upstream.Contains(feed.Id.Topic))
               select new RepartitionOutput(context, run.Owner, topic, start.Offsets),
        ];
        if (_awaited.Length + _outputs.Length > 0) core.Time.Gate = this;
        if (core.Time.ClockTimers.Count > 0) _testStop = context.Time.CreateStop();
    }

    /// <summary>True if its last time slice has ended at a record that waits for other tasks.</summary>
    public bool IsHeldBack { get; private set; }

    /// <summary>True if that is because it is too far ahead. Other tasks may in turn be waiting for its commit.</summary>
    public bool IsAhead { get; private set; }

    /// <summary>True if the tasks after it must hear of it, although it may have processed nothing.</summary>
    public bool HasNews { get; private set; }

    /// <summary>True if polls must list the ends of its inputs.</summary>
    public bool NeedsEnds => _hasWatchedInput || _core.Time.ClockTimers.Count > 0 || _context.Options.IdleClockDelay is not null;

    /// <summary>True if records or clock timers wait for the next poll.</summary>
    public bool IsWaiting { get; private set; }

    /// <summary>True if a higher watermark could make it send results, or report more.</summary>
    public bool IsListening { get; private set; }

    /// <summary>True from its start until it has heard of the tasks before it.</summary>
    public bool LacksWatermark => _hasWatchedInput && Array.Exists(_feeds, static feed => feed.Watermarks.Current.Poll < 0);

    public void BeforeSlice()
    {
        (IsHeldBack, IsAhead) = (false, false);
        if (_core.Time.ClockTimers.Count == 0) return;
        long caughtUpMs = long.MaxValue;
        foreach (InputFeed feed in _feeds)
        {
            if (feed.Watermarks.CaughtUpMs < feed.Watermarks.Current.ClockMs) feed.Watermarks.OnProcessed(feed.FindPosition().Offset);
            caughtUpMs = Math.Min(caughtUpMs, feed.Watermarks.CaughtUpMs);
        }
        _core.Time.CaughtUpMs = caughtUpMs;
    }

    /// <param name="isBusy">False if the task has done all that was due.</param>
    public void AfterSlice(bool isBusy)
    {
        _isBusy = isBusy;
        _testStop?.StopIn(_core.Time.ClockTimers.Min(static findNext => findNext()) - _context.Time.GetUtcNow().ToUnixTimeMilliseconds());
        Spend();
        IsWaiting = IsHeldBack || Array.Exists(_feeds, static feed => feed.Sorter is { Count: > 0 }) || _core.Time.AwaitsCatchingUp;
        bool getsWatermarks = _hasWatchedInput || _context.Options.IdleClockDelay is not null;
        IsListening = (_hasWatchedInput && _outputs.Length > 0) || (getsWatermarks && _core.Time.HoldsResults);
        HasNews = false;
        foreach (RepartitionOutput output in _outputs)
        {
            output.Held = _core.Time.FindOldestHeld(output.Sink);
            output.Delayed = _core.Time.FindOldestHeld(output.Sink, onlyDelayed: true);
            HasNews |= IsNews(output);
        }
    }

    public bool AwaitsOlder(TaskInput input)
    {
        foreach (InputFeed feed in _awaited)
        {
            if (feed.Input.Waiting > 0) continue;
            long time = feed.Input.IsLoadedFirst ? long.MaxValue - 1 : input.HeadTime;
            if (WatermarkRule.MayBringOlder(feed.Watermarks.Current, feed.OldestHeldTime, time, input.Head.Poll)) return IsHeldBack = true;
        }
        return false;
    }

    public bool IsTooFarAhead(TaskInput input)
    {
        if (input.IsLoadedFirst) return false;
        Spend();
        foreach (RepartitionOutput output in _outputs)
        {
            if (output.IsTooFarAhead(_core.StreamTime, input.Head.Poll)) return IsHeldBack = IsAhead = true;
        }
        return false;
    }

    /// <summary>Returns a record as it is written. Call it once for each, in their order.</summary>
    public OutputRecord Stamp(in OutputRecord record) =>
        FindOutput(record.Topic) is { } output ? record with { Headers = output.Stamp(record) } : record;

    /// <summary>Puts the reports into the marks, for the metadata of one input's offset.</summary>
    public void WriteMarks(InputFeed feed)
    {
        foreach (RepartitionOutput output in _outputs)
            (Report(output) with { Settled = FindSettled(feed) }).Write(_core.Marks, output.Topic);
    }

    public void OnCommitted()
    {
        foreach (RepartitionOutput output in _outputs) output.OnCommitted(Report(output));
        (_spentRecords, _committedSettled, HasNews) = (0, _feeds.Sum(FindSettled), false);
        if (_outputs.Length > 0) _context.Watermarks.OnReported();
    }

    private long FindSettled(InputFeed feed)
    {
        if (_isBusy) return WriterReport.Busy;
        if (!feed.IsInternal) return -1;

        // Beside release 0.4.0, no watermark makes anything due.
        return _context.Watermarks.AllKnowWatermarks ? feed.Input.Watermark : EventTime.Max;
    }

    private bool IsNews(RepartitionOutput output)
    {
        (WriterReport now, WriterReport last) = (Report(output), output.Committed);
        if (now.Held != last.Held || now.Delayed != last.Delayed) return true;
        if (now.Held != WriterReport.Nothing && _feeds.Sum(FindSettled) != _committedSettled) return true;

        // Readers apply the clock to idle writers themselves, so an idle application commits nothing.
        bool followsClock = _context.Options.IdleClockDelay is not null && !IsHeldBack && !_context.Watermarks.HasHolders;
        return !followsClock && (now.Time > last.Time || now.Progress > last.Progress);
    }

    private WriterReport Report(RepartitionOutput output)
    {
        long watermark = long.MaxValue;
        foreach (InputFeed feed in _feeds) watermark = Math.Min(watermark, feed.Input.Watermark);
        long time = Math.Max(_core.StreamTime, watermark);
        return new WriterReport(time, _core.Time.FindProgress(output.Sink), output.Written, output.Held, Delayed: output.Delayed);
    }

    private void Spend()
    {
        if (_outputs.Length == 0) return;
        for (int index = _spentRecords; index < _records.Count; index++)
            FindOutput(_records.GetTopic(index))?.Spend(_records[index], _core.StreamTime);
        _spentRecords = _records.Count;
    }

    private RepartitionOutput? FindOutput(string topic)
    {
        foreach (RepartitionOutput output in _outputs)
        {
            if (output.Topic == topic) return output;
        }
        return null;
    }
}
