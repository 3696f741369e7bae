using System.Security.Cryptography.X509Certificates;
using System.Text;
using Sluice.Protocol.Errors;
using Sluice.Security.Tls;
using Sluice.Server.Settings;
using Sluice.Storage.Checkpoints;
using Xunit;

namespace Sluice.Tests.Server.Authentication;

public sealed class ReplacedTrustTests
{
    [Fact]
    public void An_authority_that_was_removed_does_not_come_back_if_the_new_store_is_damaged_at_a_restart()
    {
        var former = new DevelopmentCertificates(SteppedTls.Start);
        var node = new SteppedNode(1, SteppedOptions.With(
        [
            .. SecureNode.Settings(("ssl.client.auth", "required"), ("ssl.truststore.location", "/keys/first"))
                .Where(static one => one.Name != "ssl.truststore.certificates"),
        ]));
        node.Disk.CreateDirectory("/keys");
        Write("/keys/first", former.AuthorityPem);
        Write("/keys/second", SteppedTls.Authority.AuthorityPem);
        node.Start();
        Assert.True(Trusts(former));
        Assert.Equal(ErrorCode.None, node.Connect().AlterBroker(1, ("listener.name.ssl.ssl.truststore.location", "/keys/second")));
        Assert.False(Trusts(former));

        Write("/keys/second", "damaged");
        node.RunFor(10_001);
        Assert.True(Trusts(SteppedTls.Authority));
        node.Stop();
        node.Start();
        Assert.False(Trusts(former), "The former authority is back.");
        node.Log.AssertLogged("Listener SSL refuses new connections");

        Write("/keys/second", SteppedTls.Authority.AuthorityPem);
        node.RunFor(10_001);
        Assert.Equal((false, true), (Trusts(former), Trusts(SteppedTls.Authority)));

        void Write(string path, string text) => AtomicFile.Write(node.Disk, path, Encoding.ASCII.GetBytes(text));

        bool Trusts(DevelopmentCertificates authority) => node.ConnectTls(own: SteppedTls.IssueNode(by: authority)).IsServed();
    }

    [Fact]
    [TakesEffect("ssl.truststore.type", "ssl.truststore.location", "ssl.truststore.password", "sluice.ssl.crl.location")]
    public void A_trust_store_of_another_type_replaces_the_first_and_a_revocation_list_must_exist()
    {
        const string prefix = "listener.name.ssl.";
        var next = new DevelopmentCertificates(SteppedTls.Start);
        var node = new SteppedNode(1, SteppedOptions.With(
        [
            .. SecureNode.Settings(("ssl.client.auth", "required"), ("ssl.truststore.location", "/first"))
                .Where(static one => one.Name != "ssl.truststore.certificates"),
        ]));
        AtomicFile.Write(node.Disk, "/first", Encoding.ASCII.GetBytes(SteppedTls.Authority.AuthorityPem));
        AtomicFile.Write(node.Disk, "/second", X509Certificate2.CreateFromPem(next.AuthorityPem).Export(X509ContentType.Pkcs12, "secret"));
        node.Start();

        Assert.Equal(ErrorCode.None, node.Connect().AlterBroker(
            1, (prefix + "ssl.truststore.type", "PKCS12"), (prefix + "ssl.truststore.location", "/second"),
            (prefix + "ssl.truststore.password", "secret")));

        Assert.True(node.ConnectTls(own: SteppedTls.IssueNode(by: next)).IsServed());
        Assert.Equal(ErrorCode.InvalidRequest, node.Connect().AlterBroker(1, (prefix + "sluice.ssl.crl.location", "/missing")));
    }

    [Theory]
    [InlineData("required", "none", false)]
    [InlineData("required", "requested", false)]
    [InlineData("none", "none", true)]
    [TakesEffect("ssl.client.auth")]
    public void Client_authentication_never_gets_weaker_than_in_the_file_of_the_node(string inFile, string later, bool isOpen)
    {
        SteppedNode node = SecureNode.Start(("listener.name.ssl.ssl.client.auth", inFile));
        Assert.Equal(ErrorCode.None, node.Connect().AlterBroker(1, ("listener.name.ssl.ssl.client.auth", "required")));
        Assert.False(node.ConnectTls().IsServed());
        Assert.Equal(ErrorCode.None, node.Connect().AlterBroker(1, ("listener.name.ssl.ssl.client.auth", later)));
        Assert.Equal(isOpen, node.ConnectTls().IsServed());
        if (!isOpen) node.Log.AssertLogged("Listener SSL ignores the ssl.client.auth");
        node.Stop();
        node.Start();
        Assert.Equal(isOpen, node.ConnectTls().IsServed());
        Assert.True(node.ConnectTls(own: SteppedTls.OfNodes).IsServed());
    }

    [Fact]
    public void A_node_warns_if_it_does_not_trust_its_own_certificate_for_other_brokers()
    {
        string foreign = new DevelopmentCertificates(SteppedTls.Start).AuthorityPem;
        SteppedNode node = SecureNode.Start(("inter.broker.listener.name", "SSL"), ("ssl.truststore.certificates", foreign));
        string line = Assert.Single(node.Log.Lines, one => one.Contains("refuse its certificate", StringComparison.Ordinal));
        Assert.Matches("listener SSL .*'CN=node' is not", line);
    }

    [Fact]
    public void A_directory_in_place_of_a_store_is_called_a_directory()
    {
        var node = new SteppedNode(1, SteppedOptions.With(SecureNode.Settings(("ssl.keystore.key", ""), ("ssl.keystore.location", "/k"))));
        node.Disk.CreateDirectory("/k");
        Assert.Matches("'/k' .* It is a directory", Assert.Throws<SettingsException>(() => node.Start()).Message);
    }

    [Fact]
    public void A_broker_does_not_serve_before_it_has_loaded_the_stores_that_the_metadata_names()
    {
        var node = new SteppedNode(1, SteppedOptions.With(SecureNode.Settings()));
        node.Scheduler.Held = static lane => lane == "certificates";
        node.BeginStart();
        node.RunFor(5000);
        Assert.False(node.IsRunning);

        node.Scheduler.Held = null;
        node.RunUntil(() => node.IsRunning);
    }

    [Fact]
    public void A_listener_that_checks_clients_without_a_trust_store_stops_the_start_and_shows_the_line_to_add()
    {
        SteppedOptions options = SteppedOptions.With(
            [.. SecureNode.Settings(("ssl.client.auth", "required")).Where(static one => one.Name != "ssl.truststore.certificates")]);

        Assert.Contains("ssl.truststore.location=FILE", Assert.Throws<SettingsException>(() => SteppedNode.Running(1, options)).Message);
    }
}
