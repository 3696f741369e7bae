namespace Sluice.Mutation;

/// <summary>The mutated assemblies ask here, at each mutant, whether to run the bug or the original code.</summary>
public static class MutantSwitch
{
    private static long _passLimit = long.MaxValue;

    /// <summary>The mutants that are switched on, by their ids.</summary>
    internal static bool[] Active { get; set; } = [];

    /// <summary>The mutants that the current test has reached, by their ids.</summary>
    internal static bool[] Reached { get; set; } = [];

    /// <summary>How often the current test has passed any switch. Threads may lose a few counts, which does no harm.</summary>
    internal static long Passes { get; private set; }

    /// <summary>A mutant that loops is ended with an exception, which is much cheaper than a time limit and a new process.</summary>
    public static bool IsOn(int id)
    {
        Reached[id] = true;
        bool isLooping = ++Passes > _passLimit;
        if (isLooping && Active[id]) throw new InvalidOperationException("The mutant makes the test loop.");
        return Active[id];
    }

    internal static void StartCounting(long limit) => (Passes, _passLimit) = (0, limit);
}
