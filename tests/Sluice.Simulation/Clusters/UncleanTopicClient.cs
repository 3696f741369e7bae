using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Simulation.Workloads;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Writes with acks=1 to a topic that allows unclean elections, and adds partitions to it. Such a topic may lose records, so nothing is
/// remembered. But its replicas must be equal in the end.
/// </summary>
internal sealed class UncleanTopicClient(ClusterWorld world, string name, int writer) : ClusterClient(world, name)
{
    public const string Topic = "unclean";

    private const int TurnsOfGrowth = 150;
    private const int MostPartitions = 5;
    private const int ManyPartitions = 100; // for a few runs

    private int _written;

    public static void CreateTopic(SteppedClient client) =>
        client.CreateTopic(Topic, partitions: 1, replicas: 3, ("unclean.leader.election.enable", "true"));

    public IEnumerable<ClusterPartition> FindPartitions(MetadataImage image) =>
        Enumerable.Range(0, image.Topics.Find(Topic)!.Partitions.Length).Select(i =>
            new ClusterPartition(Topic, i, new PartitionModel($"{Topic}-{i}", hasRetention: false, World.Tally)));

    protected override void Act()
    {
        SteppedMember any = AnyBroker();
        if (any.Broker?.View.Image.Topics.Find(Topic) is not { } topic) return;
        int count = topic.Partitions.Length;
        if (count < MostPartitions && World.Random.NextInt(TurnsOfGrowth) == 0)
        {
            Grow(any, World.Random.NextInt(100) == 0 ? ManyPartitions : count + 1);
            return;
        }
        int index = World.Random.NextInt(count);
        if (topic.Partitions[index].HasLeader) Write(World.Cluster.Members[topic.Partitions[index].Leader - 1], index);
    }

    private void Grow(SteppedMember broker, int count)
    {
        var topic = new CreatePartitionsRequestTopic { Name = Topic, Count = count, Assignments = null };
        var request = new CreatePartitionsRequest { Topics = [topic], TimeoutMs = 3000 };
        Ask<CreatePartitionsResponse>(broker, ApiKey.CreatePartitions, 3, request, response =>
        {
            World.Trace.Add($"{Name} asks for {count} partitions: {(ErrorCode)response.Results[0].ErrorCode}");
            if (response.Results[0].ErrorCode == 0) World.Tally.Count(Counter.TopicChanges);
        });
    }

    private void Write(SteppedMember leader, int index)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        for (int left = 1 + World.Random.NextInt(3); left > 0; left--)
        {
            builder.Append(World.Cluster.NowMs, key: null, Values.Make(Values.Id(writer, _written++), fill: 0));
        }
        ProduceRequest request = SteppedRequests.ProduceOf(Topic, index, builder.Build(), acks: 1);
        Ask<ProduceResponse>(leader, ApiKey.Produce, SteppedRequests.ProduceVersion, request, static _ => { });
    }
}
