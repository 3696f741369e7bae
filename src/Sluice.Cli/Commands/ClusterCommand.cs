using System.CommandLine;
using System.Globalization;
using Sluice.Cli.Balancing;
using Sluice.Cli.Hosting;
using Sluice.Cli.Terminals;

namespace Sluice.Cli.Commands;

/// <summary><c>sluice cluster balance</c>: spreads the replicas of a running cluster evenly over its brokers.</summary>
internal sealed class ClusterCommand(Terminal output)
{
    private readonly Option<string> _servers = new("--bootstrap-server")
    {
        Description = "HOST:PORT of a broker, or of several, separated by commas.", Required = true,
    };

    private readonly Option<string[]> _remove = new("--remove")
    {
        Description = "The id of a broker that is to lose all its replicas. May be repeated, or have several ids with commas.",
    };

    private readonly Option<string?> _throttle = new("--throttle")
    {
        Description = "The most bytes per second that each broker sends and receives for the moves.",
    };

    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only shows what would move." };

    private readonly Option<bool> _yes = new("--yes") { Description = "Does not ask for confirmation." };

    private readonly Option<bool> _cancel = new("--cancel")
    {
        Description = "Cancels all moves that are under way, and removes throttles.",
    };

    public static Command Create(Terminal output) =>
        new("cluster", "Changes a running cluster.") { new ClusterCommand(output).Balance() };

    private Command Balance()
    {
        var command = new Command("balance", "Moves replicas so that all brokers have equally many, or none if they are to be removed.")
        {
            _servers, _remove, _throttle, _dryRun, _yes, _cancel,
        };
        command.SetAction(Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        long? throttle = parsed.GetValue(_throttle) is { } rate ? ParseThrottle(rate) : null;
        int[] leaving = [.. (parsed.GetValue(_remove) ?? []).SelectMany(static ids => ids.Split(',')).Select(ParseBroker).Distinct()];
        bool isDryRun = parsed.GetValue(_dryRun);
        if (parsed.GetValue(_cancel) && (throttle is not null || leaving.Length > 0))
            throw CommandFailedException.Usage("--cancel cancels all moves, so it can't be used with --remove or --throttle.");
        using var admin = new BalanceAdmin(parsed.GetValue(_servers)!);
        if (parsed.GetValue(_cancel)) return Cancel(admin, isDryRun);
        ClusterState state = ClusterState.Read(admin, leaving, output);
        ReplicaMove[] moves = BalancePlanner.Plan(state.Brokers, state.Partitions);
        BalanceReport.Write(output.Out, state, moves, isDryRun);
        if (isDryRun) return ExitCode.Ok;
        if (moves.Length > 0 && !parsed.GetValue(_yes) && !IsConfirmed()) return output.Fail("Nothing was changed.");

        // Until here, Ctrl-C simply ends the process.
        using var stop = new CancellationTokenSource();
        StopSignals.Listen().OnStop(stop.Cancel);
        return new ClusterBalancer(admin, new ProgressBar(output, HumanText.FormatSize), output, stop.Token)
            .Run(state.UnderWay, moves, throttle);
    }

    private static long ParseThrottle(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long rate) && rate > 0
            ? rate
            : throw CommandFailedException.Usage($"--throttle {text}: write a number of bytes per second, such as 50000000.");

    private static int ParseBroker(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int id)
        ? id
        : throw CommandFailedException.Usage($"--remove {text}: write the id of a broker, such as 4.");

    private bool IsConfirmed()
    {
        output.Out.Write("Move them? [y/N] ");
        return Console.In.ReadLine()?.Trim() is ['y' or 'Y', ..];
    }

    /// <summary>Cancels all moves that are under way. Their partitions keep the replicas that they had.</summary>
    private int Cancel(BalanceAdmin admin, bool isDryRun)
    {
        ReplicaMove[] underWay = ClusterState.Read(admin, [], output).UnderWay;
        if (isDryRun)
        {
            foreach (ReplicaMove move in underWay) output.Out.WriteLine(BalanceReport.FormatLine(move));
            output.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"Moves that would be cancelled: {underWay.Length}."));
            return ExitCode.Ok;
        }
        var refused = admin.Reassign(underWay.Select(static move => (move.Partition, (int[]?)null)));
        foreach ((TopicPartition partition, string reason) in refused) output.Warn($"{partition} is still being moved: {reason}");
        new MoveThrottle(admin, output).Remove();
        output.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"Moves cancelled: {underWay.Length - refused.Count}."));
        return refused.Count > 0 ? ExitCode.Failed : ExitCode.Ok;
    }
}
