using System.Net;
using System.Net.Sockets;
using Sluice.Server.Settings;

namespace Sluice.Cli.Http;

/// <summary>
/// Opens the connections of the console in a node. It reaches the own node where that listens, because the advertised address may work only
/// from outside of a container. And it limits the connections, because their descriptors are those of the broker.
/// </summary>
internal sealed class ConsoleDialer(ListenerSettings listeners, IReadOnlyDictionary<string, IPEndPoint> bound)
{
    public const int MaxConnections = 256;

    private const int SecondsBeforeKeepAlive = 60;

    private int _open;

    /// <summary>Returns the address that clients are told for a listener.</summary>
    public ListenerEndpoint GetAdvertised(ListenerEndpoint listener)
    {
        ListenerEndpoint told = listeners.Advertised.FirstOrDefault(one => one.Name == listener.Name) ?? listener;
        return told with { Host = told.IsWildcard ? "localhost" : told.Host, Port = told.Port == 0 ? bound[told.Name].Port : told.Port };
    }

    public async ValueTask<Stream> DialAsync(string host, int port, CancellationToken cancellation)
    {
        var socket = new CountedSocket(this) { NoDelay = true };
        try
        {
            if (Volatile.Read(ref _open) > MaxConnections)
                throw new IOException($"The console in a node has at most {MaxConnections} connections. Use 'sluice console' for more.");
            await socket.ConnectAsync(FindOwn(host, port) ?? (EndPoint)new DnsEndPoint(host, port), cancellation);
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, SecondsBeforeKeepAlive);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private IPEndPoint? FindOwn(string host, int port)
    {
        ListenerEndpoint? own = listeners.BrokerListeners.Select(GetAdvertised)
            .FirstOrDefault(one => one.Port == port && one.Host.Equals(host, StringComparison.OrdinalIgnoreCase));
        if (own is null) return null;
        IPEndPoint local = bound[own.Name];
        bool isWildcard = local.Address.Equals(IPAddress.Any) || local.Address.Equals(IPAddress.IPv6Any);
        return isWildcard ? new IPEndPoint(IPAddress.Loopback, local.Port) : local;
    }

    private sealed class CountedSocket : Socket
    {
        private ConsoleDialer? _owner;

        public CountedSocket(ConsoleDialer owner)
            : base(SocketType.Stream, ProtocolType.Tcp)
        {
            _owner = owner;
            Interlocked.Increment(ref owner._open);
        }

        protected override void Dispose(bool disposing)
        {
            base.Dispose(disposing);
            if (Interlocked.Exchange(ref _owner, null) is { } owner) Interlocked.Decrement(ref owner._open);
        }
    }
}
