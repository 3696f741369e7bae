using Sluice.Streams.Topologies;

namespace Sluice.Streams.Tasks;

/// <summary>Carries the watermarks of a task's inputs through its steps, so that time also passes where no record arrives.</summary>
internal sealed class TaskTime(TaskContext task)
{
    private readonly List<HoldingStep> _holders = [];
    private readonly List<(Step Step, Action<long> Advance)> _followers = [];
    private readonly Dictionary<Step, (TaskInput[] Inputs, HoldingStep[] Holders)> _before = [];
    private TaskInput[] _inputs = [];
    private Step? _connecting;

    /// <summary>Null if records never wait for other tasks.</summary>
    public IRecordGate? Gate { get; set; }

    /// <summary>The task has processed all that was written before the clock showed this time. Later clock timers must wait.</summary>
    public long CaughtUpMs { get; set; } = long.MaxValue;

    /// <summary>For each step with clock timers, what returns the time of the next one.</summary>
    public List<Func<long>> ClockTimers { get; } = [];

    /// <summary>True if a window, a timer or a record without a partner waits for time to pass.</summary>
    public bool HoldsResults => _holders.Exists(static holder => holder.FindOldest() != long.MaxValue);

    /// <summary>True if a clock timer is due, but for <see cref="CaughtUpMs"/>.</summary>
    public bool AwaitsCatchingUp =>
        ClockTimers.Count > 0 && ClockTimers.Min(static findNext => findNext()) <= task.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Creates the operators of the steps, and returns the inputs.</summary>
    public TaskInput[] Connect(Subtopology part)
    {
        foreach (Step step in part.Steps)
        {
            _connecting = step;
            step.Connect(task);
        }
        bool hasOthers = part.Sources.Any(static topic => !topic.IsLoadedFirst);
        return _inputs =
        [
            .. from topic in part.Sources
               select new TaskInput(topic.Name, task.Sources[topic.Name], task.Marks) { IsLoadedFirst = topic.IsLoadedFirst && hasOthers },
        ];
    }

    /// <summary>Says that the step that is being connected sends results later. The watermark after it stays at the oldest.</summary>
    /// <param name="findOldest">Returns a time that none of these results is before, or <see cref="long.MaxValue"/> for none.</param>
    /// <param name="isDelay">True if they are sent whether or not event time moves on.</param>
    public void Hold(Func<long> findOldest, bool isDelay = false) => _holders.Add(new(_connecting!, findOldest, isDelay));

    /// <summary>Tells the step that is being connected its watermark, between units. A watermark can be lower than the last.</summary>
    public void Follow(Action<long> advance) => _followers.Add((_connecting!, advance));

    /// <summary>Moves the steps to their watermarks, while no work is due and no record can go. Returns false if there is none.</summary>
    public bool Advance()
    {
        bool hasWatermark = false;
        foreach (TaskInput input in _inputs) hasWatermark |= input.TakeWatermark() >= 0;
        if (!hasWatermark) return false;
        foreach ((Step step, Action<long> advance) in _followers)
        {
            // Without a watermark, only the records that reach a step move its time, as in Kafka Streams.
            TaskInput[] inputs = FindBefore(step).Inputs;
            if (Array.Exists(inputs, static input => input.Watermark >= 0)) advance(Math.Min(FindLowest(inputs), FindOldestHeld(step)));
        }
        return true;
    }

    /// <summary>Returns the time up to which clock timers are due.</summary>
    public long ReadClock() => Math.Min(CaughtUpMs, task.Clock.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Returns the time of the oldest record that waits, -1 if that is unknown, or <see cref="long.MaxValue"/>.</summary>
    public long FindNextRecord() => _inputs.Min(static input => input is { Count: 0, HasLag: false } ? long.MaxValue : input.FirstTime);

    /// <summary>Returns how far in time the inputs of a step are processed, or -1.</summary>
    public long FindProgress(Step step)
    {
        TaskInput[] inputs = FindBefore(step).Inputs;
        long progress = FindLowest(inputs);
        foreach (TaskInput input in inputs) progress = Math.Max(progress, input.Time);
        return progress;
    }

    /// <summary>Returns the time of the oldest result that is held on the way to a step, or <see cref="long.MaxValue"/>.</summary>
    public long FindOldestHeld(Step step, bool onlyDelayed = false)
    {
        long oldest = long.MaxValue;
        foreach (HoldingStep holder in FindBefore(step).Holders)
        {
            if (holder.IsDelay || !onlyDelayed) oldest = Math.Min(oldest, holder.FindOldest());
        }
        return oldest;
    }

    private static long FindLowest(TaskInput[] inputs)
    {
        long lowest = long.MaxValue;
        foreach (TaskInput input in inputs) lowest = Math.Min(lowest, Math.Max(input.Time, input.Watermark));
        return lowest;
    }

    private (TaskInput[] Inputs, HoldingStep[] Holders) FindBefore(Step step) =>
        _before.TryGetValue(step, out var known) ? known : _before[step] = CollectBefore(step);

    private (TaskInput[] Inputs, HoldingStep[] Holders) CollectBefore(Step last)
    {
        HashSet<Step> before = [];
        Visit(last);
        HashSet<string> topics = [.. before.Where(static step => step.Parents.Length == 0).SelectMany(static step => step.Sources)];
        return (
            Array.FindAll(_inputs, input => topics.Contains(input.Topic)),
            [.. from holder in _holders where before.Contains(holder.Step) select holder]);

        void Visit(Step step)
        {
            foreach (Step parent in step.TimeParent is { } only ? [only] : step.Parents)
            {
                if (before.Add(parent)) Visit(parent);
            }
        }
    }

    private sealed record HoldingStep(Step Step, Func<long> FindOldest, bool IsDelay);
}
