using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace Sluice.WebConsole.Http;

/// <summary>An address for HTTP. An empty host means all interfaces, and the port 0 lets the system choose.</summary>
public sealed record WebListener(string Host, int Port)
{
    /// <summary>For HTTPS, returns the certificate and the protocols. Each connection calls it, so they can change.</summary>
    public Func<SslServerAuthenticationOptions>? Tls { get; init; }

    public bool IsLoopback => IsLoopbackHost(Host);

    /// <summary>The socket of <see cref="Open"/>, or null if the server opens one.</summary>
    public Socket? Socket { get; private init; }

    /// <summary>Opens the port before there is a server. Clients wait until one starts with the result.</summary>
    /// <exception cref="IOException">The port cannot be opened.</exception>
    public WebListener Open(bool sharesPort)
    {
        Socket? socket = null;
        try
        {
            socket = ListeningSockets.Bind(new IPEndPoint(Resolve(), Port), sharesPort);
            socket.Listen();
            return this with { Port = ((IPEndPoint)socket.LocalEndPoint!).Port, Socket = socket };
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            socket?.Dispose();
            throw new IOException(failure.Message, failure);
        }
    }

    public override string ToString() =>
        $"{(Tls is null ? "http" : "https")}://{(Host.Length == 0 ? "0.0.0.0" : Host.Contains(':') ? $"[{Host}]" : Host)}:{Port}";

    /// <summary>Names are not looked up, because whoever owns a name decides what it stands for.</summary>
    internal static bool IsLoopbackHost(string host) =>
        IPAddress.TryParse(host, out IPAddress? address) ? IPAddress.IsLoopback(address)
        : host.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    internal IPAddress Resolve() =>
        Host is "" or "::" or "0:0:0:0:0:0:0:0" ? (Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any)
        : IPAddress.TryParse(Host, out IPAddress? address) ? address
        : IsLoopback ? IPAddress.Loopback
        : Dns.GetHostAddresses(Host)[0];
}
