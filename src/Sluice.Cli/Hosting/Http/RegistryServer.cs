using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Sluice.Registry;
using Sluice.Server.Settings;
using Sluice.WebConsole;
using Sluice.WebConsole.Http;

namespace Sluice.Cli.Hosting.Http;

/// <summary>Serves a schema registry with Kestrel, in a node or for <c>sluice registry</c>.</summary>
internal sealed partial class RegistryServer(RegistryOptions options, IReadOnlyList<WebListener> listeners, int maxConnections)
    : IHttpApplication<HttpContext>, IAsyncDisposable
{
    public const string UsualAddress = "http://localhost:8081";

    private readonly WebServer _server = new(maxConnections);
    private readonly ResponseSender _sender = new();

    public RegistryService Service { get; } = new(options with { IsLocal = listeners.All(listener => listener.IsLoopback) });

    public IReadOnlyList<string> Addresses => _server.Addresses;

    /// <summary>True if the settings of a client have credentials, with which everybody could act through an open registry.</summary>
    public static bool HasLogin(IEnumerable<KeyValuePair<string, string>> client) => ConsoleOptions.HasKey(client) || client.Any(
        static setting => setting.Key.StartsWith("sasl.", StringComparison.Ordinal)
            || (setting.Key == "security.protocol" && setting.Value.Contains("SASL", StringComparison.OrdinalIgnoreCase)));

    public static WebListener ToListener(ListenerEndpoint endpoint, Func<string, string?> findTlsSetting, ILogger log) =>
        new(endpoint.Host, endpoint.Port)
        {
            Tls = endpoint.Name == "HTTPS"
                ? new ConsoleCertificate(findTlsSetting, TimeProvider.System, log, "registry").CreateOptions
                : null,
        };

    /// <exception cref="IOException">A port cannot be opened.</exception>
    public Task StartAsync()
    {
        _server.Limits.MinResponseDataRate = new(bytesPerSecond: 32 << 10, gracePeriod: TimeSpan.FromSeconds(30));
        return _server.StartAsync(listeners, this);
    }

    public void Announce(NodeOutput output)
    {
        string login = options switch
        {
            { Users: not null } => ", for the users of the cluster",
            { HasLogin: true } => ", for the user admin",
            _ => "",
        };
        foreach (string address in Addresses) output.Print($"  use   {address}   the schema registry{login}");
        if (options.HasLogin && listeners.Any(listener => listener is { IsLoopback: false, Tls: null })) NotEncrypted(options.Log);
        if (options is { Users: not null, Password.Length: > 0 }) PasswordIgnored(options.Log);
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
        // The registry throws nothing, so only the connection can have failed.
    }

    public async Task ProcessRequestAsync(HttpContext context)
    {
        IHttpRequestFeature sent = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        RegistryResponse response = await Service.RespondAsync(new RegistryRequest(sent.Method, sent.RawTarget, name => sent.Headers[name])
        {
            Body = sent.Body,
            Source = options.HasLogin ? context.Connection.RemoteIpAddress : null,
        });
        await _sender.SendAsync(response, chosen => Begin(context.Response, chosen));
    }

    private static Stream Begin(HttpResponse http, RegistryResponse response)
    {
        (http.StatusCode, http.ContentType, http.ContentLength) = (response.Status, response.ContentType, response.Body.Length);
        http.Headers.XContentTypeOptions = "nosniff";
        if (response.Challenge is { } challenge) http.Headers.WWWAuthenticate = challenge;
        return http.Body;
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await Service.DisposeAsync();
    }

    [LoggerMessage(9470, LogLevel.Warning, "Passwords reach the schema registry unencrypted. Use https, or a proxy that does.")]
    private static partial void NotEncrypted(ILogger log);

    [LoggerMessage(9473, LogLevel.Warning, "The schema registry's password is ignored, because the users of the cluster log in. "
        + "To use it in a node, name a listener without PLAIN and SCRAM in sluice.registry.broker.listener.name.")]
    private static partial void PasswordIgnored(ILogger log);
}
