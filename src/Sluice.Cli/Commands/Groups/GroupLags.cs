namespace Sluice.Cli.Commands.Groups;

/// <summary>Reads the lag of many groups at once.</summary>
internal static class GroupLags
{
    /// <summary>Leaves out groups that have been deleted meanwhile, and those of kinds that the client cannot describe.</summary>
    public static async Task<GroupLag[]> ReadLagsAsync(this IGroupAdmin admin, IEnumerable<GroupListing> groups, CancellationToken stop)
    {
        IEnumerable<GroupListing> consumers = groups.Where(static group => group.Kind is not (GroupKind.Share or GroupKind.Streams));
        return [.. (await Task.WhenAll(consumers.Select(ReadAsync))).OfType<GroupLag>()];

        async Task<GroupLag?> ReadAsync(GroupListing group)
        {
            try
            {
                return await admin.DescribeGroupLagAsync(group.Id, stop);
            }
            catch (KafkaException e) when (e.Error.Code == ErrorCode.GroupIdNotFound)
            {
                return null;
            }
        }
    }
}
