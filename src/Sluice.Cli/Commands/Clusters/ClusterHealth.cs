using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Engines.Membership;
using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Inspection;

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
        Remarks = "The exit code is 0 if the cluster is healthy, 1 if it is not, and 5 if it cannot be reached.";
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
        await using KafkaClient client = await run.ConnectAsync();
        HealthReport report = await CheckAsync(client.Admin, CancellationToken.None);
        run.Print(ToTable(report));
        return report.IsHealthy ? ExitCode.Ok : ExitCode.Failed;
    }

    private static Table ToTable(HealthReport report)
    {
        var problems = new Table("kind", "problem");
        foreach ((string kind, string text) in report.Problems) problems.Add(kind, text);
        return Table.OfDetails(
            ("healthy", (Cell)report.IsHealthy with { Tint = report.IsHealthy ? Tint.Green : Tint.Red }),
            ("activeController", report.Controller),
            ("brokersUp", report.BrokersUp),
            ("partitions", Cell.Count(report.Partitions)),
            ("problems", problems));
    }

    private static async Task<HealthReport> CheckAsync(IAdminClient admin, CancellationToken stop)
    {
        MetadataQuorum? quorum = null;
        try
        {
            quorum = await admin.DescribeMetadataQuorumAsync(stop).WaitAsync(OptionalReads.Limit, stop);
        }
        catch (Exception e) when (e is TimeoutException or KafkaException { IsRetriable: true })
        {
            // The report says that no controller answers.
        }
        ClusterDescription cluster = await admin.DescribeClusterAsync(stop);
        TimeSpan patience = quorum is null ? TimeSpan.Zero : OptionalReads.Limit;
        StorageHealth storage = await RollCall.AskBrokersAsync(admin, cluster, stop);
        var report = HealthReport.Judge(cluster, await PartitionHealth.ReadAsync(admin, patience, stop), quorum, storage);
        if (storage.Unread.Count == 0) return report;
        string silent = Sentences.List([.. storage.Unread.Select(static id => $"node {id}")]);
        return report with
        {
            Problems = [("broker-silent", $"Brokers that don't respond, or are still registering: {silent}."), .. report.Problems],
        };
    }

    /// <summary>Each check has a client of its own, because the cluster may have gone or come since the last one.</summary>
    private static async Task<HealthReport> ConnectAndCheckAsync(ChosenCluster cluster, CancellationToken stop)
    {
        try
        {
            await using KafkaClient client = await cluster.ConnectAsync<ClientConfig>(Output.Nowhere, stop);
            return await CheckAsync(client.Admin, stop);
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
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        if (timeout is { TotalMilliseconds: < int.MaxValue } time) limit.CancelAfter(time);
        var view = new LiveView(run);
        try
        {
            while (true)
            {
                HealthReport report = await ConnectAndCheckAsync(cluster, limit.Token);
                view.Show(ToTable(report));
                if (report.IsHealthy && run.Get(_untilHealthy)) return ExitCode.Ok;
                await LiveView.PauseAsync(limit.Token);
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new CommandFailedException($"The cluster was not healthy within {run.Get(_timeout)}.") { Code = ExitCode.Unreachable };
        }
    }
}
