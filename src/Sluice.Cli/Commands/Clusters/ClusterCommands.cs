using System.CommandLine;

namespace Sluice.Cli.Commands.Clusters;

/// <summary><c>sluice cluster</c>.</summary>
internal static class ClusterCommands
{
    public static Command Create() => new("cluster", "Sets up a cluster, shows its health, and grows, shrinks, balances and repairs it.")
    {
        new ClusterInfo(), new ClusterBrokers(), new ClusterHealth(), new ClusterQuorum(), new ClusterFeatureList(), new BalanceCommand(),
        new ScrubCommand(), new AcceptLossCommand(), new InitCommand(), new AddCommand(), new RemoveCommand(), new MayStopCommand(),
        new DrainCommand(), new UndrainCommand(), new RenewCommand(),
    };
}
