namespace Sluice.Coordination.Streams;

/// <summary>What the metrics count about the descriptions of topologies.</summary>
public enum DescriptionEvent
{
    Stored,
    Refused,
    Read,
    Deleted,
}
