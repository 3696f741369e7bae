using System.Security.Cryptography;
using System.Text;
using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Metadata.Configs;
using Sluice.Security;
using Sluice.Security.OAuth;
using Sluice.Security.Sasl;
using Sluice.Server.Network.Authentication.OAuth;
using Sluice.Server.Runtime;
using Xunit;

namespace Sluice.Tests.Security.OAuth;

/// <summary>Which tokens a listener accepts (row 128 of the bad inputs), and how it keeps its keys.</summary>
public sealed class OAuthMechanismTests
{
    private const string NoKeys = "jwks.endpoint.url=";
    private const string Unsecured = "sluice.sasl.oauthbearer.allow.unsecured=true";

    private readonly FakeProvider _provider = new();
    private readonly ListLogger _log = new();
    private readonly SteppingScheduler _scheduler;

    public OAuthMechanismTests() => _scheduler = new SteppingScheduler(_provider.Time, new Prng(1));

    [Theory]
    [InlineData("", "")]
    [InlineData("'alg':'PS512'", "'aud':['other','kafka'],'scope':['a','b']")]
    [InlineData("'alg':'ES256','kid':'ec'", "'nbf':1000030")]
    [InlineData("'kid':null", "'exp':1.0100002E6")]
    public void A_good_token_lets_its_user_in_until_it_ends(string header, string claims)
    {
        OAuthMechanism mechanism = Create();
        for (int i = 0; i < 2; i++)
            Assert.Equal(new(KafkaPrincipal.User("alice"), 1_010_000_000), LogIn(mechanism, FakeProvider.Issue(header, claims)));
    }

    [Theory]
    [InlineData("'alg':'none'", "", "not signed")]
    [InlineData("'alg':'NONE'", "", "algorithm")]
    [InlineData("'alg':'HS256'", "", "algorithm")]
    [InlineData("'alg':'HS256','kid':'shared'", "", "not among")]
    [InlineData("'alg':'ES256'", "", "algorithm")]
    [InlineData("'kid':'../../dev/null'", "", "not among")]
    [InlineData("'kid':'https://evil/','jku':'https://evil/'", "", "not among")]
    [InlineData("'crit':['b64']", "", "crit")]
    [InlineData("", "'iss':'US'", "expected.issuer")]
    [InlineData("", "'iss':null", "expected.issuer")]
    [InlineData("", "'aud':'kafka/'", "expected.audience")]
    [InlineData("", "'aud':null", "expected.audience")]
    [InlineData("", "'exp':999970", "expired 30 seconds")]
    [InlineData("", "'exp':null", "(exp)")]
    [InlineData("", "'exp':{}", "malformed")]
    [InlineData("", "'nbf':1000031", "not valid yet")]
    [InlineData("", "'iat':null", "(iat)")]
    [InlineData("", "'sub':' '", "names the user")]
    public void A_bad_token_is_refused_and_only_the_log_gets_the_reason(string header, string claims, string reason)
    {
        AssertRefused(Create(Unsecured), FakeProvider.Issue(header, claims), reason);
        _scheduler.RunFor(1000);
        Assert.All(_provider.Requests, request => Assert.Equal("provider", request.Url.Host));
    }

    [Theory]
    [InlineData(" admin ", "admin")]
    [InlineData("admin\u00a0", "admin\u00a0")]
    [InlineData("\u3000admin", "\u3000admin")]
    public void Only_spaces_of_ASCII_are_removed_from_the_name_of_the_user(string subject, string user) =>
        Assert.Equal(new(KafkaPrincipal.User(user), 1_010_000_000), LogIn(Create(), FakeProvider.Issue("", $"'sub':'{subject}'")));

    [Fact]
    public void Foreign_keys_and_short_keys_do_not_count()
    {
        using var other = RSA.Create(2040);
        AssertRefused(Create(), FakeProvider.Issue(rsa: other), "signature");
        _provider.Response = (200, FakeProvider.KeySet("rsa", other));
        AssertRefused(Create(), FakeProvider.Issue(rsa: other), "not among");
    }

