using System.Text;
using Sluice.Protocol.Errors;
using Sluice.Security.Tls;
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
    public void A_listener_that_checks_clients_without_a_trust_store_is_warned_about()
    {
        var node = SteppedNode.Running(1, SteppedOptions.With(
            [.. SecureNode.Settings(("ssl.client.auth", "required")).Where(static one => one.Name != "ssl.truststore.certificates")]));

        node.Log.AssertLogged("Listener SSL has ssl.client.auth but no trust store");
    }
}
