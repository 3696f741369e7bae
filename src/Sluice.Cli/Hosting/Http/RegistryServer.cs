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
    public async Task StartAsync(NodeOutput output)
    {
        await _server.StartAsync(listeners, this);
        string login = options switch
        {
            { Users: not null } => ", for the users of the cluster",
            { HasLogin: true } => ", for the user admin",
            _ => "",
        };
        foreach (string address in Addresses) output.Print($"  use   {address}   the schema registry{login}");
        if (options.HasLogin && listeners.Any(listener => listener is { IsLoopback: false, Tls: null })) NotEncrypted(options.Log);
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
        HttpResponse http = context.Response;
        (http.StatusCode, http.ContentType, http.ContentLength) = (response.Status, response.ContentType, response.Body.Length);
        http.Headers.XContentTypeOptions = "nosniff";
        if (response.Challenge is { } challenge) http.Headers.WWWAuthenticate = challenge;
        await http.BodyWriter.WriteAsync(response.Body);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await Service.DisposeAsync();
    }

    [LoggerMessage(9470, LogLevel.Warning, "Passwords reach the schema registry unencrypted. Use https, or a proxy that does.")]
    private static partial void NotEncrypted(ILogger log);
}