    [Fact]
    public void A_signature_does_not_fit_other_claims() => AssertRefused(
        Create(), Path.ChangeExtension(FakeProvider.Issue(claims: "'sub':'admin'"), FakeProvider.Issue().Split('.')[2]), "signature");

    [Fact]
    public void Without_an_expected_audience_the_node_warns_and_refuses_tokens_that_name_one()
    {
        OAuthMechanism mechanism = Create("expected.audience=", "sub.claim.name=mail");
        Assert.Contains("expected.audience", Assert.Single(_log.Lines));
        AssertRefused(mechanism, FakeProvider.Issue(), "expected.audience");
        Assert.Equal("a@b", LogIn(mechanism, FakeProvider.Issue(claims: "'aud':null,'mail':'a@b'"))?.Principal.Name);
    }

    [Theory]
    [InlineData("n,a=alice,|host=h|auth=bearer  TOKEN||", true)]
    [InlineData("n,a=admin,|auth=Bearer TOKEN||", false)]
    [InlineData("n,,|auth=Bearer TOKEN|", false)]
    [InlineData("p=tls,,|auth=Bearer TOKEN||", false)]
    [InlineData("n,,|auth=Basic TOKEN||", false)]
    [InlineData("n,,|auth=Bearer TOKEN|auth=Bearer TOKEN||", false)]
    [InlineData("", false)]
    public void A_message_must_have_the_form_of_the_RFC_and_name_no_other_user(string text, bool isGood)
    {
        using ISaslServer server = Create().AcceptLogin();
        byte[] message = Encoding.ASCII.GetBytes(text.Replace('|', '\u0001').Replace("TOKEN", FakeProvider.Issue()));
        if (isGood) Assert.Empty(server.Evaluate(message));
        else Assert.Throws<SaslException>(() => server.Evaluate(message));
        Assert.Equal(isGood, server.Identity is not null);
    }

    [Theory]
    [InlineData(200, "", NoKeys)]
    [InlineData(200, "", "jwks.endpoint.url=ldap://provider")]
    [InlineData(200, "", "jwks.endpoint.url=file:/missing")]
    [InlineData(200, "<html>", Unsecured)]
    [InlineData(200, """{"keys":[]}""", Unsecured)]
    [InlineData(503, "", "jwks.endpoint.url=https://me:MARKED@provider/?key=MARKED")]
    public void A_node_does_not_start_without_keys(int status, string body, string setting)
    {
        _provider.Response = (status, body);
        Assert.DoesNotContain("MARKED", Assert.Throws<SecurityConfigException>(() => Create(setting)).Message);
    }

    [Theory]
    [InlineData("""sasl.jaas.config=a.B required unsecuredLoginStringClaim_sub="bob" unsecuredLoginListClaim_scope="|a|b";""", true)]
    [InlineData("config=principal=bob scope=a,b lifeSeconds=5 extension_x=y", true)]
    [InlineData("config=principal=bob scope=a", false)]
    public void Tokens_for_development_work_where_they_are_allowed(string setting, bool hasScope)
    {
        using ISaslServer server =
            Create(NoKeys, Unsecured, "sasl.jaas.config=a.B required unsecuredValidatorRequiredScope=b;").AcceptLogin();
        using ISaslClient client = new OAuthCredential(_provider.Configure(setting)).BeginLogin("host");
        Assert.Equal(hasScope ? null : [1], client.Respond(server.Evaluate(client.Respond([]))));
        Assert.Equal(hasScope ? "bob" : null, server.Identity?.Principal.Name);
    }

