using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Groups;

/// <summary>
/// What the tools for groups ask the cluster. A failure becomes a <see cref="CommandFailedException"/> with the words of Kafka's
/// tools, and the client's own explanation goes to standard error.
/// </summary>
internal sealed class GroupQueries(IAdminClient admin, Output output)
{
    /// <summary>Some paths of Kafka's tool wrap an exception once more than others, which shows in the message.</summary>
    private const string Wrapped = "java.util.concurrent.ExecutionException: ";

    public IAdminClient Admin => admin;

    /// <summary>A group that has only offsets has no protocol.</summary>
    public static bool IsForConsumers(string protocolType) => protocolType is "" or "consumer";

    /// <summary>Returns the partitions of a topic, or none if it could not be described.</summary>
    public static IEnumerable<TopicPartition> PartitionsOf(AdminResult<string, TopicDescription> topic) =>
        topic.Value?.Partitions.Select(partition => new TopicPartition(topic.Item, partition.Id)) ?? [];

    /// <summary>Awaits a call for several items.</summary>
    /// <param name="javaCall">How Java's client names the call when its time is over.</param>
    /// <param name="call">The call.</param>
    /// <param name="fail">Returns the results, or throws, if the whole call has failed.</param>
    public async Task<IReadOnlyList<T>> RunAsync<T>(string javaCall, Task<IReadOnlyList<T>> call, Func<Error, IEnumerable<T>> fail)
    {
        try
        {
            return await call;
        }
        catch (KafkaException e)
        {
            output.Fail(e is KafkaAuthenticationException ? JavaErrorNames.Explain(e.Error, e.Message) : e.Message);
            return [.. fail(JavaErrorNames.OfCall(javaCall, e.Error))];
        }
    }

    /// <summary>Returns the groups of all kinds, in the order in which Kafka's tools print them.</summary>
    public async Task<GroupListing[]> ListAllAsync() => InJavaOrder(await FindAsync([], failurePrefix: ""));

    /// <summary>Returns the groups of consumers in these states and of these kinds. An empty list stands for all.</summary>
    public async Task<GroupListing[]> ListAsync(GroupState[] states, GroupKind[] kinds, bool isWrapped)
    {
        string prefix = $"{(isWrapped ? Wrapped : "")}org.apache.kafka.common.KafkaException: ";
        return InJavaOrder((await FindAsync(states, prefix))
            .Where(group => IsForConsumers(group.ProtocolType) && (kinds is [] || kinds.Contains(group.Kind))));
    }

    /// <summary>Returns each group, or why it is not a group of consumers, in the order in which Kafka's tool goes through them.</summary>
    public async Task<AdminResult<string, GroupDescription>[]> DescribeAsync(string[] groups) =>
        (await RunAsync(
            "describeConsumerGroups(api=FIND_COORDINATOR)",
            admin.DescribeGroupsAsync(groups),
            error => groups.Select(group => new AdminResult<string, GroupDescription>(group, null, error))))
        .Select(RefuseOtherKinds).InHashOrder(static result => JavaOrder.HashOf(result.Item), JavaOrder.CapacityOfCopy(groups.Length));

    /// <summary>Returns the description, or throws what Kafka's tool says about a group that it cannot use.</summary>
    public static GroupDescription ValueOf(AdminResult<string, GroupDescription> result, bool isWrapped) => result switch
    {
        { Value: { } group } when IsForConsumers(group.ProtocolType) => group,
        { Value: { } group } => throw new CommandFailedException(
            $"{(isWrapped ? Wrapped : "")}java.lang.IllegalArgumentException: "
            + $"GroupId {group.Id} is not a consumer group ({group.ProtocolType})."),
        _ => throw new CommandFailedException((isWrapped ? Wrapped : "") + JavaErrorNames.FormatForGroup(result.Error!, result.Item)),
    };

