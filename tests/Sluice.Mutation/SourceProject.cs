using System.Reflection;
using System.Text;
using System.Text.Json.SourceGeneration;
using System.Text.RegularExpressions.Generator;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;
using Microsoft.Extensions.Logging.Generators;
using Sluice.TestKit;

namespace Sluice.Mutation;

/// <summary>
/// A project of <c>src</c> in memory, where it is mutated and compiled. No file of the repository changes. The references, the resources
/// and the generated usings come from the ordinary build, which must be up to date.
/// </summary>
internal sealed class SourceProject
{
    private readonly string _name;
    private readonly CSharpCompilation _original;

    public SourceProject(string name)
    {
        _name = name;
        string generated = Repository.PathOf($"src/{name}/obj/Debug/net10.0");
        IEnumerable<string> sources =
            Repository.CSharp($"src/{name}").Concat(FindLinked(name)).Concat(Directory.GetFiles(generated, "*.cs"));
        string frameworks = Path.GetFullPath("../..", Path.GetDirectoryName(typeof(object).Assembly.Location)!);
        string[] references =
        [
            .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
                .Where(path => path.StartsWith(frameworks, StringComparison.Ordinal)),
            .. Directory.GetFiles(Path.GetDirectoryName(BuiltAssembly)!, "*.dll").Where(path => Path.GetFileName(path) != $"{name}.dll"),
            typeof(MutantSwitch).Assembly.Location,
        ];
        var written = CSharpCompilation.Create(
            name,
            sources.Select(static path => CSharpSyntaxTree.ParseText(File.ReadAllText(Repository.PathOf(path)), path: path)),
            references.DistinctBy(Path.GetFileName).Select(static path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release));
        CSharpGeneratorDriver.Create(new RegexGenerator(), new JsonSourceGenerator(), new LoggerMessageGenerator())
            .RunGeneratorsAndUpdateCompilation(written, out Compilation completed, out _);
        _original = (CSharpCompilation)completed;
    }

    public IEnumerable<SyntaxTree> Files => _original.SyntaxTrees;

    /// <summary>The tests' copy, because the packages that it needs lie only there.</summary>
    private string BuiltAssembly =>
        Path.Combine(TestRunner.FolderOf(Area.All.First(area => area.Project == _name).Tests[0].Project), $"{_name}.dll");

    /// <summary>Compiles only the member that has the mutant.</summary>
    public bool Compiles(Mutant mutant)
    {
        SyntaxTree file = mutant.Host.SyntaxTree;
        SyntaxTree mutated = Insert(file, [(0, mutant)]);
        TextSpan member = mutant.Host.FirstAncestorOrSelf<MemberDeclarationSyntax>()!.Span;
        var grown = new TextSpan(member.Start, member.Length + mutated.Length - file.Length);
        return !_original.ReplaceSyntaxTree(file, mutated).GetSemanticModel(mutated).GetDiagnostics(grown).Any(IsError);
    }

    /// <summary>Writes the assembly with all its mutants of the sample. The id of a mutant is its index.</summary>
    public void Emit(IReadOnlyList<Mutant> sample, string folder)
    {
        CSharpCompilation mutated = _original;
        foreach (IGrouping<SyntaxTree, (int, Mutant)> file in sample.Index().GroupBy(static entry => entry.Item.Host.SyntaxTree))
        {
            if (_original.ContainsSyntaxTree(file.Key)) mutated = mutated.ReplaceSyntaxTree(file.Key, Insert(file.Key, file));
        }

        Assembly built = Assembly.LoadFile(BuiltAssembly);
        IEnumerable<ResourceDescription> resources = built.GetManifestResourceNames()
            .Select(resource => new ResourceDescription(resource, () => built.GetManifestResourceStream(resource)!, isPublic: true));
        using FileStream output = File.Create(Path.Combine(folder, $"{_name}.dll"));
        EmitResult result = mutated.Emit(output, manifestResources: resources);
        if (!result.Success) throw new InvalidOperationException(string.Join('\n', result.Diagnostics.Where(IsError)));
    }

    /// <summary>Returns the files of other projects that a project compiles again.</summary>
    private static IEnumerable<string> FindLinked(string name) =>
        from item in XDocument.Load(Repository.PathOf($"src/{name}/{name}.csproj")).Descendants("Compile").Attributes("Include")
        select Path.GetFullPath(item.Value, Repository.PathOf($"src/{name}"));

    private static bool IsError(Diagnostic diagnostic) => diagnostic.Severity == DiagnosticSeverity.Error;

    private static SyntaxTree Insert(SyntaxTree file, IEnumerable<(int Id, Mutant Mutant)> mutants)
    {
        // Where hosts begin at the same place, the outer one opens first. Where they end at the same place, it closes last.
        var before = new Dictionary<int, string>();
        var after = new Dictionary<int, string>();
        foreach ((int id, Mutant mutant) in mutants.OrderByDescending(static entry => entry.Mutant.Host.Span.Length))
        {
            (string opening, string closing) = mutant.Wrap(id);
            TextSpan host = mutant.Host.Span;
            before[host.Start] = before.GetValueOrDefault(host.Start) + opening;
            after[host.End] = closing + after.GetValueOrDefault(host.End);
        }

        var text = new StringBuilder(file.ToString());
        foreach (int position in before.Keys.Union(after.Keys).OrderDescending())
            text.Insert(position, after.GetValueOrDefault(position) + before.GetValueOrDefault(position));
        return CSharpSyntaxTree.ParseText(text.ToString(), path: file.FilePath);
    }
}
