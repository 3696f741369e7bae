using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Engines.Membership;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Clusters;

/// <summary><c>sluice cluster remove</c>.</summary>
internal sealed class RemoveCommand : FriendlyCommand
{
    private const string DefaultThrottle = "100MB";

    private readonly Argument<int> _id = new("ID") { Description = "The id of a broker or a controller, which may be down." };

    private readonly Option<string?> _throttle = new("--throttle")
    {
        HelpName = "SIZE",
        Description = $"The most bytes per second that each broker sends and receives for the moves. Default: {DefaultThrottle}.",
    };

    public RemoveCommand()
        : base("remove", "Moves a node's replicas to the others, and takes it out of the quorum and the cluster.",
            SharedFlags.Cluster | SharedFlags.DryRun | SharedFlags.Yes)
    {
        Add(_id);
        Add(_throttle);
        Remarks = "It refuses what would lose records or the quorum. After an interruption, run it again.\n"
            + "The exit code is 0 if the node is gone, also if it was before, and 6 if it must be stopped to stay away.";
        Examples =
        [
            new("See what would move", "sluice cluster remove 4 --dry-run"),
            new("Remove node 4 without using up the network", "sluice cluster remove 4 --throttle 20MB"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        int id = run.Get(_id);
        long rate = InputText.ParseSize(_throttle.Name, run.Get(_throttle) ?? DefaultThrottle);
        if (rate == 0) throw CommandFailedException.Usage("--throttle 0: nothing would ever move. Write a rate such as 50MB.");
        ChosenCluster chosen = run.ChooseCluster();
        await using KafkaClient client = await chosen.ConnectAsync<ClientConfig>(run.Terminal);
        using var progress = new ProgressBar(run.Terminal, HumanText.FormatSize);
        var removal = new NodeRemoval(client.Admin, chosen.Address, id, progress, run);
        NodeFacts node = await removal.CheckAsync(CancellationToken.None);
        if (!node.IsMember) return run.Finish($"Nothing to do: the cluster has no node {id}, only {string.Join(", ", node.Members)}.");
        await removal.WritePlanAsync(node, run.Terminal.Out, isDetailed: run.IsDryRun);
        if (node.Voter is not null && node.OtherRunningVoters - 1 <= (node.Quorum.Voters.Count - 1) / 2)
            run.Warn("Afterwards, the quorum can't do without any of its running controllers.");
        string what = $"node {id}, which has {HumanText.FormatCount(node.Partitions.Count, "replica")}, from {chosen.Describe()}";
        if (run.IsDryRun) return run.Finish($"Would remove {what}.");
        run.Confirm($"This removes {what}.");
        CancellationToken stop = run.Terminal.ListenForStop();
        try
        {
            await removal.RunAsync(node, rate, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            throw new CommandFailedException("Stopped. To continue, run the same command again.");
        }
        return run.Finish($"Node {id} is removed. {(node.IsRunning ? "Stop it, and don't" : "Don't")} start it again.");
    }
}
