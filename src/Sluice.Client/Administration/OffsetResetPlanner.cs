namespace Sluice.Administration;

/// <summary>Finds out where a group would continue after a reset of its offsets.</summary>
internal sealed class OffsetResetPlanner(IAdminClient admin)
{
    public async Task<OffsetResetPlan> PlanOffsetResetAsync(
        string group, IEnumerable<string> topics, StartFrom to, CancellationToken cancellationToken)
    {
        if (to == StartFrom.Committed) throw new ArgumentException("The committed offsets are those that would be reset.", nameof(to));
        IReadOnlyList<AdminResult<string, TopicDescription>> descriptions = await admin.DescribeTopicsAsync(topics, cancellationToken)
            .Stay();
        List<TopicPartition> partitions =
        [
            .. from description in descriptions
               from one in description.EnsureSuccess().Partitions
               select new TopicPartition(description.Item, one.Id),
        ];
        partitions.Sort();
        Dictionary<TopicPartition, Offset> targets = await FindAsync(partitions, to, cancellationToken).Stay();
        GroupDescription? found = await FindGroupAsync(group, cancellationToken).Stay();
        bool isShare = found?.Kind == GroupKind.Share;
        Dictionary<TopicPartition, Offset> current = isShare
            ? (await admin.ListShareGroupOffsetsAsync(group, cancellationToken).Stay())
                .ToDictionary(static one => one.Partition, static one => one.Start)
            : (await admin.ListGroupOffsetsAsync(group, partitions, cancellationToken).Stay())
                .ToDictionary(static one => one.TopicPartition, static one => one.Offset);
        return new OffsetResetPlan(
            admin,
            group,
            isShare,
            [.. partitions.Select(one => (one, current.GetValueOrDefault(one, Offset.Unset), targets[one]))],
            found?.Members.Count > 0 ? $"The group \"{group}\" has members ({found.Members.Count}). Stop its consumers first." : null);
    }

    private async Task<Dictionary<TopicPartition, Offset>> FindAsync(
        List<TopicPartition> partitions, StartFrom to, CancellationToken cancellationToken)
    {
        OffsetSpec spec = to.StartTime is { } time ? OffsetSpec.At(time)
            : to == StartFrom.Beginning ? OffsetSpec.Earliest : OffsetSpec.Latest;
        var found = new Dictionary<TopicPartition, Offset>();
        // Where nothing is as new as the time, the group waits at the end. An end from later could be behind records that are new enough.
        if (to.StartTime is not null) await AddAsync(OffsetSpec.Latest).Stay();
        await AddAsync(spec).Stay();
        return found;

        async Task AddAsync(OffsetSpec at)
        {
            IReadOnlyList<AdminResult<TopicPartition, PartitionOffset>> results = await admin.ListOffsetsAsync(
                partitions, at, IsolationLevel.ReadUncommitted, cancellationToken).Stay();
            foreach (AdminResult<TopicPartition, PartitionOffset> one in results)
            {
                Offset offset = one.EnsureSuccess().Offset;
                if (!found.TryAdd(one.Item, offset) && offset != Offset.Unset) found[one.Item] = offset;
            }
        }
    }

    private async Task<GroupDescription?> FindGroupAsync(string group, CancellationToken cancellationToken)
    {
        try
        {
            return await admin.DescribeGroupAsync(group, cancellationToken).Stay();
        }
        catch (KafkaException failure) when (failure.Error.Code == ErrorCode.GroupIdNotFound)
        {
            return null; // its first offsets create the group
        }
    }
}
