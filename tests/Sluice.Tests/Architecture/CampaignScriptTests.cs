using System.Text.RegularExpressions;
using Xunit;

namespace Sluice.Tests.Architecture;

public sealed class CampaignScriptTests
{
    private static readonly string Script = Read("campaign");

    /// <summary>The labels of the script's last <c>case</c>.</summary>
    private static readonly string[] Kinds = FindWords(Script.Split("\ncase $kind in\n")[^1], @"^  ([a-z][a-z0-9 |-]*)\)");

    [Fact]
    public void The_overview_names_each_kind_on_one_screen()
    {
        string overview = ReadText(1);
        Assert.Contains("chaos", Kinds);
        Assert.Equal(Kinds, FindWords(overview, "^  [A-Za-z ]{15} (.*)"));
        Assert.InRange(overview.Split('\n').Length, 1, 23);
        Assert.All(overview.Split('\n'), line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public void Each_kind_has_its_own_help() => Assert.Equal(Kinds, FindWords(ReadText(2), @"^  (\S+)"));

    [Fact]
    public void Each_kind_has_a_row_in_the_table_of_a_release() => Assert.Equal(
        Kinds.Except(["release"]), FindWords(Read("tests/release.sh"), @"^(?:alone|beside|named) (?<1>\S+)|^  for kind in (?<1>[a-z ]+);"));

    private static string Read(string file) => File.ReadAllText(Repository.PathOf(file)).ReplaceLineEndings("\n");

    private static string ReadText(int number) => Script.Split("<<'TEXT'\n")[number].Split("\nTEXT\n")[0];

    private static string[] FindWords(string text, string pattern) =>
    [
        .. Regex.Matches(text, pattern, RegexOptions.Multiline)
            .SelectMany(match => match.Groups[1].Value.Split([' ', '|'], StringSplitOptions.RemoveEmptyEntries)).Order(),
    ];
}
