namespace Sluice.Streams.Runtime;

/// <summary>The errors of a running application.</summary>
internal static class RuntimeErrors
{
    private static readonly string StartOver = DescribeReset("ID");

    public static string DescribeReset(string application) => "To compute all state again from the inputs, give the application a new id, "
        + $"or stop it and run: sluice group reset {application} --to start --state.";

    public static StreamsFailedException NotCopartitioned(Exception cause) => Fail(ErrorCode.InvalidPartitions, "SLU5300", cause.Message);

    public static StreamsFailedException PartitionsChanged(string topic, int has, int needs) => Fail(
        ErrorCode.InvalidPartitions,
        "SLU5301",
        $"The internal topic {topic} has {has} partitions, but the topics that feed it now need {needs}. Keys would not find their state. "
        + $"{StartOver} To keep the state, call Repartition(\"name\", {has}) on the input whose number of partitions has changed.");

    public static StreamsFailedException WrongSetting(string topic, string name, string? has, string needs) => Fail(
        ErrorCode.InvalidConfig,
        "SLU5302",
        $"The internal topic {topic} has {name}={has}, with which it would lose records or their times. Set {name}={needs} for it.");

    public static StreamsFailedException ChangelogLost(string application, string changelog, string evidence) => Fail(
        ErrorCode.OffsetOutOfRange,
        "SLU5303",
        $"The changelog {changelog} {evidence}, so committed state is missing. Restore the topic if you can. {StartOver} "
        + $"To go on without the missing state, stop all instances, and reset the offsets of the group {application} to where they are.");

    public static StreamsFailedException TopicDeleted(string topic) => Fail(
        ErrorCode.UnknownTopicOrPartition,
        "SLU5304",
        $"The topic {topic} was deleted while the application ran, and its records are lost. Restore it if you can. {StartOver}");

    public static StreamsFailedException NoOffset(TopicPartition partition, string problem) => Fail(
        ErrorCode.OffsetOutOfRange,
        "SLU5305",
        $"The application can't go on in {partition}: {problem}. Reset the offset of its group to where it should go on. {StartOver}");

    public static StreamsFailedException RecordStopsHost(string unit, Exception cause) => new(
        new Error(ErrorCode.InvalidRecord, "SLU5306", $"{unit} has failed, and Retry:WhenExhausted is StopHost.", IsFatal: true), cause);

    public static KafkaException TopicMissing(string topic, string remedy) =>
        new(new Error(ErrorCode.UnknownTopicOrPartition, "SLU5307", $"The topic {topic} doesn't exist. {remedy}", IsRetriable: true));

    public static KafkaException TooLarge(string topic, long bytes, int limit) => new(new Error(
        ErrorCode.MessageTooLarge,
        "SLU5308",
        $"A record for {topic} has {bytes} bytes, which don't fit into max.request.size={limit}. Make it smaller, or raise "
        + "Producer:MaxRequestSize of the application and max.message.bytes of the topic."));

    public static KafkaException NoMember() =>
        new(new Error(ErrorCode.UnknownMemberId, "SLU5309", "The instance is no longer a member of its group.", IsRetriable: true));

    public static KafkaException RestoreEndedEarly(TopicPartition changelog, long read, long written) => new(new Error(
        ErrorCode.NotLeaderOrFollower,
        "SLU5311",
        $"A broker has said that {changelog} ends at offset {read}, but it is committed up to {written}.",
        IsRetriable: true));

    public static StreamsFailedException UnfitType(string problem) => Fail(ErrorCode.InvalidConfig, "SLU5320", problem);

    public static StreamsFailedException StepLacksRows(string application, string step, string table) => Fail(
        ErrorCode.InvalidConfig,
        "SLU5321",
        $"The step {step} is new, but the table before it has rows already, in {table}. The step would see only their later changes, so "
        + $"its results would be wrong. Remove it, or put it into an application of its own. {DescribeReset(application)}");

    /// <param name="counts">The number of partitions of each topic. The commands must not move the offsets that remain.</param>
    public static StreamsFailedException StateWithoutOffsets(
        string application, TopicPartition[] lacking, IReadOnlyDictionary<string, int> counts)
    {
        IEnumerable<string> commands =
            from topic in lacking.GroupBy(static id => id.Topic, static id => id.Partition)
            group $" --topic {topic.Key}" by topic.Count() == counts[topic.Key] ? "" : $" --partition {string.Join(',', topic)}" into alike
            select $"sluice group reset {application} --to @TIME{string.Concat(alike)}{alike.Key}";
        string topics = string.Join(", ", lacking.Select(static id => id.Topic).Distinct());
        return Fail(
            ErrorCode.OffsetOutOfRange,
            "SLU5324",
            $"The application {application} has state, but its group lacks offsets in {topics}. They have expired or were deleted, "
            + "so nobody knows which records the state includes, and records would be counted twice. To keep the state, set the "
            + $"offsets to where the application stopped, for example by the time: {string.Join("; ", commands)}. "
            + $"To compute all state again from the inputs, run that and then: sluice group reset {application} --to start --state. "
            + "Or give the application a new id.");
    }

