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
        TopicDescription topic = await client.Admin.FindTopicAsync(run.Get(_topic));
        await UndoHints.WarnOfNamesakesAsync(run, client.Admin, [topic.Name]);
        IAdminClient admin = run.WithoutWaiting(client.Admin);
        var readingSettings = run.TryReadAsync("settings", limit => admin.DescribeConfigAsync(ConfigTarget.Topic(topic.Name), limit));
        var readingGroups = run.TryReadAsync("groups", limit => ReadGroupsAsync(admin, topic.Name, limit));
        var readingShares = run.TryReadAsync("share groups", limit => ReadShareLagsAsync(admin, topic.Name, limit));
        var readingClients = run.TryReadAsync("clients", limit => admin.DescribeTopicActivityAsync(topic.Name, limit));
        TopicContents contents = await TopicContents.ReadAsync(run, admin, [topic]);
        IReadOnlyDictionary<string, ConfigValue> settings = await readingSettings ?? new Dictionary<string, ConfigValue>();
        var groups = new Table("group", "lag");
        foreach ((string group, TopicPartitionOffset[] offsets, TopicPartition[] uncommitted) in await readingGroups ?? [])
        {
            bool lacksCommit = uncommitted.Select(contents.GetEnd).Any(LagSum.MayHideLag);
            if (offsets.Length == 0 && !lacksCommit) continue;
            groups.Add(group, GroupRows.DescribeLag(LagSum.Of(offsets.Select(offset => FindLag(offset, contents)), lacksCommit)));
        }
        foreach ((string group, LagSum lag) in await readingShares ?? []) groups.Add(group, GroupRows.DescribeLag(lag));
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

    private static long? FindLag(TopicPartitionOffset committed, TopicContents contents) =>
        contents.GetEnd(committed.TopicPartition) is { } end ? Math.Max(0, end - committed.Offset.Value) : null;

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

    /// <summary>Returns the groups that read the topic: their committed offsets, and the partitions that they hold without one.</summary>
    private static async Task<(string Group, TopicPartitionOffset[] Offsets, TopicPartition[] Uncommitted)[]> ReadGroupsAsync(
        IAdminClient admin, string topic, CancellationToken limit)
    {
        GroupListing[] groups = [.. (await admin.ListGroupsAsync(limit)).Where(static group => group.Kind != GroupKind.Share)];
        var committed = await admin.ListOffsetsOfGroupsAsync(groups.Select(static group => group.Id), limit);
        IEnumerable<string> active = from listed in groups where listed.State != GroupState.Empty select listed.Id;
        ILookup<string, TopicPartition> held = (
            from described in await admin.DescribeGroupsAsync(active, limit)
            from member in described.Value?.Members ?? []
            from partition in member.Partitions
            where partition.Topic == topic
            select (Group: described.Item, Partition: partition)).ToLookup(static pair => pair.Group, static pair => pair.Partition);
        return
        [
            .. from result in committed
            let offsets = (result.Value ?? []).Where(one => one.Topic == topic).ToArray()
            let uncommitted = held[result.Item].Except(offsets.Select(static offset => offset.TopicPartition)).ToArray()
            where offsets.Length + uncommitted.Length > 0
            select (result.Item, offsets, uncommitted),
        ];
    }

    private static async Task<List<(string Group, LagSum Lag)>> ReadShareLagsAsync(
        IAdminClient admin, string topic, CancellationToken limit)
    {
        List<(string, LagSum)> groups = [];
        foreach (GroupListing group in (await admin.ListGroupsAsync(limit)).Where(static one => one.Kind == GroupKind.Share))
        {
            IReadOnlyList<ShareGroupOffset> offsets = await admin.ListShareGroupOffsetsAsync(group.Id, limit);
            ShareGroupOffset[] own = [.. offsets.Where(offset => offset.Partition.Topic == topic)];

            // A partition without a start and without an error is one that the group has not begun to read.
            IEnumerable<long?> lags = from offset in own where !offset.Start.IsSpecial || offset.Error is not null select offset.Lag;
            if (own.Length > 0) groups.Add((group.Id, LagSum.Of(lags, lacksCommit: false)));
        }
        return groups;
    }
}
