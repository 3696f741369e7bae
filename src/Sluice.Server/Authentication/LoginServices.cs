using System.Net;
using Microsoft.Extensions.Logging;
using Sluice.Base;
using Sluice.Server.Hosting;

namespace Sluice.Server.Authentication;

/// <summary>What listeners share for their logins. Those for controllers have their own, so that clients can't use it up.</summary>
internal sealed record LoginServices(LoginLanes Lanes, PendingLogins Pending, ILogger Log)
{
    private readonly LogLimit _logLimit = new(lines: 20, periodMs: 10_000);

    /// <summary><c>sluice.login.timeout.ms</c>.</summary>
    public required long TimeoutMs { get; init; }

    /// <summary><c>connection.failed.authentication.delay.ms</c>.</summary>
    public required int FailureDelayMs { get; init; }

    public LoginBackoff Backoff { get; } = new();

    public void LogRefusal(EndPoint remote, string listener, string reason, Instant now)
    {
        if (!_logLimit.TryTake(now, out long leftOut)) return;
        if (leftOut > 0) Log.FailuresLeftOut(leftOut);
        Log.LoginRefused(remote, listener, reason);
    }
}
