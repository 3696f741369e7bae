using System.Text.RegularExpressions;
using Sluice.Tests.Architecture;
using Xunit;

namespace Sluice.Tests.Documents;

/// <summary>The READMEs that users read, and all pages in <c>docs</c>.</summary>
public sealed partial class DocumentTests
{
    private static readonly string[] Pages =
    [
        .. Repository.Files.Where(static file => file.EndsWith(".md", StringComparison.Ordinal)
            && (file is "README.md" or "src/Sluice.Client/README.md" or "src/Sluice.Testing/README.md"
                || file.StartsWith("docs/", StringComparison.Ordinal))),
    ];

    [Fact]
    public void Every_CSharp_block_compiles()
    {
        Assert.Contains(Pages, static page => page.StartsWith("docs/tutorial/", StringComparison.Ordinal));
        Tidy.NoneOf("mistakes in documented programs", Pages.SelectMany(static page => Check(page, ReadLines(page))));
    }

    [Fact]
    public void Every_link_leads_to_a_file()
    {
        IEnumerable<string> broken =
            from page in Pages
            from line in ReadLines(page)
            where !line.StartsWith("    ", StringComparison.Ordinal) // An indented block is code.
            from link in FileLink().Matches(line)
            let target = Path.Combine(Path.GetDirectoryName(page)!, link.Groups[1].Value)
            where !File.Exists(Repository.PathOf(target)) && !Directory.Exists(Repository.PathOf(target))
            select $"{page}: {link.Groups[1].Value}";
        Tidy.NoneOf("links to files that do not exist", broken);
    }

    [Fact]
    public void The_page_of_errors_lists_the_ids_of_the_source()
    {
        string[] used = FindIds(Repository.Files.Where(static file => file.StartsWith("src/", StringComparison.Ordinal)
            && file.EndsWith(".cs", StringComparison.Ordinal)));
        string[] listed = FindIds(["docs/errors.md"]);
        Tidy.NoneOf("ids that docs/errors.md doesn't list", used.Except(listed));
        Tidy.NoneOf("ids in docs/errors.md that are not used", listed.Except(used));

        static string[] FindIds(IEnumerable<string> files) =>
            [.. files.SelectMany(ReadLines).SelectMany(static line => ErrorId().Matches(line)).Select(static id => id.Value)];
    }

    [Fact]
    public void A_mistake_is_reported_with_its_line_even_if_a_block_continues_another()
    {
        string[] page =
        [
            "# Title", "```csharp", "int one = 1;", "```", "Text", "```csharp continues", "Console.WriteLine(one);",
            "Console.WriteLine(two);", "```",
        ];
        Assert.StartsWith("page.md(8,19): error CS0103", Assert.Single(Check("page.md", page)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_block_that_nobody_would_check_is_reported() =>
        Assert.Matches(@"^page\.md\(2,\d+\): error CS1029", Assert.Single(Check("page.md", ["```cs", "```"])));

    private static IEnumerable<string> Check(string page, IEnumerable<string> lines) =>
        DocumentedPrograms.Find(page, lines).SelectMany(DocumentCompiler.Check);

    private static string[] ReadLines(string page) => File.ReadAllLines(Repository.PathOf(page));

    /// <summary>A link without a scheme. What follows a <c>#</c> names a heading.</summary>
    [GeneratedRegex(@"\]\(([^):#]+)(#[^)]*)?\)")]
    private static partial Regex FileLink();

    [GeneratedRegex(@"SLU\d{4}")]
    private static partial Regex ErrorId();
}
