namespace Sluice.Hosting.Lifetime;

/// <summary>Has the listeners of a host: before the start as builders. It needs no other services, so that handlers can use it.</summary>
internal sealed class ListenerRegistry(IEnumerable<ListenerBuilder> added) : IListenerRegistry
{
    private readonly List<ListenerBuilder> _builders = [.. added];
    private bool _isClosed;

    public IReadOnlyList<IListener> Listeners { get; set; } = [];

    public IListener this[string id] => Listeners.FirstOrDefault(listener => listener.Id == id) ?? throw new KeyNotFoundException(
        $"There is no listener {id}. The host has started these: [{string.Join(", ", Listeners.Select(static other => other.Id))}].");

    public void Add(ListenerBuilder listener)
    {
        if (_isClosed) throw new InvalidOperationException($"Map the topic {listener.DefaultId} before the host starts.");
        _builders.Add(listener);
    }

    /// <summary>Returns all builders, and accepts no more.</summary>
    public IReadOnlyList<ListenerBuilder> Close()
    {
        _isClosed = true;
        return _builders;
    }
}
