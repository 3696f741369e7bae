using System.Text.Json.SourceGeneration;
using System.Text.RegularExpressions.Generator;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.Extensions.Logging.Generators;
using Microsoft.Interop;

namespace Sluice.Mutation;

/// <summary>What a build gives the compiler beside the files of a project.</summary>
internal static class BuildInputs
{
    public static IEnumerable<MetadataReference> ListReferences(string builtAssembly)
    {
        string frameworks = Path.GetFullPath("../..", Path.GetDirectoryName(typeof(object).Assembly.Location)!);
        string[] references =
        [
            .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
                .Where(path => path.StartsWith(frameworks, StringComparison.Ordinal)),
            .. FindReferences(builtAssembly, []),
        ];
        return references.DistinctBy(Path.GetFileName).Select(static path => MetadataReference.CreateFromFile(path))
            .Append(MetadataReference.CreateFromFile(typeof(MutantSwitch).Assembly.Location).WithAliases([Mutant.Alias]));
    }

    public static CSharpCompilation AddGenerated(CSharpCompilation written)
    {
        CSharpGeneratorDriver
            .Create(new RegexGenerator(), new JsonSourceGenerator(), new LoggerMessageGenerator(), new LibraryImportGenerator())
            .RunGeneratorsAndUpdateCompilation(written, out Compilation completed, out _);
        return (CSharpCompilation)completed;
    }

    /// <summary>The tests have more assemblies, whose types could hide those that the project means.</summary>
    private static HashSet<string> FindReferences(string assembly, HashSet<string> found)
    {
        using var module = ModuleMetadata.CreateFromFile(assembly);
        var metadata = module.GetMetadataReader();
        foreach (var reference in metadata.AssemblyReferences.Select(metadata.GetAssemblyReference))
        {
            string path = Path.Combine(Path.GetDirectoryName(assembly)!, $"{metadata.GetString(reference.Name)}.dll");
            if (File.Exists(path) && found.Add(path)) FindReferences(path, found);
        }
        return found;
    }
}
