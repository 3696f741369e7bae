using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Sluice.WebConsole.Http;

namespace Sluice.RegistryLoad;

/// <summary>The least that a request can cost: the registry's web server, with no work behind it.</summary>
internal sealed class EmptyPage : IHttpApplication<HttpContext>
{
    public const string Argument = "empty-page";

    public static async Task ServeAsync()
    {
        await using var server = new WebServer(maxConnections: 1000);
        await server.StartAsync([new WebListener("127.0.0.1", 0)], new EmptyPage());
        Console.WriteLine($"{server.Addresses[0]} is ready");
        await Task.Delay(Timeout.Infinite);
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context) => Task.CompletedTask;

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }
}
