using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Groups;

/// <summary><c>kafka-consumer-groups --delete</c> and <c>--delete-offsets</c>.</summary>
internal sealed class GroupDeletions(GroupQueries queries, Output output)
{
    /// <summary>The partition in the result for a topic whose partitions are unknown.</summary>
    private const int NoPartition = -1;

    public async Task DeleteGroupsAsync(string[] groups)
    {
        IReadOnlyList<AdminResult<string>> results = await queries.RunAsync(
            "deleteConsumerGroups(api=FIND_COORDINATOR)",
            queries.Admin.DeleteGroupsAsync(groups),
            error => groups.Select(group => new AdminResult<string>(group, error)));
        string deleted = string.Join(", ", Select(hasFailed: false).Select(static result => $"'{result.Item}'"));
        AdminResult<string>[] failed = Select(hasFailed: true);
        if (failed is [])
        {
            output.Out.WriteLine($"Deletion of requested consumer groups ({deleted}) was successful.");
            return;
        }
        ConsumerGroupsTool.WriteError(output, "Deletion of some consumer groups failed:");
        foreach ((string group, Error? error) in failed)
            output.Out.WriteLine($"* Group '{group}' could not be deleted due to: {JavaErrorNames.FormatForGroup(error!, group)}");
        if (deleted.Length > 0) output.Out.WriteLine($"\nThese consumer groups were deleted successfully: {deleted}");

        AdminResult<string>[] Select(bool hasFailed) =>
            results.Where(result => result.Error is not null == hasFailed).InHashOrder(static result => JavaOrder.HashOf(result.Item));
    }

    public async Task DeleteOffsetsAsync(string group, IReadOnlyList<string> names)
    {
        (string[] topics, TopicPartition[] named) = GroupFlagParser.ParseTopics(names);
        IReadOnlyList<AdminResult<string, TopicDescription>> described = await queries.DescribeTopicsAsync(topics);
        TopicPartition[] partitions = named.Union(described.SelectMany(GroupQueries.PartitionsOf)).InHashOrder(JavaOrder.HashOf);
        IReadOnlyList<AdminResult<TopicPartition>> results = await queries.RunAsync(
            "deleteConsumerGroupOffsets(api=FIND_COORDINATOR)",
            queries.Admin.DeleteGroupOffsetsAsync(group, partitions),
            error => partitions.Select(partition => new AdminResult<TopicPartition>(partition, error)));

        // The client sends no request without partitions, but Kafka's tool tells even then whether the group exists.
        Error? first = partitions is []
            ? (await queries.DescribeAsync([group]))[0].Error
            : results.Select(static result => result.Error).FirstOrDefault(static error => error is not null);
        if (first is null) output.Out.WriteLine($"Request succeeded for deleting offsets from group {group}.");
        else ConsumerGroupsTool.WriteError(output, Summarize(first.Code));

        IEnumerable<AdminResult<TopicPartition>> unknown =
            from topic in described
            where !topic.IsSuccess
            select new AdminResult<TopicPartition>(new(topic.Item, NoPartition), topic.Error);
        output.Out.Write(FormatResults(results.Concat(unknown)));
    }

    private static string Summarize(ErrorCode code) => code switch
    {
        ErrorCode.InvalidGroupId or ErrorCode.GroupIdNotFound or ErrorCode.GroupAuthorizationFailed or ErrorCode.NonEmptyGroup =>
            code.Message(),
        ErrorCode.GroupSubscribedToTopic or ErrorCode.TopicAuthorizationFailed or ErrorCode.UnknownTopicOrPartition =>
            "Encountered some partition-level error, see the follow-up details.",
        _ => $"Encountered some unknown error: {code.KafkaName()}",
    };

    /// <summary>Kafka's tool sorts the partitions as texts, so 10 comes before 2.</summary>
    private static string FormatResults(IEnumerable<AdminResult<TopicPartition>> results) =>
        "\n" + ColumnTable.Format<AdminResult<TopicPartition>>(
            [.. results.OrderBy(static result => $"{result.Item.Topic}{result.Item.Partition}", StringComparer.Ordinal)],
            new("TOPIC", 15, static result => result.Item.Topic) { Grows = true },
            new("PARTITION", 10, static result => result.Item.Partition < 0 ? null : result.Item.Partition),
            new("STATUS", 15, static result => result.Error is null ? "Successful" : $"Error: {JavaErrorNames.Format(result.Error)}"));
}
