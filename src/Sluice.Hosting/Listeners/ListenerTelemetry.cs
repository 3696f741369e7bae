using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;

namespace Sluice.Hosting.Listeners;

/// <summary>The spans and metrics of all listeners in the process, with the names of OpenTelemetry's conventions for messaging.</summary>
internal static class ListenerTelemetry
{
    /// <summary>The name of the activity source and of the meter. Applications know it.</summary>
    public const string Name = "Sluice.Hosting";

    private const int MaxLinks = 128;
    private const string ErrorType = "error.type";

    private static readonly ConcurrentDictionary<Listener, bool> Running = new();
    private static readonly ActivitySource Activities = new(Name, typeof(Listener).Assembly.GetName().Version?.ToString(3));
    private static readonly Meter Meter = new(Name, Activities.Version);
    private static readonly Histogram<double> Duration = CreateInstruments();

    /// <summary>True if somebody wants a span or a duration for each call of a handler.</summary>
    public static bool ObservesCalls => Activities.HasListeners() || Duration.Enabled;

    public static void Add(Listener listener) => Running[listener] = true;

    public static void Remove(Listener listener) => Running.TryRemove(listener, out _);

    public static long? StartMeasuring(ListenerRuntime runtime) => Duration.Enabled ? runtime.Time.GetTimestamp() : null;

    public static Activity? StartProcessing(ListenerRuntime runtime, Job job, bool isBatch) =>
        Activities.HasListeners() ? StartSpan(runtime, job, isBatch) : null;

    public static void OnProcessed(ListenerRuntime runtime, Job job, Activity? span, long? start, Exception? failure)
    {
        if (failure is not null) MarkFailed(span, failure);
        if (start is not null) Measure(runtime, job, start.Value, failure);
    }

    public static void OnCommitted(
        ListenerRuntime runtime, IEnumerable<TopicPartitionOffset> offsets, DateTimeOffset start, Exception? failure)
    {
        if (!Activities.HasListeners()) return;
        string? topic = offsets.Select(static one => one.Topic).Distinct().ToArray() is [string only] ? only : null;
        TagList tags = TagsOf(runtime, "commit", "settle", topic);
        using Activity? span = Activities.StartActivity(
            topic is null ? "commit" : $"commit {topic}", ActivityKind.Client, default(ActivityContext), tags, null, start);
        if (failure is not null) MarkFailed(span, failure);
    }

    private static Activity? StartSpan(ListenerRuntime runtime, Job job, bool isBatch)
    {
        TagList tags = TagsOf(runtime, job);
        RecordFacts first = job.Run[job.Start];
        Job[] jobs = [job, .. job.Companions];
        if (isBatch) tags.Add("messaging.batch.message_count", jobs.Sum(static one => one.Size));
        else tags.Add("kafka.offset", first.Offset);
        if (!isBatch && first.IsTombstone) tags.Add("kafka.message.tombstone", true);
        TraceLink mode = runtime.Options.TraceLink;
        ActivityLink[] links = mode == TraceLink.None ? [] :
        [
            .. jobs.SelectMany(static one => Enumerable.Range(one.Start, one.Size), static (one, i) => FindOrigin(one.Run[i].Headers))
                .Where(static origin => origin != default).Distinct().Take(MaxLinks).Select(static origin => new ActivityLink(origin)),
        ];
        ActivityContext parent = mode == TraceLink.ParentAndLink && !isBatch && links.Length > 0 ? links[0].Context : default;
        return Activities.StartActivity($"process {job.Partition.Id.Topic}", ActivityKind.Consumer, parent, tags, links);
    }

    private static void Measure(ListenerRuntime runtime, Job job, long start, Exception? failure)
    {
        TagList tags = TagsOf(runtime, job);
        if (failure is not null) tags.Add(ErrorType, failure.GetType().ToString());
        Duration.Record(runtime.Time.GetElapsedTime(start).TotalSeconds, in tags);
    }

    private static void MarkFailed(Activity? span, Exception failure) =>
        span?.SetStatus(ActivityStatusCode.Error, failure.Message).SetTag(ErrorType, failure.GetType().ToString());

    private static ActivityContext FindOrigin(Headers headers)
    {
        DistributedContextPropagator.Current.ExtractTraceIdAndState(headers, Get, out string? parent, out string? state);
        return ActivityContext.TryParse(parent, state, isRemote: true, out ActivityContext context) ? context : default;

        static void Get(object? carrier, string name, out string? value, out IEnumerable<string>? values) =>
            (value, values) = (((Headers)carrier!).GetString(name), null);
    }

    private static TagList TagsOf(ListenerRuntime runtime) =>
        new() { { "messaging.system.name", "kafka" }, { "messaging.consumer.group.name", runtime.Options.GroupId } };

    private static TagList TagsOf(ListenerRuntime runtime, Job job)
    {
        TagList tags = TagsOf(runtime, "process", "process", job.Partition.Id.Topic);
        if (job.IsMerged) return tags;
        tags.Add("messaging.destination.partition.id", job.Partition.Id.Partition.ToString(CultureInfo.InvariantCulture));
        return tags;
    }

    private static TagList TagsOf(ListenerRuntime runtime, string operation, string type, string? topic)
    {
        TagList tags = TagsOf(runtime);
        tags.Add("messaging.operation.name", operation);
        tags.Add("messaging.operation.type", type);
        if (topic is not null) tags.Add("messaging.destination.name", topic);
        return tags;
    }

    private static Histogram<double> CreateInstruments()
    {
        Meter.CreateObservableUpDownCounter(
            "sluice.listener.in_flight", Observe<long>(static one => one.Status.InFlight), "{message}", "Deserialized records in memory.");
        Meter.CreateObservableUpDownCounter(
            "sluice.listener.blocked_partitions",
            Observe<long>(static one => one.Status.Blocked.Count),
            "{partition}",
            "Partitions that can't get past a record.");
        Meter.CreateObservableCounter(
            "sluice.listener.retries", Observe(static one => one.Runtime.Retries), "{attempt}", "Failed attempts that are repeated.");
        Meter.CreateObservableCounter(
            "sluice.listener.dead_lettered", Observe(static one => one.Runtime.DeadLettered), "{message}", "Records that were given up.");
        Meter.CreateObservableGauge(
            "sluice.consumer.lag.time", Observe(static one => one.Status.LagTime.TotalSeconds), "s", "The age of the oldest open record.");
        return Meter.CreateHistogram("messaging.process.duration", "s", "The time of a handler's call.", null, new InstrumentAdvice<double>
        {
            HistogramBucketBoundaries = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10],
        });
    }

    private static Func<IEnumerable<Measurement<T>>> Observe<T>(Func<Listener, T> read)
        where T : struct => () => Running.Keys.Select(listener =>
        {
            TagList tags = TagsOf(listener.Runtime);
            tags.Add("sluice.listener.id", listener.Id);
            return new Measurement<T>(read(listener), in tags);
        });
}
