using System.CommandLine;
using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.Contexts;

/// <summary><c>sluice context use</c>.</summary>
internal sealed class ContextUse : FriendlyCommand
{
    private readonly Argument<string?> _name = new("CONTEXT") { Description = "The name of a context.", Arity = ArgumentArity.ZeroOrOne };

    private readonly Option<bool> _none = new("--none") { Description = "Uses no context, and so localhost:9092." };

    public ContextUse()
        : base("use", "Chooses the cluster that commands use unless they name another.", SharedFlags.DryRun)
    {
        Add(_name);
        Add(_none);
        Examples = [new("Switch to a cluster", "sluice context use prod"), new("Go back to localhost:9092", "sluice context use --none")];
    }

    /// <summary>Makes a context the current one, or none if the name is null, and says so.</summary>
    public static void Switch(CommandRun run, ContextStore store, string? name)
    {
        string chosen = name is null
            ? ChosenCluster.DefaultAddress
            : $"the context \"{name}\" ({store.Read(name).GetValueOrDefault(ChosenCluster.AddressSetting, ChosenCluster.DefaultAddress)})";
        if (!run.IsDryRun) store.SetCurrent(name);
        run.Say($"Commands {(run.IsDryRun ? "would" : "now")} use {chosen}.");
        foreach (string variable in (string[])[ChosenCluster.AddressVariable, ContextStore.Variable])
        {
            if (run.Terminal.GetVariable(variable) is { Length: > 0 }) run.Warn($"In this shell, {variable} is set and wins over that.");
        }
    }

    protected override Task<int> RunAsync(CommandRun run)
    {
        if (run.Get(_none) == (run.Get(_name) is not null))
            throw CommandFailedException.Usage("Name a context, or else write --none.\n'sluice context list' shows the contexts.");
        Switch(run, new ContextStore(run.Terminal.GetVariable), run.Get(_name));
        return Task.FromResult(ExitCode.Ok);
    }
}
