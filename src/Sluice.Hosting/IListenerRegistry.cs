namespace Sluice.Hosting;

/// <summary>A service that has the listeners of the host, to watch, pause and resume them.</summary>
public interface IListenerRegistry
{
    /// <summary>The listeners of all clients. The list is empty until the host starts.</summary>
    IReadOnlyList<IListener> Listeners { get; }

    /// <summary>Returns the listener with an id.</summary>
    /// <exception cref="KeyNotFoundException">There is none.</exception>
    IListener this[string id] { get; }
}
