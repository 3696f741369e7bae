using System.Diagnostics;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Engines.Mirroring;

/// <summary>
/// Copies one cluster to another, in rounds: it looks at both, copies records for an interval, and notes how far it has come. Settings,
/// ACLs and positions are copied meanwhile, so that many groups don't delay the records.
/// </summary>
internal sealed class Mirror(MirrorContext context)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ShortRound = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(5);

    private readonly TopicSurvey _survey = new(context);
    private readonly GroupOffsetCopy _positions = new(context);
    private readonly MirrorOptions _options = context.Options;
    private readonly MirrorReport _report = context.Report;
    private Task _metadataCopy = Task.CompletedTask;
    private long _metadataAt;

    private bool IsCaughtUp => !context.Schemas.DelaysEnd && _survey.Logs.All(
        static log => log.IsStopped || log is { IsCaughtUp: true, Topic.IsConfigured: true, NeedsStart: false });

    /// <summary>Returns the exit code. The caller must then close the clients, which ends a round that is still waiting.</summary>
    public async Task<int> RunAsync()
    {
        Task rounds = RunRoundsAsync(context.Stop);
        await rounds.WaitAsync(context.Stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await rounds.WaitAsync(StopLimit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (rounds.IsCompleted) await rounds;
        else _report.Warn("The mirror stops without waiting any longer for the brokers. The same command goes on from here.");
        if (context.Schemas is { IsWaiting: true, Topic: { } schemas })
            _report.Warn($"{schemas} is not available, so the target may lack the newest schemas.");
        _report.ShowResult(_survey.Logs, context.Schemas);
        return _report.HasFailed ? ExitCode.PartlyDone : ExitCode.Ok;
    }

    private async Task RunRoundsAsync(CancellationToken stop)
    {
        (long progress, long progressAt) = (0, Stopwatch.GetTimestamp());
        bool wasCaughtUp = false;
        while (!stop.IsCancellationRequested)
        {
            Task pause = Task.Delay(_options.Interval < Pause ? _options.Interval : Pause, CancellationToken.None);
            bool succeeded = await _report.TryAsync(() => RunRoundAsync(stop));

            // A note holds only for its leader epoch. If that has risen during the last writes, one more round notes the new one.
            if (_options.EndsWhenCaughtUp && succeeded && wasCaughtUp && IsCaughtUp && await CopyMetadataAsync()) break;
            wasCaughtUp = succeeded && IsCaughtUp;
            _report.ShowProgress(_survey.Logs, _options.Interval);
            long reached = _survey.Logs.Aggregate(0L, static (sum, log) => sum + log.FetchOffset);
            if (reached != progress) (progress, progressAt) = (reached, Stopwatch.GetTimestamp());
            if (_options.EndsWhenCaughtUp && Stopwatch.GetElapsedTime(progressAt) > _options.Patience) throw GiveUp();
            await pause;
        }
        await _metadataCopy;
    }

    private CommandFailedException GiveUp()
    {
        _report.ShowProgress(_survey.Logs, TimeSpan.Zero);
        _report.ShowResult(_survey.Logs, context.Schemas);
        return new($"The mirror was stuck for {HumanText.FormatDuration(_options.Patience)}.\nThe same command goes on from here.")
        {
            Code = ExitCode.Unreachable,
        };
    }

    private async Task RunRoundAsync(CancellationToken stop)
    {
        using (_report.WaitFor("the source and the target to describe their topics")) await _survey.RunAsync();

        // Without a note, the next run would take the first records for those of somebody else.
        await SaveAsync();
        if (!_options.EndsWhenCaughtUp && _metadataCopy.IsCompleted && Stopwatch.GetElapsedTime(_metadataAt) >= _options.Interval)
        {
            await _metadataCopy;
            (_metadataCopy, _metadataAt) = (CopyMetadataAsync(), Stopwatch.GetTimestamp());
        }
        var logs = _survey.Logs.Where(static log => !log.IsStopped).ToLookup(static log => log.IsVerified && log.Topic.IsConfigured);
        TimeSpan interval = logs.Contains(false) && ShortRound < _options.Interval ? ShortRound : _options.Interval;
        var byLeader = logs[true].ToLookup(log => context.Source.Find(log.Partition)?.Leader);
        await Task.WhenAll(byLeader.Select(
            some => new RecordCopy(context, [.. some], FetchSizes.Share(FetchSizes.HeapBytes, byLeader.Count)).RunAsync(interval, stop)));
        await SetStartsAsync();
        await SaveAsync();
    }

    /// <summary>A log that starts above 0 begins with empty batches on the target, which are deleted here.</summary>
    private async Task SetStartsAsync()
    {
        var logs = _survey.Logs.Where(static log => log.IsVerified && log.NeedsStart && log.State!.Map.Last.Target >= log.State.Start)
            .ToDictionary(static log => log.Partition);
        if (logs.Count == 0) return;
        var starts = logs.Select(static one => new TopicPartitionOffset(one.Key.Topic, one.Key.Partition, one.Value.State!.Start));
        foreach (var result in await context.Target.Admin.DeleteRecordsAsync(starts))
        {
            if (result.Error is not { IsRetriable: false } error) continue;
            _report.Warn($"{result.Item} starts with unused offsets on the target.\n{error.Reason}");
            logs[result.Item].IsStartRefused = true;
        }
    }

    private async Task SaveAsync()
    {
        MirroredPartition[] changed = [.. _survey.Logs.Where(static log => log.Topic.IsConfigured && log.State != log.SavedState)];
        await context.Notes.WriteAsync(changed.Select(static log => (log.NoteName, log.State)));
        foreach (MirroredPartition log in changed) log.SavedState = log.State;
    }

    /// <summary>Copies all but records. Returns false if some of it must be tried again.</summary>
    private async Task<bool> CopyMetadataAsync()
    {
        MirroredTopic[] topics = [.. _survey.Owned.Where(static topic => topic.IsConfigured)];
        var states = _survey.Logs.Where(static log => log.IsVerified).ToDictionary(static log => log.Partition, static log => log.State!);
        bool isDone = true;
        bool hasRun = await _report.TryAsync("the positions of groups", async () => isDone &= await _positions.RunAsync(states));
        hasRun &= await _report.TryAsync("the settings", async () => isDone &= await new SettingsCopy(context).RunAsync(topics, true));
        if (_options.CopiesAcls) hasRun &= await _report.TryAsync("the ACLs", new AclCopy(context).RunAsync);
        return hasRun && isDone;
    }
}
