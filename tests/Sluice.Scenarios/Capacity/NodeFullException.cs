namespace Sluice.Scenarios.Capacity;

/// <summary>Ends the load of a node.</summary>
internal sealed class NodeFullException(Ending ending, string message) : Exception(message)
{
    public Ending Ending => ending;
}