    public async Task<Dictionary<string, IReadOnlyList<TopicPartitionOffset>>> ListCommittedAsync(IEnumerable<string> groups) =>
        await CollectAsync("offsetFetch(api=OFFSET_FETCH)", admin.ListOffsetsOfGroupsAsync(groups), static offsets => offsets);

    /// <summary>Returns each topic, or why it can't be described.</summary>
    public Task<IReadOnlyList<AdminResult<string, TopicDescription>>> DescribeTopicsAsync(string[] topics) => RunAsync(
        "listNodes",
        admin.DescribeTopicsAsync(topics),
        error => topics.Select(topic => new AdminResult<string, TopicDescription>(topic, null, error)));

    /// <summary>Returns whether each partition of the topics of these partitions has a leader.</summary>
    public async Task<Dictionary<TopicPartition, bool>> FindLeadersAsync(IEnumerable<TopicPartition> partitions)
    {
        Dictionary<string, IReadOnlyList<PartitionDescription>> topics = await CollectAsync(
            "listNodes", admin.DescribeTopicsAsync(partitions.Select(static one => one.Topic)), static topic => topic.Partitions);
        return (from topic in topics
                from partition in topic.Value
                select (new TopicPartition(topic.Key, partition.Id), partition.Leader is not null)).ToDictionary();
    }

    /// <summary>Returns an offset of each partition. It is negative if there is no record since a time.</summary>
    public Task<Dictionary<TopicPartition, long>> FindOffsetsAsync(IEnumerable<TopicPartition> partitions, OffsetSpec at) =>
        CollectAsync("listOffsets(api=LIST_OFFSETS)", admin.ListOffsetsAsync(partitions, at), static found => found.Offset.Value);

    /// <summary>Returns the host and port of each broker.</summary>
    public async Task<Dictionary<int, string>> FindAddressesAsync()
    {
        return (await RunAsync("listNodes", ListBrokersAsync(), static error => throw Failure(error)))
            .ToDictionary(static broker => broker.Id, static broker => $"{broker.Host}:{broker.Port}");

        async Task<IReadOnlyList<BrokerDescription>> ListBrokersAsync() => (await admin.DescribeClusterAsync()).Brokers;
    }

    private Task<IReadOnlyList<GroupListing>> FindAsync(GroupState[] states, string failurePrefix) => RunAsync(
        "listGroups",
        admin.FindGroupsAsync(states),
        _ => throw new CommandFailedException($"{failurePrefix}Failed to find brokers to send ListGroups"));

    private static GroupListing[] InJavaOrder(IEnumerable<GroupListing> groups) =>
        groups.InHashOrder(static group => JavaOrder.HashOf(group.Id));

    private async Task<Dictionary<TItem, TResult>> CollectAsync<TItem, TValue, TResult>(
        string javaCall, Task<IReadOnlyList<AdminResult<TItem, TValue>>> call, Func<TValue, TResult> select)
        where TItem : notnull
        where TValue : class
    {
        IReadOnlyList<AdminResult<TItem, TValue>> results = await RunAsync(javaCall, call, static error => throw Failure(error));
        if (results.FirstOrDefault(static result => !result.IsSuccess)?.Error is not { } first)
            return results.ToDictionary(static result => result.Item, result => select(result.Value!));
        output.Fail(first.Reason);
        throw Failure(first);
    }

    private static CommandFailedException Failure(Error error) => new(Wrapped + JavaErrorNames.Format(error));

    /// <summary>Sluice's client describes share groups too, and quotes another response than Java's for streams groups.</summary>
    private static AdminResult<string, GroupDescription> RefuseOtherKinds(AdminResult<string, GroupDescription> result)
    {
        bool isStreams = result.Error?.BrokerMessage == $"Group {result.Item} is not a classic group.";
        if (result.Value?.Kind != GroupKind.Share && !isStreams) return result;
        string message = $"Group {result.Item} is not a consumer group.";
        return new(result.Item, null, new Error(ErrorCode.GroupIdNotFound, "SLU4001", message) { BrokerMessage = message });
    }
}
