using System.Runtime.CompilerServices;

namespace Sluice.Streams.Operators;

/// <summary>Converts between the times of the API and Kafka's milliseconds.</summary>
internal static class EventTime
{
    /// <summary>The last millisecond that a <see cref="DateTimeOffset"/> can hold.</summary>
    public const long Max = 253_402_300_799_999;

    public static DateTimeOffset ToDate(long timeMs) => DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(timeMs, Max));

    public static long ToMs(TimeSpan span, long atLeastMs = 0, [CallerArgumentExpression(nameof(span))] string? name = null)
    {
        long milliseconds = span.Ticks / TimeSpan.TicksPerMillisecond;
        if (milliseconds < atLeastMs) throw new ArgumentOutOfRangeException(name, span, $"{name} must be at least {atLeastMs} ms.");
        return milliseconds;
    }
}
