using System.Globalization;
using Sluice.Cli.Clients;
using Sluice.Cli.Measuring;
using Sluice.Cli.Terminals;
using Sluice.Cli.Tools.Arguments;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Performance;

/// <summary><c>kafka-consumer-perf-test</c>: reads records as a member of a group, and prints their rate.</summary>
internal static class ConsumerPerfTool
{
    private const int GroupNumbers = 100_000;

    private static readonly RenamedFlag SettingsFile = new(ToolClient.CommandConfig, "consumer.config", RenameWording.ConsumerPerformance);

    private static readonly RenamedFlag Count = new(
        new("num-records", "COUNT", "Ends with the poll that reaches so many records. It is required."),
        "messages",
        RenameWording.ConsumerPerformance);

    public static ToolDefinition Describe() => new("kafka-consumer-perf-test", "Measures how fast records can be read.")
    {
        Flags =
        [
            ToolClient.BootstrapServer with { IsRequired = true },
            new("topic", "TOPIC", "The topic to read."),
            new("include", "REGEX", "Reads all topics whose names match, instead of --topic."),
            .. Count.Both,
            new("group", "ID", "The group to join, instead of a new one."),
            new("from-latest", "Begins at the end of partitions for which the group has no offset."),
            new("timeout", "MS", "Gives up when no record has come for so long.") { IsValueOptional = true, Default = "10000" },
            new("fetch-size", "BYTES", "The most that one response has for a partition.") { Default = "1048576" },
            new("socket-buffer-size", "BYTES", "Has no effect, because the operating system chooses the size."),
            new("show-detailed-stats", "Prints a line for each interval, instead of one at the end."),
            new("reporting-interval", "MS", "The interval of --show-detailed-stats.") { Default = "5000" },
            new("date-format", "PATTERN", "How times are printed, in the notation of Java.") { Default = "yyyy-MM-dd HH:mm:ss:SSS" },
            new("hide-header", "Leaves out the names of the columns."),
            MetricsTable.Flag,
            .. SettingsFile.Both,
            new("command-property", "NAME=VALUE", "A setting of the consumer. It replaces that of the file. May be repeated."),
        ],
        Examples = ["kafka-consumer-perf-test --bootstrap-server localhost:9092 --topic test --num-records 1000000"],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(ToolArguments arguments, Terminal terminal)
    {
        arguments.RequireOne("topic", "include");
        arguments.RequireOne("messages", "num-records");
        arguments.Exclude("consumer.config", "command-config");
        string countFlag = Count.Choose(arguments, terminal);
        string fileFlag = SettingsFile.Choose(arguments, terminal);
        if (!arguments.Has("hide-header")) terminal.Out.WriteLine(ConsumerPerfReport.FormatHeader(arguments.Has("show-detailed-stats")));
        await MeasureAsync(arguments, ReadProperties(arguments, fileFlag), arguments.Number<long>(countFlag)!.Value, terminal);
        return ExitCode.Ok;
    }

    private static async Task MeasureAsync(ToolArguments arguments, ClientProperties properties, long count, Terminal terminal)
    {
        await using KafkaClient kafka = ToolClient.Create<ConsumerConfig>(properties, terminal);
        TimeSpan interval = arguments.Milliseconds("reporting-interval");
        if (interval <= TimeSpan.Zero) throw new CommandFailedException("Reporting interval must be greater than 0.");
        bool isDetailed = arguments.Has("show-detailed-stats");
        var report = new ConsumerPerfReport(DateTimeOffset.Now, JavaDateFormat.ReadPattern(arguments, "date-format")!, terminal.Out);
        var loop = new ConsumeLoop
        {
            Count = count,
            RecordsPerPoll = int.Parse(properties.Values["max.poll.records"], CultureInfo.InvariantCulture),
            IdleTimeout = arguments.Milliseconds("timeout"),
            OnProgress = isDetailed ? traffic => report.PrintProgress(traffic, interval) : null,
        };
        ConsumerOptions<int, int> options = ConsumeLoop.CreateOptions();
        options.OnAssigned = CountPartitions(1);
        options.OnRevoked = options.OnLost = CountPartitions(-1);
        await using IConsumer<int, int> consumer = kafka.CreateConsumer(null, options);
        Subscribe(consumer, arguments);
        await loop.RunAsync(consumer, CancellationToken.None);
        if (loop.Traffic.Records < count)
        {
            terminal.Out.WriteLine(
                $"WARNING: Exiting before consuming the expected number of records: timeout ({arguments.Number<long>("timeout")} ms) "
                + "exceeded. You can use the --timeout option to increase the timeout.");
        }
        if (!isDetailed) report.PrintTotal(loop.Traffic);
        if (arguments.Has(MetricsTable.Flag.Name))
            MetricsTable.PrintConsumer(consumer.GetMetrics(), properties.Values["client.id"], terminal.Out);

        RebalanceCallback<int, int> CountPartitions(int sign) => (_, partitions, _) =>
        {
            report.ChangePartitions(sign * partitions.Count, loop.Traffic.Elapsed);
            return ValueTask.CompletedTask;
        };
    }

    private static ClientProperties ReadProperties(ToolArguments arguments, string fileFlag)
    {
        if (arguments.Number<int>("socket-buffer-size") < -1) throw new CommandFailedException("--socket-buffer-size must be at least -1.");
        string group = arguments.Value("group") ?? $"perf-consumer-{Random.Shared.Next(GroupNumbers)}";
        if (string.IsNullOrWhiteSpace(group)) throw new CommandFailedException("--group must not be empty.");
        return new ClientProperties()
            .AddFile(arguments.Value(fileFlag))
            .AddPairs(arguments.Values("command-property"))
            .Set("bootstrap.servers", arguments.Value("bootstrap-server"))
            .Set("group.id", group)
            .Set("max.partition.fetch.bytes", $"{arguments.Number<int>("fetch-size")}")
            .Set("auto.offset.reset", arguments.Has("from-latest") ? "latest" : "earliest")
            .Set("check.crcs", "false")
            .SetDefault("client.id", "perf-consumer-client")
            .SetDefault("group.protocol", "classic")
            .SetDefault("max.poll.records", "500");
    }

    private static void Subscribe(IConsumer<int, int> consumer, ToolArguments arguments)
    {
        try
        {
            if (arguments.Value("topic") is { } topic) consumer.Subscribe(topic);
            else consumer.SubscribePattern(arguments.Value("include")!);
        }
        catch (ArgumentException e)
        {
            throw new CommandFailedException(e.Message);
        }
    }
}
