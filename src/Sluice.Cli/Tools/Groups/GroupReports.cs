namespace Sluice.Cli.Tools.Groups;

/// <summary><c>kafka-consumer-groups --list</c> and <c>--describe</c>.</summary>
internal sealed class GroupReports(GroupQueries queries, ConsumerGroupsArguments request, Output output)
{
    private bool IsVerbose => request.Has("verbose");

    public async Task ListAsync()
    {
        bool showsKind = request.Has("type");
        bool showsState = request.Has("state");
        bool isTable = showsKind || showsState;
        GroupKind[] kinds = GroupFlagParser.ParseKinds(request.Value("type"));
        GroupListing[] groups = await queries.ListAsync(GroupFlagParser.ParseStates(request.Value("state")), kinds, isWrapped: !isTable);
        output.Out.Write(
            isTable ? GroupTables.FormatListing(groups, showsKind, showsState) : string.Concat(groups.Select(static g => g.Id + "\n")));
    }

    /// <summary>Prints nothing unless all groups can be described.</summary>
    public async Task DescribeAsync(string[] names)
    {
        GroupDescription[] groups =
        [
            .. (await queries.DescribeAsync(names)).Select(static result => GroupQueries.ValueOf(result, isWrapped: false))
                .OrderBy(static group => group.Id, StringComparer.Ordinal),
        ];
        Func<GroupDescription, string> format = request.Has("members") ? group => GroupTables.FormatMembers(group, IsVerbose)
            : request.Has("state") ? await PrepareStatesAsync()
            : await PrepareOffsetsAsync(groups);
        foreach (GroupDescription group in groups)
        {
            if (group.State == GroupState.Empty) output.Error.WriteLine($"\nConsumer group '{group.Id}' has no active members.");
            else if (group.State != GroupState.Stable) output.Error.WriteLine($"\nWarning: Consumer group '{group.Id}' is rebalancing.");
            output.Out.Write(format(group));
        }
    }

    private async Task<Func<GroupDescription, string>> PrepareStatesAsync()
    {
        Dictionary<int, string> addresses = await queries.FindAddressesAsync();
        return group => GroupTables.FormatState(group, addresses.GetValueOrDefault(group.CoordinatorId, "-"), IsVerbose);
    }

    private async Task<Func<GroupDescription, string>> PrepareOffsetsAsync(GroupDescription[] groups)
    {
        var committed = await queries.ListCommittedAsync(groups.Select(static group => group.Id));
        TopicPartition[] partitions =
        [
            .. committed.Values.SelectMany(static offsets => offsets).Select(static offset => offset.TopicPartition),
            .. groups.SelectMany(static group => group.Members).SelectMany(static member => member.Partitions),
        ];
        Dictionary<TopicPartition, bool> hasLeader = await queries.FindLeadersAsync(partitions);
        var ends = await queries.FindOffsetsAsync(partitions.Where(hasLeader.GetValueOrDefault), OffsetSpec.Latest);
        return group => GroupTables.FormatOffsets(group, committed[group.Id], ends, IsVerbose);
    }
}
