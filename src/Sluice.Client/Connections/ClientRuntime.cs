using Microsoft.Extensions.Logging;
using Sluice.Configuration;
using Sluice.Logins;
using Sluice.Telemetry;

namespace Sluice.Connections;

/// <summary>Opens a stream to a host and port.</summary>
internal delegate ValueTask<Stream> Dialer(string host, int port, CancellationToken cancellationToken);

/// <summary>What all parts of a client share: its settings, its clock, its log, and the way to the network.</summary>
internal sealed record ClientRuntime(ClientSettings Settings, TimeProvider Time, ILoggerFactory Loggers, Dialer Dial)
{
    private readonly long _start = Time.GetTimestamp();

    private ILoggerFactory Loggers { get; } = Loggers;

    /// <summary>The meter and the activity source to which the client reports.</summary>
    public ClientTelemetry Telemetry { get; init; } = ClientTelemetry.Shared;

    public ClientSecurity Security { get; init; } = ClientSecurity.None;

    /// <summary>The time since the client was created, by a clock that never jumps.</summary>
    public TimeSpan Uptime => Time.GetElapsedTime(_start);

    /// <summary>The wall clock, for the times of records.</summary>
    public long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Creates a logger that never throws.</summary>
    public ILogger CreateLogger(string category) => new SafeLogger(Loggers.CreateLogger(category));
}
