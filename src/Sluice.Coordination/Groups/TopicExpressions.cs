using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;
using Sluice.Base;
using Sluice.Coordination.Shards;

namespace Sluice.Coordination.Groups;

/// <summary>
/// The regular expressions by which members subscribe to topics. Their syntax is that of RE2, which is translated for .NET.
/// With some expressions, a single name would take .NET minutes, so matching has a time limit.
/// </summary>
internal static class TopicExpressions
{
    /// <summary>Longer expressions are refused, because each heartbeat may bring a new one to check.</summary>
    private const int MaxLength = 4_000;

    /// <summary>
    /// Ordinary expressions need some microseconds for a name. Many groups can have slow ones, and all of them use the same lane.
    /// </summary>
    private static readonly TimeSpan MaxTimePerName = TimeSpan.FromMilliseconds(5);

    /// <summary>How often a name is tried, because other threads may have had the processor meanwhile.</summary>
    private const int MaxTries = 3;

    public static bool IsValid(string expression, [NotNullWhen(false)] out string? problem) => TryTranslate(expression, out _, out problem);

    /// <summary>
    /// Finds the topics whose whole name matches. An expression that is not valid matches none. Returns null if it takes too long, which is
    /// the fault of the expression if <paramref name="isSlow"/> is true.
    /// </summary>
    public static List<string>? FindTopics(string expression, IClusterView cluster, Func<bool> isOverdue, out bool isSlow)
    {
        isSlow = false;
        if (isOverdue()) return null;
        if (!TryTranslate(expression, out string? pattern, out _)) return [];
        Regex regex = Parse($@"\A(?:{pattern})\z");
        var found = new List<string>();
        try
        {
            foreach (string name in cluster.TopicNames)
            {
                if (IsMatch(regex, name)) found.Add(name);
                if (isOverdue()) return null;
            }
            return found;
        }
        catch (RegexMatchTimeoutException)
        {
            isSlow = true;
            return null;
        }
    }

    private static bool IsMatch(Regex regex, string name)
    {
        for (int tries = 1; ; tries++)
        {
            try
            {
                return regex.IsMatch(name);
            }
            catch (RegexMatchTimeoutException) when (tries < MaxTries)
            {
                // The next try may have more luck.
            }
        }
    }

    /// <summary>All limits hold for the translation, because that is what .NET gets.</summary>
    private static bool TryTranslate(string expression, [NotNullWhen(true)] out string? pattern, [NotNullWhen(false)] out string? problem)
    {
        pattern = expression.Length > MaxLength ? expression : Re2Translation.Of(expression);
        if (pattern is null)
        {
            problem = "it has an escape that is not supported";
            return false;
        }
        if (pattern.Length > MaxLength)
        {
            problem = $"it is longer than {MaxLength} characters, of which an escaped one can count as four";
            return false;
        }
        if (!PatternSyntax.IsRegular(pattern))
        {
            problem = "it has a group, set or reference that is not supported";
            return false;
        }
        try
        {
            // It must be valid alone: "a)|(b" would only be so in the parentheses that are put around it for matching.
            _ = Parse(pattern);
        }
        catch (ArgumentException error)
        {
            problem = error.Message;
            return false;
        }
        problem = null;
        return true;
    }

    private static Regex Parse(string pattern) => new(pattern, PatternSyntax.Options, MaxTimePerName);
}
