using System.Net;
using System.Net.Sockets;

namespace Sluice.WebConsole.Http;

/// <summary>Binds the sockets of a <see cref="WebServer"/> by the rules of a node's other listeners.</summary>
internal static class ListeningSockets
{
    /// <summary>
    /// An address that means "all" accepts both families, unless another listener has the same port. On a machine without IPv6, 0.0.0.0 is
    /// only itself.
    /// </summary>
    public static Socket Bind(IPEndPoint endPoint, bool sharesPort)
    {
        if (sharesPort || !endPoint.Address.Equals(IPAddress.Any))
            return BindOne(endPoint, isDual: !sharesPort && endPoint.Address.Equals(IPAddress.IPv6Any));
        try
        {
            return BindOne(new IPEndPoint(IPAddress.IPv6Any, endPoint.Port), isDual: true);
        }
        catch (SocketException)
        {
            return BindOne(endPoint, isDual: false);
        }
    }

    private static Socket BindOne(IPEndPoint endPoint, bool isDual)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (isDual) socket.DualMode = true;
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true); // Accepted sockets inherit it.
            socket.Bind(endPoint);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
