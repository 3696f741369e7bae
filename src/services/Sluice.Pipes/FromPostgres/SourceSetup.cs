using Sluice.Pipes.FromPostgres.Database;
using Sluice.Pipes.FromPostgres.Positions;
using Sluice.Pipes.Postgres;

namespace Sluice.Pipes.FromPostgres;

/// <summary>Creates what a <see cref="SourcePlan"/> lacks. After a kill at any step, the next start completes the rest.</summary>
internal sealed class SourceSetup(SourceContext source, ChangeWriter writer, SourcePlan plan, CancellationToken cancellation)
{
    /// <summary>The largest record that new topics and the producer take. Kafka's usual megabyte is less than many rows.</summary>
    public const int MaxRecordBytes = 64 << 20;

    /// <summary>A current reader gets every change, and a late one the whole table, with the deletions of the last year.</summary>
    private static readonly Dictionary<string, string> TopicSettings = new()
    {
        ["cleanup.policy"] = "compact",
        ["min.compaction.lag.ms"] = Queries.ToText(7 * TimeSpan.MillisecondsPerDay),
        ["delete.retention.ms"] = Queries.ToText(365 * TimeSpan.MillisecondsPerDay),
        ["max.message.bytes"] = Queries.ToText(MaxRecordBytes),
    };

    private readonly SourceNames _names = source.Names;

    public async Task<(PipePosition Position, FollowedTable[] Tables)> RunAsync()
    {
        // The cluster comes first, so that a missing right there leaves nothing in the database.
        await PositionTopic.CreateAsync(source.Client.Admin, _names, cancellation);
        TopicDescription[] topics = await CreateTopicsAsync();
        PipePosition position = new()
        {
            Version = PipePosition.CurrentVersion, System = plan.Server.System, Database = plan.Server.Database,
            Timeline = plan.Server.Timeline, Format = source.Options.Format, Stream = plan.Stored.Pipe?.Stream,
        };
        await writer.StoreAsync(PositionTopic.Encode(position));
        await writer.CommitAsync();

        // pgoutput looks the publication up as of each change, so the publication must be older than the slot.
        CatalogTable[] tables = await PublishAsync();
        if (position.Stream is null) position = position with { Stream = StreamPosition.At(await CreateSlotAsync()) };
        foreach (string topic in plan.Departed)
        {
            source.Report.Say($"The pipe no longer follows {plan.Stored.Tables[topic].Name}. The topic {topic} stays.");
            await writer.StoreAsync(PositionTopic.Encode(topic, table: null));
        }
        List<FollowedTable> followed = [];
        foreach ((CatalogTable table, TopicDescription topic) in tables.Zip(topics))
            followed.Add(new(source, table, plan.FindPosition(table) ?? await AddAsync(table, topic), topic.Partitions.Count));
        await writer.StoreAsync(PositionTopic.Encode(position));
        await writer.CommitAsync();
        return (position, [.. followed]);
    }

    private async Task<TopicDescription[]> CreateTopicsAsync()
    {
        IAdminClient admin = source.Client.Admin;
        List<TopicDescription> topics = [];
        foreach (CatalogTable table in plan.Tables)
        {
            string topic = table.Name.ToTopic(_names.Pipe);
            bool isNew = plan.FindPosition(table) is null;
            if (isNew) await admin.EnsureTopicAsync(topic, partitions: 1, configs: TopicSettings, cancellationToken: cancellation);
            topics.Add(await admin.DescribeTopicAsync(topic, cancellation));
        }
        return [.. topics];
    }

    /// <summary>Returns the tables of the plan, in its order, with their memberships.</summary>
    private async Task<CatalogTable[]> PublishAsync()
    {
        string[] missing = [.. from table in plan.Tables where table.Membership is null select $"ONLY {table.Name.Quoted}"];
        if (missing is not []) await source.Database.QueryAsync(TableRules.ToPublish(_names, plan.Server, missing), [], cancellation);
        if (plan.Slot is not null && plan.Server.MayPublish) await RepublishNewTablesAsync();
        var published = (await source.Catalog.ReadTablesAsync([], [], _names, cancellation)).ToDictionary(static table => table.Oid);
        return Array.ConvertAll(plan.Tables, table => published.GetValueOrDefault(table.Oid)
            ?? throw new CommandFailedException($"{table.Name} was replaced while the pipe started.\nStart the pipe again."));
    }

    /// <summary>
    /// Before 14.18, 15.13, 16.9 and 17.5, a transaction that was open when a table joined the publication makes the slot remember the
    /// table as unpublished. Once such transactions have ended, joining anew makes the slot look again. A lock on the table would help
    /// too, but would hold up the application.
    /// </summary>
    private async Task RepublishNewTablesAsync()
    {
        string[] tables = [.. from table in plan.Tables where table.IsOwned && plan.FindPosition(table) is null select table.Name.Quoted];
        if (tables is []) return;
        await source.Database.AwaitOpenTransactionsAsync(source.Report, cancellation);
        (string alter, string list) = ($"ALTER PUBLICATION {_names.Slot}", $"TABLE ONLY {string.Join(", ONLY ", tables)}");
        await source.Database.QueryAsync($"{alter} DROP {list}; {alter} ADD {list}", [], cancellation);
    }

    private async Task<long> CreateSlotAsync()
    {
        if (plan.Slot is { } earlier) return earlier.ConfirmedLsn;
        string failover = plan.Server.Version >= 17 ? ", failover => true" : "";
        Task<List<string?[]>> creating = source.Database.QueryAsync(
            $"SELECT lsn - '0/0' FROM pg_create_logical_replication_slot($1::name, 'pgoutput'{failover})", [_names.Slot], cancellation);
        await ((Task)creating).WaitAsync(TimeSpan.FromSeconds(2), source.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!creating.IsCompleted) source.Report.Say(SourceDatabase.WaitNotice);
        return Queries.ToLong((await creating)[0][0]);
    }

    private async Task<TablePosition> AddAsync(CatalogTable table, TopicDescription topic)
    {
        var ends = await source.Client.Admin.ListOffsetsAsync(
            topic.Partitions.Select((_, partition) => new TopicPartition(topic.Name, partition)), OffsetSpec.Latest,
            cancellationToken: cancellation);
        var position = new TablePosition
        {
            Schema = table.Schema, Table = table.Table, Membership = table.Membership!.Value, Key = table.Key, TopicId = $"{topic.Id}",

            // Readers of an earlier copy must drop the rows that were deleted since.
            NeedsTruncation = ends.Any(static end => end.EnsureSuccess().Offset.Value > 0),
        };
        await writer.StoreAsync(PositionTopic.Encode(topic.Name, position));
        return position;
    }
}
