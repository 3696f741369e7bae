using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Support.Clients;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Security;

namespace Sluice.Cli.Commands.Contexts;

/// <summary><c>sluice context show</c>.</summary>
internal sealed class ContextShow : FriendlyCommand
{
    private const string Stars = SecretText.Stars;

    private readonly Argument<string?> _name = new("CONTEXT")
    {
        Description = "The name of a context. Default: the current one.", Arity = ArgumentArity.ZeroOrOne,
    };

    public ContextShow()
        : base("show", "Shows the settings of a context, without its secrets.", SharedFlags.Output)
    {
        Add(_name);
        Examples = [new("Look at the current context", "sluice context show"), new("Look at another", "sluice context show prod")];
    }

    protected override Task<int> RunAsync(CommandRun run)
    {
        var store = new ContextStore(run.Terminal.GetVariable);
        string name = run.Get(_name) ?? store.FindChosen()
            ?? throw CommandFailedException.NotFound("There is no current context.\n'sluice context list' shows those that can be named.");
        var settings = new Table("setting", "value");
        foreach ((string key, string value) in store.Read(name).OrderBy(static one => one.Key, StringComparer.Ordinal))
        {
            if (IsHarmless(key, value) || RegistryProperties.IsHarmless(key, value)) settings.Add(key, value);
            else settings.Add(SecretText.IsStray(key, value) ? Stars : key, Stars);
        }
        run.Print(Table.OfDetails(
            ("context", name), ("current", name == store.FindChosen()), ("file", store.GetPath(name)), ("settings", settings)));
        return Task.FromResult(ExitCode.Ok);
    }

    /// <summary>Only what a client itself would print is shown. An unknown setting may be a password with a misspelled name.</summary>
    private static bool IsHarmless(string name, string value) =>
        IsPrinted(new ProducerConfig(), name, value) || IsPrinted(new ConsumerConfig(), name, value);

    private static bool IsPrinted(Config config, string name, string value)
    {
        try
        {
            config.Set(name, value);
            return !config.ToString().EndsWith(Stars, StringComparison.Ordinal);
        }
        catch (ConfigException)
        {
            return false;
        }
    }
}
