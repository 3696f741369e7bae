using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.Stepped;

/// <summary>Sends the usual requests, and fills in the fields that most tests don't care about.</summary>
internal static class SteppedRequests
{
    public const short ProduceVersion = 12;
    public const short FetchVersion = 12;

    /// <summary>Creates a topic and returns its id.</summary>
    public static Uuid CreateTopic(
        this SteppedClient client, string name, int partitions = 1, params (string Name, string Value)[] configs) =>
        client.CreateTopic(name, partitions, replicas: 1, configs);

    /// <summary>Creates a replicated topic and returns its id.</summary>
    public static Uuid CreateTopic(
        this SteppedClient client, string name, int partitions, short replicas, params (string Name, string Value)[] configs)
    {
        var topic = new CreateTopicsRequestTopic { Name = name, NumPartitions = partitions, ReplicationFactor = replicas };
        foreach ((string key, string value) in configs) topic.Configs.Add(new CreateTopicsRequestConfig { Name = key, Value = value });
        var request = new CreateTopicsRequest { Topics = [topic], TimeoutMs = 30_000 };
        CreateTopicsResponseTopic result = Assert.Single(client.Call<CreateTopicsResponse>(ApiKey.CreateTopics, 7, request).Topics);
        Assert.Equal(ErrorCode.None, (ErrorCode)result.ErrorCode);
        client.Settle();
        return result.TopicId;
    }

