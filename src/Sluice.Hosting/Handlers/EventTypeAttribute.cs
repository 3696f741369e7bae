namespace Sluice.Hosting;

/// <summary>Names a type of event for producers and listeners, in place of the name of its class. Then the class can be renamed.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Interface, Inherited = false)]
public sealed class EventTypeAttribute(string name) : Attribute
{
    /// <summary>What the header <c>event-type</c> contains.</summary>
    public string Name => name;
}
