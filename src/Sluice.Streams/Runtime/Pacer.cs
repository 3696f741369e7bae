using Sluice.Streams.Assignment;
using Sluice.Streams.State;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// Lets the tasks of a subtopology take their records in the order of time, if these meet in windows after a repartition. Otherwise, with
/// a backlog of an hour, the first partition would close the windows of that hour, and the records of all others would be late.
/// </summary>
internal sealed class Pacer(StreamsContext context, Subtopology part)
{
    /// <summary>A task whose partition is offline holds the others up once, for this long. An election is over sooner.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly PriorityQueue<TaskRun, long> _ready = new();

    /// <summary>The task whose record had its turn last.</summary>
    public StreamTask? Current { get; private set; }

    public static Pacer[] CreateAll(StreamsContext context) =>
        [.. from part in context.Topology.Subtopologies where IsNeeded(context.Topology, part) select new Pacer(context, part)];

    /// <summary>Returns true if state that depends on time comes after a subtopology, however many repartitions lie between.</summary>
    public static bool IsNeeded(Topology topology, Subtopology part)
    {
        HashSet<string> reached = [];
        foreach (RepartitionTopic topic in topology.RepartitionTopics)
        {
            if (topic.Upstream.Overlaps(part.Sources.Select(static source => source.Name).Concat(reached))) reached.Add(topic.Name);
        }
        return topology.Subtopologies.Any(reader => reader.Sources.Any(source => reached.Contains(source.Name))
            && reader.Stores.Any(static store => store.Kind != StoreKind.KeyValue));
    }

    /// <summary>Works for one time slice, or until a task needs more records. Returns false if there was nothing to do.</summary>
    public async ValueTask<bool> WorkAsync(StreamTask[] tasks, CancellationToken cancellationToken)
    {
        _ready.Clear();
        bool mustWait = false;
        foreach (StreamTask task in tasks)
        {
            if (!task.IsActive || !ReferenceEquals(task.Part, part)) continue;
            task.Run?.Output.BeginSlice();
            mustWait |= !Offer(task);
        }

        bool hasWorked = false;
        while (!mustWait && _ready.TryDequeue(out TaskRun? run, out _))
        {
            (Current, hasWorked) = (run.Owner, true);
            if (await run.StepAsync(cancellationToken).ConfigureAwait(false) > 0)
            {
                run.OnWorked();
                run.Owner.AwaitedSince = null;
            }
            mustWait = run.Output.ShouldYield || !Offer(run.Owner);
        }
        return hasWorked;
    }

    /// <summary>Queues a task by the time of its next record. Returns false if the others must wait until that is known.</summary>
    private bool Offer(StreamTask task)
    {
        TaskRun? run = task.Run;
        if (run?.FindNextTime() is { } time)
        {
            _ready.Enqueue(run, time);
            return true;
        }
        if (run is { IsAtEnd: true })
        {
            task.AwaitedSince = null;
            return true;
        }
        task.AwaitedSince ??= context.Now;
        bool restoresMuch = run is null && task.State.Remaining > Placement.AcceptableLag;
        return restoresMuch || task.IsBlocked || context.Now - task.AwaitedSince > Patience;
    }
}
