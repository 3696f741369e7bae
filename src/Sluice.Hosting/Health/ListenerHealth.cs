using Microsoft.Extensions.Diagnostics.HealthChecks;
using Sluice.Hosting.Listeners;

namespace Sluice.Hosting.Health;

/// <summary>Shows what a listener says about itself.</summary>
internal sealed class ListenerHealth(Listener listener) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        (HealthStatus health, string reason) = listener.CheckHealth();
        ListenerStatus status = listener.Status;
        var data = new Dictionary<string, object>
        {
            ["state"] = $"{status.State}",
            ["partitions"] = status.Partitions,
            ["inFlight"] = status.InFlight,
            ["blocked"] = string.Join(',', status.Blocked),
        };
        if (status.Lag is { } lag) data["lag"] = lag;
        // Not the message, which may quote a record: health endpoints are often open to everybody.
        if (status.LastError is { } error) data["lastErrorId"] = (error as KafkaException)?.Error.Id ?? error.GetType().Name;
        return Task.FromResult(new HealthCheckResult(health, reason, null, data));
    }
}
