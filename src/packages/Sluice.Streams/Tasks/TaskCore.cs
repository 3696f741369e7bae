using Sluice.Streams.Operators;
using Sluice.Streams.State;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Tasks;

/// <summary>
/// Runs a subtopology for one partition, one <see cref="WorkUnit"/> after another, without any I/O of its own. Between two calls of
/// <see cref="RunAsync"/>, state, outputs and offsets agree and can be committed, also after a failure. An abort ends its life.
/// </summary>
internal sealed partial class TaskCore
{
    private readonly TaskContext _task;
    private readonly ITaskOutput _output;
    private readonly TaskInput[] _inputs;
    private readonly Mark _streamTime;
    private IDueWork? _work;
    private TaskFailure? _failure;
    private bool _recordHasTurn;

    public TaskCore(Subtopology subtopology, TaskState state, ITaskOutput output, IServiceProvider services, TimeProvider clock)
    {
        _output = output;
        _task = new TaskContext(state, output, services, clock);
        _streamTime = _task.StreamTime;
        _inputs = _task.Time.Connect(subtopology);
    }

    public IReadOnlyList<TaskInput> Inputs => _inputs;

    public TaskTime Time => _task.Time;

    public TaskMarks Marks => _task.Marks;

    /// <summary>The highest time of the task's records.</summary>
    public EventTime StreamTime => new(_streamTime.Value);

    /// <summary>The first of <see cref="ListFailures"/>. While it is set, a task without <see cref="Overlap"/> does nothing.</summary>
    public TaskFailure? Failure => Overlap?.Failures is [TaskFailure first, ..] ? first : _failure;

    public TaskFailure[] ListFailures() => _failure is null ? [.. Overlap?.Failures ?? []] : [.. Overlap?.Failures ?? [], _failure];

    /// <summary>Makes the updates due that are merged for each commit. Returns false if it has no such step.</summary>
    public bool ReleaseMergedUpdates()
    {
        _task.BeforeCommit?.Invoke();
        return _task.BeforeCommit is not null;
    }

    public string GetMetadata(TaskInput input) => _task.Marks.Write(input.Time.Ms);

    /// <summary>Returns how many units it has completed. The application's exceptions end in <see cref="Failure"/>.</summary>
    /// <exception cref="StateException">A store has failed.</exception>
    public async ValueTask<int> RunAsync(int maxUnits, CancellationToken cancellationToken)
    {
        if (Overlap is { } units) return RunOverlapping(units, maxUnits);
        int completed = 0;
        while (completed < maxUnits && _failure is null && ChooseUnit())
        {
            try
            {
                StartUnit();
                while (FindCalls()?.TakeNext() is { } call)
                {
                    call.Prepare();
                    await call.InvokeAsync(cancellationToken).ConfigureAwait(false);
                    call.Complete();
                }
            }
            catch (Exception exception)
            {
                _output.Finished(exception);
                if (exception is StateException) throw;
                UndoUnit(exception);
                break;
            }
            _output.Finished(exception: null);
            _task.Input?.RemoveHead();
            _task.SkippedAhead.Clear();
            completed++;
            if (_output.ShouldYield) break;
        }
        return completed;
    }

    /// <summary>Lets a unit that has failed run again, by default the first.</summary>
    public void Retry(TaskFailure? failure = null)
    {
        if ((failure ?? Failure) is { Open: not null } open) Overlap!.Retry(open);
        else _failure = null;
    }

    /// <summary>Goes on without a unit that has failed, by default the first.</summary>
    /// <param name="onSkipped">Is called when the unit's offset or removal becomes a part of the open transaction.</param>
    public void Skip(TaskFailure? failure = null, Action? onSkipped = null)
    {
        failure ??= Failure ?? throw new InvalidOperationException("No unit of the task has failed.");
        onSkipped ??= static () => { };
        if (failure.Open is not null)
        {
            Overlap!.Skip(failure, onSkipped);
            return;
        }
        _failure = null;
        if (Overlap is not null)
        {
            Overlap.SkipRecord(_inputs.First(input => input.Topic == failure.Unit.Source), onSkipped);
            return;
        }
        if (_task.Ahead is not null) _task.SkippedAhead.Add(failure.Unit);
        else if (_work is not null) _work.Remove();
        else _task.Input!.RemoveHead();
        onSkipped();
    }

