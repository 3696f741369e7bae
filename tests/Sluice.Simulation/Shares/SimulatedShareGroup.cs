namespace Sluice.Simulation.Shares;

/// <summary>What the clients of one share group have in common. There is a model for each partition.</summary>
internal sealed record SimulatedShareGroup(string Id, Uuid TopicId, SharePlan Plan, DeliveryModel[] Models)
{
    /// <summary>True when members neither die nor pause any more, and accept everything.</summary>
    public bool IsEnding { get; set; }
}
