using Sluice.Streams.State;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Tasks;

/// <summary>
/// Runs a subtopology for one partition, one <see cref="WorkUnit"/> after another, without any I/O of its own. Between two calls of
/// <see cref="RunAsync"/>, state, outputs and offsets agree and can be committed, also after a failure. An abort ends its life.
/// </summary>
internal sealed class TaskCore
{
    private readonly TaskContext _task;
    private readonly ITaskOutput _output;
    private readonly TaskInput[] _inputs;
    private readonly Mark _streamTime;
    private IDueWork? _work;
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

    /// <summary>The highest time of its records, or -1.</summary>
    public long StreamTime => _streamTime.Value;

    /// <summary>While this is set, the task does nothing.</summary>
    public TaskFailure? Failure { get; private set; }

    public string GetMetadata(TaskInput input) => _task.Marks.Write(input.Time);

    /// <summary>Adds a number to the metadata. <see cref="TaskMarks.Find"/> reads it.</summary>
    public void SetMark(string name, long value) => _task.Marks.Get(name).Value = value;

    /// <summary>Returns how many units it has completed. The application's exceptions end in <see cref="Failure"/>.</summary>
    /// <exception cref="StateException">A store has failed.</exception>
    public async ValueTask<int> RunAsync(int maxUnits, CancellationToken cancellationToken)
    {
        int completed = 0;
        while (completed < maxUnits && Failure is null && ChooseUnit())
        {
            try
            {
                StartUnit();
                while (FindCalls() is { } calls) await calls.CallNextAsync(cancellationToken).ConfigureAwait(false);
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

    /// <summary>Lets the unit that has failed run again.</summary>
    public void Retry() => Failure = null;

    /// <summary>Goes on after the unit that has failed.</summary>
    public void Skip()
    {
        if (Failure is null) throw new InvalidOperationException("No unit of the task has failed.");
        if (_task.Ahead is not null) _task.SkippedAhead.Add(Failure.Unit);
        else if (_work is not null) _work.Remove();
        else _task.Input!.RemoveHead();
        Failure = null;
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
        if (oldest.HeadTime > _streamTime.Value && !oldest.IsLoadedFirst)
        {
            // A timeout at 12:15 fires before the payment of 12:20 is handled.
            _streamTime.Value = oldest.HeadTime;
            if (ChooseWork(_task.EventTimeWork)) return true;
        }
        if (Time.Gate?.IsTooFarAhead(oldest) == true) return ChooseWithoutRecord();
        _task.Input = oldest;
        return true;
    }

    private bool ChooseWithoutRecord()
    {
        if (Failure is not null) return false;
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
            if (input.Count == 0)
            {
                if (input.HasLag) return null;
                continue;
            }
            if (input.HeadTime < 0 && !TryReadHead(input)) return null;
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

    private void Fail(Exception exception) => Failure = _task is { Ahead: null, Input: { } input }
        ? new(new(input.Topic, input.Head.Offset, Key: null), exception, input.Head, input.Source.Unreadable, input.Source.Deserializer)
        : new((_task.Ahead ?? _work)!.Unit, exception, Record: null, Unreadable: null, Deserializer: null);
}
