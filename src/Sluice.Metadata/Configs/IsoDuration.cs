using System.Globalization;
using System.Text.RegularExpressions;

namespace Sluice.Metadata.Configs;

/// <summary>The form <c>by_duration:PnDTnHnMn.nS</c> of an offset reset: how far back a group starts to read, in ISO 8601.</summary>
public static partial class IsoDuration
{
    public const string Prefix = "by_duration:";

    /// <summary>
    /// True for the prefix and a duration of at least one part, from days down to seconds. As in Java, letters may have any case, and only
    /// seconds a fraction. The whole and each part may have a sign, but the result must not be negative.
    /// </summary>
    public static bool TryParse(string value, out long milliseconds)
    {
        milliseconds = 0;
        if (!value.StartsWith(Prefix, StringComparison.Ordinal) || Form().Match(value[Prefix.Length..]) is not { Success: true } match)
            return false;
        double seconds = (Part(1) * 86_400) + (Part(2) * 3_600) + (Part(3) * 60) + Part(4);
        if (value[Prefix.Length] == '-') seconds = -seconds;
        if (seconds is not (>= 0 and <= long.MaxValue)) return false;
        milliseconds = (long)Math.Min(Math.Round(seconds * 1_000), long.MaxValue / 2);
        return true;

        double Part(int group) =>
            match.Groups[group].Success ? double.Parse(match.Groups[group].Value.Replace(',', '.'), CultureInfo.InvariantCulture) : 0;
    }

    [GeneratedRegex(
        @"^[-+]?P(?=.)(?:([-+]?[0-9]+)D)?(?:T(?=.)(?:([-+]?[0-9]+)H)?(?:([-+]?[0-9]+)M)?(?:([-+]?[0-9]+(?:[.,][0-9]{0,9})?)S)?)?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Form();
}
