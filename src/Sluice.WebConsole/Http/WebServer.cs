using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Sluice.WebConsole.Http;

/// <summary>
/// Kestrel without the rest of ASP.NET Core, such as configuration, dependency injection and routing, which would cost more time and memory
/// than all pages. The console has one, and a node's metrics have another.
/// </summary>
public sealed class WebServer : IAsyncDisposable
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(1);

    private readonly NewestConnections _connections;
    private readonly KestrelServer _server;
    private readonly List<(WebListener Listener, ListenOptions Bound)> _listeners = [];

    public WebServer(int maxConnections)
    {
        var transport = new SocketTransportOptions { IOQueueCount = 0, MaxReadBufferSize = 128 * 1024 };
        transport.CreateBoundListenSocket = endPoint => Bind((IPEndPoint)endPoint);
        var sockets = new SocketTransportFactory(Options.Create(transport), NullLoggerFactory.Instance);
        _connections = new NewestConnections(sockets, maxConnections);
        var options = new KestrelServerOptions { AddServerHeader = false };
        options.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(10);
        _server = new KestrelServer(Options.Create(options), _connections, NullLoggerFactory.Instance);
    }

    /// <summary>They can be changed before the start.</summary>
    public KestrelServerLimits Limits => _server.Options.Limits;

    /// <summary>The addresses, with the ports that the system chose where the listeners say 0.</summary>
    public IReadOnlyList<string> Addresses =>
        [.. _listeners.Select(one => (one.Listener with { Port = one.Bound.IPEndPoint!.Port }).ToString())];

    /// <summary>The same, with IP addresses instead of names.</summary>
    public IEnumerable<IPEndPoint> Endpoints => _listeners.Select(static one =>
        one.Listener.Host == "0.0.0.0" ? new IPEndPoint(IPAddress.Any, one.Bound.IPEndPoint!.Port) : one.Bound.IPEndPoint!);

    /// <exception cref="IOException">A port cannot be opened.</exception>
    public async Task StartAsync(IEnumerable<WebListener> listeners, IHttpApplication<HttpContext> pages)
    {
        try
        {
            foreach (WebListener listener in listeners)
            {
                _server.Options.Listen(listener.Resolve(), listener.Port, endpoint =>
                {
                    endpoint.Protocols = HttpProtocols.Http1;
                    if (listener.Tls is { } tls) endpoint.Use(next => connection => TlsConnection.RunAsync(connection, tls(), next));
                    _listeners.Add((listener, endpoint));
                });
            }
            await _server.StartAsync(pages, CancellationToken.None);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    public async ValueTask DisposeAsync()
    {
        using var patience = new CancellationTokenSource(StopPatience);
        await _server.StopAsync(patience.Token);
        _server.Dispose();
        _connections.Dispose();
    }

    private Socket Bind(IPEndPoint endPoint) =>
        _listeners.First(one => ReferenceEquals(one.Bound.EndPoint, endPoint)).Listener.Socket ?? ListeningSockets.Bind(
            endPoint, sharesPort: endPoint.Port != 0 && _listeners.Count(one => one.Listener.Port == endPoint.Port) > 1);
}