    /// <summary>Deletes a topic.</summary>
    public static void DeleteTopic(this SteppedClient client, string name)
    {
        var request = new DeleteTopicsRequest { Topics = [new DeleteTopicsRequestTopic { Name = name }], TimeoutMs = 1000 };
        DeleteTopicsResponse response = client.Call<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, request);
        Assert.Equal(ErrorCode.None, (ErrorCode)Assert.Single(response.Responses).ErrorCode);
    }

    /// <summary>Asks for the coordinator of a group until there is one. The first request creates its topic.</summary>
    public static void FindCoordinator(this SteppedClient client, string group)
    {
        var request = new FindCoordinatorRequest { CoordinatorKeys = [group] };
        ErrorCode error;
        int attempts = 0;
        do
        {
            FindCoordinatorResponse response = client.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 4, request);
            error = (ErrorCode)Assert.Single(response.Coordinators).ErrorCode;
            client.Settle();
        }
        while (error == ErrorCode.CoordinatorNotAvailable && ++attempts < 1_000);
        Assert.Equal(ErrorCode.None, error);
    }

    /// <summary>Requests a topic's metadata as producers do, which creates the topic if it is missing.</summary>
    public static MetadataResponseTopic Metadata(this SteppedClient client, string topic)
    {
        var request = new MetadataRequest { Topics = [new MetadataRequestTopic { Name = topic }], AllowAutoTopicCreation = true };
        return Assert.Single(client.Call<MetadataResponse>(ApiKey.Metadata, 12, request).Topics);
    }

    /// <summary>A produce request for one partition.</summary>
    public static ProduceRequest ProduceOf(string topic, int partition, byte[]? records, short acks = -1, int timeoutMs = 1000)
    {
        var data = new ProduceRequestTopicData { Name = topic };
        data.PartitionData.Add(new ProduceRequestPartitionData { Index = partition, Records = records });
        return new ProduceRequest { Acks = acks, TimeoutMs = timeoutMs, TopicData = [data] };
    }

    /// <summary>Produces to one partition and waits for the response.</summary>
    public static ProduceResponsePartitionResponse Produce(
        this SteppedClient client, string topic, int partition, byte[]? records, short acks = -1, short version = ProduceVersion)
    {
        ProduceResponse response = client.Call<ProduceResponse>(ApiKey.Produce, version, ProduceOf(topic, partition, records, acks));
        return Assert.Single(Assert.Single(response.Responses).PartitionResponses);
    }

    /// <summary>A fetch request for some partitions of one topic, each from an offset on.</summary>
    public static FetchRequest FetchOf(string topic, params ReadOnlySpan<(int Partition, long Offset)> partitions)
    {
        var asked = new FetchRequestTopic { Topic = topic };
        foreach ((int partition, long offset) in partitions)
        {
            asked.Partitions.Add(new FetchRequestPartition { Partition = partition, FetchOffset = offset, PartitionMaxBytes = 1 << 20 });
        }
        return new FetchRequest { MaxWaitMs = 0, MinBytes = 1, MaxBytes = 1 << 24, Topics = [asked] };
    }

    public static FetchResponse Fetch(this SteppedClient client, FetchRequest request, short version = FetchVersion) =>
        client.Call<FetchResponse>(ApiKey.Fetch, version, request);

    /// <summary>Fetches one partition from an offset on, without waiting for records.</summary>
    public static FetchResponsePartition Fetch(this SteppedClient client, string topic, int partition, long offset) =>
        Assert.Single(Assert.Single(client.Fetch(FetchOf(topic, (partition, offset))).Responses).Partitions);

    /// <summary>Reads all visible records of a partition.</summary>
    public static List<(long Offset, string Value)> ReadAll(this SteppedClient client, string topic, int partition = 0, long from = 0)
    {
        List<(long Offset, string Value)> all = [];
        while (true)
        {
            FetchResponsePartition result = client.Fetch(topic, partition, from);
            Assert.Equal(ErrorCode.None, (ErrorCode)result.ErrorCode);
            List<RecordBatchHeader> batches = Batches.Headers(result.Records);
            if (batches.Count == 0) return all;
            all.AddRange(Batches.Read(result.Records).Where(r => r.Offset >= from));
            from = batches[^1].NextOffset; // compaction leaves batches without records
        }
    }

    /// <summary>Changes settings of a topic.</summary>
    public static ErrorCode AlterTopic(this SteppedClient client, string topic, params (string Name, string? Value)[] configs) =>
        Alter(client, resourceType: 2, topic, configs);

    /// <summary>Changes settings of all brokers.</summary>
    public static ErrorCode AlterBrokers(this SteppedClient client, params (string Name, string? Value)[] configs) =>
        Alter(client, resourceType: 4, "", configs);

    public static ErrorCode AlterGroup(this SteppedClient client, string group, params (string Name, string? Value)[] configs) =>
        Alter(client, resourceType: 32, group, configs);

    /// <summary>Changes the settings of one broker.</summary>
    public static ErrorCode AlterBroker(this SteppedClient client, int id, params (string Name, string? Value)[] configs) =>
        Alter(client, resourceType: 4, $"{id}", configs);

    private static ErrorCode Alter(SteppedClient client, sbyte resourceType, string name, (string Name, string? Value)[] configs)
    {
        var resource = new IncrementalAlterConfigsRequestResource { ResourceType = resourceType, ResourceName = name };
        foreach ((string setting, string? value) in configs)
        {
            sbyte operation = value is null ? (sbyte)1 : (sbyte)0;
            resource.Configs.Add(new IncrementalAlterConfigsRequestConfig { Name = setting, Value = value, ConfigOperation = operation });
        }
        var request = new IncrementalAlterConfigsRequest { Resources = [resource] };
        IncrementalAlterConfigsResponse response =
            client.Call<IncrementalAlterConfigsResponse>(ApiKey.IncrementalAlterConfigs, 1, request);
        client.Settle();
        return (ErrorCode)Assert.Single(response.Responses).ErrorCode;
    }

    /// <summary>Sets a quota for a user, a client id or an address, or for the default if the name is null. No value removes it.</summary>
    public static void SetQuota(this SteppedClient client, string type, string? name, string key, double? value)
    {
        var entry = new AlterClientQuotasRequestEntry
        {
            Entity = [new() { EntityType = type, EntityName = name }],
            Ops = [new() { Key = key, Value = value ?? 0, Remove = value is null }],
        };
        AlterClientQuotasResponse response = client.Call<AlterClientQuotasResponse>(
            ApiKey.AlterClientQuotas, 1, new AlterClientQuotasRequest { Entries = [entry] });
        Assert.Equal(ErrorCode.None, (ErrorCode)Assert.Single(response.Entries).ErrorCode);
        client.Settle();
    }

    /// <summary>Deletes all records before an offset.</summary>
    public static DeleteRecordsResponsePartition DeleteRecords(this SteppedClient client, string topic, int partition, long offset)
    {
        var asked = new DeleteRecordsRequestTopic { Name = topic };
        asked.Partitions.Add(new DeleteRecordsRequestPartition { PartitionIndex = partition, Offset = offset });
        var request = new DeleteRecordsRequest { Topics = [asked], TimeoutMs = 1000 };
        return client.Call<DeleteRecordsResponse>(ApiKey.DeleteRecords, 2, request).Topics[0].Partitions[0];
    }

    /// <summary>Commits an offset for a group without members.</summary>
    public static ErrorCode CommitOffset(this SteppedClient client, string group, string topic, int partition, long offset)
    {
        var asked = new OffsetCommitRequestTopic { Name = topic };
        asked.Partitions.Add(new OffsetCommitRequestPartition { PartitionIndex = partition, CommittedOffset = offset });
        var request = new OffsetCommitRequest { GroupId = group, Topics = [asked] };
        OffsetCommitResponse response = client.Call<OffsetCommitResponse>(ApiKey.OffsetCommit, 8, request);
        return (ErrorCode)response.Topics[0].Partitions[0].ErrorCode;
    }

    /// <summary>Fetches a committed offset, which is −1 if there is none.</summary>
    public static (ErrorCode Error, long Offset) FetchOffset(this SteppedClient client, string group, string topic, int partition)
    {
        var asked = new OffsetFetchRequestGroup { GroupId = group, Topics = [] };
        asked.Topics.Add(new OffsetFetchRequestGroupTopic { Name = topic, PartitionIndexes = [partition] });
        var request = new OffsetFetchRequest { Groups = [asked] };
        OffsetFetchResponseGroup found = client.Call<OffsetFetchResponse>(ApiKey.OffsetFetch, 8, request).Groups[0];
        return ((ErrorCode)found.ErrorCode, found.ErrorCode == 0 ? found.Topics[0].Partitions[0].CommittedOffset : -1);
    }

    /// <summary>Checks that the node still answers requests of a new connection.</summary>
    public static void AssertAlive(this SteppedNode node)
    {
        SteppedClient client = node.Connect("alive");
        var request = new ApiVersionsRequest { ClientSoftwareName = "stepped", ClientSoftwareVersion = "1" };
        ApiVersionsResponse response = client.Call<ApiVersionsResponse>(ApiKey.ApiVersions, 3, request);
        Assert.Equal(ErrorCode.None, (ErrorCode)response.ErrorCode);
        Assert.NotEmpty(response.ApiKeys);
        client.Close();
        client.Settle();
    }
}
