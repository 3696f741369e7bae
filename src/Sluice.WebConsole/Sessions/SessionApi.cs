using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Sluice.WebConsole.Sessions;

/// <summary>Logs in and out, and tells a tab which of the two it is.</summary>
internal sealed class SessionApi(ConsoleOptions options, SessionStore sessions, ConsoleUsage usage)
{
    private readonly LoginAttempts _attempts = new(options.Time);
    private readonly PasswordCheck _check = new(options, sessions);

    public Session? Find(HttpRequest request) => sessions.Find(request.Cookies[CookieName(request)]);

    public async Task RespondAsync(HttpContext context)
    {
        Session? session = Find(context.Request);
        switch (context.Request.Method)
        {
            case "GET":
                break;
            case "POST" when options.HasLogin:
                Session? earlier = session;
                session = await LogInAsync(context);
                if (earlier is not null) sessions.End(earlier);
                context.Response.Cookies.Append(CookieName(context.Request), session.Token!, CookieRules(context.Request));
                break;
            case "DELETE" when options.HasLogin:
                if (session is not null) sessions.End(session);
                context.Response.Cookies.Delete(CookieName(context.Request), CookieRules(context.Request));
                context.Response.StatusCode = StatusCodes.Status204NoContent;
                return;
            default:
                throw new ProblemException(405, "The API has no such call.");
        }
        string login = options.Mechanisms.Count > 0 ? "sasl" : options.HasLogin ? "password" : "none";
        string version = typeof(SessionApi).Assembly.GetName().Version!.ToString(3);
        var state = new State(session is not null, login, session?.User.Name, options.IsReadOnly, version);
        await context.Response.WriteAsJsonAsync(state, ConsoleJson.Default.State);
    }

    private async Task<Session> LogInAsync(HttpContext context)
    {
        IPAddress address = context.Connection.RemoteIpAddress ?? IPAddress.None;
        CancellationToken aborted = context.RequestAborted;
        context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = ConsoleLimits.LoginBytes;
        Credentials? given = await JsonSerializer.DeserializeAsync(context.Request.Body, ConsoleJson.Default.Credentials, aborted);
        if (!_attempts.TryBegin(address)) throw new ProblemException(429, "There were too many wrong logins. Try again in a minute.");
        if (await _check.RunAsync(given?.User ?? "", given?.Password ?? "", aborted) is not { } user)
        {
            usage.OnLoginRefused();
            ConsoleLog.LoginRefused(options.Log, address);
            throw new ProblemException(401, "The user or the password is wrong.");
        }
        _attempts.OnSucceeded(address);
        string name = ConsoleLog.Escape(user.Name!);
        ConsoleLog.LoggedIn(options.Log, name, address);
        return sessions.Open(user);
    }

    /// <summary>All ports of a host share their cookies, and each of them may have a console.</summary>
    private static string CookieName(HttpRequest request) => $"sluice{request.Host.Port}";

    /// <summary>Behind a proxy that encrypts, only the origin shows that the browser uses HTTPS.</summary>
    private static CookieOptions CookieRules(HttpRequest request) => new()
    {
        HttpOnly = true,
        SameSite = SameSiteMode.Strict,
        Path = "/api/v1",
        Secure = request.IsHttps || request.Headers.Origin.ToString().StartsWith("https:", StringComparison.Ordinal),
    };

    internal sealed record Credentials(string? User, string? Password);

    internal sealed record State(bool LoggedIn, string Login, string? User, bool ReadOnly, string Version);
}
