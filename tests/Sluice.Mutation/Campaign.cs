using System.Diagnostics;
using Sluice.TestKit;

namespace Sluice.Mutation;

/// <summary>Draws a sample of mutants, finds out which tests reach each, and runs those until one fails.</summary>
internal static class Campaign
{
    private const int GoalPercent = 90;

    /// <summary>Some mutants don't compile, so more are tried at once than are needed.</summary>
    private const int Spare = 40;

    /// <summary>Returns true if the tests pass without mutants, and kill enough of them.</summary>
    public static bool Run(Options options)
    {
        Console.WriteLine($"repeat: ./campaign mutate {string.Join(' ', options.ToArguments())}");
        if (!options.IsBuilt && !options.TestProjects.All(Build)) return false;
        DirectoryInfo folder = Directory.CreateTempSubdirectory("sluice-mutants-");
        try
        {
            Mutant[] sample = CompileSample(options, folder.FullName);
            using var runner = new RunnerProcess(folder.FullName, (options with { Count = sample.Length }).ToArguments());
            TestResult[] baseline =
                [.. Enumerable.Range(0, runner.Tests.Count).Select(test => runner.Run(test, MutantSwitch.None, TimeSpan.MaxValue))];
            Console.WriteLine($"{baseline.Length} tests take {baseline.Sum(static result => result.ProcessorTime.TotalSeconds):F0} CPU-s");
            ILookup<bool, TestResult> passes = baseline.ToLookup(static result => result.Failure is null);
            foreach (TestResult result in passes[false])
                Console.WriteLine($"FAILS without a mutant, and is left out: {runner.Tests[result.Test]}: {result.Failure}");
            bool[] killed = [.. sample.Select((mutant, id) => Judge(mutant, id, passes[true], runner, options.ShowsKills))];
            return PrintScore(options, sample, killed) && !passes[false].Any();
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static bool Build(string testProject)
    {
        using Process build = Process.Start("dotnet", ["build", Repository.PathOf($"tests/{testProject}"), "-v", "q", "-clp:NoSummary"]);
        build.WaitForExit();
        return build.ExitCode == 0;
    }

    /// <summary>Each mutant that compiles has the same chance, so a large file gets more of them than a small one.</summary>
    private static Mutant[] CompileSample(Options options, string folder)
    {
        SourceProject[] projects =
            [.. options.Areas.DistinctBy(area => area.Project).Select(area => new SourceProject(area.Project, area.Tests[0].Project))];
        Mutant[] all =
        [
            .. from project in projects
            from file in project.Files
            where options.Areas.Any(area => area.Contains(file.FilePath)) && file.FilePath.Contains(options.Only, StringComparison.Ordinal)
            from mutant in Operators.FindMutants(file)
            select mutant,
        ];
        new Random(options.Seed).Shuffle(all);
        Mutant[] sample =
        [
            .. all.Chunk(options.Count + Spare)
                .SelectMany(some => some.Intersect(projects.SelectMany(project => project.FindCompiling(some)))).Take(options.Count)
                .OrderBy(static mutant => mutant.Path, StringComparer.Ordinal).ThenBy(static mutant => mutant.Piece.Start),
        ];
        foreach (SourceProject project in projects) project.Emit(sample, folder);
        Console.WriteLine($"{sample.Length} of {all.Length} mutants compiled in {Environment.CpuUsage.TotalTime.TotalSeconds:F0} CPU-s");
        return sample;
    }

    /// <summary>Returns true if the mutant is killed.</summary>
    private static bool Judge(Mutant mutant, int id, IEnumerable<TestResult> baseline, RunnerProcess runner, bool showsKills)
    {
        TestResult[] reaching = [.. baseline.Where(result => result.Reached.Contains(id)).OrderBy(static result => result.ProcessorTime)];
        foreach (TestResult unmutated in reaching)
        {
            if (FindFailure(id, unmutated, runner) is not { } failure) continue;
            if (showsKills) Console.WriteLine($"killed    {mutant}\n          by {runner.Tests[unmutated.Test]}: {failure}");
            return true;
        }

        Console.WriteLine($"{(reaching.Length == 0 ? "UNREACHED" : "SURVIVED ")} {mutant}");
        return false;
    }

    /// <summary>
    /// An earlier mutant may have spoiled the static state of the process. So a failure counts only if the test then passes without the
    /// mutant, or if a new process fails too.
    /// </summary>
    private static string? FindFailure(int id, TestResult unmutated, RunnerProcess runner)
    {
        TimeSpan limit = TimeSpan.FromSeconds(3) + (5 * unmutated.ProcessorTime);
        string? failure = runner.Run(unmutated.Test, id, limit).Failure;
        if (failure is null || !runner.IsRunning || runner.Run(unmutated.Test, MutantSwitch.None, limit).Failure is null) return failure;
        runner.Stop();
        return runner.Run(unmutated.Test, MutantSwitch.None, limit).Failure is null ? runner.Run(unmutated.Test, id, limit).Failure : null;
    }

    private static bool PrintScore(Options options, Mutant[] sample, bool[] killed)
    {
        foreach (IGrouping<string, Area> area in options.Areas.GroupBy(static part => part.Name))
        {
            bool[] ofArea = [.. killed.Where((_, id) => area.Any(part => part.Contains(sample[id].Path)))];
            Console.WriteLine($"{area.Key}: {ofArea.Count(true)} of {ofArea.Length} killed");
        }

        int percent = 100 * killed.Count(true) / Math.Max(1, killed.Length);
        Console.WriteLine($"score: {killed.Count(true)} of {killed.Length} killed, {percent} % (the goal is {GoalPercent} %)");
        return percent >= GoalPercent;
    }
}
