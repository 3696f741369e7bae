using System.Globalization;
using System.Numerics;
using System.Text.Json;

namespace Sluice.Pipes.Lake.Columns;

/// <summary>Converts between the texts of decoded records and the numbers that Parquet stores. A text that doesn't fit is null.</summary>
internal static class ScalarText
{
    public const long MaxMilliseconds = 253_402_300_799_999;

    private const int DateLength = 10;
    private const int MaxTimeLength = 64;

    private static readonly int EpochDay = DateOnly.FromDateTime(DateTime.UnixEpoch).DayNumber;

    public static T? ParseNumber<T>(ReadOnlySpan<byte> text)
        where T : struct, INumber<T>
    {
        // The second style takes fractions, and for an integer 1.0 and 1e3. The first is much faster.
        bool isInteger = typeof(T) == typeof(int) || typeof(T) == typeof(long);
        if (isInteger && T.TryParse(text, NumberStyles.AllowLeadingSign, NumberFormatInfo.InvariantInfo, out T value)) return value;
        if (!T.TryParse(text, NumberStyles.Float, NumberFormatInfo.InvariantInfo, out value)) return null;

        // The NaN of .NET has a sign, and engines that order by bits would put it below all numbers.
        if (T.IsNaN(value)) return T.Abs(value);
        bool hasOverflowed = T.IsInfinity(value) && !text.EndsWith("Infinity"u8);
        return hasOverflowed ? null : value;
    }

    /// <summary>Returns a decimal times ten to the power of the scale. Its schema has limited the digits before the point.</summary>
    public static Int128? ParseDigits(ReadOnlySpan<byte> text, int scale)
    {
        bool isNegative = text.StartsWith((byte)'-');
        int point = text.IndexOf((byte)'.');
        int missing = scale - (point < 0 ? 0 : text.Length - point - 1);
        Int128 digits = 0;
        for (int index = isNegative ? 1 : 0; index < text.Length; index++)
        {
            if (index == point) continue;
            if (!char.IsAsciiDigit((char)text[index])) return null;
            digits = (digits * 10) + (text[index] - '0');
        }
        for (; missing > 0; missing--) digits *= 10;
        return missing < 0 ? null : isNegative ? -digits : digits;
    }

    public static int? ParseDays(ReadOnlySpan<byte> text) =>
        text.Length == DateLength && ParseTime(text) is { } day ? DateOnly.FromDateTime(day.DateTime).DayNumber - EpochDay : null;

    /// <summary>Digits after the microseconds are dropped. A time without a zone is no instant.</summary>
    public static long? ParseMicroseconds(ReadOnlySpan<byte> text)
    {
        bool hasZone = text.Length > DateLength && text[DateLength..].ContainsAny("Zz+-"u8);
        if (!hasZone || ParseTime(text) is not { } instant) return null;
        return (instant.UtcTicks / TimeSpan.TicksPerMicrosecond) - (DateTime.UnixEpoch.Ticks / TimeSpan.TicksPerMicrosecond);
    }

    public static string FormatDays(int days) => DateOnly.FromDayNumber(days + EpochDay).ToString("O", CultureInfo.InvariantCulture);

    /// <summary>Delta's statistics have only milliseconds. Returns null if rounding leaves the year 9999.</summary>
    public static string? FormatMilliseconds(long microseconds, MidpointRounding rounding)
    {
        long milliseconds = (long)Math.Round(microseconds / 1000m, rounding);
        if (milliseconds > MaxMilliseconds) return null;
        return DateTimeOffset.FromUnixTimeMilliseconds(milliseconds).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
    }

    /// <summary>The JSON reader has .NET's only parser of ISO 8601 in UTF-8. It wants quotes, and capital letters.</summary>
    private static DateTimeOffset? ParseTime(ReadOnlySpan<byte> text)
    {
        bool needsEscapes = text.ContainsAnyExceptInRange((byte)'+', (byte)'z') || text.Contains((byte)'\\');
        if (text.Length > MaxTimeLength || needsEscapes) return null;
        Span<byte> quoted = stackalloc byte[MaxTimeLength + 16];
        ReadOnlySpan<byte> end = text.Length == DateLength ? "T00:00Z\""u8 : "\""u8;
        quoted[0] = (byte)'"';
        System.Text.Ascii.ToUpper(text, quoted[1..], out _);
        end.CopyTo(quoted[(1 + text.Length)..]);
        var reader = new Utf8JsonReader(quoted[..(1 + text.Length + end.Length)]);
        return reader.Read() && reader.TryGetDateTimeOffset(out DateTimeOffset time) ? time : null;
    }
}
