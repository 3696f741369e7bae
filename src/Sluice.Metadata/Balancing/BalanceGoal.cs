namespace Sluice.Metadata.Balancing;

/// <summary>How much a plan does. Each goal includes those before it.</summary>
public enum BalanceGoal
{
    EmptyLeavingBrokers,
    RelieveFullDisks,
    EvenLoad,
}
