using System.Text;
using Sluice.Security;
using Sluice.Security.Tls;
using Xunit;

namespace Sluice.Tests.Security;

public sealed class TlsSettingsTests
{
    private const string Tls12Suite = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

    private static readonly string[] Usual =
    [
        "ssl.keystore.location=ec.pem", "ssl.keystore.password=store-secret", "ssl.client.auth=required",
        "ssl.truststore.location=trust.pem", "ssl.truststore.password=store-secret",
    ];

    // All keys in the folder Stores were issued by an intermediate authority.
    public TlsSettingsTests() => TlsPair.SkipIfIntermediatesAreKept();

    [Theory]
    [InlineData("User:CN=ec")]
    [InlineData("User:CN=rsa", "ssl.keystore.location=rsa.pem")]
    [InlineData("User:CN=ec", "ssl.keystore.location=ec-aes.pem", "ssl.key.password=key-secret")]
    [InlineData("User:CN=rsa", "ssl.keystore.location=rsa-3des.pem", "ssl.key.password=key-secret")]
    [InlineData("User:CN=ec", "ssl.keystore.location=ec.p12", "ssl.keystore.type=JKS", "ssl.truststore.location=keytool-trust.p12")]
    [InlineData("User:CN=rsa", "ssl.keystore.location=rsa-legacy.p12", "ssl.truststore.location=keytool-ec-and-root.p12")]
    [InlineData("User:CN=ec", "ssl.keystore.location=keytool-ec-and-root.p12", "ssl.truststore.location=rsa-and-root.jks")]
    [InlineData("User:CN=ec", "ssl.keystore.location=ec.jks", "ssl.keystore.type=PKCS12", "ssl.key.password=key-secret")]
    [InlineData("User:CN=rsa", "ssl.keystore.location=rsa-and-root.jks", "ssl.truststore.location=trust.jks", "ssl.truststore.password=")]
    [InlineData("User:CN=ec", "ssl.keystore.location=", "ssl.key.location=ec.pem", "ssl.certificate.location=ec.pem")]
    [InlineData("User:CN=ec", "ssl.truststore.location=", "ssl.ca.location=trust.pem", "ssl.crl.location=rsa-revoked.crl")]
    [InlineData("has been revoked", "ssl.keystore.location=rsa.pem", "sluice.ssl.crl.location=rsa-revoked.crl")]
    [InlineData("User:CN=ec", "ssl.truststore.location=ec.p12")]
    [InlineData("is not trusted", "ssl.keystore.location=rsa.pem", "ssl.truststore.location=ec.p12")]
    [InlineData("is not trusted", "ssl.keystore.location=rsa.pem", "ssl.truststore.location=ec.jks")]
    [Trait("Category", "Slow")]
    public async Task The_stores_of_keytool_and_openssl_mean_what_they_mean_to_Java(string expected, params string[] settings) =>
        Assert.Matches(expected, (await TlsPair.ShakeAsync([.. Usual, .. settings], [.. Usual, .. settings])).Verdict);

    [Theory]
    [InlineData(" ")]
    [InlineData("")]
    [InlineData("\r\n")]
    public async Task PEM_in_settings_needs_no_line_breaks(string lineBreak)
    {
        string[] client =
        [
            $"ssl.keystore.key={Read("ec-aes.pem")}", "ssl.key.password=key-secret", $"ssl.keystore.certificate.chain={Read("ec.pem")}",
            $"ssl.truststore.certificates={Read("trust.pem")}",
        ];

        Assert.Equal("User:CN=ec", (await TlsPair.ShakeAsync(Usual, client)).Verdict);

        string Read(string name) => Encoding.ASCII.GetString(TlsPair.ReadFile(name)).ReplaceLineEndings(lineBreak);
    }

    [Fact]
    public async Task Development_certificates_work_as_PEM_and_as_PKCS12()
    {
        var authority = new DevelopmentCertificates(TlsPair.Now);
        string[] server =
        [
            .. Usual, $"ssl.truststore.location={TlsPair.AsFile(authority.ToTrustStore())}",
            $"ssl.keystore.location={TlsPair.AsFile(authority.IssueNode("CN=node", "::1").ToPkcs12("store-secret"))}",
        ];
        string[] client = [.. authority.ToSettings(authority.IssueClient("CN=alice, O=Shop")).Select(pair => $"{pair.Key}={pair.Value}")];

        Assert.Equal("User:CN=alice,O=Shop", (await TlsPair.ShakeAsync(server, client, "::1")).Verdict);
    }

