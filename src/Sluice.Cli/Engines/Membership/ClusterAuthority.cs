using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Sluice.Cli.Engines.Membership;

/// <summary>Issues the certificates of a cluster's nodes. Its key is kept, so that nodes can be added and certificates renewed.</summary>
internal static class ClusterAuthority
{
    public const int NodeDays = 730;

    private const int AuthorityYears = 20;
    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";
    private const string ClientUsage = "1.3.6.1.5.5.7.3.2";

    /// <summary>Returns a new authority as PEM. All certificates are valid from the day before, because clocks differ.</summary>
    public static (string Certificate, string Key) Create(string clusterId, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = CreateRequest($"CN=Sluice cluster {clusterId}", key, X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(0));
        using X509Certificate2 authority = request.CreateSelfSigned(now.AddDays(-1), now.AddYears(AuthorityYears));
        return (authority.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    /// <summary>Returns a key store as PEM: a new key, and its certificate for the host.</summary>
    public static string Issue(X509Certificate2 authority, string host, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out IPAddress? address)) names.AddIpAddress(address);
        else names.AddDnsName(host);
        CertificateRequest request = CreateRequest(NewNode.Subject, key, X509KeyUsageFlags.DigitalSignature);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity());
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, true, false));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(ServerUsage), new Oid(ClientUsage)], false));
        byte[] serial = RandomNumberGenerator.GetBytes(16);
        using X509Certificate2 issued = request.Create(authority, now.AddDays(-1), now.AddDays(NodeDays), serial);
        return $"{key.ExportPkcs8PrivateKeyPem()}\n{issued.ExportCertificatePem()}\n";
    }

    private static CertificateRequest CreateRequest(string subject, ECDsa key, X509KeyUsageFlags usage) =>
        new(subject, key, HashAlgorithmName.SHA256)
        {
            CertificateExtensions =
            {
                new X509KeyUsageExtension(usage, critical: true),
                new X509SubjectKeyIdentifierExtension(new PublicKey(key), critical: false),
            },
        };
}
