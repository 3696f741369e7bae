using System.IO.Compression;

namespace Sluice.IntegrationTests.Packages;

/// <summary>The NuGet packages, made of the assemblies that were built together with the tests.</summary>
public sealed class PackageFolder : IDisposable
{
    /// <summary>No published package has this version, so none can be taken instead.</summary>
    public const string Version = "0.0.0";

    // Processes that the build leaves behind would keep its output open, and the test would wait for the end of that.
    private static readonly (string Name, string Value) LeaveNoNodes = ("MSBUILDDISABLENODEREUSE", "1");

    private readonly TemporaryDirectory _directory = new();

    public PackageFolder()
    {
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        ProgramResult result = SluiceProgram.RunAs(
            "dotnet", LeaveNoNodes, "pack", Path.Combine(FindRepository(), "src/packages/Packages.slnf"), "--no-build", "-c", configuration,
            $"-p:PackageVersion={Version}", $"-p:PackageOutputPath={_directory.Path}");
        if (result.ExitCode == 0) return;
        _directory.Dispose();
        throw new InvalidOperationException($"dotnet pack failed with {result}");
    }

    /// <summary>The IDs of all packages, sorted.</summary>
    public IReadOnlyList<string> Names =>
    [
        .. Directory.GetFiles(_directory.Path, "*.nupkg").Select(static file => Path.GetFileName(file)[..^$".{Version}.nupkg".Length])
            .Order(StringComparer.Ordinal),
    ];

    public void Dispose() => _directory.Dispose();

    /// <summary>Returns the paths of the files in a package, or in that with its symbols.</summary>
    public IReadOnlyList<string> FilesOf(string package, string extension = "nupkg")
    {
        using ZipArchive archive = Open(package, extension);
        return [.. archive.Entries.Select(static entry => entry.FullName)];
    }

    /// <summary>Returns the first program in the README of a package.</summary>
    public string ReadExample(string package)
    {
        using ZipArchive archive = Open(package, "nupkg");
        using var readme = new StreamReader(archive.GetEntry("README.md")!.Open());
        return readme.ReadToEnd().Split("```csharp")[1].Split("```")[0];
    }

    /// <summary>Installs a package into a new console project, and runs a program there.</summary>
    /// <param name="package">The ID of the package.</param>
    /// <param name="program">The content of Program.cs.</param>
    /// <param name="directory">The directory of the project, which doesn't exist yet.</param>
    /// <param name="moreItems">Further references of the project, as XML.</param>
    /// <returns>The result of the program, or of the build if that failed.</returns>
    public ProgramResult Run(string package, string program, string directory, string moreItems = "")
    {
        Directory.CreateDirectory(directory);
        string project = Path.Combine(directory, "App.csproj");
        string output = Path.Combine(directory, "out");
        File.WriteAllText(Path.Combine(directory, "Program.cs"), program);
        // The packages of others come from where the build of this repository has put them, so that no network is needed.
        File.WriteAllText(project, $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <RestoreSources>{_directory.Path}</RestoreSources>
                <RestorePackagesPath>{Path.Combine(directory, "packages")}</RestorePackagesPath>
                <RestoreFallbackFolders>{FindCache()}</RestoreFallbackFolders>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="{package}" Version="{Version}" />
                {moreItems}
              </ItemGroup>
            </Project>
            """);
        ProgramResult build = SluiceProgram.RunAs(
            "dotnet", LeaveNoNodes, "build", project, "-o", output, "-p:UseSharedCompilation=false", "-p:RunAnalyzers=false");
        return build.ExitCode == 0 ? SluiceProgram.RunAs("dotnet", null, Path.Combine(output, "App.dll")) : build;
    }

    private static string FindCache() => Environment.GetEnvironmentVariable("NUGET_PACKAGES") is { Length: > 0 } cache
        ? cache
        : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    public static string FindRepository()
    {
        for (string? directory = AppContext.BaseDirectory; directory is not null; directory = Path.GetDirectoryName(directory))
        {
            if (File.Exists(Path.Combine(directory, "Sluice.slnx"))) return directory;
        }
        throw new InvalidOperationException("Sluice.slnx was not found above the test assembly");
    }

    private ZipArchive Open(string package, string extension) =>
        ZipFile.OpenRead(_directory[$"{package}.{Version}.{extension}"]);
}
