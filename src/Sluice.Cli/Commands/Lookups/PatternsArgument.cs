using System.CommandLine;

namespace Sluice.Cli.Commands.Lookups;

/// <summary>Narrows a list to some names.</summary>
internal sealed class PatternsArgument : Argument<string[]>
{
    public PatternsArgument()
        : base("PATTERN")
    {
        Description = "Only the names that match, such as 'tmp-*'. * is any text, and ? is one character.";
        Arity = ArgumentArity.ZeroOrMore;
    }

    public static string DescribeNoMatch(string noun, params string[] words) =>
        $"No {noun} matches {string.Join(" or ", words.Select(static word => $"\"{word}\""))}. "
        + "A pattern is no regular expression, and must fit the whole name: * is any text, and ? is one character.";
}
