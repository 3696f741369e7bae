using Sluice.Protocol;
using Sluice.Protocol.Messages;

namespace Sluice.Load.Wire;

/// <summary>Changes topics, quotas and ACLs. Each method throws if the server refuses anything.</summary>
internal static class MetadataChanges
{
    private const int TimeoutMs = 50_000;
    private const sbyte TopicResource = 2;
    private const sbyte BrokerResource = 4;
    private const string Retention = "retention.ms";
    private const string ClientEntity = "client-id";

    /// <summary>In a cluster, the request names the replicas, so that all servers have the same leaders.</summary>
    public static void CreateTopics(this AdminConnection admin, string[] topics, int partitions, int nodes)
    {
        var request = new CreateTopicsRequest { TimeoutMs = TimeoutMs, Topics = [.. topics.Select(Wanted)] };
        var response = admin.Ask<CreateTopicsResponse>(ApiKey.CreateTopics, 7, request);
        Responses.ExpectSuccess($"creating {topics[0]}", topics.Length, response.Topics.Select(topic => topic.ErrorCode));

        CreateTopicsRequestTopic Wanted(string topic) => nodes == 1
            ? new() { Name = topic, NumPartitions = partitions, ReplicationFactor = 1, Assignments = [], Configs = [] }
            : new()
            {
                Name = topic,
                NumPartitions = -1,
                ReplicationFactor = -1,
                Assignments = [.. Enumerable.Range(0, partitions).Select(partition => Replicas(partition, nodes))],
                Configs = [new() { Name = "min.insync.replicas", Value = "2" }],
            };
    }

    public static void DeleteTopics(this AdminConnection admin, string[] topics)
    {
        var request = new DeleteTopicsRequest { TopicNames = [.. topics], TimeoutMs = TimeoutMs };
        var response = admin.Ask<DeleteTopicsResponse>(ApiKey.DeleteTopics, 5, request);
        Responses.ExpectSuccess($"deleting {topics[0]}", topics.Length, response.Responses.Select(topic => topic.ErrorCode));
    }

    public static void SetRetention(this AdminConnection admin, string topic, long retentionMs)
    {
        var request = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = TopicResource, ResourceName = topic, Configs = [new() { Name = Retention }] }],
        };
        request.Resources[0].Configs[0].Value = $"{retentionMs}";
        var response = admin.Ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, request);
        Responses.ExpectSuccess($"altering {topic}", 1, response.Responses.Select(result => result.ErrorCode));
    }

    public static bool HasRetention(this AdminConnection admin, string topic, long retentionMs)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = TopicResource, ResourceName = topic, ConfigurationKeys = [Retention] }],
        };
        var response = admin.Ask<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, request, found => found.Results[0].ErrorCode);
        return response.Results[0].Configs[0].Value == $"{retentionMs}";
    }

    public static void SetClusterDefault(this AdminConnection admin, string name, string value)
    {
        var request = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = BrokerResource, ResourceName = "", Configs = [new() { Name = name, Value = value }] }],
        };
        var response = admin.Ask<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, request);
        Responses.ExpectSuccess($"setting {name}", 1, response.Responses.Select(result => result.ErrorCode));
    }

    public static string? ReadBrokerSetting(this AdminConnection admin, int broker, string name)
    {
        var request = new DescribeConfigsRequest
        {
            Resources = [new() { ResourceType = BrokerResource, ResourceName = $"{broker}", ConfigurationKeys = [name] }],
        };
        var response = admin.Ask<DescribeConfigsResponse>(ApiKey.DescribeConfigs, 4, request, found => found.Results[0].ErrorCode);
        return response.Results[0].Configs[0].Value;
    }

    /// <summary>Reorders the replicas, so that each partition prefers the node that is so many places behind its first leader.</summary>
    public static void RotateReplicas(this AdminConnection admin, string topic, int partitions, int nodes, int places)
    {
        var request = new AlterPartitionReassignmentsRequest { TimeoutMs = TimeoutMs, Topics = [new() { Name = topic, Partitions = [] }] };
        for (int i = 0; i < partitions; i++)
            request.Topics[0].Partitions.Add(new() { PartitionIndex = i, Replicas = [.. Replicas(i + places, nodes).BrokerIds] });
        var response = admin.Ask<AlterPartitionReassignmentsResponse>(
            ApiKey.AlterPartitionReassignments, 0, request, static result => result.ErrorCode);
        Responses.ExpectSuccess($"reassigning {topic}", partitions, response.Responses[0].Partitions.Select(result => result.ErrorCode));
    }

    public static void ElectPreferredLeaders(this AdminConnection admin, string topic, int partitions)
    {
        var request = new ElectLeadersRequest
        {
            TimeoutMs = TimeoutMs, TopicPartitions = [new() { Topic = topic, Partitions = [.. Enumerable.Range(0, partitions)] }],
        };
        var response = admin.Ask<ElectLeadersResponse>(ApiKey.ElectLeaders, 2, request, static result => result.ErrorCode);
        IEnumerable<short> errors = response.ReplicaElectionResults[0].PartitionResult.Select(result => result.ErrorCode);
        Responses.ExpectSuccess($"electing the leaders of {topic}", partitions, errors);
    }

    /// <summary>Sets the <c>producer_byte_rate</c> of client ids, or removes it.</summary>
    public static void SetQuotas(this AdminConnection admin, string[] clients, double? rate)
    {
        var request = new AlterClientQuotasRequest { Entries = [.. clients.Select(Entry)] };
        var response = admin.Ask<AlterClientQuotasResponse>(ApiKey.AlterClientQuotas, 1, request);
        Responses.ExpectSuccess($"changing the quota of {clients[0]}", clients.Length, response.Entries.Select(entry => entry.ErrorCode));

        AlterClientQuotasRequestEntry Entry(string client) => new()
        {
            Entity = [new() { EntityType = ClientEntity, EntityName = client }],
            Ops = [new() { Key = "producer_byte_rate", Value = rate ?? 0, Remove = rate is null }],
        };
    }

    public static bool HasQuota(this AdminConnection admin, string client, double rate)
    {
        var request = new DescribeClientQuotasRequest { Components = [new() { EntityType = ClientEntity, Match = client }] };
        var response = admin.Ask<DescribeClientQuotasResponse>(ApiKey.DescribeClientQuotas, 1, request, found => found.ErrorCode);
        return response.Entries is [{ Values: [var quota] }] && quota.Value == rate;
    }

    /// <summary>Allows a user an operation on all resources whose names have a prefix.</summary>
    public static void Allow(
        this AdminConnection admin, string user, AclOperation operation, AclResourceType type, string prefix, string principalType = "User")
    {
        var acl = new CreateAclsRequestCreation
        {
            ResourceType = (sbyte)type,
            ResourceName = prefix,
            ResourcePatternType = (sbyte)AclPatternType.Prefixed,
            Principal = $"{principalType}:{user}",
            Host = "*",
            Operation = (sbyte)operation,
            PermissionType = (sbyte)AclPermissionType.Allow,
        };
        var response = admin.Ask<CreateAclsResponse>(ApiKey.CreateAcls, 3, new CreateAclsRequest { Creations = [acl] });
        Responses.ExpectSuccess($"allowing {operation}", 1, response.Results.Select(result => result.ErrorCode));
    }

    // The first replica leads, and must be the one that Server.LeaderOf returns.
    private static CreateTopicsRequestAssignment Replicas(int partition, int nodes) =>
        new() { PartitionIndex = partition, BrokerIds = [.. Enumerable.Range(partition, nodes).Select(i => (i % nodes) + 1)] };
}
