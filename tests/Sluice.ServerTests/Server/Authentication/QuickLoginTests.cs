using System.Text;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Server.Authentication;

/// <summary>Which steps of a login a loop computes itself. The login lanes stand still in these tests.</summary>
public sealed class QuickLoginTests
{
    private const string Scram = "SCRAM-SHA-256";

    private readonly SteppedNode _node = SecureNode.Start();

    public QuickLoginTests() => _node.Scheduler.Held = static lane => lane.StartsWith("login-", StringComparison.Ordinal);

    [Fact]
    public void A_password_for_PLAIN_is_checked_without_a_login_lane() => Assert.True(_node.ConnectSasl().LogIn("alice").IsServed());

    [Theory]
    [InlineData("PLAIN")]
    [InlineData(Scram)]
    public void A_wrong_password_is_refused_without_a_login_lane(string mechanism)
    {
        SaslAuthenticateResponse last = _node.ConnectSasl().TryLogIn(SteppedLogins.Credential(mechanism, "alice", "wrong"));

        Assert.Equal((short)ErrorCode.SaslAuthenticationFailed, last.ErrorCode);
    }

    [Theory]
    [InlineData("tokenauth=true")]
    [InlineData("other=x,TokenAuth=TRUE")]
    public void A_delegation_token_waits_for_a_login_lane(string extensions) => AssertWaitsForLane(Scram, $"n,,n=id,r=nonce,{extensions}");

    [Fact]
    public void A_huge_password_waits_for_a_login_lane() => AssertWaitsForLane("PLAIN", $"\0alice\0{new string('x', 5000)}");

    private void AssertWaitsForLane(string mechanism, string message)
    {
        SteppedClient client = _node.ConnectSasl();
        client.ChooseMechanism(mechanism);
        client.Send(ApiKey.SaslAuthenticate, 2, new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(message) });
        _node.RunFor(2000);
        client.Pump();
        Assert.Equal(0, client.BytesWaiting);

        _node.Scheduler.Held = null;
        _node.RunFor(2000);
        Assert.NotNull(client.TryReceive<SaslAuthenticateResponse>(ApiKey.SaslAuthenticate, 2));
    }
}