    [Theory]
    [InlineData("needs a certificate", "ssl.keystore.location=")]
    [InlineData("The file 'gone' of ssl.keystore.location", "ssl.keystore.location=gone")]
    [InlineData("must name a file", "ssl.keystore.location=-----BEGIN PRIVATE KEY----- secret")]
    [InlineData("has no end", "ssl.keystore.key=-----BEGIN PRIVATE KEY----- secret", "ssl.keystore.location=")]
    [InlineData("Both ", "ssl.keystore.location=ec.pem", "ssl.keystore.key=secret")]
    [InlineData("password of the store is wrong", "ssl.keystore.location=ec.p12", "ssl.keystore.password=other-secret")]
    [InlineData("password of the store is wrong", "ssl.truststore.location=trust.jks", "ssl.truststore.password=other-secret")]
    [InlineData("Check ssl.key.password", "ssl.keystore.location=ec.jks")]
    [InlineData("Check ssl.key.password", "ssl.keystore.location=ec-aes.pem", "ssl.key.password=other-secret")]
    [InlineData("Set ssl.key.password", "ssl.keystore.location=ec-aes.pem")]
    [InlineData("doesn't belong", "ssl.keystore.location=ec.pem", "ssl.certificate.location=trust.pem")]
    [InlineData("no private key", "ssl.keystore.location=trust.jks")]
    [InlineData("is not PEM, PKCS#12 or JKS", "ssl.truststore.location=base64:")]
    [InlineData("contains no certificate", "ssl.truststore.certificates=-----BEGIN A----- -----END A-----", "ssl.truststore.location=")]
    [InlineData("X509 CRL", "sluice.ssl.crl.location=trust.pem")]
    [InlineData("must contain TLSv1.2", "ssl.enabled.protocols=TLSv1.1")]
    [InlineData("cipher suite", "ssl.cipher.suites=TLS_RSA_WITH_NULL_SHA256")]
    [InlineData("must be required", "ssl.client.auth=yes")]
    [InlineData("Rule 2 ", "ssl.principal.mapping.rules=DEFAULT,RULE:(/x/")]
    [InlineData("'CN=(.*' is not a valid regular expression: insufficient closing", "ssl.principal.mapping.rules=RULE:CN=(.*/x/")]
    [InlineData("intersections", "ssl.principal.mapping.rules=RULE:[a-z&&[^b]]/x/")]
    public void A_wrong_setting_is_explained_without_a_secret(string expected, params string[] settings)
    {
        var problem = Assert.Throws<SecurityConfigException>(() => Load([.. Usual, .. settings]));

        Assert.Equal(settings[0].Split('=')[0], problem.Setting);
        Assert.Contains(expected, problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "", "Tls13")]
    [InlineData("ssl.enabled.protocols=TLSv1.2, TLSv1.1", "", "Tls12")]
    [InlineData("", "ssl.protocol=TLSv1.2", "Tls12")]
    [InlineData("ssl.enabled.protocols=TLSv1.3", "ssl.enabled.protocols=TLSv1.2", "^$")]
    [InlineData($"ssl.cipher.suites={Tls12Suite}", "", Tls12Suite)]
    [InlineData("", "ssl.cipher.suites=TLS_CHACHA20_POLY1305_SHA256", "Tls13 TLS_CHACHA20")]
    [InlineData("ssl.cipher.suites=TLS_AES_128_GCM_SHA256", "ssl.cipher.suites=TLS_AES_256_GCM_SHA384", "^$")]
    public async Task Versions_and_cipher_suites_are_those_that_both_sides_allow(string server, string client, string expected)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Other systems lack TLS 1.3, or choose the cipher suites themselves.");
        Assert.Matches(expected, (await TlsPair.ShakeAsync([.. Usual, server], [.. Usual, client])).Cipher);
    }

    [Theory]
    [InlineData("NODE", "b a c", "", null)]
    [InlineData("other", "a b", "ssl.allow.san.changes=true", "ssl.allow.dn.changes")]
    [InlineData("other", "a b", "ssl.allow.dn.changes=true", null)]
    [InlineData("node", "a", "ssl.allow.dn.changes=true", "ssl.allow.san.changes")]
    [InlineData("node", "a", "ssl.allow.san.changes=true", null)]
    [InlineData("node", "a b", "ssl.truststore.location=trust.pem", "first trust store")]
    public void A_new_certificate_must_keep_the_names_of_the_old_one(string name, string hosts, string setting, string? problem)
    {
        TlsServerSettings old = Load(new MadeCertificate("node", null, [MadeCertificate.Hosts("a", "b")]).Shown);
        TlsServerSettings next = Load([.. new MadeCertificate(name, null, [MadeCertificate.Hosts(hosts.Split(' '))]).Shown, setting]);

        if (problem is null) next.CheckReplaces(old);
        else Assert.Matches(problem, Assert.Throws<SecurityConfigException>(() => next.CheckReplaces(old)).Message);
    }

    [Fact]
    public void A_change_must_neither_lock_out_the_other_nodes_nor_let_in_the_public()
    {
        TlsServerSettings old = Load(Usual);

        old.CheckTrusts(Load([.. Usual, "ssl.keystore.location=rsa.pem"]));
        Assert.Throws<SecurityConfigException>(() => old.CheckTrusts(Load(new MadeCertificate("ec", null, []).Shown)));
        Assert.Throws<SecurityConfigException>(() => Load([.. Usual, "ssl.truststore.location="]).CheckReplaces(old));
    }

    [Theory]
    [InlineData("")]
    [InlineData("-Djavax.net.ssl.trustStore=trust.jks -Djavax.net.ssl.trustStorePassword=")]
    public void A_running_listener_never_begins_to_check_clients_against_the_default_store(string options)
    {
        TlsServerSettings open = With("ssl.truststore.location="), without = With("ssl.truststore.location=", "ssl.client.auth=none");

        Assert.Equal((true, false, false), (open.TrustsPublicClients, without.TrustsPublicClients, With().TrustsPublicClients));
        open.CheckReplaces(open);
        Assert.Throws<SecurityConfigException>(() => open.CheckReplaces(With()));
        Assert.Throws<SecurityConfigException>(() => open.CheckReplaces(without));

        TlsServerSettings With(params string[] more) =>
            TlsServerSettings.Load(TlsPair.Config([.. Usual, .. more]) with { Java = new JavaOptions(options) });
    }

    [Fact]
    public void A_problem_with_the_trust_store_of_Java_names_its_property()
    {
        SecurityConfig config = TlsPair.Config() with { Java = new JavaOptions("-Djavax.net.ssl.trustStore=gone") };
        Assert.Matches("'gone' of javax.net", Assert.Throws<SecurityConfigException>(() => TlsClientSettings.Load(config)).Message);
    }

    private static TlsServerSettings Load(string[] settings) => TlsServerSettings.Load(TlsPair.Config(settings));
}
