using System.CommandLine;
using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.Configs;

/// <summary>The options that say whose settings are meant. The user must give exactly one.</summary>
internal sealed class TargetOptions
{
    private readonly Option<string?> _topic = new("--topic", "-t") { HelpName = "TOPIC", Description = "The settings of this topic." };

    private readonly Option<int?> _broker = new("--broker") { HelpName = "ID", Description = "The settings of this broker." };

    private readonly Option<bool> _allBrokers = new("--all-brokers") { Description = "The settings that all brokers share." };

    private readonly Option<string?> _group = new("--group", "-g") { HelpName = "GROUP", Description = "The settings of this group." };

    public TargetOptions(Command command)
    {
        foreach (Option option in (Option[])[_topic, _broker, _allBrokers, _group]) command.Add(option);
    }

    public ConfigTarget Read(CommandRun run) => (run.Get(_topic), run.Get(_broker), run.Get(_allBrokers), run.Get(_group)) switch
    {
        (string topic, null, false, null) => ConfigTarget.Topic(topic),
        (null, int broker, false, null) => ConfigTarget.Broker(broker),
        (null, null, true, null) => ConfigTarget.AllBrokers,
        (null, null, false, string group) => ConfigTarget.Group(group),
        _ => throw CommandFailedException.Usage(
            "Say whose settings are meant.\nAdd exactly one of --topic TOPIC, --broker ID, --all-brokers and --group GROUP."),
    };
}
