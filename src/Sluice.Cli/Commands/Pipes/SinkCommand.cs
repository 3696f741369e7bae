using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Commands.Records;
using Sluice.Cli.Commands.Schemas;
using Sluice.Cli.Support.Clients;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Operations.Records;
using Sluice.Operations.Schemas;
using Sluice.Pipes;
using Sluice.Pipes.Sinks;

namespace Sluice.Cli.Commands.Pipes;

/// <summary>A command that runs a pipe from a topic to a sink. This base has the flags that say what is read, and how.</summary>
internal abstract class SinkCommand(string kind, string description) : PipeCommand(kind, description)
{
    private readonly Option<string> _topic = new("--topic") { Description = "The topic to read.", HelpName = "TOPIC", Required = true };
    private readonly DecodingOptions _decoding = new();

    private readonly Option<bool> _deadLetters =
        Define<bool>("--dead-letters", "Writes a record that can't be stored to TOPIC.NAME.DLT, instead of waiting for a fix.");

    /// <summary>How keys are decoded unless the user says otherwise.</summary>
    protected virtual FieldFormat DefaultKeys => FieldFormat.Auto;

    /// <summary>Adds the flags of one kind of sink, and those of all sinks. The constructor of each kind calls it once.</summary>
    protected void AddSinkOptions(params Option[] own) => AddOptions([_topic, .. own, _deadLetters, .. _decoding.All]);

    /// <summary>Runs the pipe, or prints the plan of a dry run.</summary>
    /// <param name="run">The command.</param>
    /// <param name="pipe">The pipe.</param>
    /// <param name="target">Where the records go, such as a table's name.</param>
    /// <param name="openSink">Checks the receiving side and opens it. It gets the options for their schemas.</param>
    /// <param name="describeOutage">Describes a passing failure of the receiving side, and returns null for all others.</param>
    /// <param name="place">See <see cref="SinkIdentity.Place"/>.</param>
    protected async Task RunSinkAsync(
        CommandRun run, PipeContext pipe, string target, Func<SinkTopic, SinkOptions, Task<ISink>> openSink,
        Func<Exception, string?> describeOutage, string place)
    {
        (FieldFormat keys, FieldFormat values) = (_decoding.ReadKeys(run) ?? DefaultKeys, _decoding.ReadValues(run) ?? FieldFormat.Auto);
        var identity = new SinkIdentity(pipe.Name, run.Get(_topic)!, place);
        SetDefaults(run.ChooseCluster().Properties, identity);
        await using KafkaClient client = await ConnectAsync<ConsumerConfig>(run, pipe);
        string topic = (await client.Admin.FindTopicAsync(run.Get(_topic)!)).Name;
        await using var registry = new ChosenRegistry(run);
        var schemas = new Lazy<SchemaCache>(() => new SchemaCache(registry.Access, pipe.Time) { AsksForEveryId = true });
        SinkOptions options = null!;
        options = new SinkOptions(Name, topic, keys, values, () => schemas.Value)
        {
            HasDeadLetters = run.Get(_deadLetters), OpenSinkAsync = found => openSink(found, options), DescribeOutage = describeOutage,
            Identity = identity,
        };
        var sink = new SinkPipe(pipe, client, options);
        if (!pipe.IsDryRun)
        {
            await sink.RunAsync();
            return;
        }
        (int partitions, long records) = await sink.PreviewAsync();
        run.Print(new Table("topic", "partitions", "records", "target").Add(topic, partitions, Cell.Count(records), target));
        run.Say($"Would store up to {HumanText.FormatCount(records, "record")} now. Nothing was changed.");
    }

    private static void SetDefaults(ClientProperties properties, SinkIdentity identity)
    {
        properties.SetDefault("client.id", identity.ClientId);

        // Small fetches keep the memory low, however many partitions there are.
        if (!properties.Values.ContainsKey("max.partition.fetch.bytes")) properties.SetDefault("fetch.max.bytes", $"{1 << 20}");

        // The partitions of a killed process wait for its session to end. Only in the classic protocol can a client make that short,
        // and a short one is safe here, because a process that has lost its partitions can't commit over the next one.
        if (properties.Values.ContainsKey("group.protocol")) return;
        properties.Set("group.protocol", "classic").SetDefault("session.timeout.ms", "6000").SetDefault("heartbeat.interval.ms", "1000");
    }
}
