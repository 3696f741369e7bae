using System.Diagnostics;
using System.Globalization;
using Sluice.Configuration;
using Sluice.Connections;

namespace Sluice.Telemetry;

/// <summary>
/// The spans of a consumer: <c>poll</c> for each batch that the application gets, and <c>process</c> for what it does with records, as far
/// as it says so.
/// </summary>
internal sealed class ConsumerSpans(ConsumerSettings settings, ClientRuntime runtime)
{
    /// <summary>This many links are enough to find the producers of a batch. Many tools don't keep more.</summary>
    private const int MaxLinks = 128;

    private readonly ActivitySource _activities = runtime.Telemetry.Activities;

    /// <summary>Records that the application has got a batch, after it has waited for it since then.</summary>
    public void OnPolled<TKey, TValue>(IReadOnlyList<ConsumeResult<TKey, TValue>> batch, DateTimeOffset start)
    {
        if (!_activities.HasListeners()) return;
        StartForBatch("poll", "receive", ActivityKind.Client, batch, start)?.Dispose();
    }

    /// <summary>
    /// Starts a span for the processing of a record, or returns null if nobody wants it. The span of the producer is its parent, and it has
    /// a link to it too.
    /// </summary>
    public Activity? StartProcessing<TKey, TValue>(in ConsumeResult<TKey, TValue> record)
    {
        if (!_activities.HasListeners()) return null;
        ActivityContext origin = TraceContext.Find(record.Headers);
        TagList tags = TagsOf("process", "process", record.Topic);
        tags.Add(SemanticNames.Partition, record.Partition.ToString(CultureInfo.InvariantCulture));
        tags.Add(SemanticNames.Offset, record.Offset.Value);
        if (record.IsTombstone) tags.Add(SemanticNames.Tombstone, true);
        return _activities.StartActivity(
            $"process {record.Topic}", ActivityKind.Consumer, origin, tags, TraceContext.LinkTo(origin));
    }

    /// <summary>
    /// Starts a span for the processing of a batch. It has only links to the spans of the producers, because it can't have several parents.
    /// </summary>
    public Activity? StartProcessing<TKey, TValue>(IReadOnlyList<ConsumeResult<TKey, TValue>> batch) =>
        _activities.HasListeners() ? StartForBatch("process", "process", ActivityKind.Consumer, batch) : null;

    private Activity? StartForBatch<TKey, TValue>(
        string operation, string type, ActivityKind kind, IReadOnlyList<ConsumeResult<TKey, TValue>> batch, DateTimeOffset start = default)
    {
        string? topic = batch.Count > 0 ? batch[0].Topic : null;
        if (batch.Any(record => record.Topic != topic)) topic = null; // there is none that fits all
        TagList tags = TagsOf(operation, type, topic);
        tags.Add(SemanticNames.MessageCount, batch.Count);
        IEnumerable<ActivityLink> links = batch.Select(static record => TraceContext.Find(record.Headers))
            .Where(static origin => origin != default).Distinct().Take(MaxLinks).Select(static origin => new ActivityLink(origin));
        return _activities.StartActivity(
            topic is null ? operation : $"{operation} {topic}", kind, default(ActivityContext), tags, links.ToArray(), start);
    }

    private TagList TagsOf(string operation, string type, string? topic)
    {
        var tags = new TagList
        {
            { SemanticNames.SystemName, SemanticNames.Kafka },
            { SemanticNames.Operation, operation },
            { SemanticNames.OperationType, type },
            { SemanticNames.ClientId, settings.ClientId },
        };
        if (topic is not null) tags.Add(SemanticNames.Topic, topic);
        if (settings.GroupId is not null) tags.Add(SemanticNames.Group, settings.GroupId);
        return tags;
    }
}
