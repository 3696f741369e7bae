using System.Buffers.Binary;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Sluice.Load.Wire;
using Sluice.Security.Tls;

namespace Sluice.Load.Servers;

/// <summary>A second listener with TLS, which gets the measured requests. Topics are still prepared over the first one.</summary>
internal static class SecureListener
{
    public const string Name = "SECURE";
    public const string ProtocolMap = $"listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,{Name}:";
    public const string User = "load";
    public const string Password = "right";
    public const string NodeUser = "node";

    private static readonly DevelopmentCertificates Authority = new(DateTimeOffset.UtcNow);

    /// <summary>The settings with which the nodes use this listener among themselves too. It must have logins.</summary>
    public static string[] BetweenNodes => [$"inter.broker.listener.name={Name}", "sasl.mechanism.inter.broker.protocol=PLAIN"];

    /// <summary>The lines of a properties file with which Apache's Java clients use this listener.</summary>
    public static string[] JavaClientSettings(bool hasLogins) =>
    [
        $"security.protocol={(hasLogins ? "SASL_SSL" : "SSL")}", "ssl.truststore.type=PEM",
        $"ssl.truststore.certificates={Authority.AuthorityPem.ReplaceLineEndings("\\n")}", "sasl.mechanism=PLAIN",
        $"sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username={User} password={Password};",
    ];

    public static string[] Settings(bool hasLogins, string mechanisms = "PLAIN")
    {
        string[] tls = [.. Authority.ToSettings(Authority.IssueNode("CN=node", "127.0.0.1")).Select(pair => $"{pair.Key}={pair.Value}")];
        return !hasLogins ? [$"{ProtocolMap}SSL", .. tls] :
        [
            $"{ProtocolMap}SASL_SSL", .. tls, $"sasl.enabled.mechanisms={mechanisms}",
            "listener.name.secure.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required"
                + $" username={NodeUser} password={Password} user_{NodeUser}={Password} user_{User}={Password};",
        ];
    }

    /// <summary>The settings of Sluice.Client for a listener with logins.</summary>
    public static ClientConfig CreateClientConfig(Server server) => new()
    {
        BootstrapServers = string.Join(',', server.Nodes.Select(node => $"{node.SecureEndpoint.Host}:{node.SecureEndpoint.Port}")),
        SecurityProtocol = SecurityProtocol.SaslSsl,
        SslCaPem = Authority.AuthorityPem,
        SaslMechanism = SaslMechanism.Plain,
        SaslUsername = User,
        SaslPassword = Password,
    };

    /// <summary>Only one version and cipher suite are offered, so all servers do the same work. They are those that Java prefers.</summary>
    public static SslClientAuthenticationOptions CreateClientOptions() => new()
    {
        TargetHost = "127.0.0.1",
        EnabledSslProtocols = SslProtocols.Tls13,
        CipherSuitesPolicy = OperatingSystem.IsLinux() ? new CipherSuitesPolicy([TlsCipherSuite.TLS_AES_256_GCM_SHA384]) : null,
        AllowTlsResume = false,
        CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck },
        RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate?.Subject == "CN=node",
    };

    public static byte[][] PlainLogin(string password = Password) => Requests.Login("PLAIN", $"\0{User}\0{password}");

    /// <summary>Returns true if the login is accepted.</summary>
    public static async Task<bool> LogInAsync(Stream stream, byte[][] login)
    {
        byte[] response = [];
        foreach (byte[] request in login)
        {
            await stream.WriteAsync(request);
            await stream.ReadExactlyAsync(response = new byte[sizeof(int)]);
            await stream.ReadExactlyAsync(response = new byte[BinaryPrimitives.ReadInt32BigEndian(response)]);
        }

        // The error code follows the correlation id.
        return response is [_, _, _, _, 0, 0, ..];
    }
}
