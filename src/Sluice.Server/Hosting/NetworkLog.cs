using System.Net;
using Microsoft.Extensions.Logging;
using Sluice.Server.Network;

namespace Sluice.Server.Hosting;

/// <summary>
/// Logs what happens to connections: events 20 to 29. A client that uses the wrong protocol leads to a warning, which says so.
/// </summary>
internal sealed partial class NetworkLog(ILogger log) : INetworkLog
{
    /// <inheritdoc/>
    public void OnOpened(ListenerBinding listener, EndPoint remote)
    {
    }

    /// <inheritdoc/>
    public void OnClosed(ListenerBinding listener, EndPoint remote, CloseReason reason)
    {
        switch (reason)
        {
            case CloseReason.HttpOnKafkaPort:
                WrongProtocol(log, remote, listener.Name, "sent an HTTP request; this port speaks Kafka's protocol");
                break;
            case CloseReason.TlsOnPlaintextPort:
                WrongProtocol(log, remote, listener.Name, "began a TLS handshake, but the listener is PLAINTEXT");
                break;
            case CloseReason.ProxyProtocol:
                WrongProtocol(log, remote, listener.Name, "sent a PROXY protocol header, which is not supported");
                break;
            case CloseReason.HoldsBuffers:
                HeldBuffers(log, remote, listener.Name);
                break;
            default:
                ConnectionClosed(log, remote, listener.Name, reason);
                break;
        }
    }

    /// <inheritdoc/>
    public void OnFailed(ListenerBinding listener, EndPoint remote, Exception exception) =>
        ConnectionFailed(log, remote, listener.Name, exception);

    /// <inheritdoc/>
    public void OnPaused(ListenerBinding listener, bool outOfDescriptors)
    {
        if (outOfDescriptors) OutOfDescriptors(log, listener.Name);
        else TooManyConnections(log, listener.Name);
    }

    [LoggerMessage(20, LogLevel.Warning, "The connection from {Remote} to listener {Listener} was closed, because the client {Reason}.")]
    private static partial void WrongProtocol(ILogger log, EndPoint remote, string listener, string reason);

    [LoggerMessage(21, LogLevel.Debug, "The connection from {Remote} to listener {Listener} was closed: {Reason}.")]
    private static partial void ConnectionClosed(ILogger log, EndPoint remote, string listener, CloseReason reason);

    [LoggerMessage(22, LogLevel.Error,
        "The connection from {Remote} to listener {Listener} was closed, because a request on it failed unexpectedly.")]
    private static partial void ConnectionFailed(ILogger log, EndPoint remote, string listener, Exception failure);

    [LoggerMessage(23, LogLevel.Warning,
        "Listener {Listener} accepts no connections for now, because no file descriptors are left for them. Raise the limit (ulimit -n).")]
    private static partial void OutOfDescriptors(ILogger log, string listener);

    [LoggerMessage(24, LogLevel.Warning,
        "Listener {Listener} accepts no connections for now, because max.connections or "
        + "max.connection.creation.rate is reached.")]
    private static partial void TooManyConnections(ILogger log, string listener);

    [LoggerMessage(25, LogLevel.Warning,
        "The connection from {Remote} to listener {Listener} was closed, because too many clients don't receive their responses or don't "
        + "finish their requests. Stop such clients, or raise queued.max.request.bytes.")]
    private static partial void HeldBuffers(ILogger log, EndPoint remote, string listener);
}
