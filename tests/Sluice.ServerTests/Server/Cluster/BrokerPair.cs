using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Lifecycle;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>Broker 1 is also the controller, so a test can stop broker 2, and fetch in its name.</summary>
public abstract class BrokerPair
{
    protected BrokerPair() => Client = Nodes.Members[0].Connect();

    private protected SteppedCluster Nodes { get; } = ClusterFixture.Run(
        2, static id => id == 1 ? ClusterFixture.Combined : ProcessRoles.Broker, isDynamic: false, ("sluice.demotion.enable", "false"));

    private protected SteppedClient Client { get; }

    private protected SteppedMember Second => Nodes.Members[1];

    private protected NodeParts Parts => Nodes.Members[0].Broker!.Parts;

    private protected ProcessorLoop Loop => Parts.Network.Loops[0];

    private protected Partition PartitionOf(string topic) => Parts.View.Current.Topics.Find(topic)![0]!;

    /// <summary>Creates a topic whose partitions all have these replicas.</summary>
    private protected Uuid Create(string name, int[] replicas, int partitions = 1, params (string Name, string Value)[] configs)
    {
        var topic = new CreateTopicsRequestTopic { Name = name, NumPartitions = -1, ReplicationFactor = -1 };
        for (int i = 0; i < partitions; i++) topic.Assignments.Add(new() { PartitionIndex = i, BrokerIds = [.. replicas] });
        foreach ((string key, string value) in configs) topic.Configs.Add(new() { Name = key, Value = value });
        var request = new CreateTopicsRequest { Topics = [topic], TimeoutMs = 30_000 };
        CreateTopicsResponseTopic result = Client.Call<CreateTopicsResponse>(ApiKey.CreateTopics, 7, request).Topics[0];
        Assert.Equal(0, result.ErrorCode);
        Pass(200);
        return result.TopicId;
    }

    /// <summary>Creates the topic "t", which broker 1 leads alone because its first leader is gone.</summary>
    private protected void TakeOverTopic()
    {
        Create("t", [2, 1], configs: ("min.insync.replicas", "1"));
        Second.Kill();
        Assert.True(Nodes.RunUntil(() => PartitionOf("t").Leader is not null));
    }

    private protected FetchResponsePartition Fetch(string topic, int replicaId, long offset, short version = 15, bool usesReserve = false)
    {
        var asked = new FetchRequestPartition { FetchOffset = offset, PartitionMaxBytes = 1_000, UsesReserve = usesReserve };
        var request = new FetchRequest { Topics = [new() { TopicId = PartitionOf(topic).TopicId, Partitions = [asked] }] };
        long epoch = Parts.View.Current.Image.Cluster.Broker(2)!.Epoch;
        if (version < 15) request.ReplicaId = replicaId;
        else request.ReplicaState = new() { ReplicaId = replicaId, ReplicaEpoch = epoch };
        FetchResponsePartition result = Client.Fetch(request, version).Responses[0].Partitions[0];
        Assert.Equal(0, result.ErrorCode);
        return result;
    }

    private protected void Pass(int milliseconds) => Nodes.RunUntil(static () => false, milliseconds);
}
