using System.Globalization;
using Sluice.Cli.Clients;
using Sluice.Cli.Terminals;
using Sluice.Cli.Tools.Arguments;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Groups;

/// <summary><c>kafka-consumer-groups</c>. As in Kafka, only wrong usage has exit code 1; other failures are lines of the output.</summary>
internal static class ConsumerGroupsTool
{
    private const int DefaultTimeoutMs = 30_000;

    public static ToolDefinition Describe() => new("kafka-consumer-groups", "Lists, describes and deletes groups, and moves their offsets.")
    {
        Flags =
        [
            ToolClient.BootstrapServer,
            ToolClient.CommandConfig,
            new("timeout", "MS", "How long each question to the cluster may take.") { Default = $"{DefaultTimeoutMs}" },
            new("list", "Lists the groups of consumers."),
            new("describe", "Shows the offsets, members or state of groups."),
            new("delete", "Deletes groups that have no members, with their offsets."),
            new("reset-offsets", "Moves the offsets of groups that have no members. It only shows the plan, unless you add --execute."),
            new("delete-offsets", "Deletes the offsets that one group has for topics."),
            new("validate-regex", "REGEX", "Checks the syntax of a regular expression for subscriptions (RE2). It needs no cluster."),
            new("group", "ID", "A group to work on. May be repeated."),
            new("all-groups", "Works on all groups of consumers."),
            new("topic", "NAME[:0,1]", "A topic, or some of its partitions, whose offsets are reset or deleted. May be repeated."),
            new("all-topics", "Resets all partitions for which the group has an offset."),
            new("offsets", "With --describe: shows offsets and lag. This is the default."),
            new("members", "With --describe: shows the members."),
            new("state", "STATES", "Shows the state. With --list, it may name the wanted ones: stable,empty.") { IsValueOptional = true },
            new("type", "TYPES", "With --list: shows the type, and may name the wanted ones: classic,consumer.") { IsValueOptional = true },
            new("verbose", "With --describe: adds epochs and assignments."),
            .. DescribeResetFlags(),
        ],
        Examples =
        [
            "kafka-consumer-groups --bootstrap-server localhost:9092 --list --state",
            "kafka-consumer-groups --bootstrap-server localhost:9092 --describe --group billing",
            "kafka-consumer-groups --bootstrap-server localhost:9092 --reset-offsets --group billing --all-topics --to-earliest --execute",
        ],
        Run = RunAsync,
    };

    /// <summary>Prints a failure where Kafka's tool does: on standard output, after an empty line.</summary>
    public static void WriteError(Output output, string message) => output.Out.Write($"\nError: {message}\n");

    private static ToolFlag[] DescribeResetFlags() =>
    [
        new("to-earliest", "Resets to the first record of each partition."),
        new("to-latest", "Resets to the end of each partition."),
        new("to-current", "Keeps the committed offsets. Partitions without one get their end."),
        new("to-offset", "OFFSET", "Resets to this offset, or to the nearest one that the partition has."),
        new("shift-by", "COUNT", "Moves the committed offsets forward, or back if the number is negative."),
        new("to-datetime", "TIME", "Resets to the first record since a time such as 2026-01-31T23:00:00.000. Without a zone, it is UTC."),
        new("by-duration", "DURATION", "Resets to the first record that is not older than a duration such as PT1H30M."),
        new("from-file", "FILE", "Resets to the offsets in a file that --export has printed."),
        new("dry-run", "Shows the new offsets, and changes nothing."),
        new("execute", "Commits the new offsets."),
        new("export", "Prints the new offsets as CSV."),
    ];

    private static async Task<int> RunAsync(ToolArguments arguments, Terminal terminal)
    {
        var request = new ConsumerGroupsArguments(arguments, terminal);
        if (request.Action == "validate-regex") return ValidateRegex(arguments.Value("validate-regex")!, terminal);
        try
        {
            await using KafkaClient client = CreateClient(request, terminal);
            await ActAsync(new GroupQueries(client.Admin, terminal), request, terminal);
        }
        catch (Exception e) when (e is CommandFailedException or JavaException)
        {
            WriteError(terminal, $"Executing consumer group command failed due to {e.Message}");
        }
        return ExitCode.Ok;
    }

    private static async Task ActAsync(GroupQueries queries, ConsumerGroupsArguments request, Terminal terminal)
    {
        var scenario = new ResetScenario(queries, request, terminal, request.Number("to-offset") ?? request.Number("shift-by") ?? 0);
        await (request.Action switch
        {
            "list" => new GroupReports(queries, request, terminal).ListAsync(),
            "describe" => new GroupReports(queries, request, terminal).DescribeAsync(await FindGroupsAsync()),
            "delete" => new GroupDeletions(queries, terminal).DeleteGroupsAsync(await FindGroupsAsync()),
            "delete-offsets" => new GroupDeletions(queries, terminal).DeleteOffsetsAsync(request.Value("group")!, request.Topics),
            _ => new ResetAction(queries, request, scenario, terminal).RunAsync(await FindGroupsAsync()),
        });

        async Task<string[]> FindGroupsAsync() => request.Has("all-groups")
            ? [.. (await queries.ListAsync([], [], isWrapped: true)).Select(static group => group.Id)]
            : [.. request.Groups.Distinct()];
    }

    private static KafkaClient CreateClient(ConsumerGroupsArguments request, Output output)
    {
        if (request.Value("command-config") is { } path && !Path.Exists(path))
            throw new CommandFailedException($"java.nio.file.NoSuchFileException: {path}");
        long timeoutMs = Math.Clamp(request.Number("timeout")!.Value, 1, int.MaxValue);
        ClientProperties properties = request.Read(ToolClient.ReadProperties)
            .Set("default.api.timeout.ms", timeoutMs.ToString(CultureInfo.InvariantCulture))
            .SetDefault("request.timeout.ms", Math.Min(timeoutMs, DefaultTimeoutMs).ToString(CultureInfo.InvariantCulture));
        return ToolClient.CreateOrThrowAsJava(properties, output);
    }

    private static int ValidateRegex(string expression, Output output)
    {
        string verdict = Re2Syntax.FindProblem(expression) is { } problem ? $"invalid: {problem}" : "valid";
        output.Out.WriteLine($"The regular expression `{expression}` is {verdict}.");
        return ExitCode.Ok;
    }
}
