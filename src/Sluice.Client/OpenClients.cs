using System.Collections.Concurrent;

namespace Sluice;

/// <summary>
/// The producers or consumers of a <see cref="KafkaClient"/> that were not disposed yet. They end with it, so that no record is lost if the
/// application forgets one.
/// </summary>
internal sealed class OpenClients
{
    private readonly ConcurrentDictionary<IAsyncDisposable, bool> _open = new();
    private volatile bool _isClosed;

    public void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_isClosed, typeof(KafkaClient));

    /// <summary>Returns what must be called when the client was disposed.</summary>
    public Action Add(IAsyncDisposable client)
    {
        _open[client] = true;
        return () => _open.TryRemove(client, out _);
    }

    /// <summary>Disposes all at the same time.</summary>
    public Task CloseAsync()
    {
        _isClosed = true;
        return Task.WhenAll(_open.Keys.Select(static client => client.DisposeAsync().AsTask()));
    }
}
