using System.Collections.Concurrent;
using Sluice.Base;
using Sluice.Base.Transports;
using Sluice.Security;
using Sluice.Security.Tls;

namespace Sluice.Cli.Support.Clients;

/// <summary>Connects to the servers of a schema registry, with the kinds of trust stores and key stores that clients know.</summary>
/// <param name="findTlsSetting">Returns a setting such as <c>ssl.ca.location</c>.</param>
internal sealed class RegistryDialer(Func<string, string?> findTlsSetting) : HttpMessageHandler
{
    private readonly ConcurrentDictionary<string, HttpMessageInvoker> _servers = new();
    private volatile string? _refusal;

    /// <summary>A bearer token, or null.</summary>
    public string? Token { get; init; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        Uri url = request.RequestUri!;
        try
        {
            if (Token is not null) request.Headers.Authorization = new("Bearer", Token);
            return await _servers.GetOrAdd(url.GetLeftPart(UriPartial.Authority), _ => Open(url)).SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError)
        {
            throw Refuse(url, _refusal ?? e.GetBaseException().Message);
        }
        catch (Exception e) when (e is SecurityConfigException or CommandFailedException)
        {
            throw Refuse(url, e.Message);
        }
    }

    protected override void Dispose(bool disposing)
    {
        foreach (HttpMessageInvoker server in _servers.Values) server.Dispose();
        base.Dispose(disposing);
    }

    private static SchemaRegistryException Refuse(Uri url, string why) => new(new Error(
        ErrorCode.NetworkException,
        "SLU7001",
        $"TLS with the schema registry at {url.Authority} has failed. {why.TrimEnd('.')}. "
            + "Its settings have a prefix, as in schema.registry.ssl.ca.location."));

    private HttpMessageInvoker Open(Uri url)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = !url.IsLoopback,
            ConnectCallback = TcpDialer.DialForHttpAsync,
            MaxConnectionsPerServer = 4,
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(10),
        };
        if (url.Scheme == Uri.UriSchemeHttps)
        {
            var config = new SecurityConfig(
                findTlsSetting, InputFile.ReadAllBytes, static () => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), new SystemRandom());
            handler.SslOptions = TlsClientSettings.Load(config).CreateOptions(url.IdnHost, reason => _refusal = reason);
        }
        return new HttpMessageInvoker(handler);
    }
}