    /// <param name="empty">The new stores.</param>
    /// <param name="unused">The stores that have data, but no step.</param>
    public static StreamsFailedException StepSeemsRenamed(string application, string[] empty, string[] unused) => Fail(
        ErrorCode.InvalidConfig,
        "SLU5328",
        $"The application {application} no longer uses its state in {Quote(unused)}, and {Quote(empty)} would begin empty, without the "
            + "records that are processed already. If you have renamed a step, keep its state by changing the name back from "
            + $"{Quote(empty)} to {Quote(unused)}. To accept the empty start, add this to the options in MapStreams: "
            + string.Concat(unused.Select(static store => $"options.RetiredStores.Add(\"{store}\"); "))
            + $"Or add {string.Join(',', unused)} to the setting Kafka:Streams:{application}:RetiredStores. {DescribeReset(application)}");

    public static StreamsFailedException StateHasGap(string application, string[] stores, TopicPartition input) => Fail(
        ErrorCode.InvalidConfig,
        "SLU5329",
        $"The state of {application} in {Quote(stores)} lacks records of {input}, because a version without that step has processed them. "
            + "To go on with the state as it is, add this to the options in MapStreams, for one deploy: "
            + string.Concat(stores.Select(static store => $"options.IncompleteStores.Add(\"{store}\"); "))
            + $"Or add {string.Join(',', stores)} to the setting Kafka:Streams:{application}:IncompleteStores. "
            + "To let the step begin empty, give it a new name, and add its old store to options.RetiredStores. "
            + DescribeReset(application));

    public static StreamsFailedException RepartitionIsAbandoned(string application, TopicPartitionOffset waiting) => Fail(
        ErrorCode.InvalidConfig,
        "SLU5325",
        $"The application {application} no longer reads {waiting.Topic}, but has not processed the records from {waiting} on, which "
            + "would be lost. Give the step its earlier name. Or pause the producers of the inputs, and run the earlier version until "
            + $"the group has no lag in that topic. To give the records up, run: sluice topic delete {waiting.Topic}.");

    public static KafkaException RepartitionIsInUse(string application, string topic) => new(new Error(
        ErrorCode.RebalanceInProgress,
        "SLU5326",
        $"This version of {application} doesn't read {topic}, but other instances may still use that topic, and records in it would be "
            + "lost. Stop all instances of the version that reads it. This instance waits until then.",
        IsRetriable: true));

    public static KafkaException DroppedRecordsAreDenied(string topic) => new(new Error(
        ErrorCode.TopicAuthorizationFailed,
        "SLU5327",
        $"The application may not use the topic {topic}, in which it keeps the records that are late or have no key. Such a record "
            + "blocks its task until you grant Create and Write on that topic.",
        IsRetriable: true));

    /// <param name="remedy">The partitioner with which the keys would meet, if there is one.</param>
    public static StreamsFailedException OtherPartitioner(
        string application, string topic, KeySample keys, string partner, Partitioner? remedy)
    {
        string advice = remedy is null
            ? $"Call Repartition(\"name\") on {topic}. For a table, that is From(topic).Repartition(name).ToTable(name)."
            : $"They fit {remedy}, the default of {(remedy == Partitioner.ConsistentRandom ? "Confluent.Kafka" : "Java and Sluice")}. "
                + $"Set Kafka:Streams:{application}:Producer:Partitioner to {remedy}.";
        return Fail(
            ErrorCode.InvalidConfig,
            "SLU5322",
            $"{keys.Misplaced} of {keys.Keys} keys in {topic} were placed by another partitioner, and would not meet those of {partner}. "
            + $"{advice} If the application has run before, it has missed partners. {DescribeReset(application)} "
            + "To run it as it is, set CheckPartitioner to false.");
    }

    public static StreamsFailedException PartitionerChanged(string application, string store, Partitioner earlier) => Fail(
        ErrorCode.InvalidConfig,
        "SLU5323",
        $"The store {store} was filled with the partitioner {earlier}, so keys would no longer find their state. "
        + $"Set Kafka:Streams:{application}:Producer:Partitioner to {earlier}. {DescribeReset(application)}");

    public static StateUnavailableException Unavailable(string store, StateLocation? location)
    {
        string reason = location switch
        {
            null => $"This instance doesn't know where the state {store} is, because it has no contact with its group. Try again.",
            { IsLocal: true } => $"Partition {location.Partition} of the state {store} is being restored. Try again.",
            { Endpoint: null } => $"Partition {location.Partition} of the state {store} is on another instance, which has no Endpoint.",
            _ => $"Partition {location.Partition} of the state {store} is on the instance {location.Endpoint}. Ask there.",
        };
        return new(new Error(ErrorCode.NotLeaderOrFollower, "SLU5310", reason, IsRetriable: location?.IsLocal != false), location);
    }

    private static string Quote(string[] names) => string.Join(", ", names.Select(static name => $"\"{name}\""));

    private static StreamsFailedException Fail(ErrorCode code, string id, string reason) => new(new Error(code, id, reason, IsFatal: true));
}
