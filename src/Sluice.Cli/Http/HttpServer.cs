using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Sluice.Server.Settings;
using Sluice.Server.Telemetry;

namespace Sluice.Cli.Http;

/// <summary>
/// Serves the <see cref="TelemetryPages"/> with Kestrel. It uses Kestrel without the rest of ASP.NET Core, such as configuration,
/// dependency injection and routing, because that would cost more time and memory than all of its pages.
/// </summary>
internal sealed partial class HttpServer : IDisposable
{
    /// <summary>The most connections. More of them must not take memory or descriptors from the broker.</summary>
    public const int MaxConnections = 16;

    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(1);

    private readonly NewestConnections _connections;
    private readonly KestrelServer _server;
    private readonly TelemetryPages _pages;

    private HttpServer(TelemetryPages pages)
    {
        _pages = pages;
        var sockets = new SocketTransportFactory(
            Options.Create(new SocketTransportOptions { IOQueueCount = 0 }), NullLoggerFactory.Instance);
        _connections = new NewestConnections(sockets, MaxConnections);
        var options = new KestrelServerOptions { AddServerHeader = false };
        options.Limits.MaxRequestBodySize = 0;

        // Idle connections must not keep an orchestrator from asking whether the node is alive.
        options.Limits.KeepAliveTimeout = options.Limits.RequestHeadersTimeout = TimeSpan.FromSeconds(10);

        // Pages with metrics are sent one after the other. By default, a client that reads nothing could keep all others waiting for hours.
        options.Limits.MinResponseDataRate = new MinDataRate(bytesPerSecond: 256 * 1024, gracePeriod: TimeSpan.FromSeconds(5));
        _server = new KestrelServer(Options.Create(options), _connections, NullLoggerFactory.Instance);
    }

    /// <summary>The addresses, with the ports that the system chose where the settings say 0.</summary>
    public IReadOnlyList<string> Addresses => [.. _server.Features.Get<IServerAddressesFeature>()!.Addresses];

    /// <summary>
    /// Opens the ports. Returns null if there are no listeners, or if a port cannot be opened: the broker goes on without the pages then,
    /// and the log says why.
    /// </summary>
    public static HttpServer? TryStart(IReadOnlyList<ListenerEndpoint> listeners, NodeTelemetry telemetry, ILogger log)
    {
        if (listeners.Count == 0) return null;
        var server = new HttpServer(new TelemetryPages(telemetry, log));
        try
        {
            server.Start(listeners);
            return server;
        }
        catch (Exception failure) when (failure is IOException or SocketException or ArgumentException)
        {
            NotListening(log, string.Join(", ", listeners).ToLowerInvariant(), failure.Message.TrimEnd('.'), OwnSettings.HttpListeners);
            server.Dispose();
            return null;
        }
    }

    public void Dispose()
    {
        using var patience = new CancellationTokenSource(StopPatience);
        _server.StopAsync(patience.Token).GetAwaiter().GetResult();
        _server.Dispose();
        _connections.Dispose();
        _pages.Dispose();
    }

    private void Start(IReadOnlyList<ListenerEndpoint> listeners)
    {
        foreach (ListenerEndpoint listener in listeners)
            _server.Options.Listen(AddressOf(listener), listener.Port, static endpoint => endpoint.Protocols = HttpProtocols.Http1);
        _server.StartAsync(_pages, CancellationToken.None).GetAwaiter().GetResult();
    }

    private static IPAddress AddressOf(ListenerEndpoint listener) =>
        listener.IsWildcard ? (Socket.OSSupportsIPv6 && listener.Host != "0.0.0.0" ? IPAddress.IPv6Any : IPAddress.Any)
        : listener.Host == "localhost" ? IPAddress.Loopback
        : IPAddress.TryParse(listener.Host, out IPAddress? address) ? address
        : Dns.GetHostAddresses(listener.Host)[0];

    [LoggerMessage(90, LogLevel.Warning,
        "Metrics and health are not available, because {Address} cannot be opened: {Reason}. Choose another address in {Setting}.")]
    private static partial void NotListening(ILogger log, string address, string reason, string setting);
}
