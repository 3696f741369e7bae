using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Metadata.Audit;

namespace Sluice.Cli.Commands;

/// <summary><c>sluice audit</c>.</summary>
internal sealed class AuditCommand : FriendlyCommand
{
    private const int DefaultLimit = 100;
    private const int ChangesInRow = 3;

    private readonly Argument<string?> _text = new("TEXT")
    {
        Arity = ArgumentArity.ZeroOrOne, Description = "Only entries whose user, action or resource contains this text.",
    };

    private readonly Option<string?> _topic = new("--topic", "-t") { HelpName = "TOPIC", Description = "Only changes of this topic." };
    private readonly Option<string?> _group = new("--group", "-g") { HelpName = "GROUP", Description = "Only changes of this group." };
    private readonly Option<string?> _user = new("--user") { HelpName = "USER", Description = "Only changes that this user made." };

    private readonly Option<string?> _action = new("--action")
    {
        HelpName = "ACTION", Description = "Only this action, such as topic.delete, or all that begin alike, such as acl.",
    };

    private readonly Option<string?> _since = new("--since")
    {
        HelpName = "TIME", Description = "Only from this time on: 2026-01-01T10:00 (local time), or 2h for two hours ago.",
    };

    private readonly Option<string?> _until = new("--until") { HelpName = "TIME", Description = "Only before this time." };

    private readonly Option<int?> _limit = new("--limit", "-n")
    {
        HelpName = "N", Description = $"Only the newest N entries. Default: {DefaultLimit}.",
    };

    private readonly Option<bool> _all = new("--all") { Description = "All entries that match, instead of the newest." };
    private readonly Option<bool> _json = new("--json") { Description = "The same as -o json, which has all values of each entry." };

    public AuditCommand()
        : base("audit", "Shows who changed what in the cluster, with the values before.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Add(_text);
        foreach (Option option in (Option[])[_topic, _group, _user, _action, _since, _until, _limit, _all, _json]) Add(option);
        Examples =
        [
            new("Show the latest changes", "sluice audit"),
            new("Find out who deleted a topic", "sluice audit --topic orders --action topic.delete"),
            new("Export what a user did in the last week", "sluice audit --user carol --since 7d --all --json"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        InputText.AllowOne((_json.Name, run.Get(_json)), ("--output", run.HasFormat));
        AuditFilter filter = ReadFilter(run);
        await using KafkaClient client = await run.ConnectAsync(showsWarnings: false);
        AuditLogDescription log = await client.Admin.ReadAuditLogAsync(filter);

        OutputFormat format = run.Get(_json) ? OutputFormat.Json : run.Format;
        Table table = List(log.Entries.Reverse(), format);
        using (run.Terminal.Waits.Pause()) run.Terminal.Out.Write(table.Format(format, run.OutColors));
        if (log.Entries.Count == 0) run.Say("The audit log has no such entries.");
        if (log.HasMore) run.Say("There are earlier entries. --all shows them.");
        foreach (string problem in log.Problems) run.Warn(problem);
        return ExitCode.Ok;
    }

    private static Table List(IEnumerable<AuditEntry> entries, OutputFormat format)
    {
        string[] columns = ["id", "time", "user", "address", "action", "resource", "changes"];
        string[] details = ["omittedChanges", "uncertain", "clientId", "node", "grantedBy"];
        var table = new Table(format == OutputFormat.Table ? columns : [.. columns, .. details]);
        foreach (AuditEntry entry in entries)
        {
            Cell changes = format is OutputFormat.Json or OutputFormat.Jsonl
                ? ListChanges(entry)
                : Summarize(entry, format == OutputFormat.Table ? ChangesInRow : int.MaxValue);
            string groups = string.Join("; ", entry.GrantedBy);
            string user = format == OutputFormat.Table && groups.Length > 0 ? $"{entry.User} (through {groups})" : entry.User;
            Cell[] row =
            [
                entry.Id, Cell.Time(entry.Time), user, entry.Address, entry.Action, entry.Resource, changes,
                entry.OmittedChanges, entry.IsUncertain, entry.ClientId, entry.NodeId, groups,
            ];
            table.Add(row[..table.Columns.Count]);
        }
        return table;
    }

    private static Cell ListChanges(AuditEntry entry)
    {
        var table = new Table("name", "before", "after");
        foreach (AuditChange change in entry.Changes) table.Add(change.Name, change.Before, change.After);
        return table;
    }

    private static Cell Summarize(AuditEntry entry, int maxChanges)
    {
        List<string> parts = [.. entry.Changes.Take(maxChanges).Select(static change => change switch
        {
            { Before: null } => $"{change.Name}: {change.After ?? "none"}",
            { After: null } => $"{change.Name}: was {change.Before}",
            _ => $"{change.Name}: {change.Before} -> {change.After}",
        })];
        int more = entry.Changes.Count - parts.Count + entry.OmittedChanges;
        if (more > 0) parts.Add($"{more} more");
        if (entry.IsUncertain) parts.Add("outcome unknown");
        return string.Join("; ", parts);
    }

    private static DateTimeOffset? ReadTime(CommandRun run, Option<string?> option)
    {
        if (run.Get(option)?.TrimStart('@') is not { } text) return null;
        bool isAge = text is [>= '0' and <= '9', .., >= 'a' and <= 'y']; // A date ends with a digit, or with z.
        return InputText.ParseTime(option.Name, isAge ? $"-{text}" : text, DateTimeOffset.UtcNow);
    }

    private AuditFilter ReadFilter(CommandRun run)
    {
        InputText.AllowOne((_topic.Name, run.Get(_topic) is not null), (_group.Name, run.Get(_group) is not null));
        InputText.AllowOne((_limit.Name, run.Get(_limit) is not null), (_all.Name, run.Get(_all)));
        if (run.Get(_limit) <= 0) throw CommandFailedException.Usage("--limit must be at least 1. --all shows all entries.");

        // A misspelt action would look as if nobody had done it.
        string? action = run.Get(_action);
        if (action is not null && !AuditActions.All.Any(known => AuditActions.Matches(known, action)))
            throw CommandFailedException.Usage($"\"{action}\" is no action.\nThese exist: {string.Join(", ", AuditActions.All)}.");
        if (run.Get(_topic) is not null) action ??= "topic";
        if (run.Get(_group) is not null) action ??= "group";
        return new AuditFilter
        {
            Text = run.Get(_text),
            Resource = run.Get(_topic) ?? run.Get(_group),
            User = run.Get(_user),
            Action = action,
            Since = ReadTime(run, _since),
            Until = ReadTime(run, _until),
            Limit = run.Get(_all) ? int.MaxValue : run.Get(_limit) ?? DefaultLimit,
        };
    }
}
