using Sluice.TestKit;

namespace Sluice.Mutation;

/// <summary>Draws the mutants of a campaign. Each that compiles has the same chance, so a large file gets more than a small one.</summary>
internal static class Sample
{
    /// <summary>Returns all mutants that the options select, in the order of the seed. Some of them don't compile.</summary>
    public static Mutant[] FindCandidates(Options options)
    {
        string[] problems = [.. options.Areas.SelectMany(static area => area.FindProblems())];
        if (problems is not []) throw new CampaignException(string.Join('\n', problems));
        Mutant[] all =
        [
            .. options.Since is { } commit
                ? FindChanged(commit, options)
                : Repository.CSharp("src").Where(options.HasArea).Select(SourceFiles.Parse).SelectMany(Operators.FindMutants),
        ];
        if (options.Only.FirstOrDefault(text => !all.Any(mutant => Matches(mutant, text))) is { } unmatched)
            throw new CampaignException($"No file that has mutants has \"{unmatched}\" in its path. Correct --only.");
        Mutant[] chosen = [.. all.Where(mutant => options.Only is [] || options.Only.Any(text => Matches(mutant, text)))];
        if (chosen is []) throw new CampaignException("No line that can be mutated has changed since that commit.");
        if (options.EarlierOutput is { } output) chosen = FindLeftAlive(chosen, output);
        new Random(options.Seed).Shuffle(chosen);
        return chosen;
    }

    /// <summary>Returns the first candidates that compile, and writes the assemblies that contain them into a folder.</summary>
    public static Mutant[] Compile(Mutant[] candidates, Options options, string folder)
    {
        Dictionary<string, SourceProject> projects = [];
        List<Mutant> compiling = [];
        int tried = 0;
        while (compiling.Count < options.Count && tried < candidates.Length)
        {
            Mutant[] next = [.. candidates.Skip(tried).Take(options.Count - compiling.Count)];
            tried += next.Length;
            compiling.AddRange(next.GroupBy(ProjectOf).SelectMany(static some => some.Key.FindCompiling(some)));
        }

        Mutant[] sample = [.. compiling.OrderBy(static one => one.Path, StringComparer.Ordinal).ThenBy(static one => one.Piece.Start)];
        Parallel.ForEach(sample.Select(ProjectOf).Distinct().ToList(), project => project.Emit(sample, folder));
        Console.WriteLine($"{sample.Length} mutants compile, of the first {tried} of {candidates.Length} candidates");
        return sample;

        SourceProject ProjectOf(Mutant mutant)
        {
            string name = options.Areas.First(area => area.Contains(mutant.Path)).Project;
            return projects.TryGetValue(name, out SourceProject? known) ? known : projects[name] = new SourceProject(name);
        }
    }

    /// <summary>Line numbers are not compared, because an edit of the file may have moved a mutant since that run.</summary>
    private static Mutant[] FindLeftAlive(Mutant[] mutants, string output)
    {
        HashSet<string> alive =
        [
            .. File.ReadLines(output).Select(static line => line.Split(' ', 2, StringSplitOptions.TrimEntries))
                .Where(static words => words is ["SURVIVED" or "UNREACHED", _]).Select(static words => WithoutLineNumber(words[1])),
        ];
        Mutant[] found = [.. mutants.Where(mutant => alive.Contains(WithoutLineNumber($"{mutant}")))];
        return found is not [] ? found : throw new CampaignException($"{output} names no living mutant of these files. Correct --again.");

        static string WithoutLineNumber(string mutant) => mutant.Split(':', 3) is [string path, _, string change] ? path + change : mutant;
    }

    private static bool Matches(Mutant mutant, string text) => mutant.Path.Contains(text, StringComparison.Ordinal);

    private static IEnumerable<Mutant> FindChanged(string commit, Options options)
    {
        // Copies are looked for because a part of a file may have become a file of its own.
        string diff = Tool.Run(
            "git", "diff", "--unified=0", "--no-prefix", "--no-color", "--no-ext-diff", "--find-copies=40%", "-l0", "--end-of-options",
            commit, "--", "src/*.cs");
        ILookup<string, int> changed = ChangedLines.Find(diff, static path => File.ReadAllText(Repository.PathOf(path)));
        string[] untracked = Tool.Run("git", "ls-files", "--others", "--exclude-standard", "src/*.cs").Split('\n');
        foreach (string path in Repository.CSharp("src").Where(path => changed.Contains(path) || untracked.Contains(path)))
        {
            Mutant[] mutants =
            [
                .. Operators.FindMutants(SourceFiles.Parse(path)).Concat(CallSites.FindMutants(SourceFiles.Parse(path)))
                    .Where(mutant => untracked.Contains(path) || mutant.Lines.Intersect(changed[path]).Any()),
            ];
            if (mutants is not [] && !options.HasArea(path)) Console.WriteLine($"left out, because Areas.cs names no tests for it: {path}");
            foreach (Mutant mutant in options.HasArea(path) ? mutants : []) yield return mutant;
        }
    }
}
