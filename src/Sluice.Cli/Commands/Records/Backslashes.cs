using System.Text.RegularExpressions;

namespace Sluice.Cli.Commands.Records;

/// <summary>Reads <c>\t</c>, <c>\n</c>, <c>\r</c>, <c>\0</c> and <c>\\</c> in flags, which are hard to type in a shell.</summary>
internal static partial class Backslashes
{
    public static string Replace(string text) => !text.Contains('\\') ? text : Sequence().Replace(
        text, static match => match.Value[1] switch { 't' => "\t", 'n' => "\n", 'r' => "\r", '0' => "\0", _ => @"\" });

    [GeneratedRegex(@"\\[tnr0\\]")]
    private static partial Regex Sequence();
}
