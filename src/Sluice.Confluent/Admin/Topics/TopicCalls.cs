namespace Sluice.Confluent.Admin;

/// <summary>Creates, deletes and describes topics.</summary>
internal static class TopicCalls
{
    public static Task CreateAsync(Handle handle, IEnumerable<TopicSpecification> topics, CreateTopicsOptions options)
    {
        NewTopic[] wanted = [.. topics.Select(Write)];
        return handle.CallAsync(options.RequestTimeout, async (admin, token) =>
        {
            var results = await admin.CreateTopicsAsync(wanted, options.ValidateOnly, token).ConfigureAwait(false);
            List<CreateTopicReport> reports =
                [.. results.Select(one => new CreateTopicReport { Topic = one.Item, Error = one.GetError() })];
            return reports.Exists(static one => one.Error.IsError) ? throw new CreateTopicsException(reports) : reports;
        });
    }

    public static Task DeleteAsync(Handle handle, IEnumerable<string> topics, DeleteTopicsOptions options)
    {
        string[] names = [.. topics.Select(static name => AdminCalls.Require(name, "topic"))];
        return handle.CallAsync(options.RequestTimeout, async (admin, token) =>
        {
            var results = await admin.DeleteTopicsAsync(names, token).ConfigureAwait(false);
            List<DeleteTopicReport> reports =
                [.. results.Select(one => new DeleteTopicReport { Topic = one.Item, Error = one.GetError() })];
            return reports.Exists(static one => one.Error.IsError) ? throw new DeleteTopicsException(reports) : reports;
        });
    }

    public static Task<DescribeTopicsResult> DescribeAsync(Handle handle, TopicCollection topics, DescribeTopicsOptions options) =>
        handle.CallAsync(options.RequestTimeout, async (admin, token) =>
        {
            var results = await admin.DescribeTopicsAsync(topics.Topics, token).ConfigureAwait(false);
            ClusterDescription cluster = await admin.DescribeClusterAsync(token).ConfigureAwait(false);
            var found = results.Select(one => new TopicDescription
            {
                Name = one.Item,
                TopicId = new Uuid((long)(one.Value?.Id.High ?? 0), (long)(one.Value?.Id.Low ?? 0)),
                Error = one.GetError(),
                IsInternal = one.Value?.IsInternal ?? false,
                Partitions = one.Value?.Partitions.Select(partition => Read(partition, cluster)).ToList() ?? [],
                AuthorizedOperations = AdminCalls.Read(one.Value?.AuthorizedOperations ?? [], options.IncludeAuthorizedOperations),
            }).ToList();
            return found.Exists(static one => one.Error.IsError)
                ? throw new DescribeTopicsException(new() { TopicDescriptions = found })
                : new DescribeTopicsResult { TopicDescriptions = found };
        });

    private static TopicPartitionInfo Read(PartitionDescription partition, ClusterDescription cluster) => new()
    {
        Partition = partition.Id,
        Leader = partition.Leader is { } leader ? cluster.GetNode(leader) : null,
        Replicas = [.. partition.Replicas.Select(cluster.GetNode)],
        ISR = [.. partition.InSync.Select(cluster.GetNode)],
    };

    private static NewTopic Write(TopicSpecification topic)
    {
        var created = new NewTopic(AdminCalls.Require(topic.Name, "topic")) { Configs = topic.Configs };
        if (topic.ReplicasAssignments is not { } replicas)
            return created with { Partitions = topic.NumPartitions, ReplicationFactor = topic.ReplicationFactor };
        IEnumerable<int> partitions = Enumerable.Range(0, replicas.Count);
        if (topic.ReplicationFactor == -1 && partitions.All(replicas.ContainsKey))
            return created with { Replicas = [.. partitions.Select(partition => replicas[partition])] };
        throw new ArgumentException(
            $"The topic \"{topic.Name}\" has ReplicasAssignments. Number them from 0 without gaps, and leave ReplicationFactor at -1.");
    }
}
