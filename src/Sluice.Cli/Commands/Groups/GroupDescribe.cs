using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;
using Sluice.Cli.Terminals.Tables;

namespace Sluice.Cli.Commands.Groups;

/// <summary><c>sluice group describe</c>.</summary>
internal sealed class GroupDescribe : FriendlyCommand
{
    private readonly Argument<string> _group = new("GROUP") { Description = "The name of the group." };

    public GroupDescribe()
        : base("describe", "Shows the state, the members and the offsets of a group.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Add(_group);
        Examples =
        [
            new("Look at a group", "sluice group describe billing"),
            new("Get the same for a program", "sluice group describe billing -o json"),
        ];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        await using KafkaClient client = await run.ConnectAsync();
        GroupDescription group = await client.Admin.FindGroupAsync(run.Get(_group));
        GroupLag? lag = await run.TryReadAsync("offsets", limit => client.Admin.DescribeGroupLagAsync(group.Id, limit));
        IReadOnlyList<TopicPartitionOffset>? committed =
            lag is null ? null : await run.TryReadAsync("blocks", limit => client.Admin.ListGroupOffsetsAsync(group.Id, null, limit));
        run.Print(Table.OfDetails(
            ("group", group.Id),
            ("type", GroupRows.DescribeKind(group.Kind)),
            ("state", GroupRows.DescribeState(group.State)),
            ("assignor", group.Assignor is "" ? null : group.Assignor),
            ("coordinator", group.CoordinatorId),
            ("lag", GroupRows.SumLag(lag)),
            ("members", GroupRows.ListMembers(group)),
            ("offsets", GroupRows.ListLag(lag is null ? [] : [lag])),
            ("blocked", GroupRows.ListBlocked(committed ?? []))));
        return ExitCode.Ok;
    }
}
