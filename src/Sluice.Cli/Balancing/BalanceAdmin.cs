using System.Globalization;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Cli.Balancing;

/// <summary>The requests that balancing needs. Any cluster of Kafka 4.0 or newer understands them.</summary>
/// <param name="bootstrapServers">HOST:PORT, or several with commas.</param>
internal sealed class BalanceAdmin(string bootstrapServers) : ClusterConnections(bootstrapServers)
{
    private const sbyte PreferredLeader = 0;

    /// <summary>The brokers of each partition's replicas.</summary>
    public Dictionary<TopicPartition, int[]> ReadReplicas()
    {
        var metadata = SendToAny<MetadataResponse>(
            ApiKey.Metadata, 12, new MetadataRequest { Topics = null, AllowAutoTopicCreation = false });
        return metadata.Topics.SelectMany(static topic => topic.Partitions.Select(partition =>
            (Key: new TopicPartition(topic.Name!, partition.PartitionIndex), Value: partition.ReplicaNodes.ToArray())))
            .ToDictionary(static pair => pair.Key, static pair => pair.Value);
    }

    /// <summary>The partitions that are being reassigned.</summary>
    public Dictionary<TopicPartition, ListPartitionReassignmentsResponsePartition> ListReassignments()
    {
        var listed = SendToAny<ListPartitionReassignmentsResponse>(
            ApiKey.ListPartitionReassignments, 0, new ListPartitionReassignmentsRequest { Topics = null });
        Check("list the reassignments", listed.ErrorCode, listed.ErrorMessage);
        return listed.Topics.SelectMany(static topic => topic.Partitions.Select(partition =>
            (Key: new TopicPartition(topic.Name, partition.PartitionIndex), Value: partition)))
            .ToDictionary(static pair => pair.Key, static pair => pair.Value);
    }

    /// <summary>The sizes of replicas on a broker.</summary>
    /// <param name="broker">The broker's id.</param>
    /// <param name="partitions">The partitions to ask for, or null for all.</param>
    public Dictionary<TopicPartition, long> ReadSizes(int broker, IEnumerable<TopicPartition>? partitions = null)
    {
        var described = Send<DescribeLogDirsResponse>(broker, ApiKey.DescribeLogDirs, 2, new DescribeLogDirsRequest
        {
            Topics = partitions?.GroupBy(static partition => partition.Topic).Select(static topic => new DescribeLogDirsRequestTopic
            {
                Topic = topic.Key, Partitions = [.. topic.Select(static partition => partition.Partition)],
            }).ToList(),
        });
        var sizes = new Dictionary<TopicPartition, long>();
        foreach (DescribeLogDirsResponseTopic topic in described.Results.SelectMany(static directory => directory.Topics))
        {
            foreach (DescribeLogDirsResponsePartition partition in topic.Partitions.Where(static partition => !partition.IsFutureKey))
                sizes[new TopicPartition(topic.Name, partition.PartitionIndex)] = partition.PartitionSize;
        }
        return sizes;
    }

    /// <summary>Starts reassignments, or cancels them where the new replicas are null.</summary>
    /// <returns>The partitions that were refused, with the reason.</returns>
    public List<(TopicPartition Partition, string Reason)> Reassign(IEnumerable<(TopicPartition Partition, int[]? Replicas)> changes)
    {
        var request = new AlterPartitionReassignmentsRequest { Topics = [] };
        foreach (var topic in changes.GroupBy(static change => change.Partition.Topic))
        {
            request.Topics.Add(new()
            {
                Name = topic.Key,
                Partitions = [.. topic.Select(static change => new AlterPartitionReassignmentsRequestPartition
                {
                    PartitionIndex = change.Partition.Partition, Replicas = change.Replicas?.ToList(),
                })],
            });
        }
        var altered = SendToAny<AlterPartitionReassignmentsResponse>(ApiKey.AlterPartitionReassignments, 0, request);
        Check("reassign partitions", altered.ErrorCode, altered.ErrorMessage);
        return
        [
            .. from topic in altered.Responses
            from partition in topic.Partitions
            where partition.ErrorCode != 0
            select (new TopicPartition(topic.Name, partition.PartitionIndex), Reason(partition.ErrorCode, partition.ErrorMessage)),
        ];
    }

    /// <summary>Returns the topics in which one of these lists is not empty.</summary>
    public string[] FindTopicsWith(params string[] configs)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [.. ReadReplicas().Keys.DistinctBy(static one => one.Topic).Select(one => new DescribeConfigsRequestResource
            {
                ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = one.Topic, ConfigurationKeys = [.. configs],
            })],
        };
        return
        [
            .. from topic in SendToAny<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, request).Results
            where topic.Configs.Exists(static config => config.Value is { Length: > 0 })
            select topic.ResourceName,
        ];
    }

    /// <summary>Sets configurations of a topic or a broker, or removes those whose value is null.</summary>
    public void Configure(ConfigResourceType type, string name, params ReadOnlySpan<(string Name, string? Value)> configs)
    {
        var resource = new IncrementalAlterConfigsRequestResource { ResourceType = (sbyte)type, ResourceName = name, Configs = [] };
        foreach ((string key, string? value) in configs)
        {
            sbyte operation = value is null ? (sbyte)1 : (sbyte)0;
            resource.Configs.Add(new() { Name = key, ConfigOperation = operation, Value = value });
        }
        var request = new IncrementalAlterConfigsRequest { Resources = [resource] };

        // Only the broker itself accepts changes of its configuration.
        const ApiKey Key = ApiKey.IncrementalAlterConfigs;
        var altered = type == ConfigResourceType.Broker
            ? Send<IncrementalAlterConfigsResponse>(int.Parse(name, CultureInfo.InvariantCulture), Key, 1, request)
            : SendToAny<IncrementalAlterConfigsResponse>(Key, 1, request);
        foreach (IncrementalAlterConfigsResponseResult result in altered.Responses)
        {
            // A topic that was deleted meanwhile needs no configuration.
            if (result.ErrorCode != (short)ErrorCode.UnknownTopicOrPartition)
                Check($"configure {type} {name}", result.ErrorCode, result.ErrorMessage);
        }
    }

    /// <summary>Lets the preferred replica of each partition lead, if it is in sync.</summary>
    public void ElectPreferredLeaders()
    {
        var elected = SendToAny<ElectLeadersResponse>(
            ApiKey.ElectLeaders, 2, new ElectLeadersRequest { ElectionType = PreferredLeader, TopicPartitions = null });
        Check("elect the preferred leaders", elected.ErrorCode, null);
    }
}
