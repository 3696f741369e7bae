using System.Net;
using System.Net.Sockets;

namespace Sluice.Base.Transports;

/// <summary>Resolves the addresses of listeners, and orders the addresses of a host.</summary>
internal static class HostAddress
{
    /// <summary>
    /// Returns the addresses in the order in which to try them. IPv4 comes first, as in Java, so ACLs and quotas see a client of
    /// <c>localhost</c> as 127.0.0.1. Then the families take turns, because often one of them doesn't work at all.
    /// </summary>
    internal static IPAddress[] Order(IEnumerable<IPAddress> addresses)
    {
        List<IPAddress> distinct = [.. addresses.Distinct()];
        List<IPAddress> ordered = distinct.FindAll(static address => address.AddressFamily == AddressFamily.InterNetwork);
        int place = 1;
        foreach (IPAddress other in distinct.FindAll(static address => address.AddressFamily != AddressFamily.InterNetwork))
        {
            ordered.Insert(Math.Min(place, ordered.Count), other);
            place += 2;
        }
        return [.. ordered];
    }

    /// <summary>
    /// Returns what a listener tries to bind, until one succeeds. As in Java, each way to say "all addresses" means both families, unless
    /// another listener has the port in the other one. A name may take long to resolve, but only the start of a node needs this.
    /// </summary>
    /// <exception cref="ListenException">The host name is unknown.</exception>
    internal static BindAddress[] ForListening(string host, int port, bool sharesPort)
    {
        IPEndPoint named = Resolve(host.Length == 0 ? "0.0.0.0" : host, port);
        if (sharesPort) return [new BindAddress(named, IsDual: false)];
        if (!named.Address.Equals(IPAddress.Any)) return [new BindAddress(named, IsDual: named.Address.Equals(IPAddress.IPv6Any))];
        var both = new BindAddress(new IPEndPoint(IPAddress.IPv6Any, port), IsDual: true, host.Length > 0 ? named.Address : null);
        return [both, new BindAddress(named, IsDual: false)]; // The second is for machines without IPv6.
    }

    private static IPEndPoint Resolve(string host, int port)
    {
        try
        {
            IPAddress[] addresses = IPAddress.TryParse(host, out IPAddress? literal) ? [literal] : Order(Dns.GetHostAddresses(host));
            if (addresses.Length > 0 && port is >= 0 and <= ushort.MaxValue) return new IPEndPoint(addresses[0], port);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            // The exception below says it.
        }
        throw new ListenException(host, port, "the host name is unknown");
    }
}
