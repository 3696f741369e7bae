using System.CommandLine;
using Sluice.Cli.Commands.Configs;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Groups;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Support.Terminals;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Inspection;

namespace Sluice.Cli.Commands.Topics;

/// <summary><c>sluice topic describe</c>.</summary>
internal sealed class TopicDescribe : FriendlyCommand
{
    private readonly Argument<string> _topic = new("TOPIC") { Description = "The name of the topic." };

    public TopicDescribe()
        : base("describe", "Shows the partitions and settings of a topic, and who uses it.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Add(_topic);
        Examples =
        [
            new("Look at a topic", "sluice topic describe orders"),
            new("Get the same for a program", "sluice topic describe orders -o json"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        await using KafkaClient client = await run.ConnectAsync();
        IAdminClient admin = client.Admin;
        TopicDescription topic = await admin.FindTopicAsync(run.Get(_topic));
        var readingSettings = run.TryReadAsync("settings", limit => admin.DescribeConfigAsync(ConfigTarget.Topic(topic.Name), limit));
        var readingGroups = run.TryReadAsync("groups", limit => ReadGroupsAsync(admin, topic.Name, limit));
        var readingShares = run.TryReadAsync("share groups", limit => ReadShareLagsAsync(admin, topic.Name, limit));
        var readingClients = run.TryReadAsync("clients", limit => admin.DescribeTopicActivityAsync(topic.Name, limit));
        TopicContents contents = await TopicContents.ReadAsync(run, admin, [topic]);
        IReadOnlyDictionary<string, ConfigValue> settings = await readingSettings ?? new Dictionary<string, ConfigValue>();
        var groups = new Table("group", "lag");
        foreach ((string group, TopicPartitionOffset[] offsets, TopicPartition[] uncommitted) in await readingGroups ?? [])
        {
            IEnumerable<long?> ends = uncommitted.Select(contents.GetEnd);
            groups.Add(group, SumLag(offsets, contents) is { } known ? GroupRows.DescribeLag(LagSum.Of(known, ends)) : default);
        }
        foreach ((string group, long? lag) in await readingShares ?? []) groups.Add(group, Cell.Count(lag));
        run.Print(Table.OfDetails(
        [
            ("topic", topic.Name),
            ("id", topic.Id.ToString()),
            ("records", Cell.Count(contents.CountRecords(topic))),
            ("sizeBytes", Cell.Size(contents.GetSize(topic))),
            ("cleanupPolicy", settings.GetValueOrDefault("cleanup.policy")?.Value),
            ("retentionMs", DescribeRetention(settings.GetValueOrDefault("retention.ms")?.Value)),
            ("partitions", ListPartitions(topic, contents)),
            ("settings", SettingRows.List(settings.Where(static one => one.Value.Origin == ConfigOrigin.Topic))),
            ("groups", groups),
            .. TopicClientRows.Describe(run, await readingClients),
        ]));
        return ExitCode.Ok;
    }

    private static Cell DescribeRetention(string? value) =>
        long.TryParse(value, out long ms) ? (Cell)ms with { Text = SettingRows.Interpret("retention.ms", value) } : default;

    private static long? SumLag(TopicPartitionOffset[] committed, TopicContents contents) => committed.Aggregate(
        (long?)0, (sum, one) => sum + (contents.GetEnd(one.TopicPartition) is { } end ? Math.Max(0, end - one.Offset.Value) : null));

    private static Table ListPartitions(TopicDescription topic, TopicContents contents)
    {
        var table = new Table("partition", "leader", "replicas", "inSync", "start", "end", "sizeBytes");
        foreach (PartitionDescription one in topic.Partitions)
        {
            var partition = new TopicPartition(topic.Name, one.Id);
            Cell leader = one.Leader is { } id ? id : new Cell { Text = "none", Tint = Tint.Red };
            Cell inSync = Cell.List(one.InSync);
            if (one.Replicas.Except(one.InSync).ToArray() is [_, ..] behind)
                inSync = inSync with { Text = $"{inSync.FormatForPeople()} (not {string.Join(',', behind)})", Tint = Tint.Yellow };
            table.Add(
                one.Id, leader, Cell.List(one.Replicas), inSync, contents.GetStart(partition), contents.GetEnd(partition),
                Cell.Size(contents.GetSize(partition)));
        }
        return table;
    }

    /// <summary>Returns the groups that have committed offsets in the topic, and the partitions that they hold without one.</summary>
    private static async Task<(string Group, TopicPartitionOffset[] Offsets, TopicPartition[] Uncommitted)[]> ReadGroupsAsync(
        IAdminClient admin, string topic, CancellationToken limit)
    {
        IEnumerable<GroupListing> groups = (await admin.ListGroupsAsync(limit)).Where(static group => group.Kind != GroupKind.Share);
        (string Group, TopicPartitionOffset[] Offsets)[] readers =
        [
            .. from result in await admin.ListOffsetsOfGroupsAsync(groups.Select(static one => one.Id), limit)
            let offsets = (result.Value ?? []).Where(one => one.Topic == topic).ToArray()
            where offsets.Length > 0
            select (result.Item, offsets),
        ];
        var described = await admin.DescribeGroupsAsync(readers.Select(static reader => reader.Group), limit);
        return
        [
            .. from pair in readers.Zip(described)
            let held = (pair.Second.Value?.Members ?? []).SelectMany(static member => member.Partitions)
            let uncommitted = held.Where(partition => partition.Topic == topic)
                .Except(pair.First.Offsets.Select(static offset => offset.TopicPartition))
            select (pair.First.Group, pair.First.Offsets, uncommitted.ToArray()),
        ];
    }

    private static async Task<List<(string Group, long? Lag)>> ReadShareLagsAsync(IAdminClient admin, string topic, CancellationToken limit)
    {
        List<(string, long?)> groups = [];
        foreach (GroupListing group in (await admin.ListGroupsAsync(limit)).Where(static one => one.Kind == GroupKind.Share))
        {
            IReadOnlyList<ShareGroupOffset> offsets = await admin.ListShareGroupOffsetsAsync(group.Id, limit);
            long?[] lags = [.. offsets.Where(one => one.Partition.Topic == topic).Select(static one => one.Lag)];
            if (lags.Length > 0) groups.Add((group.Id, lags.All(static lag => lag is null) ? null : lags.Sum()));
        }
        return groups;
    }
}
