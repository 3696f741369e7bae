using Sluice.Base;
using Sluice.Security;
using Sluice.Security.OAuth;
using Sluice.Security.Sasl;

namespace Sluice.Cli.Support.Clients;

/// <summary>Sends an OAuth token with each request to a schema registry. Tokens are fetched and renewed as those for brokers are.</summary>
/// <param name="findSetting">Returns a setting such as <c>sasl.oauthbearer.token.endpoint.url</c>.</param>
internal sealed class RegistryTokens(Func<string, string?> findSetting, HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private readonly Lazy<OAuthCredential> _credential = new(() => new OAuthCredential(new SecurityConfig(
        findSetting, InputFile.ReadAllBytes, static () => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), new SystemRandom())));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A person who has come to the console by single sign-on brings a token, and must not get the console's.
        if (request.Headers.Authorization is not { Scheme: "Bearer" })
            request.Headers.Authorization = new("Bearer", await Task.Run(GetToken, cancellationToken).WaitAsync(cancellationToken));
        return await base.SendAsync(request, cancellationToken);
    }

    /// <summary>It may wait for the provider.</summary>
    private string GetToken()
    {
        try
        {
            using ISaslClient login = _credential.Value.BeginLogin("");
            return BearerMessage.Parse(login.Respond([])).Token;
        }
        catch (Exception e) when (e is SaslException or SecurityConfigException or CommandFailedException)
        {
            throw new SchemaRegistryException(
                new Error(ErrorCode.SaslAuthenticationFailed, "SLU8004", $"There is no token for the schema registry. {e.Message}"));
        }
    }
}
