using System.Text.Json.Nodes;
using System.Xml.Linq;
using Xunit;

namespace Sluice.Tests.Architecture;

public sealed class ProjectReferenceTests
{
    [Fact]
    public void Project_files_reference_exactly_what_ARCHITECTURE_md_says()
    {
        SortedDictionary<string, string> documented = ProjectTable.Documented(File.ReadAllText(Repository.PathOf("ARCHITECTURE.md")));
        SortedDictionary<string, string> actual = ProjectTable.Actual();
        Assert.True(documented.Count > 5, "the table of ARCHITECTURE.md was not found");
        Assert.Equal(
            documented.Select(row => $"{row.Key} -> {row.Value}"),
            actual.Select(row => $"{row.Key} -> {row.Value}"));
    }

    [Fact]
    public void Every_project_is_in_the_solution()
    {
        string solution = File.ReadAllText(Repository.PathOf("Sluice.slnx"));
        IEnumerable<string> missing = Repository.Files
            .Where(f => f.EndsWith(".csproj", StringComparison.Ordinal)
                && (f.StartsWith("src/", StringComparison.Ordinal) || f.StartsWith("tests/", StringComparison.Ordinal)))
            .Where(f => f is not ("tests/AspireHost/AspireHost.csproj" or "tests/OtherSystems/Runtimes.csproj")) // Only campaigns use them.
            .Where(f => !solution.Contains($"\"{f}\"", StringComparison.Ordinal));
        Tidy.NoneOf("projects missing from Sluice.slnx", missing);
    }

    [Fact]
    public void The_test_command_of_the_README_builds_all_projects_except_benchmarks_and_campaigns()
    {
        IEnumerable<string> wanted =
            from project in XDocument.Load(Repository.PathOf("Sluice.slnx")).Descendants("Project")
            let path = project.Attribute("Path")!.Value
            where path.Split('/')
                is not (["bench", ..] or [_, "Sluice.Mutation" or "Sluice.Scenarios" or "Sluice.Simulation" or "Sluice.StreamsInstance", _])
            select path;
        JsonNode filter = JsonNode.Parse(File.ReadAllText(Repository.PathOf("tests/Tests.slnf")))!;

        // Backslashes load on all systems. On Windows, some SDKs refuse slashes.
        Assert.Equal(
            wanted.Order(StringComparer.Ordinal).Select(static path => path.Replace('/', '\\')),
            filter["solution"]!["projects"]!.AsArray().GetValues<string>());
    }

    [Fact]
    public void The_filter_that_is_packed_lists_every_library_and_nothing_else()
    {
        IEnumerable<string> libraries = Repository.Files.Where(static file =>
            file.EndsWith(".csproj", StringComparison.Ordinal) && file != "src/Sluice.Cli/Sluice.Cli.csproj"
            && File.Exists(Path.Combine(Path.GetDirectoryName(Repository.PathOf(file))!, "PACKAGE.md")));
        JsonNode filter = JsonNode.Parse(File.ReadAllText(Repository.PathOf("src/packages/Packages.slnf")))!;

        Assert.Equal(
            libraries.Select(static path => path.Replace('/', '\\')).Order(StringComparer.Ordinal),
            filter["solution"]!["projects"]!.AsArray().GetValues<string>());
    }

    [Fact]
    public void One_list_says_who_sees_internals() => Tidy.NoneOf(
        "InternalsVisibleTo outside Directory.Build.props",
        Repository.Files.Where(f => f.StartsWith("src/", StringComparison.Ordinal)
            && Path.GetExtension(f) is ".cs" or ".csproj" or ".props" or ".targets"
            && File.ReadAllText(Repository.PathOf(f)).Contains("InternalsVisibleTo", StringComparison.Ordinal)));

    [Fact]
    public void Samples_and_the_programs_of_the_manual_see_no_internals()
    {
        string[] trusted =
        [
            .. XDocument.Load(Repository.PathOf("Directory.Build.props")).Descendants("InternalsVisibleTo")
                .SelectMany(static item => item.Attribute("Include")!.Value.Split(';')),
        ];
        string[] applications =
        [
            "Sluice.DocumentTests", "Sluice.DeliveryService", "Sluice.StreamsInstance",
            .. ProjectFilesIn("samples/").Select(static file => Path.GetFileNameWithoutExtension(file)),
        ];

        Assert.Contains("Sluice.Streams", trusted);
        Assert.Contains("Ranking", applications);
        Tidy.NoneOf("applications that see internals", applications.Intersect(trusted));
    }

    [Fact]
    public void No_project_compiles_the_source_of_another_except_the_profiles_of_AWS()
    {
        IEnumerable<string> linked =
            from project in ProjectFilesIn("src/")
            from item in XDocument.Load(Repository.PathOf(project)).Descendants("Compile")
            where item.Attribute("Include") is not null
            select Path.GetFileName(item.Attribute("Include")!.Value);

        // Storage must not depend on the client, so neither can reference the other for this file.
        Assert.Equal(["AwsProfiles.cs"], linked);
    }

    [Fact]
    public void The_check_of_the_table_can_fail()
    {
        const string markdown = "| Project | References |\n|---|---|\n| A | |\n| B | Z, A |\n\n| C | no |\n";
        Assert.Equal(["A -> ", "B -> A, Z"], ProjectTable.Documented(markdown).Select(row => $"{row.Key} -> {row.Value}"));
    }

    private static IEnumerable<string> ProjectFilesIn(string folder) =>
        Repository.Files.Where(f => f.StartsWith(folder, StringComparison.Ordinal) && f.EndsWith(".csproj", StringComparison.Ordinal));
}
