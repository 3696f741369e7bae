using Microsoft.Extensions.Logging;

namespace Sluice.Server.Background;

/// <summary>What is logged about retention: events 76 and 77.</summary>
internal static partial class RetentionLogMessages
{
    [LoggerMessage(76, LogLevel.Information,
        "Retention has deleted segments of {Partition}: {Expired} because of retention.ms, {Oversized} because of retention.bytes, and "
        + "{BelowLogStart} because their records were deleted before. The log now starts at offset {StartOffset}.")]
    public static partial void SegmentsDeleted(
        this ILogger log, TopicPartition partition, int expired, int oversized, int belowLogStart, long startOffset);

    [LoggerMessage(77, LogLevel.Warning,
        "The time index of the segment at offset {BaseOffset} of {Partition} is damaged. The records are kept as long as their own "
        + "timestamps say, but searches by time may miss them. If you delete its .timeindex file while the node is stopped, the next "
        + "start builds it again.")]
    public static partial void TimeIndexDamaged(this ILogger log, long baseOffset, TopicPartition partition);
}
