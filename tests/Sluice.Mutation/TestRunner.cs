using System.Globalization;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using Sluice.TestKit;

namespace Sluice.Mutation;

/// <summary>
/// The process that runs the tests of a project. It stays for all mutants, so each method is compiled only once. It first prints the number
/// of tests and their names. Then it answers each line "TEST MUTANT …" with the test's failure and the mutants that it reached.
/// </summary>
internal static class TestRunner
{
    /// <summary>A test loops if it passes switches 20 times as often as it did without a mutant, and 100,000 times more.</summary>
    private const long LoopFactor = 20, LoopPasses = 100_000;

    public static void Serve(string mutatedFolder, int mutants, bool withSlow, string project, string[] groups)
    {
        TextWriter replies = Console.Out;
        TextReader requests = Console.In;
        Console.SetOut(TextWriter.Null);
        Console.SetIn(TextReader.Null);
        (MutantSwitch.Active, MutantSwitch.Reached) = (new bool[mutants], new bool[mutants]);
        Type[] types = Load(project, mutatedFolder);
        TestGroup[] wanted = [.. groups.Select(name => new TestGroup(project, name))];
        TestCase[] tests =
            [.. types.Where(type => wanted.Any(one => one.Contains(type.FullName!))).SelectMany(type => TestCase.FindAll(type, withSlow))];
        if (wanted.FirstOrDefault(one => !tests.Any(test => one.Contains(test.Class.FullName!))) is { } empty)
            throw new CampaignException($"{empty.Name} in {project} has no quick tests. Correct Areas.cs.");
        replies.WriteLine(tests.Length);
        foreach (TestCase test in tests) replies.WriteLine(test);
        long[] unmutatedPasses = new long[tests.Length];
        while (requests.ReadLine() is { } line)
        {
            int[] request = [.. line.Split(' ').Select(static word => int.Parse(word, CultureInfo.InvariantCulture))];
            Array.Clear(MutantSwitch.Reached);
            foreach (int id in request[1..]) MutantSwitch.Active[id] = true;
            bool isMutated = request.Length > 1;
            MutantSwitch.StartCounting(isMutated ? LoopPasses + (LoopFactor * unmutatedPasses[request[0]]) : long.MaxValue);
            string? failure = tests[request[0]].Run();
            if (!isMutated) unmutatedPasses[request[0]] = MutantSwitch.Passes;
            Array.Clear(MutantSwitch.Active);
            MutantSwitch.StartCounting(long.MaxValue);
            replies.WriteLine($"{failure};{string.Join(' ', Enumerable.Range(0, mutants).Where(static id => MutantSwitch.Reached[id]))}");
        }
    }

    /// <summary>Loads the tests as their own program would, except that the mutated assemblies come first.</summary>
    private static Type[] Load(string project, string mutatedFolder)
    {
        string folder = Repository.PathOf($"tests/{project}/bin/Debug/net11.0/");
        AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", folder);
        var resolver = new AssemblyDependencyResolver($"{folder}{project}.dll");
        AssemblyLoadContext.Default.Resolving += (context, name) =>
        {
            string?[] places = [$"{mutatedFolder}/{name.Name}.dll", resolver.ResolveAssemblyToPath(name), $"{folder}{name.Name}.dll"];
            return places.FirstOrDefault(File.Exists) is { } path ? context.LoadFromAssemblyPath(path) : null;
        };
        AssemblyLoadContext.Default.ResolvingUnmanagedDll += (_, name) =>
            resolver.ResolveUnmanagedDllToPath(name) is { } path ? NativeLibrary.Load(path) : 0;
        return AssemblyLoadContext.Default.LoadFromAssemblyName(new(project)).GetExportedTypes();
    }
}
