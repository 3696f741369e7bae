using System.Text.RegularExpressions;

namespace Sluice.Cli.Tools.Java;

/// <summary>
/// Reads regular expressions in Java's dialect, as far as it differs in what people write for names: quotations, escaped underscores, the
/// classes of POSIX, and braces. Possessive quantifiers are refused.
/// </summary>
internal static partial class JavaRegex
{
    /// <summary>Returns an expression that matches as <c>String.matches</c> does.</summary>
    /// <exception cref="ArgumentException">The pattern is wrong.</exception>
    public static Regex CreateForWholeText(string pattern)
    {
        string translated = Translate(pattern, isInClass: false);

        // The parentheses around it would make a pattern such as "a)(b" valid.
        _ = new Regex(translated);
        return new Regex($@"\A(?:{translated})\z", RegexOptions.CultureInvariant);
    }

    private static string Translate(string pattern, bool isInClass) => Token().Replace(pattern, token => token.Value switch
    {
        ['\\', 'Q', ..] => Regex.Escape(token.Groups["quoted"].Value).Replace("-", @"\-", StringComparison.Ordinal),
        @"\_" => "_",
        ['\\', 'p', '{', .. string name, '}'] when RangesOf(name) is { } ranges => isInClass ? ranges : $"[{ranges}]",
        ['[', .. string inner, ']'] => $"[{Translate(inner, isInClass: true)}]",
        "{" when !isInClass => throw new ArgumentException("A brace must begin a number of repetitions.", nameof(pattern)),
        _ => token.Value,
    });

    private static string? RangesOf(string posixClass) => posixClass switch
    {
        "Lower" => "a-z",
        "Upper" => "A-Z",
        "Alpha" => "a-zA-Z",
        "Digit" => "0-9",
        "Alnum" => "a-zA-Z0-9",
        "XDigit" => "0-9a-fA-F",
        "Punct" => "!-/:-@\\[-`{-~",
        _ => null,
    };

    [GeneratedRegex(@"\\Q(?<quoted>.*?)(?:\\E|$)|\\[pP]\{\w+\}|\\.|\[(?:\\.|[^\]\\])+\]|\{(?!\d+(?:,\d*)?\})")]
    private static partial Regex Token();
}
