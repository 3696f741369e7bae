using System.Net;
using System.Net.Sockets;

namespace Sluice.Connections;

/// <summary>Opens TCP connections.</summary>
internal static class TcpDialer
{
    /// <summary>An address that doesn't respond must leave time for the others of the same host.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>
    /// After this much silence, the system checks whether the other end still exists. Firewalls and load balancers forget silent
    /// connections after some minutes, without telling anybody.
    /// </summary>
    private const int SecondsBeforeCheck = 60;

    private const int SecondsBetweenChecks = 10;

    public static async ValueTask<Stream> DialAsync(string host, int port, CancellationToken cancellationToken)
    {
        Task<IPAddress[]> lookup = Dns.GetHostAddressesAsync(host, cancellationToken);
        lookup.Ignore(); // the system can't cancel it, so that it may fail when nobody waits any more
        IPAddress[] addresses = await lookup.WaitAsync(cancellationToken).ConfigureAwait(false);
        return await ConnectAsync(addresses, port, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Connects to the first of the addresses that accepts it.</summary>
    /// <exception cref="SocketException">None does. The exception is that of the last one.</exception>
    internal static async ValueTask<Stream> ConnectAsync(IReadOnlyList<IPAddress> addresses, int port, CancellationToken cancellationToken)
    {
        for (int i = 0; i < addresses.Count - 1; i++)
        {
            using var limit = new CancellationTokenSource(Patience, TimeProvider.System);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
            try
            {
                return await ConnectAsync(addresses[i], port, either.Token).ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is SocketException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
        if (addresses.Count == 0) throw new SocketException((int)SocketError.HostNotFound);
        return await ConnectAsync(addresses[^1], port, cancellationToken).ConfigureAwait(false);
    }

    private static async ValueTask<Stream> ConnectAsync(IPAddress address, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, port, cancellationToken).ConfigureAwait(false);
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, SecondsBeforeCheck);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, SecondsBetweenChecks);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
