using System.Security.Cryptography;
using System.Text;
using Microsoft.IdentityModel.JsonWebTokens;
using Sluice.Security;
using Sluice.Security.OAuth;
using Sluice.Security.Sasl;
using Sluice.Server.Network.Authentication.OAuth;
using Xunit;

namespace Sluice.Tests.Security.OAuth;

/// <summary>How clients get their tokens and keep them.</summary>
public sealed class OAuthCredentialTests
{
    private const string Package = "org.apache.kafka.common.security.oauthbearer.";

    private readonly FakeProvider _provider = new() { Response = Granted("one") };

    [Fact]
    public void A_client_gets_a_token_with_its_secret_and_sends_it_with_its_extensions()
    {
        OAuthCredential credential = Create("extensions=pool=p", "header.urlencode=true", "client.credentials.client.secret=",
            """sasl.jaas.config=a.B required clientSecret="a:b" scope="read" extension_cluster="c";""");
        Assert.Equal("n,,|auth=Bearer one|cluster=c|pool=p||", FirstMessage(credential));
        ProviderRequest request = Assert.Single(_provider.Requests);
        Assert.Equal("Basic " + Convert.ToBase64String("app:a%3Ab"u8), request.Authorization);
        Assert.Equal(("client_credentials", "read"), (request.Form!["grant_type"], request.Form["scope"]));
    }

    [Theory]
    [InlineData("", "other=1,query=a=b&c=d", "http://169.254.169.254/metadata/identity/oauth2/token?a=b&c=d")]
    [InlineData("http://host/token?old=1", "query=a=b", "http://host/token?old=1&a=b")]
    [InlineData("http://host/token?a=b", "", "http://host/token?a=b")]
    public void A_machine_in_Azure_gets_a_token_without_a_secret(string url, string config, string expected)
    {
        OAuthCredential credential = Create("metadata.authentication.type=azure_imds", $"token.endpoint.url={url}", $"config={config}");
        Assert.Contains("Bearer one", FirstMessage(credential));
        ProviderRequest request = Assert.Single(_provider.Requests);
        Assert.Equal(expected, request.Url.AbsoluteUri);
        Assert.True(request is { IsForMetadataService: true, Form: null, Authorization: null });
    }

    [Fact]
    public void A_machine_in_Azure_needs_a_query_or_a_URL() =>
        Assert.Throws<SecurityConfigException>(() => Create("metadata.authentication.type=azure_imds", "token.endpoint.url="));

