using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

/// <summary>Web servers that demand credentials, and a client that has them.</summary>
internal static class LoopbackWeb
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false })
    {
        Timeout = ShopFixture.Patience,
        DefaultRequestHeaders = { { "Authorization", "Bearer ann" } },
    };

    public static async Task<string> GetAsync(string url, HttpStatusCode status = HttpStatusCode.OK)
    {
        using HttpResponseMessage response = await Http.GetAsync(new Uri(url), TestContext.Current.CancellationToken);
        string text = await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken);
        Assert.True(response.StatusCode == status, $"{url}: {response.StatusCode} {text}");
        return text;
    }

    /// <summary>While its setting "redirect" has a URL, the server sends each request there.</summary>
    public static WebApplication CreateServer()
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore();
        WebApplication web = builder.Build();
        web.Use((http, next) => (web.Configuration["redirect"], http.Request.Headers.Authorization.Count) switch
        {
            ({ } target, _) => Results.Redirect(target).ExecuteAsync(http),
            (_, 0) => Results.Unauthorized().ExecuteAsync(http),
            _ => next(http),
        });
        return web;
    }
}
