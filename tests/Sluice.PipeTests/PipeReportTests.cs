using Sluice.Operations.Reporting;
using Sluice.Pipes;
using Sluice.Pipes.Sinks;
using Xunit;

namespace Sluice.PipeTests;

/// <summary>What all pipes share: their names, their messages, and their retries.</summary>
public sealed class PipeReportTests
{
    private readonly HeardReporter _heard = new();

    private PipeReport Report => field ??= new(_heard);

    [Theory]
    [InlineData("aZ0_-", 1, true)]
    [InlineData("a", 1, true)]
    [InlineData("a", 48, true)]
    [InlineData("a", 49, false)]
    [InlineData("a", 0, false)]
    [InlineData("a.b", 1, false)]
    [InlineData("é", 1, false)]
    public void A_name_has_up_to_48_letters_of_a_topic_without_dots(string letters, int times, bool isValid) => Assert.Equal(
        isValid, Record.Exception(() => PipeNames.Check(string.Concat(Enumerable.Repeat(letters, times)))) is not CommandFailedException);

    [Theory]
    [InlineData("sluice-pipe.shop", "shop")]
    [InlineData("shop", null)]
    public void Only_the_group_of_a_pipe_names_one(string group, string? pipe) => Assert.Equal(pipe, PipeNames.FindPipe(group));

    [Theory]
    [InlineData(null, null, false)]
    [InlineData("", null, false)]
    [InlineData("to-lake", "to-lake", false)]
    [InlineData("sluice-blocked:to-lake can't store this record", "to-lake", true)]
    public void An_offset_of_the_group_has_the_kind_and_the_state(string? metadata, string? kind, bool isBlocked) =>
        Assert.Equal((kind, isBlocked), GroupCopy.Read(metadata));

    [Fact]
    public void The_progress_sums_up_the_topics_and_is_shown_when_it_changes()
    {
        Report.ShowProgress();
        Report.AddRecords("b", 2);
        Report.AddRecords("b", 3);
        Report.SetLag("a", 7);
        Report.ShowProgress();
        Report.ShowProgress();
        Report.SetLag("b", 1);
        Report.AddDeadLetter("a");
        Report.Block(new("a", 0), "Bad.");
        Report.SetGauge(new("shown", "", static value => $"It is {value}."), 4);
        Report.SetGauge(new("hidden", "", static _ => null), 5);
        Report.ShowProgress();

        Assert.Equal(["Moved 5 records.", "!Bad.", "Moved 5 records. The lag is 8. Blocked: 1 partition. It is 4."], _heard.Lines);
        Assert.Equal([new("a", 0, 1, 7), new("b", 5, 0, 1)], Report.Topics);
    }

    [Fact]
    public void Only_a_record_or_a_dead_letter_counts_as_a_step()
    {
        Report.AddRecords("a", 0);
        Assert.Equal(0, Report.Steps);

        Report.AddRecords("a", 1);
        Report.AddDeadLetter("a");

        Assert.Equal(2, Report.Steps);
    }

    [Fact]
    public void The_user_hears_of_each_problem_once_and_an_outage_goes_before_a_block()
    {
        Report.OnRecovered();
        foreach (string text in (string[])["One.", "One.", "Two."])
        {
            Report.Warn(text);
            Report.Block(new("a", 0), $"Block {text}");
            Report.OnRetry($"Away {text}");
        }
        Assert.Equal(("Away Two.", 3, 1), (Report.Problem, Report.Retries, Report.BlockedPartitions));
        Report.OnRecovered();
        Assert.Equal("Block Two.", Report.Problem);
        Report.Unblock(new("a", 0));

        Assert.Null(Report.Problem);
        Assert.Equal(
        [
            "!One.", "!Block One.", "!Away One.\nThe pipe keeps trying.", "!Two.", "!Block Two.", "!Away Two.\nThe pipe keeps trying.",
            "The pipe is running again.",
        ], _heard.Lines);
    }

    [Fact]
    public async Task The_pauses_between_attempts_double_up_to_five_seconds_and_are_short_again_after_a_recovery()
    {
        var clock = new HastyClock();
        var pipe = new PipeContext("p", Report, clock, CancellationToken.None) { IsDryRun = false, EndsWhenCaughtUp = false };
        int attempts = 0;

        await pipe.RetryAsync(AttemptAsync, static e => e is IOException ? e.Message : null);

        Assert.Equal([100, 200, 400, 800, 1600, 3200, 5000, 100, 100], clock.PausesMs);
        Assert.Equal(9, Report.Retries);

        Task AttemptAsync()
        {
            if (++attempts == 8) Report.OnRecovered();
            return attempts < 10 ? throw new IOException("Away.") : Task.CompletedTask;
        }
    }

    [Fact]
    public async Task Only_an_outage_is_retried_and_a_stop_ends_the_retries_quietly()
    {
        using var stop = new CancellationTokenSource();
        var pipe = new PipeContext("p", Report, new HastyClock(), stop.Token) { IsDryRun = false, EndsWhenCaughtUp = false };
        await Assert.ThrowsAsync<IOException>(() => pipe.RetryAsync(static () => throw new IOException(), static _ => null));
        await Assert.ThrowsAsync<OperationCanceledException>(
            () => pipe.RetryAsync(static () => throw new OperationCanceledException(), static _ => null));

        await stop.CancelAsync();
        await pipe.RetryAsync(static () => throw new IOException(), static _ => "Away.");

        Assert.Empty(_heard.Lines);
    }

    [Fact]
    public async Task No_pause_follows_the_end_of_the_work_and_a_stop_ends_the_pause_after_a_recovery()
    {
        using var stop = new CancellationTokenSource();
        var pipe = new PipeContext("p", Report, new StillClock(), stop.Token) { IsDryRun = false, EndsWhenCaughtUp = false };
        Assert.True(pipe.RetryAsync(static () => Task.CompletedTask, static _ => null).IsCompleted);

        Task retrying = pipe.RetryAsync(RecoverAndFailAsync, static _ => "Away.");
        await stop.CancelAsync();
        await retrying;

        Assert.Equal(1, Report.Retries);

        Task RecoverAndFailAsync()
        {
            Report.OnRecovered();
            throw new IOException();
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Only_an_error_of_the_cluster_that_passes_is_an_outage(bool isRetriable) =>
        Assert.Equal(isRetriable, PipeContext.IsClusterOutage(new KafkaException(new(default, "", "", isRetriable))));

    [Theory, InlineData(9_999, 1), InlineData(10_000, 2)]
    public void At_most_10000_warnings_are_remembered(int warnings, int timesHeard)
    {
        for (int number = 0; number < warnings; number++) Report.Warn($"{number}");
        Report.Warn("0");

        Assert.Equal(timesHeard, _heard.Lines.Count(static line => line == "!0"));
    }

    /// <summary>Notes each pause, and ends it at once.</summary>
    private sealed class HastyClock : TimeProvider
    {
        public List<double> PausesMs { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            PausesMs.Add(dueTime.TotalMilliseconds);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
