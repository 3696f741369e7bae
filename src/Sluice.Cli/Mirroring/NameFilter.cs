using System.Text.RegularExpressions;

namespace Sluice.Cli.Mirroring;

/// <summary>Chooses topics or groups by patterns for their whole names.</summary>
internal sealed class NameFilter(string? included, string? excluded)
{
    private readonly Regex? _included = Parse(included);
    private readonly Regex? _excluded = Parse(excluded);

    public bool Matches(string name) => _included?.IsMatch(name) != false && _excluded?.IsMatch(name) != true;

    private static Regex? Parse(string? pattern)
    {
        try
        {
            return pattern is null ? null : new Regex($@"\A(?:{pattern})\z", RegexOptions.NonBacktracking);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            throw CommandFailedException.Usage($"\"{pattern}\" can't be used as a regular expression.\nOne that can is 'orders|logs-.*'.");
        }
    }
}
