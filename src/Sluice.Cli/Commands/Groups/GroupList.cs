using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Support.Terminals.Tables;
using Sluice.Inspection.Groups;

namespace Sluice.Cli.Commands.Groups;

/// <summary><c>sluice group list</c> and <c>sluice share-group list</c>.</summary>
internal sealed class GroupList : FriendlyCommand
{
    private readonly GroupScope _scope;

    public GroupList(GroupScope scope)
        : base("list", "Lists the groups, with the number of records that each has yet to read.", SharedFlags.Cluster | SharedFlags.Output)
    {
        _scope = scope;
        Examples = [new("List the groups", $"{scope.Command} list"), new("Print only the names", $"{scope.Command} list -o name")];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        await using KafkaClient client = await run.ConnectAsync();
        GroupCensus census = await run.ListGroupsAsync(client.Admin);
        int code = census.Gap is null ? ExitCode.Ok : ExitCode.PartlyDone;
        GroupListing[] groups = [.. census.Groups.Where(group => _scope.Includes(group.Kind))];
        (string kind, string flag) = _scope.IsShareOnly ? ("share groups", "--share-group") : ("groups", "-g");
        if (groups is [] && census.Gap is null)
            run.Say($"There are no {kind}. A consumer makes one, as in 'sluice consume TOPIC {flag} GROUP'.");
        if (run.Format == OutputFormat.Name)
        {
            run.PrintNames(groups.Select(static group => group.Id));
            return code;
        }

        IAdminClient admin = run.WithoutWaiting(client.Admin);
        GroupStanding[] standings = await GroupStanding.ReadAsync(admin, groups, CancellationToken.None);
        var lags = (await admin.ReadLagsAsync(standings, CancellationToken.None)).ToDictionary(static lag => lag.Group);
        if (GroupLags.DescribeGaps(standings) is { } gap) run.Warn(gap);
        run.WarnOfUnreadEnds(lags.Values);
        var table = new Table("group", "type", "state", "members", "lag");
        foreach (GroupStanding standing in standings)
        {
            GroupListing group = standing.Listing;
            table.Add(
                group.Id, GroupRows.DescribeKind(group.Kind), GroupRows.DescribeState(group.State), standing.Members?.Count,
                GroupRows.SumLag(lags.GetValueOrDefault(group.Id)));
        }
        run.Print(table);
        return code;
    }
}
