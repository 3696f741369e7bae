namespace Sluice;

/// <summary>
/// A <see cref="TimeProvider"/> for tests that skips time. It must let the threads of its clients work first, or they miss their deadlines.
/// </summary>
public interface ISkippingClock
{
    /// <summary>Each client that gets this clock calls it once.</summary>
    void AddClient(ClientThread thread);
}
