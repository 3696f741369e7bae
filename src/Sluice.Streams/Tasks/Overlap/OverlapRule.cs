using Sluice.Streams.State;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Tasks;

/// <summary>Says whether the keys of a task can run together without changing its results.</summary>
internal static class OverlapRule
{
    /// <summary>
    /// Returns a step that depends on time and reads another such step, or null. Timers and closed windows wait for the open records, which
    /// meanwhile would close the windows of this step, and make those results late.
    /// </summary>
    public static Step? FindObstacle(Subtopology part) =>
        part.Steps.FirstOrDefault(static step => step.Closing is not null && FollowsTimedStep(step, []));

    private static bool FollowsTimedStep(Step step, HashSet<Step> seen)
    {
        Step[] parents = step.TimeParent is { } only ? [only] : step.Parents;
        return parents.Any(parent => seen.Add(parent) && (IsTimed(parent) || FollowsTimedStep(parent, seen)));
    }

    /// <summary>True if it has windows, or holds results for later. An inner join sends each result at once.</summary>
    private static bool IsTimed(Step step) =>
        step.Stores.Exists(static store => store.Kind is not (StoreKind.KeyValue or StoreKind.JoinBuffer));
}
