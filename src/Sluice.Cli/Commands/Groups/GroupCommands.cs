using System.CommandLine;
using Sluice.Cli.Terminals;

namespace Sluice.Cli.Commands.Groups;

/// <summary><c>sluice group</c>.</summary>
internal static class GroupCommands
{
    public static Command Create() => new("group", "Shows how far consumer groups have read, and resets or deletes them.")
    {
        new GroupList(), new GroupDescribe(), new GroupMembers(), new GroupLagCommand(), new GroupReset(), new GroupDelete(),
        new GroupDeleteOffsets(),
    };

    /// <summary>Returns why the offsets of a group cannot be changed now, or null.</summary>
    public static string? FindObstacle(GroupDescription group) => group.Members.Count == 0
        ? null
        : $"The group \"{group.Id}\" is active: it has {HumanText.FormatCount(group.Members.Count, "member")}.\n"
            + "Stop its consumers first; 'sluice group members' shows them. One that was killed stays until its session ends.";
}
