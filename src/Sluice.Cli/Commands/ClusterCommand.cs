using System.CommandLine;
using Sluice.Cli.Balancing;

namespace Sluice.Cli.Commands;

/// <summary><c>sluice cluster</c>.</summary>
internal static class ClusterCommand
{
    public static Command Create() => new("cluster", "Changes a running cluster.") { new BalanceCommand() };
}
