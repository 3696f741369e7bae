using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// Lets the tasks of a subtopology take their records in the order of time, if these meet in windows after a repartition. Otherwise, with
/// a backlog of an hour, the first partition would close the windows of that hour, and the records of all others would be late.
/// Within the instance that order is exact. With <see cref="RemoteTasks"/>, it is as close as the windows need.
/// </summary>
internal sealed class Pacer(StreamsContext context, Subtopology part, ClosingTimes[] downstream)
{
    private readonly RemoteTasks _remote = new(context, part, downstream);
    private readonly PriorityQueue<TaskRun, long> _ready = new();
    private readonly List<StreamTask> _awaited = [];

    /// <summary>The task whose record had its turn last.</summary>
    public StreamTask? Current { get; private set; }

    /// <summary>True if it waits for other instances with work that is not committed. They may in turn be waiting for that.</summary>
    public bool HasNews { get; private set; }

    /// <summary>For how long the other instances that it waits for have not moved.</summary>
    public TimeSpan Stall { get; private set; }

    public static Pacer[] CreateAll(StreamsContext context) =>
    [
        .. from part in context.Topology.Subtopologies
           where IsNeeded(context, part)
           select new Pacer(context, part, FindDownstream(context.Topology, part)),
    ];

    public static bool IsNeeded(StreamsContext context, Subtopology part) =>
        context.Options.PaceTimeout > TimeSpan.Zero && FindDownstream(context.Topology, part).Length > 0;

    /// <summary>Works for one time slice, or until a task needs more records. Returns false if there was nothing to do.</summary>
    public async ValueTask<bool> WorkAsync(StreamTask[] tasks, CancellationToken cancellationToken)
    {
        _ready.Clear();
        _remote.Refresh(tasks);
        HasNews = false;
        _awaited.Clear();
        foreach (StreamTask task in tasks)
        {
            if (!task.IsActive || !ReferenceEquals(task.Part, part)) continue;
            task.Run?.Output.BeginSlice();
            if (!Offer(task)) _awaited.Add(task);
        }
        AdvanceTimeouts();

        (bool hasWorked, bool mustWait) = (false, _awaited.Count > 0);
        long limit = Array.Exists(tasks, static task => task is { IsSuspect: true, IsActive: true }) ? FindLimit(tasks) : long.MaxValue;
        while (!mustWait && _ready.TryDequeue(out TaskRun? run, out long time) && time <= limit)
        {
            if (!_remote.Admit(run, cancellationToken))
            {
                HasNews = Array.Exists(tasks, task => ReferenceEquals(task.Part, part) && task.Run is { NeedsCommit: true });
                break;
            }
            (Current, hasWorked) = (run.Owner, true);
            if (await run.StepAsync(cancellationToken).ConfigureAwait(false) > 0) run.OnWorked();
            mustWait = run.Output.ShouldYield || !Offer(run.Owner);
        }
        Stall = context.Now - _remote.StalledSince ?? TimeSpan.Zero;
        return hasWorked;
    }

    /// <summary>Finds the steps that depend on time and come after a subtopology, however many repartitions lie between.</summary>
    private static ClosingTimes[] FindDownstream(Topology topology, Subtopology part)
    {
        HashSet<string> reached = [];
        foreach (RepartitionTopic topic in topology.RepartitionTopics)
        {
            if (topic.Upstream.Overlaps(part.Sources.Select(static source => source.Name).Concat(reached))) reached.Add(topic.Name);
        }
        return
        [
            .. topology.Subtopologies.Where(reader => reader.Sources.Any(source => reached.Contains(source.Name)))
                .SelectMany(static reader => reader.Steps, static (_, step) => step.Closing).OfType<ClosingTimes>(),
        ];
    }

    /// <summary>Suspect tasks commit one by one, so their results are not merged. They must stay as close as instances do.</summary>
    private long FindLimit(StreamTask[] tasks)
    {
        var running = Array.FindAll(tasks, task => task.Run is { Failures.IsBlocked: false } && ReferenceEquals(task.Part, part));
        if (!Array.Exists(running, static task => task.IsSuspect)) return long.MaxValue;
        long? oldest = running.Min(static task => task.Run!.FirstUncommittedTime);
        return oldest is null ? long.MaxValue : downstream.Min(step => step.FindHorizon(oldest.Value));
    }

    /// <summary>Queues a task by the time of its next record. Returns false if the others must wait until that is known.</summary>
    private bool Offer(StreamTask task)
    {
        TaskRun? run = task.Run;
        long? next = run?.FindNextTime();
        if (run is not null && next is { } time)
        {
            run.NextTime = time;
            run.FirstUncommittedTime ??= time;
            _ready.Enqueue(run, time);
        }
        bool isKnown = next is not null || run is { IsAtEnd: true };

        // Another attempt of a blocked task is no progress. The wait for tasks upstream has its own timeout.
        if ((isKnown || run is { AwaitsUpstream: true }) && !task.IsBlocked) (task.AwaitedSince, task.IsGivenUp) = (null, false);
        return isKnown || task.IsGivenUp;
    }

    /// <summary>They run only while a record waits. Otherwise, the first task to start after an outage would leave all behind.</summary>
    private void AdvanceTimeouts()
    {
        if (_ready.Count == 0) _remote.StalledSince = null;
        foreach (StreamTask task in _awaited)
        {
            task.AwaitedSince = _ready.Count == 0 ? null : task.AwaitedSince ?? context.Now;
            task.IsGivenUp = context.Now - task.AwaitedSince >= context.Options.PaceTimeout;
            if (task.IsGivenUp) context.OnPaceTimeout(task.Inputs);
        }
    }
}
