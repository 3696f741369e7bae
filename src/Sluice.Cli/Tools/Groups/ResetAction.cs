using Sluice.Cli.Terminals;
using Sluice.Cli.Tools.Arguments;
using Sluice.Cli.Tools.Java;

namespace Sluice.Cli.Tools.Groups;

/// <summary><c>kafka-consumer-groups --reset-offsets</c>. It plans for all groups before it changes the first.</summary>
internal sealed class ResetAction(GroupQueries queries, ConsumerGroupsArguments request, ResetScenario scenario, Terminal terminal)
{
    public async Task RunAsync(string[] groups)
    {
        List<(string Group, TopicPartitionOffset[] Offsets)> plans = [];
        foreach (AdminResult<string, GroupDescription> group in await queries.DescribeAsync(groups))
            plans.Add((group.Item, IsInactive(group) ? await PlanAsync(group.Item) : []));
        if (request.Has("execute")) await CommitAsync(plans);

        GroupOffset[] rows =
        [
            .. from plan in plans.InHashOrder(static plan => JavaOrder.HashOf(plan.Group))
               from offset in plan.Offsets
               select new GroupOffset(plan.Group, offset.TopicPartition, offset.Offset),
        ];
        bool hasGroups = request.Groups.Count != 1;
        terminal.Out.Write(request.Has("export") ? ResetCsv.Format(rows, hasGroups) + "\n" : Format(groups, rows));
    }

    private static string Format(string[] groups, GroupOffset[] rows) => groups is [] ? "\n" : "\n" + ColumnTable.Format(
        rows,
        new("GROUP", groups.Select(static group => group.Length).Append(15).Max(), static row => row.Group),
        new("TOPIC", 15, static row => row.Partition.Topic) { Grows = true },
        new("PARTITION", 10, static row => row.Partition.Partition),
        new("NEW-OFFSET", 0, static row => row.Offset));

    /// <summary>A group that doesn't exist is created by its first offsets.</summary>
    private bool IsInactive(AdminResult<string, GroupDescription> result)
    {
        if (result.Error?.Code == ErrorCode.GroupIdNotFound) return true;
        GroupState state = GroupQueries.ValueOf(result, isWrapped: true).State;
        if (state == GroupState.Empty) return true;
        ConsumerGroupsTool.WriteError(
            terminal, $"Assignments can only be reset if the group '{result.Item}' is inactive, but the current state is {state}.");
        return false;
    }

    private async Task<TopicPartitionOffset[]> PlanAsync(string group)
    {
        IReadOnlyList<TopicPartitionOffset> committed = (await queries.ListCommittedAsync([group]))[group];
        TopicPartition[] partitions = request.Has("all-topics")
            ? committed.Select(static offset => offset.TopicPartition).InHashOrder(JavaOrder.HashOf)
            : await FindNamedPartitionsAsync();
        Dictionary<TopicPartition, bool> hasLeader = await queries.FindLeadersAsync(partitions);
        Refuse(partitions.Where(partition => !hasLeader.ContainsKey(partition)), "do not exist");
        Refuse(partitions.Where(partition => !hasLeader[partition]), "have no leader");
        return await scenario.PlanAsync(
            group, partitions, committed.ToDictionary(static one => one.TopicPartition, static one => one.Offset.Value));

        static void Refuse(IEnumerable<TopicPartition> wrong, string problem)
        {
            if (string.Join(',', wrong) is { Length: > 0 } names) throw new CommandFailedException($"The partitions \"{names}\" {problem}");
        }
    }

    private async Task<TopicPartition[]> FindNamedPartitionsAsync()
    {
        if (!request.Has("topic") && !request.Has("from-file"))
            throw new ToolUsageException("One of the reset scopes should be defined: --all-topics, --topic.");
        (string[] topics, TopicPartition[] named) = GroupFlagParser.ParseTopics(request.Topics);
        AdminResult<string, TopicDescription>[] described =
            (await queries.DescribeTopicsAsync(topics)).InHashOrder(static topic => JavaOrder.HashOf(topic.Item), topics.Length);
        if (Array.Find(described, static topic => !topic.IsSuccess)?.Error is not { } error)
            return [.. named.Union(described.SelectMany(GroupQueries.PartitionsOf))];
        terminal.Fail(error.Reason);
        throw new CommandFailedException(JavaErrorNames.MessageOf(error));
    }

    private async Task CommitAsync(List<(string Group, TopicPartitionOffset[] Offsets)> plans)
    {
        // From here on, Ctrl-C waits until all groups are done and reported.
        terminal.ListenForStop();
        List<string> done = [];
        foreach ((string group, TopicPartitionOffset[] offsets) in plans.Where(static plan => plan.Offsets.Length > 0))
        {
            IReadOnlyList<AdminResult<TopicPartition>> results = await queries.RunAsync(
                "offsetCommit(api=OFFSET_COMMIT)",
                queries.Admin.AlterGroupOffsetsAsync(group, offsets),
                error => offsets.Select(offset => new AdminResult<TopicPartition>(offset.TopicPartition, error)));
            if (results.Where(static result => result.Error is not null).ToArray() is [var first, ..] failed)
            {
                terminal.Fail(first.Error!.Reason);
                if (done.Count > 0) terminal.Fail($"These groups were reset before the failure: {string.Join(", ", done)}.");
                string partitions = JavaText.FormatList(failed.Select(static result => result.Item));
                throw new CommandFailedException($"Failed altering group offsets for the following partitions: {partitions}");
            }
            done.Add(group);
        }
    }
}
