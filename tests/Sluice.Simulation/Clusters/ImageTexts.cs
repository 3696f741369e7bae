using Sluice.Metadata.Images;

namespace Sluice.Simulation.Clusters;

/// <summary>Describes parts of the metadata in traces and failures.</summary>
internal static class ImageTexts
{
    public static string Describe(this PartitionImage state) =>
        $"leader {state.Leader} in epoch {state.LeaderEpoch}.{state.PartitionEpoch}, ISR [{string.Join(' ', state.Isr)}] "
        + $"of [{string.Join(' ', state.Replicas)}], adds [{string.Join(' ', state.AddingReplicas)}], "
        + $"eligible [{string.Join(' ', state.EligibleLeaderReplicas)}], last [{string.Join(' ', state.LastKnownElr)}]";

    public static string Describe(this BrokerImage broker) =>
        $"{(broker.Fenced ? "fenced" : broker.InControlledShutdown ? "stopping" : "active")} in epoch {broker.Epoch} "
        + $"with {broker.Directories.Length} directories";
}
