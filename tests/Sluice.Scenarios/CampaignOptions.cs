using System.Globalization;

namespace Sluice.Scenarios;

/// <summary>Reads the options of a campaign. Each is a name and a value.</summary>
internal static class CampaignOptions
{
    /// <summary>Replaces the default of an option. Returns false if the option is unknown, or its value is not a number.</summary>
    public static bool TrySetNumber(Dictionary<string, int> numbers, string[] option)
    {
        if (!numbers.ContainsKey(option[0]) || !int.TryParse(option[^1], CultureInfo.InvariantCulture, out int number)) return false;
        numbers[option[0]] = number;
        return true;
    }

    public static string Format(Dictionary<string, int> numbers) =>
        string.Join(' ', numbers.Select(static one => $"{one.Key} {one.Value}"));

    /// <summary>Says why the campaign does not start, and returns its exit code.</summary>
    public static int Refuse(string reason = "An option is wrong. ./campaign --help lists them.")
    {
        Console.Error.WriteLine(reason);
        return 2;
    }
}
