using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Sluice.Base.Transports;
using Sluice.Base.Transports.Tls;
using Sluice.Storage.Checkpoints;
using Sluice.Tests.Server.Authentication;
using Xunit;

namespace Sluice.Tests.Server.Stepped.BadInputs;

/// <summary>Other protocols on a TLS port, handshakes that stall, and certificates that must not be accepted.</summary>
internal static class TlsInputs
{
    private const string ForClients = "1.3.6.1.5.5.7.3.2";
    private const string ForServers = "1.3.6.1.5.5.7.3.1";

    private static readonly X509Certificate2 Root = Issue("CN=root", issuer: null, usage: null);

    public static IEnumerable<BadInput> All =>
    [
        Bytes("a Kafka frame on a TLS port", [0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0]),
        Bytes("a hello of SSL 2", [0x80, 0x2E, 1, 0, 2, 0, 0x15, 0, 0, 0, 0x10]),
        Bytes("a TLS record with nonsense", [22, 3, 1, 0, 64, .. Enumerable.Range(0, 64).Select(i => (byte)(i * 37))]),
        new("half a ClientHello", HalfHello) { Settings = SecureNode.Settings() },
        Record("a second TLS handshake", type: 22),
        Record("a forged TLS record", type: 23),
        Certificate("no client certificate", () => []),
        Certificate("an expired client certificate", () => [Issue("CN=alice", Root, ForClients, days: -1)]),
        Certificate("a certificate for servers only", () => [Issue("CN=alice", Root, ForServers)]),
        Certificate("a certificate of a namesake of the authority", () => [Issue("CN=alice", Issue("CN=root", null, null), ForClients)]),
        Certificate("a chain of 13 certificates", () => Chain(13)),
        new("a revoked client certificate", Revoked) { Settings = NeedsCertificates },
    ];

    private static (string Name, string Value)[] NeedsCertificates =>
        SecureNode.Settings(("ssl.client.auth", "required"), ("ssl.truststore.certificates", Root.ExportCertificatePem()));

    private static BadInput Bytes(string what, byte[] bytes) => new(what, bench =>
    {
        bench.Reconnect(SecureNode.SslPort);
        bench.Send(bytes);
        bench.Node.RunFor(101);
        bench.Settle();
        Assert.True(bench.Client.IsClosed);
        Assert.InRange(bench.Client.BytesWaiting, 0, 7); // an alert at most
    })
    { Settings = SecureNode.Settings() };

    private static BadInput Record(string what, byte type) => new(what, bench =>
    {
        IConnection socket = bench.Node.OpenSocket(SecureNode.SslPort);
        SteppedClient client = bench.Node.Connect(SteppedTls.Encrypt(socket));
        socket.Send([type, 3, 3, 0, 40, .. new byte[40]], more: false);
        client.Settle();
        Assert.True(client.IsClosed);
    })
    { Settings = SecureNode.Settings() };

    private static BadInput Certificate(string what, Func<X509Certificate2[]> create) => new(what, bench =>
    {
        Tests.Security.TlsPair.SkipIfIntermediatesAreKept();
        using TlsConnection good = Open(bench, Chain(3)), bad = Open(bench, create());
        Assert.True(bench.Node.Connect(good).IsServed());
        Assert.False(bench.Node.Connect(bad).IsServed());
        Assert.NotNull(bad.Failure); // The client was told, and not only cut off.
    })
    { Settings = NeedsCertificates };

    private static void Revoked(BadInputBench bench)
    {
        X509Certificate2 good = Issue("CN=bob", Root, ForClients), revoked = Issue("CN=alice", Root, ForClients);
        var list = new CertificateRevocationListBuilder();
        list.AddEntry(revoked, SteppedTls.Start);
        bench.Node.Disk.CreateDirectory("/keys");
        AtomicFile.Write(bench.Node.Disk, "/keys/crl",
            list.Build(Root, 1, SteppedTls.Start.AddDays(1), HashAlgorithmName.SHA256, null, SteppedTls.Start));
        bench.Client.AlterBroker(1, ("listener.name.ssl.sluice.ssl.crl.location", "/keys/crl"));
        Assert.True(bench.Node.Connect(Open(bench, [good])).IsServed());
        Assert.False(bench.Node.Connect(Open(bench, [revoked])).IsServed());
    }

    private static void HalfHello(BadInputBench bench)
    {
        bench.Reconnect(SecureNode.SslPort);
        bench.Send([22, 3, 1, 2, 0, 1, 0, 1, 0xFC, 3, 3]);
        bench.Node.RunFor(9_900);
        bench.Send(0);
        Assert.False(bench.Client.IsClosed);
        bench.Node.RunFor(200);
        bench.ExpectClosed();
    }

    private static TlsConnection Open(BadInputBench bench, X509Certificate2[] chain) => SteppedTls.Encrypt(
        bench.Node.OpenSocket(SecureNode.SslPort),
        chain is [var own, .. var others] ? SslStreamCertificateContext.Create(own, [.. others], offline: true) : null);

    private static X509Certificate2[] Chain(int length)
    {
        X509Certificate2[] chain = [Root];
        while (chain.Length < length)
            chain = [Issue($"CN={chain.Length}", chain[0], chain.Length == length - 1 ? ForClients : null), .. chain];
        return chain;
    }

    /// <summary>A certificate without a usage is an authority.</summary>
    private static X509Certificate2 Issue(string subject, X509Certificate2? issuer, string? usage, int days = 36_500)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(usage is null, false, 0, critical: true));
        if (usage is not null) request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], critical: false));
        (DateTimeOffset from, DateTimeOffset to) = (SteppedTls.Start.AddDays(-2), SteppedTls.Start.AddDays(days));
        byte[] serial = Encoding.ASCII.GetBytes(subject);
        return issuer is null ? request.CreateSelfSigned(from, to) : request.Create(issuer, from, to, serial).CopyWithPrivateKey(key);
    }
}
