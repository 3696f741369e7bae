using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Sluice.Cli.Hosting.Http;
using Sluice.WebConsole.Http;

namespace Sluice.Cli.Hosting.Kubernetes;

/// <summary>A pod before it has a node: it asks the others for <see cref="Founding"/>, and answers them and the kubelet.</summary>
internal sealed class EmptyVolume(Pod self) : IHttpApplication<HttpContext>
{
    private const string LivePage = "/health/live";

    /// <summary>Names may still lead to addresses that other pods have by now, so only the exact texts count.</summary>
    public static PodAnswer ReadAnswer(Pod asked, string page)
    {
        if (page == TextOf(asked)) return PodAnswer.EmptyVolume;
        return page.TrimEnd() == TelemetryPages.LiveText ? PodAnswer.Running : PodAnswer.None;
    }

    public static string TextOf(Pod pod) => $"The volume of {pod.Host} is empty.\n";

    /// <summary>Returns the flag with which the volume is to be formatted, or null if the pod is stopped first.</summary>
    public async Task<string?> WaitAsync(Output output, Func<bool> isStopped)
    {
        await using var server = new WebServer(HttpServer.MaxConnections);
        await server.StartAsync([new WebListener("", Pod.HttpPort)], this);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
        http.Timeout = TimeSpan.FromSeconds(3);
        http.MaxResponseContentBufferSize = 4096;
        http.DefaultRequestHeaders.ConnectionClose = true; // The kubelet needs one of the few connections too.
        for (string? logged = null; !isStopped(); await Task.Delay(TimeSpan.FromSeconds(1)))
        {
            ChartRelease release = PodFiles.ReadRelease();
            var answers = await Task.WhenAll(Founding.ListAsked(release, self).Select(async pod => (pod, await AskAsync(http, pod))));
            (string? flag, string reason) = Founding.Decide(release, self, answers.ToDictionary().GetValueOrDefault);
            if (reason != logged) Output.TryWrite(output.Error, $"The volume is empty. {reason}");
            if (flag is not null) return flag;
            logged = reason;
        }
        return null;
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public Task ProcessRequestAsync(HttpContext context)
    {
        if (context.Request.Path.Value != LivePage) context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return context.Response.WriteAsync(TextOf(self));
    }

    private static async Task<PodAnswer> AskAsync(HttpClient http, Pod pod)
    {
        try
        {
            return ReadAnswer(pod, await http.GetStringAsync(new Uri($"http://{pod.Host}:{Pod.HttpPort}{LivePage}")));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return PodAnswer.None;
        }
    }
}
