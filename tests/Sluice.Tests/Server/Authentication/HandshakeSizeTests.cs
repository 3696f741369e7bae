using Sluice.Security.Tls;
using Xunit;

namespace Sluice.Tests.Server.Authentication;

public sealed class HandshakeSizeTests
{
    [Theory]
    [InlineData(31, true)]
    [InlineData(37, false)]
    public void A_client_may_send_about_as_many_bytes_of_certificates_as_Java_accepts(int kibibytes, bool isServed)
    {
        // Each of these names takes 32 bytes.
        IssuedCertificate own = SteppedTls.Authority.IssueNode("CN=a", [.. Enumerable.Range(0, 32 * kibibytes).Select(i => $"h{i:d29}")]);
        SteppedNode node = SecureNode.Start(("ssl.client.auth", "required"));
        Assert.Equal(isServed, node.ConnectTls(own: own).IsServed());
        if (!isServed) node.Log.AssertLogged("The handshake is too large.");
    }
}
