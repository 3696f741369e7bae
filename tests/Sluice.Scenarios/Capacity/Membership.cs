namespace Sluice.Scenarios.Capacity;

/// <summary>Who commits for a group. The defaults are those of a consumer that assigns its partitions itself.</summary>
internal sealed record Membership(string Group, string Id = "", int Generation = -1);
