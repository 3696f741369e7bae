using System.Net.Security;
using System.Security.Authentication;
using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Tls;
using Sluice.Security;
using Sluice.Security.Tls;

namespace Sluice.Stepped;

/// <summary>TLS for stepped nodes and their clients. Keys and records are random, so such runs can't be repeated byte for byte.</summary>
internal static class SteppedTls
{
    /// <summary>The time at which stepped clocks start.</summary>
    public static readonly DateTimeOffset Start = new ManualTimeProvider().GetUtcNow();

    public static readonly DevelopmentCertificates Authority = new(Start);
    public static readonly IssuedCertificate OfNodes = IssueNode();

    /// <summary>The key store and the trust store of every node.</summary>
    public static IEnumerable<(string Name, string Value)> Stores => Authority.ToSettings(OfNodes).Select(one => (one.Key, one.Value));

    public static IssuedCertificate IssueNode(string subject = "CN=node", DevelopmentCertificates? by = null) =>
        (by ?? Authority).IssueNode(subject, [.. Enumerable.Range(1, 5).Select(SteppedMember.HostOf)]);

    public static SecurityConfig ConfigOf(IssuedCertificate? own) => new(
        Authority.ToSettings(own).GetValueOrDefault, static _ => throw new IOException(), Start.ToUnixTimeMilliseconds, new Prng(1, "tls"));

    public static TlsConnection Encrypt(
        IConnection socket, SslStreamCertificateContext? own = null, SslProtocols version = SslProtocols.None) =>
        TlsConnection.ForClient(socket, new BufferPool(), onRefused =>
        {
            SslClientAuthenticationOptions options = TlsClientSettings.Load(ConfigOf(null)).CreateOptions(SteppedNode.HostName, onRefused);
            (options.ClientCertificateContext, options.EnabledSslProtocols, options.AllowTlsResume) = (own, version, false);
            return options;
        });

    /// <summary>Does all of the handshake that is possible now.</summary>
    public static HandshakeStatus Advance(this TlsConnection tls)
    {
        HandshakeStatus status;
        while ((status = tls.ContinueHandshake()) == HandshakeStatus.MustCompute) tls.ComputeHandshake();
        return status;
    }

    /// <summary>Steps until the handshake has ended. If it has failed, the client is closed.</summary>
    public static SteppedClient Connect(this ISteppedHost node, TlsConnection tls)
    {
        node.RunUntil(() => tls.Advance() != HandshakeStatus.Waiting);
        return new SteppedClient(node, tls, "test");
    }

    public static IConnection OpenSocket(this SteppedNode node, int port = SteppedNode.Port, string from = SteppedMember.ClientHost) =>
        node.Network.Host(from).Connect(SteppedNode.HostName, port);
}
