using Sluice.Consuming;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Sluice.Streams.Operators;
using Sluice.Streams.Tasks;

namespace Sluice.Streams.Runtime;

/// <summary>Applies the listeners' rules to the record, timer or closing window at which a task has stopped. Other tasks go on.</summary>
internal sealed class FailedUnits(StreamsContext context, StreamTask task, TaskCore core, TaskOutput output)
{
    /// <summary>One record can meet many serdes that need their schemas. One that is never ready must not keep a core busy.</summary>
    private const int MaxPreparations = 64;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly RetryOptions _options = context.Options.Retry;
    private readonly DeadLetters _deadLetters = new(context, task.Partition);

    // Timers and other inputs can come between two attempts, and fail too.
    private readonly Dictionary<WorkUnit, History> _histories = [];
    private TimeSpan? _retryAt;
    private Task? _preparing;

    public bool IsBlocked { get; private set; }

    public void OnProgress()
    {
        IsBlocked = false;
        if (_histories.Count == 0) return;
        foreach (WorkUnit unit in _histories.Keys)
        {
            if (!IsStillWaiting(unit)) _histories.Remove(unit);
        }
    }

    /// <summary>Deals with the core's failure, and clears it when the core may run again. Returns true if the unit was given up.</summary>
    public async ValueTask<bool> HandleAsync(CancellationToken cancellationToken)
    {
        // The stop may be the cause, so the record is left to the next owner.
        if (cancellationToken.IsCancellationRequested || context.HostStopping.IsCancellationRequested) return false;
        if (context.Now < _retryAt || _preparing is { IsCompleted: false }) return false;

        TaskFailure failure = core.Failure!;
        if (!_histories.TryGetValue(failure.Unit, out History? history)) _histories[failure.Unit] = history = new History(context.Now);
        if (_retryAt is not null || _preparing is not null)
        {
            Task? prepared = _preparing;
            (_retryAt, _preparing) = (null, null);
            if (prepared is { IsCompletedSuccessfully: false }) Block(history, prepared.Exception?.InnerException ?? failure.Exception);
            else core.Retry();
            return false;
        }
        if (failure.Exception is NotReadyException missing)
        {
            if (++history.Preparations % MaxPreparations == 0) Block(history, missing);
            else _preparing = Task.Run(() => missing.PrepareAsync(cancellationToken), cancellationToken);
            return false;
        }

        history.Attempts++;
        if (!await TryGiveUpAsync(failure, history, cancellationToken).ConfigureAwait(false)) return false;
        if (failure.Record is not null) output.Tally.Counts[Counter.Processed]++;
        core.Skip();
        OnProgress();
        return true;
    }

    private bool IsStillWaiting(WorkUnit unit) => unit.Key is null
        && core.Inputs.Any(input => input.Topic == unit.Source && input.Count > 0 && input.Head.Offset == unit.Position);

    private async ValueTask<bool> TryGiveUpAsync(TaskFailure failure, History history, CancellationToken cancellationToken)
    {
        Exception cause = context.Tally.LastError = _deadLetters.Explain(failure);
        switch (Choose(failure, history.Attempts))
        {
            case FailureStep.RetryInPlace:
                TimeSpan wait = Postpone(RetryRules.WaitInPlace(_options, history.Waits++));
                IsBlocked = _retryAt - history.Since > Patience;
                context.Log.UnitIsRetried(NameUnit(), wait, cause.Message);
                return false;
            case FailureStep.Skip:
                output.Tally.Counts[Counter.Failed]++;
                context.Log.UnitIsSkipped(NameUnit(), cause);
                return true;
            case FailureStep.StopHost:
                throw RuntimeErrors.RecordStopsHost(NameUnit(), cause);
            case FailureStep.DeadLetter when failure.Record is not null: // A timer or a window has nothing that could be replayed.
                return await TryDeadLetterAsync(failure, cause, history, cancellationToken).ConfigureAwait(false);
            default:
                Block(history, cause);
                return false;
        }
    }

    private async Task<bool> TryDeadLetterAsync(TaskFailure failure, Exception cause, History history, CancellationToken cancellationToken)
    {
        try
        {
            OutputRecord letter = await _deadLetters.CreateAsync(failure, cause, history.Attempts, cancellationToken).ConfigureAwait(false);
            output.Records.Add(letter);
            output.Tally.Counts[Counter.DeadLettered]++;
            context.Log.UnitIsDeadLettered(NameUnit(), letter.Topic, cause);
            return true;
        }
        catch (KafkaException refusal)
        {
            Block(history, refusal);
            return false;
        }
    }

    private FailureStep Choose(TaskFailure failure, int attempts)
    {
        Exception cause = failure.Exception;
        if (failure.Unreadable is null)
        {
            bool mayRetry = attempts < _options.InPlaceAttempts && ShouldRetry(cause);
            return mayRetry ? FailureStep.RetryInPlace : RetryRules.WhenExhausted(_options);
        }

        // While a schema registry is down, good records must not be given up.
        if (PassingFailures.Include(cause)) return FailureStep.Block;
        bool liesInRecord = BadRecords.AreCauseOf(cause) || (failure.Deserializer is { } used && BadRecords.AreCauseIn(used, cause));
        return liesInRecord || !ShouldRetry(cause) ? RetryRules.WhenExhausted(_options) : FailureStep.Block;
    }

    private bool ShouldRetry(Exception cause)
    {
        try
        {
            return _options.ShouldRetry(cause);
        }
#pragma warning disable CA1031 // It is the application's function.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            context.OnTrouble("call ShouldRetry", failure);
            return true;
        }
    }

    private void Block(History history, Exception cause)
    {
        (IsBlocked, context.Tally.LastError) = (true, cause);
        TimeSpan wait = Postpone(RetryRules.WaitBlocked(_options, history.Waits++));
        context.Log.UnitBlocksTask(NameUnit(), wait, cause);
    }

    private TimeSpan Postpone(TimeSpan wait)
    {
        context.Tally.Counts[Counter.Retries]++;
        _retryAt = context.Now + wait;
        return wait;
    }

    private string NameUnit()
    {
        (string source, long position, string? key) = core.Failure!.Unit;
        return key is null
            ? $"In {context.Id}, the record {source}-{task.Partition}@{position}"
            : $"In {task.Name}, a timer or window of {source} for {EventTime.ToDate(position):u}";
    }

    private sealed class History(TimeSpan since)
    {
        public TimeSpan Since => since;

        public int Attempts { get; set; }

        public int Waits { get; set; }

        public int Preparations { get; set; }
    }
}
