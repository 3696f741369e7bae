using System.CommandLine;
using Sluice.Cli.Commands.Framework;
using Sluice.Cli.Commands.Lookups;

namespace Sluice.Cli.Commands.Groups;

/// <summary><c>sluice group members</c>.</summary>
internal sealed class GroupMembers : FriendlyCommand
{
    private readonly Argument<string> _group = new("GROUP") { Description = "The name of the group." };

    public GroupMembers()
        : base("members", "Lists the consumers of a group, with the partitions that each reads.", SharedFlags.Cluster | SharedFlags.Output)
    {
        Add(_group);
        Examples = [new("See who reads what", "sluice group members billing")];
    }

    protected override async Task<int> RunAsync(CommandRun run)
    {
        await using KafkaClient client = await run.ConnectAsync();
        GroupDescription group = await client.Admin.FindGroupAsync(run.Get(_group));
        if (group.Members.Count == 0) run.Say($"The group \"{group.Id}\" has no members now.");
        run.Print(GroupRows.ListMembers(group));
        return ExitCode.Ok;
    }
}
