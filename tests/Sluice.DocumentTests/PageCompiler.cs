using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Xunit;

namespace Sluice.DocumentTests;

/// <summary>Compiles the C# of a page as a project of <c>dotnet new</c> would. Errors name the lines of the page.</summary>
internal sealed class PageCompiler(string page)
{
    public const string MainFile = "Program.cs";

    /// <summary>The program of a block that has tests instead of statements.</summary>
    private const string RunFacts = """
        var facts = System.Reflection.Assembly.GetEntryAssembly()!.GetTypes().SelectMany(type => type.GetMethods())
            .Where(method => method.IsDefined(typeof(Xunit.FactAttribute), inherit: false)).ToList();
        Xunit.Assert.True(facts.Count > 0, "The block has nothing to run. Mark it with file=NAME.cs, and use it in a later one.");
        foreach (var fact in facts)
            await (fact.Invoke(Activator.CreateInstance(fact.DeclaringType!), null) as Task ?? Task.CompletedTask);
        """;

    private static readonly CSharpParseOptions Syntax = new(LanguageVersion.Preview, DocumentationMode.None);

    private static readonly SyntaxTree ConsoleUsings = Import(
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading",
        "System.Threading.Tasks");

    private static readonly SyntaxTree WebUsings = Import(
        "System.Net.Http.Json", "Microsoft.AspNetCore.Builder", "Microsoft.AspNetCore.Hosting", "Microsoft.AspNetCore.Http",
        "Microsoft.AspNetCore.Routing", "Microsoft.Extensions.Configuration", "Microsoft.Extensions.DependencyInjection",
        "Microsoft.Extensions.Hosting", "Microsoft.Extensions.Logging");

    /// <summary>It references all that the tests can load. Programs see only what is public, because they aren't friends.</summary>
    private static readonly CSharpCompilation Empty = CSharpCompilation.Create(
        "app",
        [ConsoleUsings],
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(static path => MetadataReference.CreateFromFile(path)),
        new CSharpCompilationOptions(
            OutputKind.ConsoleApplication,
            nullableContextOptions: NullableContextOptions.Enable,
            // Packages were built against older versions of the platform. The SDK doesn't report that either.
            specificDiagnosticOptions: [new("CS1701", ReportDiagnostic.Suppress), new("CS1702", ReportDiagnostic.Suppress)]));

    private readonly Dictionary<string, string> _files = [];

    public void Add(Block block)
    {
        string file = block["file"] ?? MainFile;
        _files[file] = $"{(block.Has("continues") ? _files[file] : "")}#line {block.Line} \"{page}\"\n{block.Text}";
    }

    /// <summary>Returns the assembly. A warning fails the test too.</summary>
    public byte[] Compile()
    {
        List<SyntaxTree> trees = [.. _files.Values.Select(Parse)];
        if (!trees.Any(static tree => tree.GetCompilationUnitRoot().Members.OfType<GlobalStatementSyntax>().Any()))
            trees.Add(Parse(RunFacts));
        if (_files.Values.Any(UsesHost)) trees.Add(WebUsings);
        using var assembly = new MemoryStream();
        string[] mistakes =
        [
            .. Empty.AddSyntaxTrees(trees).Emit(assembly).Diagnostics
                .Where(static diagnostic => diagnostic.Severity >= DiagnosticSeverity.Warning)
                .Select(static diagnostic => CSharpDiagnosticFormatter.Instance.Format(diagnostic, CultureInfo.InvariantCulture)),
        ];
        if (mistakes.Length > 0) Assert.Fail(string.Join('\n', mistakes));
        return assembly.ToArray();
    }

    private static bool UsesHost(string code) =>
        code.Contains("WebApplication", StringComparison.Ordinal) || code.Contains("Host.", StringComparison.Ordinal);

    private static SyntaxTree Import(params string[] names) => Parse(string.Concat(names.Select(static name => $"global using {name};")));

    private static SyntaxTree Parse(string code) => CSharpSyntaxTree.ParseText(code, Syntax);
}
