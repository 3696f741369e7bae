using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Terminals.Tables;

namespace Sluice.Cli.Commands.Groups;

/// <summary><c>sluice group list</c>.</summary>
internal sealed class GroupList : FriendlyCommand
{
    public GroupList()
        : base("list", "Lists the groups, with the number of records that each has yet to read.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Examples = [new("List the groups", "sluice group list"), new("Print only the names", "sluice group list -o name")];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        await using KafkaClient client = await run.ConnectAsync();
        IAdminClient admin = client.Admin;
        IReadOnlyList<GroupListing> groups = await admin.ListGroupsAsync();
        if (groups.Count == 0) run.Say("There are no groups. A consumer makes one, as in 'sluice consume TOPIC -g GROUP'.");
        if (run.Format == OutputFormat.Name) return run.PrintNames(groups.Select(static group => group.Id));
        Dictionary<string, GroupLag> lags = (await run.TryReadAsync("lags", limit => admin.ReadLagsAsync(groups, limit)) ?? [])
            .ToDictionary(static lag => lag.Group);
        var described = await run.TryReadAsync("members", limit => admin.DescribeGroupsAsync(lags.Keys, limit)) ?? [];
        Dictionary<string, int?> members = described.ToDictionary(static one => one.Item, static one => one.Value?.Members.Count);
        var table = new Table("group", "type", "state", "members", "lag");
        foreach (GroupListing group in groups)
        {
            table.Add(
                group.Id, GroupRows.DescribeKind(group.Kind), GroupRows.DescribeState(group.State), members.GetValueOrDefault(group.Id),
                GroupRows.SumLag(lags.GetValueOrDefault(group.Id)));
        }
        run.Print(table);
        return ExitCode.Ok;
    }
}
