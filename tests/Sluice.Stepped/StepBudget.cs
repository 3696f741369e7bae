using Sluice.Base.Lanes;

namespace Sluice.Stepped;

/// <summary>
/// Lets steps take time, and finds those that are too long for a metadata lane or a processor loop. The other lanes are there for long
/// work.
/// <para>A step is charged for the metadata records that it encodes, decodes or applies, for each read of a partition's leader, replicas or
/// ISR, and for the bytes that it sends or receives. Groups, ACLs, the disk and garbage collection cost nothing, and the effects of a step
/// are visible as soon as it starts. A single simple loop over 200,000 partitions stays within the budget.</para>
/// </summary>
/// <param name="shortestTimedMs">
/// Shorter steps take no time. With the default, the history of a small cluster doesn't change with each change of the prices.
/// </param>
internal sealed class StepBudget(int shortestTimedMs = 25)
{
    private const long NsPerMs = 1_000_000;

    /// <summary>Describes the first step that was too long, or is null.</summary>
    public string? Violation { get; private set; }

    /// <summary>The steps of all lanes that have taken time.</summary>
    public long TimedSteps { get; private set; }

    /// <summary>The longest of them on a lane with a budget.</summary>
    public long LongestMs { get; private set; }

    public StepBudget Watch(SteppingScheduler scheduler, Func<Lane, string>? nameNode = null)
    {
        scheduler.WorkTakesTime = true;
        scheduler.ShortestTimedStepNs = shortestTimedMs * NsPerMs;
        scheduler.OnLongStep = (lane, workNs) =>
        {
            TimedSteps++;
            if (!HasBudget(lane.Name)) return;
            LongestMs = Math.Max(LongestMs, workNs / NsPerMs);
            if (workNs <= Lane.StepBudgetNs) return;
            Violation ??= $"at {lane.Now.Milliseconds} ms, a step of the lane {lane.Name} of {nameNode?.Invoke(lane) ?? "the node"} "
                + $"took {workNs / NsPerMs} ms, and may take {Lane.StepBudgetNs / NsPerMs}";
        };
        return this;
    }

    public StepBudget Watch(SteppedCluster cluster) => Watch(
        cluster.Scheduler, lane => $"node {cluster.Members.FirstOrDefault(one => one.Process == ((SteppingLane)lane).Process)?.Id}");

    private static bool HasBudget(string lane) =>
        lane is "metadata" or "controller" || lane.StartsWith("processor-", StringComparison.Ordinal);
}
