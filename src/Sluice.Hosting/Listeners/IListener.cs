namespace Sluice.Hosting;

/// <summary>Controls a listener while it runs. Any thread may use it, and so may the listener's handler.</summary>
public interface IListener
{
    string Id { get; }

    ListenerStatus Status { get; }

    /// <summary>Stops calling the handler. Calls that have begun go on, and the listener keeps its partitions.</summary>
    Task PauseAsync(CancellationToken cancellationToken = default);

    Task ResumeAsync(CancellationToken cancellationToken = default);

    /// <summary>Changes how many calls of the handler may run at once. The order is kept, and calls that have begun go on.</summary>
    Task SetConcurrencyAsync(int handlers, CancellationToken cancellationToken = default);
}
