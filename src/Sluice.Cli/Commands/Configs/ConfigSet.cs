using System.CommandLine;
using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.Configs;

/// <summary><c>sluice config set</c>.</summary>
internal sealed class ConfigSet : FriendlyCommand
{
    private readonly Argument<string[]> _pairs = new("SETTING=VALUE")
    {
        Description = "A setting and its new value. Times and sizes may have units, such as 7d or 1GiB.", Arity = ArgumentArity.OneOrMore,
    };

    private readonly TargetOptions _target;

    public ConfigSet()
        : base("set", "Changes settings. It asks if records may be lost.", SharedFlags.Cluster | SharedFlags.DryRun | SharedFlags.Yes)
    {
        _target = new TargetOptions(this);
        Add(_pairs);
        Examples =
        [
            new("Keep the records of a topic for 30 days", "sluice config set --topic orders retention.ms=30d"),
            new("Allow larger records on all brokers", "sluice config set --all-brokers message.max.bytes=4MiB"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        ConfigTarget target = _target.Read(run);
        ConfigChange[] changes = SettingInput.ParseChanges(run, target, run.Get(_pairs), null);
        await using KafkaClient client = await run.ConnectAsync();
        await SettingChanges.ApplyAsync(run, client.Admin, target, changes);
        return ExitCode.Ok;
    }
}
