using System.Text;
using Microsoft.AspNetCore.Http;
using Sluice.Cli.Commands.Pipes;
using Sluice.Pipes;
using Xunit;

namespace Sluice.PipeTests;

/// <summary>The pages of <c>--metrics</c>, for a report that the test writes.</summary>
public sealed class PipePagesTests
{
    private readonly PipeReport _report = new(new HeardReporter());

    [Fact]
    public async Task Each_metric_has_its_help_its_type_and_its_labels_and_an_unknown_lag_is_left_out()
    {
        _report.AddRecords("a", 5);
        _report.SetLag("a", 7);
        _report.AddDeadLetter("b");
        _report.OnRetry("Away.");
        _report.OnRetry("Away.");
        _report.SetGauge(new("sluice_pipe_own", "A gauge of one kind.", static _ => null), 9);

        string page = await GetAsync("/metrics");

        Assert.StartsWith(
            """
            200 text/plain; version=0.0.4; charset=utf-8
            # HELP sluice_pipe_records_total Records that are committed on the receiving side.
            # TYPE sluice_pipe_records_total counter
            sluice_pipe_records_total{pipe="p",topic="a"} 5
            sluice_pipe_records_total{pipe="p",topic="b"} 0
            # HELP sluice_pipe_dead_letters_total Records that went to the dead-letter topic.
            # TYPE sluice_pipe_dead_letters_total counter
            sluice_pipe_dead_letters_total{pipe="p",topic="a"} 0
            sluice_pipe_dead_letters_total{pipe="p",topic="b"} 1
            # HELP sluice_pipe_lag_records Records that this process has yet to store.
            # TYPE sluice_pipe_lag_records gauge
            sluice_pipe_lag_records{pipe="p",topic="a"} 7
            # HELP sluice_pipe_healthy 1, or 0 during an outage and while a partition is blocked.
            # TYPE sluice_pipe_healthy gauge
            sluice_pipe_healthy{pipe="p"} 0
            # HELP sluice_pipe_blocked_partitions Partitions whose next record can't be stored.
            # TYPE sluice_pipe_blocked_partitions gauge
            sluice_pipe_blocked_partitions{pipe="p"} 0
            # HELP sluice_pipe_retries_total Attempts that an outage has ended.
            # TYPE sluice_pipe_retries_total counter
            sluice_pipe_retries_total{pipe="p"} 2
            # HELP sluice_pipe_own A gauge of one kind.
            # TYPE sluice_pipe_own gauge
            sluice_pipe_own{pipe="p"} 9
            # HELP process_
            """.ReplaceLineEndings("\n"),
            page);
    }

    [Theory]
    [InlineData("/health", false, 200, "The pipe is healthy.")]
    [InlineData("/health", true, 503, "A record blocks the pipe.")]
    [InlineData("/health/live", true, 200, "The pipe is alive.")]
    public async Task A_health_check_is_a_line_of_text_that_quotes_no_record(string path, bool isBlocked, int status, string text)
    {
        if (isBlocked) _report.Block(new("a", 0), "The value \"secret\" is too long.");

        Assert.Equal($"{status} text/plain; charset=utf-8\n{text}\n", await GetAsync(path));
    }

    private async Task<string> GetAsync(string path)
    {
        var pipe = new PipeContext("p", _report, new StillClock(), CancellationToken.None) { IsDryRun = false, EndsWhenCaughtUp = false };
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { Request = { Path = path }, Response = { Body = body } };
        await new PipePages(pipe).ProcessRequestAsync(context);
        await context.Response.CompleteAsync();
        return $"{context.Response.StatusCode} {context.Response.ContentType}\n{Encoding.UTF8.GetString(body.ToArray())}";
    }
}
