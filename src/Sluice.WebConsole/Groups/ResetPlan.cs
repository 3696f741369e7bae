namespace Sluice.WebConsole.Groups;

/// <summary>What a reset would do. The browser sends the moves back to apply them.</summary>
/// <param name="Moves">The partitions, each with its committed offset and the new one.</param>
/// <param name="Obstacle">Why it cannot be applied now, or null.</param>
internal sealed record ResetPlan(ResetPlan.Move[] Moves, string? Obstacle = null)
{
    internal sealed record Move(string Topic, int Partition, long? From, long To);
}
