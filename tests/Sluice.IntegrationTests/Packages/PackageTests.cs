using Xunit;

namespace Sluice.IntegrationTests.Packages;

/// <summary>What somebody gets who installs the packages.</summary>
public sealed class PackageTests(PackageFolder packages) : IClassFixture<PackageFolder>
{
    [Theory]
    [InlineData("Sluice.Client", "0: Hello!")]
    [InlineData("Sluice.Client.Avro", "orders-0@0")]
    [InlineData("Sluice.Client.JsonSchema", "orders-0@0")]
    [InlineData("Sluice.Client.Protobuf", "pauses-0@0")]
    [InlineData("Sluice.Client.SchemaRegistry", "The schema has the ID 1.")]
    [InlineData("Sluice.Testing", "Order 1 is paid.")]
    public void The_program_in_the_README_runs_in_an_empty_project(string package, string output)
    {
        using var directory = new TemporaryDirectory();
        using RunningSluice node = RunningSluice.Up(directory["data"]);
        using var registry = new SmallRegistry();
        string program = packages.ReadExample(package)
            .Replace("localhost:9092", node.Bootstrap, StringComparison.Ordinal)
            .Replace("localhost:8081", registry.Address, StringComparison.Ordinal);
        ProgramResult result = packages.Run(package, program, directory["app"]);
        Assert.True(result.ExitCode == 0 && result.Out.TrimEnd() == output, result.ToString());
    }

    [Fact]
    public void Every_assembly_is_in_one_package_and_has_symbols()
    {
        Assert.Equal(
            [
                "Sluice.Client", "Sluice.Client.Avro", "Sluice.Client.JsonSchema", "Sluice.Client.Protobuf", "Sluice.Client.SchemaRegistry",
                "Sluice.Testing",
            ],
            packages.Names);
        string[] assemblies = [.. packages.Names.SelectMany(package => FilesOf(package, "nupkg", ".dll"))];
        string[] symbols = [.. packages.Names.SelectMany(package => FilesOf(package, "snupkg", ".pdb"))];
        Assert.Contains("lib/net10.0/Sluice.Protocol", assemblies);
        Assert.Contains("lib/net10.0/Sluice.Server", assemblies);
        Assert.Equal(assemblies.Distinct(StringComparer.Ordinal), assemblies);
        Assert.Equal(assemblies.Order(StringComparer.Ordinal), symbols.Order(StringComparer.Ordinal));
    }

    /// <summary>Returns the paths of the files with an ending, without it.</summary>
    private IEnumerable<string> FilesOf(string package, string extension, string ending) =>
        packages.FilesOf(package, extension).Where(file => file.EndsWith(ending, StringComparison.Ordinal))
            .Select(file => file[..^ending.Length]);
}
