using System.CommandLine;

namespace Sluice.Cli.Commands.Configs;

/// <summary><c>sluice config</c>.</summary>
internal static class ConfigCommands
{
    public static Command Create() => new("config", "Shows, changes and explains the settings of topics, brokers and groups.")
    {
        new ConfigGet(), new ConfigSet(), new ConfigUnset(), new ConfigDocs(), new ConfigCheck(),
    };
}