    [Fact]
    public void An_unknown_key_causes_a_refresh_but_only_one_in_ten_seconds()
    {
        OAuthMechanism mechanism = Create();
        _provider.Response = (200, FakeProvider.KeySet("new"));
        (string old, string current) = (FakeProvider.Issue(), FakeProvider.Issue("'kid':'new'"));
        Assert.Null(LogIn(mechanism, current));
        Assert.Single(_provider.Requests);
        for (int second = 0; second < 25; second++)
        {
            _scheduler.RunFor(1000);
            Assert.NotNull(LogIn(mechanism, current));
            Assert.Null(LogIn(mechanism, old));
        }
        Assert.Equal(4, _provider.Requests.Count);
    }

    [Fact]
    public void The_old_keys_count_while_the_provider_fails_and_not_after_it_has_withdrawn_them()
    {
        OAuthMechanism mechanism = Create("jwks.endpoint.refresh.ms=60000");
        _provider.Response = (200, """{"error":"busy"}""");
        _scheduler.RunFor(120_000);
        Assert.InRange(_provider.Requests.Count, 10, 15);
        Assert.Single(_log.Lines);
        Assert.NotNull(LogIn(mechanism, FakeProvider.Issue()));
        _provider.Response = (200, """{"keys":[]}""");
        _scheduler.RunFor(11_000);
        Assert.Null(LogIn(mechanism, FakeProvider.Issue()));
    }

    [Theory]
    [InlineData("sasl.oauthbearer.jwks.endpoint.url")]
    [InlineData("listener.name.a.sasl.oauthbearer.token.endpoint.url")]
    [InlineData("listener.name.a.oauthbearer.sasl.oauthbearer.jwks.endpoint.url")]
    [InlineData("listener.name.a.sluice.sasl.oauthbearer.allow.unsecured")]
    public void No_request_can_change_where_keys_and_tokens_come_from(string name) =>
        Assert.False(ConfigChangeValidation.CanChange(name, ofOneBroker: true));

    [Theory]
    [InlineData("audience", "'aud':'others'")]
    [InlineData("issuer", "'iss':'others'")]
    public void What_is_not_expected_can_be_waived_or_required(string claim, string foreign)
    {
        (string none, string waiver) = ($"expected.{claim}=", $"allow.unverified.{claim}=");
        string token = FakeProvider.Issue(claims: foreign);

        Assert.NotNull(LogIn(Create(none, waiver + "true"), token));
        Assert.Contains($"expected.{claim}", Assert.Single(_log.Lines));
        AssertRefused(Create(waiver + "true"), token, $"expected.{claim}");
        Assert.Contains($"expected.{claim}", Assert.Throws<SecurityConfigException>(() => Create(none, waiver + "false")).Message);
    }

    [Fact]
    public void Without_an_expected_issuer_a_listener_does_not_start_and_shows_the_line_to_add() => Assert.Contains(
        "sasl.oauthbearer.expected.issuer=", Assert.Throws<SecurityConfigException>(() => Create("expected.issuer=")).Message);

    private OAuthMechanism Create(params string[] settings)
    {
        var listeners = new OAuthListeners(_log);
        OAuthMechanism mechanism = listeners.Create(
            _provider.Configure(["jwks.endpoint.url=https://provider/", "expected.issuer=us", "expected.audience=x,kafka", .. settings]));
        listeners.Start(name => _scheduler.Create(new LaneSettings(name), PassiveLaneOwner.Instance, null, static (_, e) => throw e));
        return mechanism;
    }

    private static SaslIdentity? LogIn(OAuthMechanism mechanism, string token)
    {
        using ISaslServer server = mechanism.AcceptLogin();
        server.Evaluate(BearerMessage.Format(token, []));
        return server.Identity;
    }

    private static void AssertRefused(OAuthMechanism mechanism, string token, string reason)
    {
        using ISaslServer server = mechanism.AcceptLogin();
        Assert.Equal("""{"status":"invalid_token"}""", Encoding.UTF8.GetString(server.Evaluate(BearerMessage.Format(token, []))));
        Assert.Contains(reason, Assert.Throws<SaslException>(() => server.Evaluate(BearerMessage.Format(FakeProvider.Issue(), []))).Detail);
        Assert.Null(server.Identity);
    }
}
