using Sluice.Metadata.Images;

namespace Sluice.Simulation.Clusters;

/// <summary>Adds to the trace how brokers and partitions change in the committed metadata, and what the nodes log.</summary>
internal sealed class ClusterHistory(ClusterWorld world)
{
    private MetadataImage _last = MetadataImage.Empty;

    public void Update()
    {
        if (!world.Trace.IsOn) return;
        world.TraceLog();
        if (world.NewestImage is not { } image || image.Provenance.Offset <= _last.Provenance.Offset) return;
        string when = $"at {world.Cluster.Time.Now.Nanoseconds / 1_000_000} ms and offset {image.Provenance.Offset}";
        foreach (BrokerImage broker in image.Cluster.Brokers.Values)
        {
            if (_last.Cluster.Broker(broker.Id) is not { } before || before.Describe() != broker.Describe())
                world.Trace.Add($"broker {broker.Id} is {broker.Describe()}, {when}");
        }
        foreach (TopicImage topic in image.Topics.ByName.Values)
        {
            foreach ((int index, PartitionImage partition) in topic.Partitions.Index())
            {
                if (!partition.Equals(_last.Topics.Partition(topic.Id, index)))
                    world.Trace.Add($"{topic.Name}-{index} has {partition.Describe()}, {when}");
            }
        }
        _last = image;
    }
}
