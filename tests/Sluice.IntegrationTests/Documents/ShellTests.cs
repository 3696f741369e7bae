using Sluice.IntegrationTests.Packages;
using Xunit;

namespace Sluice.IntegrationTests.Documents;

/// <summary>The shell commands on the pages for newcomers work, in their order.</summary>
[Collection(nameof(PackageCollection))]
public sealed class ShellTests(PackageFolder packages) : IDisposable
{
    private const string Operations = "docs/operations.md";

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net10.0</TargetFramework>
          </PropertyGroup>
          <ItemGroup>
            <PackageReference Include="Confluent.Kafka" Version="2.16.0" />
          </ItemGroup>
        </Project>
        """;

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("README.md")]
    [InlineData("docs/command-line.md")]
    [InlineData("docs/tutorial/1-first-record.md")]
    [InlineData("docs/tutorial/3-lose-a-node.md")]
    [InlineData("docs/how-to/move-from-confluent.md")]
    [InlineData("docs/how-to/test-with-TestCluster.md")]
    public void The_commands_of_a_page_work(string page)
    {
        string[] commands = [.. ReadBlocks(page).SelectMany(static block => block)];
        Assert.SkipWhen(commands.Any(static one => one.Contains("kcat", StringComparison.Ordinal)) && !HasKcat(), "kcat is not installed");
        var session = new ShellSession();
        string programs = _directory["programs"];
        Directory.CreateDirectory(programs);
        File.CreateSymbolicLink(Path.Combine(programs, "sluice"), SluiceProgram.Path);
        string work = _directory["work"];
        Directory.CreateDirectory(work);
        packages.Offer(work);
        // The README names the page with this file, and some pages begin in a project that the reader has.
        File.WriteAllText(Path.Combine(work, "server.properties"), session.ReplacePorts(FindServerProperties()));
        if (commands[0].Contains(" package ", StringComparison.Ordinal)) File.WriteAllText(Path.Combine(work, "App.csproj"), Project);

        ProgramResult result = SluiceProgram.RunAs(
            "bash", null, "-c", $"export HOME='{_directory.Path}' PATH=\"{programs}:$PATH\"\ncd '{work}'\n{session.Write(commands)}");

        Assert.True(result.ExitCode == 0, result.ToString());
    }

    private static bool HasKcat() =>
        Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator).Any(static one => File.Exists(Path.Combine(one, "kcat")));

    private static string FindServerProperties() =>
        string.Join('\n', ReadBlocks(Operations).First(static block => block[0].StartsWith("process.roles", StringComparison.Ordinal)))
            .Replace("HOST", "localhost", StringComparison.Ordinal)
            .Replace("/var/lib/sluice", "server", StringComparison.Ordinal);

    /// <summary>Returns the indented lines of a page, without those of C# programs.</summary>
    private static IEnumerable<List<string>> ReadBlocks(string page)
    {
        var block = new List<string>();
        bool isProgram = false;
        foreach (string line in File.ReadLines(Path.Combine(PackageFolder.Repository, page)).Append(""))
        {
            if (line.StartsWith("```", StringComparison.Ordinal)) isProgram = !isProgram;
            if (!isProgram && line.StartsWith("    ", StringComparison.Ordinal))
            {
                block.Add(line.Trim());
            }
            else if (block.Count > 0)
            {
                yield return block;
                block = [];
            }
        }
    }
}