    private bool ChooseUnit()
    {
        _task.Input = null;
        _task.Ahead = null;
        _work = null;
        if (ChooseWork(_task.EventTimeWork)) return true;

        // The clock's timers take turns with records, so that neither can starve the other.
        _recordHasTurn = !_recordHasTurn && ChooseWork(_task.ClockWork);
        if (_recordHasTurn) return true;
        if (FindOldestInput() is not { } oldest || Time.Gate?.AwaitsOlder(oldest) == true) return ChooseWithoutRecord();
        if (MoveTimeTo(oldest)) return true;
        if (Time.Gate?.IsTooFarAhead(oldest) == true) return ChooseWithoutRecord();
        _task.Input = oldest;
        return true;
    }

    /// <summary>Returns true if that has made work due. A timeout at 12:15 fires before the payment of 12:20 is handled.</summary>
    private bool MoveTimeTo(TaskInput input)
    {
        if (input.HeadProgress <= StreamTime || input.IsLoadedFirst) return false;
        _streamTime.Value = input.HeadProgress.Ms;
        return ChooseWork(_task.EventTimeWork);
    }

    private bool ChooseWithoutRecord()
    {
        if (_failure is not null) return false;
        return (Time.Advance() && ChooseWork(_task.EventTimeWork)) || ChooseWork(_task.ClockWork);
    }

    /// <summary>Later steps come first. So each step has done what is due before it gets the next unit's records.</summary>
    private bool ChooseWork(List<IDueWork> work)
    {
        for (int index = work.Count - 1; index >= 0; index--)
        {
            if (!work[index].FindDue()) continue;
            _work = work[index];
            return true;
        }
        return false;
    }

    private TaskInput? FindOldestInput()
    {
        TaskInput? oldest = null;
        foreach (TaskInput input in _inputs)
        {
            if (input.Waiting == 0)
            {
                if (input.HasLag) return null;
                continue;
            }
            if (!input.HeadTime.IsKnown && !TryReadHead(input)) return null;
            if (oldest is null || input.GoesBefore(oldest)) oldest = input;
        }
        return oldest;
    }

    private IHandlerCalls? FindCalls()
    {
        foreach (IHandlerCalls calls in _task.Handlers)
        {
            if (calls.HasCalls) return calls;
        }
        return null;
    }

    private bool TryReadHead(TaskInput input)
    {
        try
        {
            input.ReadHead();
            return true;
        }
        catch (Exception exception)
        {
            _task.Input = input;
            Fail(exception);
            return false;
        }
    }

    private void StartUnit()
    {
        _task.State.BeginRecord();
        _task.Marks.Save();
        if (_task.Input is { } input)
        {
            _output.Started(input, input.Head);
            input.Source.Push();
            return;
        }
        _task.Event = null;
        _output.StartedWork();
        _work!.Remove();
        _work.Run();
    }

    private void UndoUnit(Exception exception)
    {
        _task.State.UndoRecord();
        _task.Marks.Undo();
        _task.Input?.ForgetHead();
        foreach (IHandlerCalls calls in _task.Handlers) calls.Clear();
        foreach (IDueWork work in _task.EventTimeWork) work.Rewind();
        Fail(exception);
    }

    private void Fail(Exception exception) => _failure = _task is { Ahead: null, Input: { } input }
        ? new(new(input.Topic, input.Head.Offset, Key: null), exception, input.Head, input.Source.Unreadable, input.Source.Deserializer)
        : new((_task.Ahead ?? _work)!.Unit, exception, Record: null, Unreadable: null, Deserializer: null);
}
