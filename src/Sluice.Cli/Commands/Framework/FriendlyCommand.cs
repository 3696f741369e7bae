using System.CommandLine;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Framework;

/// <summary>
/// A command of the friendly face. Its constructor adds its own arguments and options, and its examples. Arguments and values that the help
/// calls TOPIC, GROUP, USER, CONTEXT or SETTING are completed in a shell.
/// </summary>
internal abstract class FriendlyCommand : DocumentedCommand
{
    protected FriendlyCommand(string name, string description, SharedFlags flags)
        : base(name, description)
    {
        foreach (Option option in Shared.Select(flags)) Add(option);
        SharedCount = Options.Count;
    }

    public SharedOptions Shared { get; } = new();

    /// <summary>How many of the first options are shared ones, which the help lists apart.</summary>
    public int SharedCount { get; }

    /// <summary>Runs the command, and turns its failure into a message and an exit code.</summary>
    public int Run(ParseResult parsed, Terminal terminal)
    {
        var run = new CommandRun(parsed, Shared, terminal);
        try
        {
            return RunAsync(run).GetAwaiter().GetResult();
        }
        catch (Exception e) when (Failures.Explain(e) is { } failure)
        {
            return run.Report(failure);
        }
        finally
        {
            terminal.Waits.EndAll();
        }
    }

    /// <summary>True if the command must not go on while it is doubtful which cluster is meant.</summary>
    public virtual bool ChangesCluster(CommandRun run) => Options.Contains(Shared.DryRun) || Options.Contains(Shared.Yes);

    /// <summary>Does the work. To fail, it throws a <see cref="CommandFailedException"/>, or lets an error of the client pass.</summary>
    /// <returns>The exit code of the process.</returns>
    protected abstract Task<int> RunAsync(CommandRun run);
}