    [Fact]
    public void A_token_is_kept_for_most_of_its_life_and_to_its_end_if_the_provider_fails()
    {
        OAuthCredential credential = Create();
        FirstMessage(credential);
        _provider.Response = Granted("two");
        Assert.Contains("one", FirstMessage(credential, afterSeconds: 7999));
        Assert.Contains("two", FirstMessage(credential, afterSeconds: 501));
        _provider.Response = (503, "");
        Assert.Contains("two", FirstMessage(credential, afterSeconds: 9998));
        Assert.Contains("two", FirstMessage(credential, afterSeconds: 1));
        Assert.Equal(3, _provider.Requests.Count);
        Assert.True(Assert.Throws<SaslException>(() => FirstMessage(credential, afterSeconds: 1)).IsTemporary);
        Assert.Equal(11, _provider.Requests.Count);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void A_token_that_a_server_has_refused_is_replaced_soon()
    {
        OAuthCredential credential = Create();
        using ISaslClient login = credential.BeginLogin("host");
        login.Respond([]);
        login.Respond("{}"u8);
        _provider.Response = Granted("two");
        Assert.Contains("one", FirstMessage(credential, afterSeconds: 9));
        Assert.Contains("two", FirstMessage(credential, afterSeconds: 1));
    }

    [Theory]
    [InlineData(401, """{"error":"invalid_client","error_description":"AADSTS7000222: Expired.\r\nMore"}""",
        "401 (invalid_client): \"AADSTS7000222: Expired. More\".")]
    [InlineData(401, """{"error":"invalid_client","error_description":"Not a+MARKED/secret."}""", "\"Not ***************.\"")]
    [InlineData(401, """{"error":"access_denied","error_description":"Not a%2BMARKED%2F..."}""", "401 (\"access_denied\"): \"Not ***")]
    [InlineData(401, """{"errorCode":"E1","errorSummary":"Basic YXBwOmErTUFSS0VEL3NlY3JldA=="}""", "(\"E1\"): \"Basic ********")]
    [InlineData(400, """{"error":"a+MARKED"}""", "400 (\"********\").")]
    [InlineData(400, "<html>MARKED", "400.")]
    [InlineData(200, """["MARKED"]""", "no access_token")]
    [InlineData(200, """{"access_token":"MARKED\u0001a=b"}""", "characters")]
    public void A_refusal_is_not_repeated_and_shows_its_reason_but_no_secret(int status, string body, string expected)
    {
        _provider.Response = (status, body);
        SaslException failure = Assert.Throws<SaslException>(
            () => FirstMessage(Create("client.credentials.client.secret=a+MARKED/secret")));
        Assert.Contains(expected, failure.Message);
        Assert.DoesNotContain("MARKED", failure.ToString());
        Assert.Single(_provider.Requests);
    }

    [Theory]
    [InlineData(false, null, "scope=read%20write&audience=kafka")]
    [InlineData(true, "read%20write&audience=kafka", null)]
    public void A_scope_is_encoded_only_if_the_settings_say_so(bool encodes, string? toEncode, string? asWritten)
    {
        FirstMessage(Create("scope=read%20write&audience=kafka", $"header.urlencode={encodes}"));
        ProviderRequest request = Assert.Single(_provider.Requests);
        Assert.Equal((toEncode, asWritten), (request.Form!.GetValueOrDefault("scope"), request.EncodedFields));
    }

    [Theory]
    [InlineData("file:/a%20token")]
    [InlineData("file:///a%20token")]
    public void A_file_is_read_for_each_login(string url)
    {
        OAuthCredential credential = Create($"token.endpoint.url={url}");
        foreach (string token in (string[])[FakeProvider.Issue(), "two"])
        {
            _provider.Files["/a token"] = token + "\n";
            Assert.Equal($"n,,|auth=Bearer {token}||", FirstMessage(credential));
        }
    }

    [Theory]
    [InlineData("RS256", "JwtBearerJwtRetriever", "assertion")]
    [InlineData("ES256", "DefaultJwtRetriever", "client_assertion")]
    public void An_assertion_has_the_claims_of_settings_and_template_and_is_signed(string algorithm, string retriever, string field)
    {
        AsymmetricAlgorithm key = algorithm == "RS256" ? FakeProvider.Rsa : FakeProvider.Ec;
        _provider.Files["key"] = key.ExportEncryptedPkcs8PrivateKeyPem("pw", new(PbeEncryptionAlgorithm.Aes128Cbc, new("SHA256"), 1));
        _provider.Files["template"] = """{"header":{"kid":"k"},"payload":{"sub":"me"}}""";
        FirstMessage(Create(
            $"jwt.retriever.class={Package}{retriever}", $"assertion.algorithm={algorithm}", "assertion.claim.iss=app",
            "assertion.private.key.file=key", "assertion.private.key.passphrase=pw", "assertion.template.file=template",
            "assertion.claim.jti.include=true"));
        var sent = new JsonWebToken(Assert.Single(_provider.Requests).Form![field]);
        Assert.Equal(("k", "app", "me", 36), (sent.Kid, sent.Issuer, sent.Subject, sent.Id.Length));
        Assert.Equal(1_000_300, sent.GetPayloadValue<long>("exp"));
        Assert.Contains(SigningKey.ParseSet(Encoding.UTF8.GetBytes(FakeProvider.KeySet("k")))!, one => one.HasSigned(sent));
    }

    [Theory]
    [InlineData("token.endpoint.url=")]
    [InlineData("token.endpoint.url=MARKED")]
    [InlineData("client.credentials.client.id=")]
    [InlineData("extensions=auth=MARKED")]
    [InlineData("assertion.file=MARKED")]
    [InlineData("sasl.login.callback.handler.class=io.other.Handler")]
    public void A_wrong_setting_is_named_before_the_first_login(string setting)
    {
        SecurityConfigException failure = Assert.Throws<SecurityConfigException>(() => Create(setting));
        Assert.EndsWith(setting.Split('=')[0], failure.Setting);
        Assert.DoesNotContain("MARKED", failure.Message);
    }

    private static (int, string) Granted(string token) => (200, $$"""{"access_token":"{{token}}","expires_in":10000}""");

    private OAuthCredential Create(params string[] settings) => new(_provider.Configure(
        ["token.endpoint.url=https://provider/", "client.credentials.client.id=app", "client.credentials.client.secret=s", .. settings]));

    private string FirstMessage(OAuthCredential credential, int afterSeconds = 0)
    {
        _provider.Time.AdvanceMs(afterSeconds * 1000L);
        using ISaslClient login = credential.BeginLogin("host");
        return Encoding.ASCII.GetString(login.Respond([])!).Replace('\u0001', '|');
    }
}
