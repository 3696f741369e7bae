using System.Collections.Concurrent;
using System.Diagnostics;

namespace Sluice.Mutation;

internal enum Fate { Unreached, Survived, Killed }

/// <summary>Runs each test without a mutant, which shows the mutants that it reaches, and then with those that are still alive.</summary>
internal sealed class Trial(Mutant[] sample, Options options, string mutatedFolder)
{
    private static readonly TimeSpan CostlyTest = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<int, Fate> _fates = [];
    private readonly Stopwatch _running = Stopwatch.StartNew();

    public IEnumerable<(Mutant Mutant, Fate Fate)> Fates => sample.Select((mutant, id) => (mutant, _fates.GetValueOrDefault(id)));

    /// <summary>True if a test has failed without a mutant.</summary>
    public bool HasFailingTests { get; private set; }

    /// <summary>Each test project has its own processes, because the projects use different versions of some packages.</summary>
    public void Run(string testProject)
    {
        Area[] areas = [.. options.Areas.Where(area => area.Tests.Any(tests => tests.Project == testProject))];
        int[] ids = [.. Enumerable.Range(0, sample.Length).Where(id => areas.Any(area => area.Contains(sample[id].Path)))];
        if (!ids.Any(IsAlive)) return;
        IEnumerable<string> groups =
            areas.SelectMany(static area => area.Tests).Where(tests => tests.Project == testProject).Select(static tests => tests.Name);
        string[] arguments = [mutatedFolder, $"{sample.Length}", $"{options.WithSlowTests}", testProject, .. groups.Distinct()];

        long begun = Stopwatch.GetTimestamp();
        int taken = 0;
        ConcurrentQueue<(int Test, TestResult Unmutated)> costly = [];
        Task[] jobs = [.. Enumerable.Range(0, options.Jobs).Select(_ => Task.Factory.StartNew(Work, TaskCreationOptions.LongRunning))];
        Task.WhenAll(jobs).GetAwaiter().GetResult();
        Console.WriteLine($"{testProject} leaves {ids.Count(IsAlive)} alive after {Stopwatch.GetElapsedTime(begun).TotalSeconds:F0} s");

        // A test runs once more for each new mutant that it reaches. So costly tests wait until the cheap ones have killed what they can.
        void Work()
        {
            using var runner = new RunnerProcess(arguments, longestTest: TimeSpan.FromMinutes(options.WithSlowTests ? 10 : 1));
            while (ids.Any(IsAlive) && Interlocked.Increment(ref taken) - 1 is var test && test < runner.Tests.Count && HasTime())
            {
                if (!options.HasTest(runner.Tests[test]) || RunUnmutated(runner, test) is not { } unmutated) continue;
                if (unmutated.ProcessorTime > CostlyTest) costly.Enqueue((test, unmutated));
                else Judge(runner, test, unmutated, ids);
            }

            while (costly.TryDequeue(out (int Test, TestResult Unmutated) next) && HasTime())
            {
                if (!next.Unmutated.Reached.Intersect(ids).Any(IsAlive)) continue;
                if (RunUnmutated(runner, next.Test) is { } unmutated) Judge(runner, next.Test, unmutated, ids);
            }
        }
    }

    /// <summary>
    /// An earlier mutant may have spoiled the static state of the process. So a failure counts only if the test then passes without the
    /// mutants, or if a new process fails too. That run also warms a new process up, whose first test would exceed any tight limit.
    /// </summary>
    private static TestResult RunMutated(RunnerProcess runner, int test, int[] mutants, TestResult unmutated)
    {
        TestResult result = runner.Run(test, mutants, unmutated);
        if (result.Failure is null || runner.Run(test).Failure is null) return result;
        runner.Stop();
        return runner.Run(test).Failure is null ? runner.Run(test, mutants, unmutated) : unmutated;
    }

    private bool IsAlive(int id) => _fates.GetValueOrDefault(id) != Fate.Killed;

    private bool HasTime()
    {
        if (_running.Elapsed.TotalSeconds <= options.Seconds) return true;
        Console.WriteLine("The time is up before all tests have run, so the score may be too low.");
        return false;
    }

    /// <summary>Returns null if the test fails, also in a new process.</summary>
    private TestResult? RunUnmutated(RunnerProcess runner, int test)
    {
        TestResult result = runner.Run(test);
        if (result.Failure is null) return result;
        runner.Stop();
        result = runner.Run(test);
        if (result.Failure is null) return result;
        HasFailingTests = true;
        Console.WriteLine($"FAILS without a mutant, and is left out: {runner.Tests[test]}: {result.Failure}");
        return null;
    }

    private void Judge(RunnerProcess runner, int test, TestResult unmutated, int[] ids)
    {
        // Most mutants die in the first test that reaches them, so a new mutant gets a run of its own. The others meet many tests, and
        // share a run, unless they are on one line, where two changes can cancel each other.
        ILookup<bool, int> byIsNew = unmutated.Reached.Intersect(ids).Where(IsAlive).ToLookup(id => _fates.TryAdd(id, Fate.Survived));
        foreach (int id in byIsNew[true]) TryToKill([id]);
        var places = byIsNew[false].Where(IsAlive).GroupBy(id => (sample[id].Path, sample[id].Line));
        foreach (var run in places.SelectMany(static ofLine => ofLine.Index()).GroupBy(static one => one.Index, static one => one.Item))
            TryToKill([.. run]);

        void TryToKill(int[] suspects)
        {
            if (suspects is []) return;
            TestResult result = RunMutated(runner, test, suspects, unmutated);
            if (suspects is [int id])
            {
                bool isFirstKill = result.Failure is not null && _fates.TryUpdate(id, Fate.Killed, Fate.Survived);
                if (isFirstKill && options.ShowsKills)
                    Console.WriteLine($"killed    {sample[id]}\n          by {runner.Tests[test]}: {result.Failure}");
                return;
            }

            // A run that passes clears only the mutants that it has reached, because one mutant can keep the test away from another.
            int[] open = result.Failure is null ? [.. suspects.Except(result.Reached)] : suspects;
            TryToKill(open[..(open.Length / 2)]);
            TryToKill(open[(open.Length / 2)..]);
        }
    }
}
