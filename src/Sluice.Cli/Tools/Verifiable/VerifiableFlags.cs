using Sluice.Cli.Tools.Arguments;
using Sluice.Cli.Tools.Consoles;

namespace Sluice.Cli.Tools.Verifiable;

/// <summary>The flags that the verifiable producer and consumer share.</summary>
internal static class VerifiableFlags
{
    /// <summary>Returns the flags for the cluster and the topic.</summary>
    /// <param name="oldConfigName">The deprecated name of <c>--command-config</c>.</param>
    public static ToolFlag[] Describe(string oldConfigName) =>
    [
        ToolClient.BootstrapServer with { IsRequired = true },
        new("topic", "NAME", "The topic.") { IsRequired = true },
        new("max-messages", "COUNT", "Ends after this many records. A negative number means never.") { Default = "-1" },
        .. new RenamedFlag(ToolClient.CommandConfig, oldConfigName).Both,
    ];

    /// <summary>Returns the number of records after which to end.</summary>
    public static long ReadLimit(ToolArguments arguments) =>
        arguments.Number<int>("max-messages") is >= 0 and int limit ? limit : long.MaxValue;

    /// <summary>Returns the file with the settings of the client, or null. It prints a notice if the old flag names it.</summary>
    public static string? FindConfigFile(ToolArguments arguments, string oldName, Output output)
    {
        if (!arguments.Has(oldName)) return arguments.Value(ToolClient.CommandConfig.Name);
        if (arguments.Has(ToolClient.CommandConfig.Name))
            throw new ToolUsageException($"Options --{oldName} and --command-config are mutually exclusive.");
        output.Out.WriteLine(
            $"Option --{oldName} has been deprecated and will be removed in a future version. Use --command-config instead.");
        return arguments.Value(oldName);
    }
}
