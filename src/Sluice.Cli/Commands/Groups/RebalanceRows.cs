using Sluice.Cli.Support.Terminals.Tables;

namespace Sluice.Cli.Commands.Groups;

/// <summary>The recent rebalances of a group, as <c>sluice group describe</c> shows them.</summary>
internal static class RebalanceRows
{
    /// <summary>Returns the details to add. There are none if the coordinator has not told.</summary>
    public static (string, Cell)[] Describe(GroupRebalanceHistory? history)
    {
        if (history is null) return [];
        var table = new Table("time", "member", "client", "host", "reason", "clientReason");
        foreach (GroupRebalance rebalance in history.Rebalances)
        {
            Cell time = Cell.Time(rebalance.Time);
            table.Add(time, rebalance.MemberId, rebalance.ClientId, rebalance.Host, rebalance.Reason, rebalance.ClientReason);
        }
        if (history.EarlierCount == 0) return [("rebalances", table)];
        return [("rebalances", table), ("earlierRebalances", Cell.Count(history.EarlierCount))];
    }
}
