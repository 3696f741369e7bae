using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Operations.Health;
using Sluice.Operations.Waiting;

namespace Sluice.Cli.Commands.Clusters;

/// <summary><c>sluice cluster health</c>.</summary>
internal sealed class ClusterHealth : FriendlyCommand
{
    private readonly Option<bool> _watch = new("--watch", "-w")
    {
        Description = "Looks again every second, until Ctrl-C. A pipe gets a line of JSON for each change.",
    };

    private readonly Option<bool> _untilHealthy = new("--exit-when-healthy")
    {
        Description = "Watches until the cluster is healthy. It also waits for a cluster that is not running yet.",
    };

    private readonly Option<string?> _timeout = new("--timeout")
    {
        HelpName = "TIME", Description = "With --exit-when-healthy: gives up after this time, such as 90s or 5m, with exit code 5.",
    };

    public ClusterHealth()
        : base("health", "Checks that all nodes run, and all replicas are in sync and sound.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Add(_watch);
        Add(_untilHealthy);
        Add(_timeout);
        Remarks = "The exit code is 0 if the cluster is healthy, 1 if it is not, and 5 if it cannot be reached.\n"
            + "Warnings leave it healthy: a drained node, a certificate that expires soon, or a node or rack whose loss it would not\n"
            + "survive. With up to 40 brokers, the verdict comes within 10 seconds.";
        Examples =
        [
            new("Check the cluster", "sluice cluster health"),
            new("Wait before the next broker is restarted", "sluice cluster health --exit-when-healthy --timeout 5m"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        TimeSpan? timeout = run.Get(_timeout) is { } text ? InputText.ParseDuration(_timeout.Name, text) : null;
        if (timeout is not null && !run.Get(_untilHealthy)) throw CommandFailedException.Usage("--timeout needs --exit-when-healthy.");
        if (run.Get(_watch) || run.Get(_untilHealthy)) return await WatchAsync(run, timeout);
        HealthReport report = await HealthCheck.RunAsync(run.ChooseCluster() with { Waits = null }, run.Terminal, CancellationToken.None);
        run.Print(ToTable(report, run));
        return report.IsHealthy ? ExitCode.Ok : ExitCode.Failed;
    }

    private static Table ToTable(HealthReport report, CommandRun run)
    {
        Func<IEnumerable<HealthFinding>, Table> list = run.Format == OutputFormat.Table ? ListForPeople : ListForPrograms;
        bool showsDeleted = report.DeletedBytes > 0 || run.Format is OutputFormat.Json or OutputFormat.Jsonl;
        (string, Cell)[] deleted = showsDeleted ? [("deletedBytes", Cell.Size(report.DeletedBytes))] : [];
        return Table.OfDetails(
        [
            ("healthy", (Cell)report.IsHealthy with { Tint = report.IsHealthy ? Tint.Green : Tint.Red }),
            ("activeController", report.Controller),
            ("brokersUp", report.BrokersUp),
            ("partitions", Cell.Count(report.Partitions)),
            ("problems", list(report.Findings.Where(static finding => finding.Severity > Severity.Warning))),
            ("warnings", list(report.Findings.Where(static finding => finding.Severity == Severity.Warning))),
            .. deleted,
        ]);
    }

    private static Table ListForPrograms(IEnumerable<HealthFinding> findings)
    {
        var table = new Table("kind", "problem", "severity", "nodes", "effect", "remedy");
        foreach (HealthFinding finding in findings)
            table.Add(finding.Kind, finding.Summary, finding.SeverityName, Cell.List(finding.Nodes), finding.Effect, finding.Remedy);
        return table;
    }

    /// <summary>Three sentences side by side would fit no terminal, so each gets a line.</summary>
    private static Table ListForPeople(IEnumerable<HealthFinding> findings)
    {
        var table = new Table("kind", "finding");
        Cell blank = default(Cell) with { Text = "" };
        foreach (HealthFinding finding in findings)
        {
            table.Add((Cell)finding.Kind with { Tint = finding.Severity == Severity.Problem ? Tint.Red : Tint.Yellow }, finding.Cause);
            table.Add(blank, finding.Effect);
            table.Add(blank, $"→ {finding.Remedy}");
        }
        return table;
    }

    private static async Task<HealthReport> CheckAgainAsync(CommandRun run, ChosenCluster cluster, CancellationToken stop)
    {
        try
        {
            return await HealthCheck.RunAsync(cluster, run.Terminal.Muted(), stop);
        }
        catch (Exception e) when (Failures.Explain(e) is { Code: ExitCode.Unreachable } failure)
        {
            return HealthReport.OfUnreachable(failure.Message);
        }
    }

    private async Task<int> WatchAsync(CommandRun run, TimeSpan? timeout)
    {
        ChosenCluster cluster = run.ChooseCluster() with { Waits = null };
        CancellationToken stop = run.Terminal.ListenForStop();
        using var limit = new TimeLimit(run.Terminal.Time, timeout ?? TimeSpan.MaxValue, stop);
        var view = new LiveView(run);
        try
        {
            await new Polling(run.Terminal.Time, LiveView.Interval).UntilAsync(ShowAsync, limit.Token);
            return ExitCode.Ok;
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new CommandFailedException($"The cluster was not healthy within {run.Get(_timeout)}.") { Code = ExitCode.Unreachable };
        }

        async Task<bool> ShowAsync()
        {
            HealthReport report = await CheckAgainAsync(run, cluster, limit.Token);
            view.Show(ToTable(report, run));
            return report.IsHealthy && run.Get(_untilHealthy);
        }
    }
}
