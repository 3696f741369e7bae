using System.CommandLine;
using Sluice.Cli.Commands.Consuming;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Commands.Records;
using Sluice.Cli.Commands.Schemas;
using Sluice.Cli.Support.Clients;
using Sluice.Cli.Support.Terminals;

namespace Sluice.Cli.Commands.Transfers;

/// <summary><c>sluice topic copy</c>.</summary>
internal sealed class TopicCopy : FriendlyCommand
{
    private readonly Argument<string> _sourceName = new("SOURCE") { Description = "The topic to read." };

    private readonly Argument<string?> _targetName = new("TARGET")
    {
        Description = "The topic to write to. If it is missing, it is created like the source. Default with --to: the same name.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _to = new("--to")
    {
        HelpName = "CONTEXT", Description = "The cluster of the target: HOST:PORT, or the name of a context. Default: that of the source.",
    };

    private readonly Option<string?> _toConfig =
        new("--to-config") { HelpName = "FILE", Description = "Client properties for that cluster." };

    private readonly Option<string?> _toRegistry = new("--to-registry")
    {
        HelpName = "URL", Description = "The schema registry of the target. Default: that of its context, or the one that its brokers run.",
    };

    private readonly SourceOptions _source = new("Copies all bytes unchanged, including schema ids.");
    private readonly TargetOptions _target = new();

    public TopicCopy()
        : base("copy", "Copies the committed records of a topic, with their partitions, times and schemas.",
            SharedFlags.Cluster | SharedFlags.Registry | SharedFlags.DryRun)
    {
        Add(_sourceName);
        Add(_targetName);
        foreach (Option option in (Option[])[_to, _toConfig, _toRegistry, .. _target.All, .. _source.All]) Add(option);
        Examples =
        [
            new("Copy a topic", "sluice topic copy orders backup"),
            new("Copy some records into another cluster", "sluice topic copy orders --to staging --from @-1h --where 'total > 100'"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        if (run.Get(_to) is null && run.Get(_toConfig) is not null) throw CommandFailedException.Usage("--to-config needs --to.");
        if ((run.Get(_targetName) ?? run.Get(_to)) is null)
            throw CommandFailedException.Usage("Name the target, or another cluster with --to.");
        bool changesRegistry = (run.Get(_to) ?? run.Get(_toRegistry)) is not null;
        SourceChoice choice = _source.Read(run, decodes: changesRegistry);
        ChosenCluster from = SourceOptions.ChooseCluster(run);
        ChosenCluster to = ChooseTarget(run, from);
        await using KafkaClient reader = await from.ConnectAsync<ConsumerConfig>(run.Terminal);
        await using KafkaClient writer = await _target.ConnectAsync(run, to);
        TopicDescription source = await reader.Admin.FindTopicAsync(run.Get(_sourceName));
        ReadingPlan plan = await choice.PlanAsync(reader, source);
        run.Advice.Target = to;
        await ScheduleChecks.CheckCopyAsync(run, reader.Admin, source.Name, writer.Admin, run.Get(_targetName) ?? source.Name);
        var targets = new CopyTarget(run, reader.Admin, writer.Admin, _target);
        TopicDescription target = await targets.FindAsync(source, run.Get(_targetName) ?? source.Name, plan);
        using var schemas = new TargetSchemas(run, to, writer.Admin, target.Name);
        await using var registry = new ChosenRegistry(run);
        await using var decoding = new RecordDecoding(run, choice.Keys, choice.Values);
        TransferSender sender = await _target.OpenAsync(run, to, writer, target, targets.PlannedSettings);
        var copier = new RecordCopier(run, target.Name, sender, _source.IsRaw(run) ? null : schemas.Translator)
        {
            SourceRegistry = changesRegistry ? registry : null,
        };
        RecordPrinter.Write copy = changesRegistry ? _source.KeepNumbers(run, registry, copier.Copy) : copier.Copy;
        var printer = new RecordPrinter(new OutputBuffer(Stream.Null), decoding, copy, choice.MaxRecords) { Search = choice.Search };
        CommandFailedException? failure = null;
        int code = ExitCode.Ok;
        try
        {
            code = await _source.ReadAsync(run, reader, source, plan, printer);
        }
        catch (Exception e) when (Failures.Explain(e) is { } known)
        {
            failure = known;
        }
        await sender.FlushAsync(run);
        if (sender.Failure is not null) await UndoHints.WarnIfDeletedAsync(run, writer.Admin, [target]);
        failure = sender.Failure ?? failure;
        if (failure is not null || run.Terminal.Signal != 0) return ExplainStop(run, failure, sender, plan, target.Name);
        string count = $"{HumanText.FormatCount(sender.Delivered, "record")} from \"{source.Name}\" to \"{target.Name}\"";
        if (run.Get(_to) is not null) count += $" at {to.Address}";
        run.Say(run.IsDryRun ? $"Would copy {count}." : $"Copied {count} in {HumanText.FormatDuration(sender.Elapsed)}.");
        return code;
    }

    private static int ExplainStop(CommandRun run, CommandFailedException? failure, TransferSender sender, ReadingPlan plan, string target)
    {
        int code = failure is null ? ExitCode.Ok : run.Report(failure);
        if (run.IsDryRun || sender.Delivered == 0)
        {
            run.Say(sender.IsInDoubt ? "No record was confirmed." : "No record was copied.");
            return code;
        }
        IEnumerable<string> rests =
            from start in plan.FindUnread()
            let offset = sender.FindResumption(start.Partition) ?? start.Offset.Value
            where !plan.IsBeyondEnd(start.TopicPartition, offset)
            orderby start.Partition
            select $"\n  -p {start.Partition} --from {offset}";
        string doubt = sender.HasFailed ? " Records behind the one that has failed may then be there twice." : "";
        run.Say($"{(failure is null ? "Stopped. " : "")}\"{target}\" has got {HumanText.FormatCount(sender.Delivered, "record")}. "
            + $"To go on, run the command again with each of these lines.{doubt}{string.Concat(rests)}");
        return failure is null ? code : ExitCode.PartlyDone;
    }

    private ChosenCluster ChooseTarget(CommandRun run, ChosenCluster source)
    {
        string? registry = run.Get(_toRegistry);
        if (run.Get(_to) is not { } name)
        {
            ClientProperties same = source.Properties.Copy();
            foreach (string ofConsumer in (string[])["isolation.level", "enable.auto.commit", "auto.offset.reset"]) same.Remove(ofConsumer);
            return source with
            {
                Properties = RegistryProperties.KeepOnlyFor(registry, same).Set(RegistryProperties.Url, registry),
                Commands = registry is null
                    ? source.Commands
                    : source.Commands with { RegistryFlags = ClusterFlags.FormatRegistry(registry) },
            };
        }
        bool isAddress = name.Contains(':');
        ClientProperties properties = RegistryProperties.KeepOnlyFor(registry, new ClientProperties().AddFile(run.Get(_toConfig)))
            .Remove(ChosenCluster.AddressSetting).Set(ChosenCluster.AddressSetting, isAddress ? name : null)
                .Set(RegistryProperties.Url, registry);

        // The variables describe the source. With its registry, the target would get ids that mean nothing there.
        return ChosenCluster.Choose(properties, isAddress ? null : name, variable =>
            variable is RegistryProperties.UrlVariable or RegistryProperties.LoginVariable ? null : run.Terminal.GetVariable(variable));
    }
}
