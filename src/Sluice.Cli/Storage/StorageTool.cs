using Sluice.Base;
using Sluice.Cli.Hosting;
using Sluice.Cli.Terminals;
using Sluice.Cli.Tools.Arguments;
using Sluice.Metadata.Features;
using Sluice.Server.Formatting;
using Sluice.Server.Settings;
using Sluice.Storage.Logs;

namespace Sluice.Cli.Storage;

/// <summary>
/// <c>kafka-storage</c>, with the flags, output and exit codes of Kafka 4.3.1: format, info, random-uuid, version-mapping and
/// feature-dependencies.
/// </summary>
internal static class StorageTool
{
    private static readonly ToolFlag Config =
        new("config", "FILE", "The server.properties of the node.") { Letter = 'c', IsRequired = true };

    private static readonly ToolFlag Release =
        new("release-version", "RELEASE", "A release other than the newest, such as 3.9-IV0.") { Letter = 'r' };

    private static readonly ToolFlag Feature = new("feature", "NAME=LEVEL", "The level of a feature. May be repeated.") { Letter = 'f' };

    private static readonly ToolFlag[] FormatFlags =
    [
        new("cluster-id", "ID", "The same id for all nodes of the cluster. random-uuid makes one.") { Letter = 't', IsRequired = true },
        Config,
        Release,
        Feature,
        new("standalone", "This controller begins a dynamic quorum alone.") { Letter = 's' },
        new("no-initial-controllers", "This node joins a dynamic quorum.") { Letter = 'N' },
        new("initial-controllers", "LIST", "The dynamic quorum begins with these: id@host:port:directoryId,…") { Letter = 'I' },
        new("ignore-formatted", "Skips directories that are already formatted.") { Letter = 'g' },
        new("add-scram", "USER", "Not supported yet.") { Letter = 'S' },
    ];

    public static ToolDefinition Describe() => new("kafka-storage", "Formats and inspects the log directories of a node.")
    {
        Notation = ToolNotation.Argparse,
        HelpExitCode = ExitCode.Ok,
        Examples = ["kafka-storage format -t $(kafka-storage random-uuid) -c server.properties --standalone"],
        Commands =
        [
            new("info", "Shows what the directories of a node hold.") { Flags = [Config], Run = Synchronously(PrintInfo) },
            new("format", "Prepares the directories of a node for a cluster.")
            {
                Flags = FormatFlags,
                Groups = [new(IsRequired: false, "standalone", "no-initial-controllers", "initial-controllers")],
                Run = Synchronously(Format),
            },
            new("version-mapping", "Shows the features that a release begins with.")
            {
                Flags = [Release], Run = Synchronously(static (given, output) => VersionMapping(given.Value(Release.Name), output)),
            },
            new("feature-dependencies", "Shows what a level of a feature needs.")
            {
                Flags = [Feature with { IsRequired = true }],
                Run = Synchronously(static (given, output) => FeatureDependencies(given.Values(Feature.Name), output)),
            },
            new("random-uuid", "Prints an id for a new cluster or directory.") { Run = Synchronously(PrintRandomId) },
        ],
    };

    private static Func<ToolArguments, Terminal, Task<int>> Synchronously(Func<ToolArguments, Output, int> run) =>
        (arguments, terminal) => Task.FromResult(run(arguments, terminal));

    private static int PrintInfo(ToolArguments arguments, Output output)
    {
        BrokerSettings settings = Settings(arguments, output);
        return new StorageInfo(Machine.Disk(settings)).Print(settings.Disk.AllDirs, output);
    }

    private static int PrintRandomId(ToolArguments arguments, Output output)
    {
        output.Out.WriteLine(LogDirectoryIdentity.NewDirectoryId(new SystemRandom()));
        return ExitCode.Ok;
    }

    private static BrokerSettings Settings(ToolArguments arguments, Output output) =>
        SettingsLoader.LoadFile(arguments.Value("config")!, [], output);

    private static int Format(ToolArguments arguments, Output output)
    {
        if (arguments.Has("add-scram"))
        {
            return output.Fail("--add-scram is not supported yet: Sluice has no SCRAM users. Format without it.");
        }
        BrokerSettings settings = Settings(arguments, output);
        DevelopmentStorage.CreateFormatter(settings).Format(
            new FormatRequest
            {
                ClusterId = arguments.Value("cluster-id")!,
                Release = arguments.Value("release-version"),
                Features = arguments.Values("feature"),
                Standalone = arguments.Has("standalone"),
                NoInitialControllers = arguments.Has("no-initial-controllers"),
                InitialControllers = arguments.Value("initial-controllers"),
                IgnoreFormatted = arguments.Has("ignore-formatted"),
            },
            output.Out);
        return ExitCode.Ok;
    }

    private static int VersionMapping(string? release, Output output)
    {
        short level = release is null ? MetadataVersions.Latest
            : BootstrapFeatures.ParseRelease(release, FeatureCatalog.MetadataVersion(unstable: true));
        output.Out.WriteLine($"metadata.version={level} ({MetadataVersions.Name(level)})");
        foreach (FeatureDefinition feature in FeatureCatalog.Features)
            output.Out.WriteLine($"{feature.Name}={feature.DefaultLevel(level)}");
        return ExitCode.Ok;
    }

    private static int FeatureDependencies(IReadOnlyList<string> features, Output output)
    {
        foreach (string text in features)
        {
            string[] parts = text.Split('=');
            if (parts.Length != 2 || !short.TryParse(parts[1], System.Globalization.CultureInfo.InvariantCulture, out short level))
            {
                return output.Fail($"Invalid feature format: {text}. Expected format: 'feature=version' (e.g. 'group.version=1')");
            }
            if (FeatureCatalog.Find(parts[0]) is not { } feature) return output.Fail($"Unknown feature: {parts[0]}");
            if (level < feature.Supported.Min || level > feature.Supported.Max)
            {
                return output.Fail($"Feature level {level} is not supported for feature {parts[0]}");
            }
            short needs = feature.MetadataVersionNeededBy(level);
            output.Out.WriteLine(needs == 0
                ? $"{text} has no dependencies."
                : $"{text} requires:\n    metadata.version={needs} ({MetadataVersions.Name(needs)})");
        }
        return ExitCode.Ok;
    }
}
