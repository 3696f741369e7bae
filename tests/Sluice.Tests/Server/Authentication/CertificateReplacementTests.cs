using System.Security.Cryptography.X509Certificates;
using System.Text;
using Sluice.Base.Transports.Tls;
using Sluice.Protocol.Errors;
using Sluice.Security.Tls;
using Sluice.Storage.Checkpoints;
using Xunit;

namespace Sluice.Tests.Server.Authentication;

public sealed class CertificateReplacementTests
{
    private const string Location = "listener.name.plaintext.ssl.keystore.location";

    private readonly IssuedCertificate _next = SteppedTls.IssueNode();
    private readonly SteppedNode _node = new(1, SteppedOptions.With(
        ("listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT"),
        ("ssl.keystore.type", "PEM"), ("ssl.keystore.location", "/keys/first"),
        ("ssl.truststore.type", "PEM"), ("ssl.truststore.certificates", SteppedTls.Authority.AuthorityPem)));

    private readonly SteppedClient _client;

    public CertificateReplacementTests()
    {
        _node.Disk.CreateDirectory("/keys");
        Write("/keys/first", SteppedTls.OfNodes);
        _node.Start();
        _client = _node.ConnectTls(SteppedNode.Port);
    }

    [Fact]
    public void A_changed_file_is_used_for_new_connections_and_open_ones_go_on()
    {
        Write("/keys/first", _next);
        _node.RunFor(10_001);
        AssertShown(_next);
        Assert.True(_client.IsServed());
    }

    [Fact]
    public void The_metrics_show_when_the_certificate_in_use_expires()
    {
        const string Expiry = "sluice_certificate_expiry_time_seconds{listener=\"SSL\"}";
        SteppedNode node = SecureNode.Start();
        using var certificate = X509Certificate2.CreateFromPem(SteppedTls.OfNodes.CertificatePem);
        Assert.Equal(new DateTimeOffset(certificate.NotAfter).ToUnixTimeSeconds(), node.Metrics()[Expiry]);
    }

    [Fact]
    public void A_damaged_file_is_reported_once_and_the_old_certificate_stays()
    {
        Write("/keys/first", new IssuedCertificate(_next.CertificatePem[..100], _next.KeyPem));
        _node.RunFor(60_000);
        AssertShown(SteppedTls.OfNodes);
        Assert.Single(_node.Log.Lines, line => line.Contains("keeps its former", StringComparison.Ordinal));
    }

    [Fact]
    public void A_path_that_is_set_is_loaded_at_once_also_if_it_is_the_same_and_after_a_restart()
    {
        foreach (IssuedCertificate certificate in new[] { SteppedTls.IssueNode(), _next })
        {
            Write("/keys/second", certificate);
            Assert.Equal(ErrorCode.None, _client.AlterBroker(1, (Location, "/keys/second")));
            AssertShown(certificate);
        }
        _node.Stop();
        _node.Start();
        AssertShown(_next);
    }

    [Fact]
    public void A_store_that_is_missing_has_another_name_or_is_not_trusted_by_other_brokers_is_refused()
    {
        Write("/keys/renamed", SteppedTls.IssueNode("CN=other"));
        Write("/keys/foreign", SteppedTls.IssueNode(by: new DevelopmentCertificates(SteppedTls.Start)));
        string[] paths = ["/keys/missing", "/keys/renamed", "/keys/foreign"];
        Assert.All(paths, path => Assert.Equal(ErrorCode.InvalidRequest, _client.AlterBroker(1, (Location, path))));
        Assert.False(_node.Node!.View.TopicSettings.Layers.IsSet(Location));
        AssertShown(SteppedTls.OfNodes);
    }

    private void Write(string path, IssuedCertificate certificate) =>
        AtomicFile.Write(_node.Disk, path, Encoding.ASCII.GetBytes($"{certificate.KeyPem}\n{certificate.CertificatePem}"));

    private void AssertShown(IssuedCertificate expected)
    {
        using TlsConnection tls = SteppedTls.Encrypt(_node.OpenSocket());
        Assert.True(_node.Connect(tls).IsServed());
        Assert.Equal(X509Certificate2.CreateFromPem(expected.CertificatePem).Thumbprint, tls.RemoteCertificate!.Thumbprint);
    }
}
