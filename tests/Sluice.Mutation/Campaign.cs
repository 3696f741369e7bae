namespace Sluice.Mutation;

/// <summary>
/// Draws a sample of mutants, lets each test project try to kill those of its areas, and prints the score.
/// <para>The whole sample is compiled once, in memory, with a switch for each mutant. A test has failed if it takes five times as long as
/// without the mutant, plus a few seconds.</para>
/// </summary>
internal static class Campaign
{
    private const int GoalPercent = 90;

    /// <summary>Returns true if the tests pass without mutants, and kill enough of them.</summary>
    public static bool Run(Options options)
    {
        Console.WriteLine($"repeat: ./campaign mutate {string.Join(' ', options.ToArguments())}");
        Mutant[] candidates = Sample.FindCandidates(options);
        options = options with { Areas = [.. options.Areas.Where(area => candidates.Any(mutant => area.Contains(mutant.Path)))] };
        string[] testProjects = [.. options.Areas.SelectMany(static area => area.Tests).Select(static tests => tests.Project).Distinct()];
        foreach (string project in options.IsBuilt ? [] : testProjects) Tool.Run("dotnet", "build", $"tests/{project}", "-v", "q");

        DirectoryInfo folder = Directory.CreateTempSubdirectory("sluice-mutants-");
        try
        {
            var trial = new Trial(Sample.Compile(candidates, options, folder.FullName), options, folder.FullName);
            foreach (string project in testProjects) trial.Run(project);
            return PrintScore(options, trial) && !trial.HasFailingTests;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static bool PrintScore(Options options, Trial trial)
    {
        (Mutant Mutant, Fate Fate)[] all = [.. trial.Fates];
        foreach ((Mutant mutant, Fate fate) in all.Where(static one => one.Fate != Fate.Killed))
            Console.WriteLine($"{$"{fate}".ToUpperInvariant(),-9} {mutant}");
        foreach (IGrouping<string, Area> area in options.Areas.GroupBy(static part => part.Name))
        {
            Fate[] ofArea = [.. all.Where(one => area.Any(part => part.Contains(one.Mutant.Path))).Select(static one => one.Fate)];
            if (ofArea is not []) Console.WriteLine($"{area.Key}: {ofArea.Count(IsKilled)} of {ofArea.Length} killed");
        }

        int killed = all.Count(static one => IsKilled(one.Fate));
        int percent = 100 * killed / Math.Max(1, all.Length);
        Console.WriteLine($"score: {killed} of {all.Length} killed, {percent} % (the goal is {GoalPercent} %)");
        return percent >= GoalPercent;
    }

    private static bool IsKilled(Fate fate) => fate == Fate.Killed;
}
