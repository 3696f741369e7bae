using Microsoft.Extensions.Logging;

namespace Sluice;

/// <summary>The log messages of the client, except those of members of groups.</summary>
internal static partial class ClientLog
{
    [LoggerMessage(1, LogLevel.Error, "The delivery handler for records of {Topic}-{Partition} threw an exception.")]
    public static partial void DeliveryHandlerFailed(this ILogger log, Exception exception, string topic, int partition);

    [LoggerMessage(2, LogLevel.Warning, "The offsets of group {Group} were not committed automatically: {Reason}")]
    public static partial void AutomaticCommitFailed(this ILogger log, string group, string reason);

    [LoggerMessage(3, LogLevel.Warning, "{Problem}")]
    public static partial void SettingIsDoubtful(this ILogger log, ConfigProblem problem);

    [LoggerMessage(4, LogLevel.Warning, "{Reason} This was attempt {Attempt}.")]
    public static partial void ConnectingFailed(this ILogger log, string reason, int attempt);

    [LoggerMessage(11, LogLevel.Error, "Sending records failed and is tried again. Please report this mistake of the client.")]
    public static partial void SendingFailed(this ILogger log, Exception exception);
}
