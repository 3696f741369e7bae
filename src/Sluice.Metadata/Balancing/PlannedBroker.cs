namespace Sluice.Metadata.Balancing;

/// <summary>A broker, as <see cref="BalancePlanner"/> sees it.</summary>
/// <param name="Id">The id of its node.</param>
/// <param name="Rack">Its rack, or null.</param>
/// <param name="Role">What the plan may do with it.</param>
/// <param name="Disk">Its log directories together.</param>
public sealed record PlannedBroker(
    int Id, string? Rack = null, PlannedBrokerRole Role = PlannedBrokerRole.Active, PlannedDisk Disk = default);
