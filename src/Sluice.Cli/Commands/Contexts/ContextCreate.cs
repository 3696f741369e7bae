using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Clients;

namespace Sluice.Cli.Commands.Contexts;

/// <summary><c>sluice context create</c>.</summary>
internal sealed class ContextCreate : FriendlyCommand
{
    private readonly Argument<string> _name = new("NAME") { Description = "A name of letters, digits, dots, underscores and hyphens." };

    private readonly Option<bool> _use = new("--use") { Description = "Also makes it the current context." };

    private readonly Option<bool> _replace = new("--replace") { Description = "Replaces a context with this name, if there is one." };

    public ContextCreate()
        : base("create", "Saves a cluster in a file that only you can read.", SharedFlags.DryRun)
    {
        Shared.BootstrapServer.Description = "A broker of the cluster, or several with commas.";
        Shared.Registry.Description = "The cluster's schema registry.";
        Add(_name);
        Add(Shared.BootstrapServer);
        Add(Shared.CommandConfig);
        Add(Shared.ClientSettings);
        Add(Shared.Registry);
        Add(_use);
        Add(_replace);
        Examples =
        [
            new("Save a cluster, and use it from now on", "sluice context create test -b kafka1:9092,kafka2:9092 --use"),
            new("Save the settings of a file too", "sluice context create prod -b prod:9092 --command-config client.properties"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        string name = run.Get(_name);
        var store = new ContextStore(run.Terminal.GetVariable);
        ClientProperties settings = run.ReadClientFlags();
        if (!settings.Values.ContainsKey(ChosenCluster.AddressSetting))
            throw CommandFailedException.Usage("A context needs the address of a broker.\nAdd -b HOST:PORT.");
        if (store.Has(name) && !run.Get(_replace))
            throw new CommandFailedException($"The context \"{name}\" exists already.\nChoose another name, or add --replace.");

        // A client checks its settings when it is created, and connects only when it is used.
        await settings.CreateClient<ClientConfig>(run.Terminal).DisposeAsync();
        if (new RegistryProperties(settings).ToLink().Problem is { } problem) run.Warn(problem);
        if (run.IsDryRun) return run.Finish($"Would save the context \"{name}\" in {store.GetPath(name)}.");

        // The context will also be used in other directories.
        foreach ((string setting, string path) in settings.Values.Where(static one => NamesFile(one.Key)).ToArray())
        {
            if (Path.Exists(path)) settings.Set(setting, Path.GetFullPath(path));
        }
        store.Write(name, settings.Values);
        run.Say($"Saved the context \"{name}\" in {store.GetPath(name)}.");
        if (run.Get(_use)) ContextUse.Switch(run, store, name);
        else if (store.FindCurrent() != name) run.Say($"Use it with --context {name}, or from now on with 'sluice context use {name}'.");
        return ExitCode.Ok;
    }

    private static bool NamesFile(string setting) => setting.Split('.')[^1] is "location" or "file" or "keytab";
}
