using System.Buffers.Binary;
using System.Globalization;

namespace Sluice.Cli.Commands.DeadLetters;

/// <summary>
/// A record of a dead-letter topic, and what its headers say. Those of Sluice.Hosting are text. Those of Spring for Apache Kafka have
/// big-endian numbers, and begin with <c>kafka_dlt-</c>, or only with <c>kafka_</c> behind Spring's retry topics. What is missing or
/// malformed is null.
/// </summary>
internal sealed class DeadLetter(ConsumeResult<byte[]?, byte[]?> record)
{
    private const string ReplayedFrom = "sluice-replayed-from";

    private static readonly string[] FailureNames =
        ["sluice-group", "sluice-attempt", "sluice-failed-at", "sluice-retry-due", "sluice-stack-trace", ReplayedFrom];

    private static readonly string[] FailurePrefixes =
        ["sluice-original-", "sluice-error-", "kafka_dlt-", "kafka_original-", "kafka_exception-", "kafka_key-exception-", "retry_topic-"];

    public ConsumeResult<byte[]?, byte[]?> Record => record;

    public string? OriginalTopic => FindText("original-topic", "original-topic");

    public long? OriginalPartition => FindNumber("original-partition");

    public long? OriginalOffset => FindNumber("original-offset");

    public string? Group => FindText("group", "original-consumer-group");

    public long? Attempts => FindNumber("attempt");

    /// <summary>Spring wraps what a listener throws, so the cause says more.</summary>
    public string? ErrorType => FindText("error-type", "exception-cause-fqcn", "exception-fqcn", "key-exception-fqcn");

    public string? ErrorMessage => FindText("error-message", "exception-message", "key-exception-message");

    public string? StackTrace => FindText("stack-trace", "exception-stacktrace", "key-exception-stacktrace");

    public DateTimeOffset? FailedAt =>
        DateTimeOffset.TryParse(FindText("failed-at"), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;

    /// <summary>True in a retry topic of Sluice.Hosting, whose records have the same headers, but have not been given up.</summary>
    public bool AwaitsRetry => FindText("retry-due") is not null;

    /// <summary>About how many bytes the record holds.</summary>
    public long Size => (record.Key?.Length ?? 0L) + (record.Value?.Length ?? 0) + record.Headers.Sum(static one => one.Value.Length);

    /// <summary>
    /// Returns the record as it was before it failed, so that its attempts begin again. It gets a new time, because retention could delete
    /// an old record before it is read. The key chooses the partition only if the original one is not in the target.
    /// </summary>
    public ProducerRecord<byte[]?, byte[]?> Restore(TopicDescription target) => new(target.Name, record.Key, record.Value)
    {
        Partition = target.Name == OriginalTopic && OriginalPartition is >= 0 and long id && id < target.Partitions.Count ? (int)id : null,
        Headers = new Headers(record.Headers.Where(static header => !DescribesFailure(header.Key)))
            .Add(ReplayedFrom, $"{record.Topic}/{record.Partition}/{record.Offset.Value}"),
    };

    private static bool DescribesFailure(string name) =>
        FailureNames.Contains(name) || Array.Exists(FailurePrefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    private string? FindText(string name, params string[] springNames) => record.Headers.GetString($"sluice-{name}")
        ?? springNames.Select(one => FindSpring(one)?.GetString()).FirstOrDefault(static text => text is not null);

    private long? FindNumber(string name)
    {
        if (long.TryParse(FindText(name), NumberStyles.None, CultureInfo.InvariantCulture, out long number)) return number;
        return FindSpring(name)?.Value switch
        {
            { Length: sizeof(int) } bytes => BinaryPrimitives.ReadInt32BigEndian(bytes.Span),
            { Length: sizeof(long) } bytes => BinaryPrimitives.ReadInt64BigEndian(bytes.Span),
            _ => null,
        };
    }

    private Header? FindSpring(string name) =>
        record.Headers.TryGetLast($"kafka_dlt-{name}", out Header found) || record.Headers.TryGetLast($"kafka_{name}", out found)
            ? found
            : null;
}
