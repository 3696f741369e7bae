using System.Globalization;
using System.Text;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Protocol.Wire;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Compares the metadata of all nodes. At each offset of the metadata log they have the same, whichever controller leads, and none goes
/// back while it runs.
/// </summary>
internal sealed class MetadataChecker(ClusterWorld world)
{
    private static readonly Dictionary<string, string> NoSettings = [];

    private readonly Dictionary<long, (int Node, MetadataImage Image, byte[] Content)> _known = []; // by offset
    private readonly Dictionary<int, (int Life, long Offset)> _newest = []; // by node
    private readonly HashSet<(int Partition, int LeaderEpoch)> _uncleanEpochs = [];
    private readonly WireWriter _writer = new();
    private MetadataImage _last = MetadataImage.Empty; // the one with the highest offset so far
    private int _epoch; // of the last controller that has committed anything

    /// <summary>True if all nodes have the same metadata, and brokers show it to their clients.</summary>
    public bool AreEqual()
    {
        byte[] first = Encode(world.Cluster.Members[0].Metadata!.Image);
        return world.Cluster.Members.All(one => Encode(one.Metadata!.Image).AsSpan().SequenceEqual(first)
            && (one.Broker is not { } broker || Encode(broker.View.Image).AsSpan().SequenceEqual(first)));
    }

    public void Check()
    {
        foreach (SteppedMember member in world.Cluster.Members)
        {
            if (member.Metadata?.Image is not { } image) continue;
            long offset = image.Provenance.Offset;
            (int life, long before) = _newest.GetValueOrDefault(member.Id, (-1, -1));
            if (life == member.Life && before == offset) continue;
            if (life == member.Life && before > offset)
                throw new ViolationException("metadata-register", $"the metadata of {member.Id} ends at {offset} after {before}");
            _newest[member.Id] = (member.Life, offset);
            if (_epoch > 0 && image.Provenance.Epoch > _epoch) world.Tally.Count(Counter.ControllerChanges);
            _epoch = Math.Max(_epoch, image.Provenance.Epoch);
            byte[] content = Encode(image);
            if (_known.TryAdd(offset, (member.Id, image, content)))
            {
                CountUncleanElections(image);
                if (offset > _last.Provenance.Offset) CheckEligibleReplicas(image);
                continue;
            }
            var known = _known[offset];
            if (image.Provenance.Epoch == known.Image.Provenance.Epoch && content.AsSpan().SequenceEqual(known.Content)) continue;
            throw new ViolationException("metadata-register",
                $"{member.Id} has other metadata than {known.Node}:\n{Describe(image)}\nnot\n{Describe(known.Image)}");
        }
    }

    /// <summary>
    /// A broker that was killed may have lost records, so it is not an eligible leader when it registers again. To become one anew, it must
    /// join the in-sync replicas and leave them, which takes two changes of the partition.
    /// </summary>
    private void CheckEligibleReplicas(MetadataImage image)
    {
        foreach ((int broker, long epoch) in world.KilledEpochs)
        {
            if (_last.Cluster.Broker(broker)?.Epoch != epoch || !(image.Cluster.Broker(broker)?.Epoch > epoch)) continue;
            foreach (TopicImage topic in image.Topics.ByName.Values)
            {
                foreach ((int index, PartitionImage now) in topic.Partitions.Index())
                {
                    int? changes = now.PartitionEpoch - _last.Topics.Partition(topic.Id, index)?.PartitionEpoch;
                    if (changes < 2 && now.EligibleLeaderReplicas.Contains(broker))
                        throw new ViolationException("eligible-replicas", $"{broker} was killed, and is eligible for {topic.Name}-{index}");
                }
            }
        }
        foreach (TopicImage topic in image.Topics.ByName.Values)
        {
            var layers = new BrokerConfigLayers(image.Configs, -1, NoSettings);
            int minIsr = TopicOrGroupConfig.OfTopic(topic.Name, layers).Int("min.insync.replicas");
            if (topic.Partitions.Any(one => one.HasLeader && one.Isr.Length >= minIsr && !one.EligibleLeaderReplicas.IsEmpty))
                throw new ViolationException("eligible-replicas", $"{topic.Name} commits records that an eligible replica does not get");
        }
        _last = image;
    }

    private void CountUncleanElections(MetadataImage image)
    {
        foreach ((int index, PartitionImage partition) in image.Topics.Find(UncleanTopicClient.Topic)?.Partitions.Index() ?? [])
        {
            bool isUnclean = partition.LeaderRecoveryState == LeaderRecoveryState.Recovering;
            if (isUnclean && _uncleanEpochs.Add((index, partition.LeaderEpoch))) world.Tally.Count(Counter.UncleanElections);
        }
    }

    private byte[] Encode(MetadataImage image)
    {
        _writer.Reset();
        foreach (MetadataRecord record in ImageWriter.Write(image)) MetadataRecordCodec.Write(_writer, record);
        return _writer.Written.ToArray();
    }

    /// <summary>The records of an image, one a line.</summary>
    private string Describe(MetadataImage image)
    {
        var text = new StringBuilder($"{image.Provenance}");
        foreach (MetadataRecord record in ImageWriter.Write(image))
        {
            _writer.Reset();
            MetadataRecordCodec.Write(_writer, record);
            text.Append(CultureInfo.InvariantCulture, $"\n{record.Message.GetType().Name} {Convert.ToHexString(_writer.Written)}");
        }
        return text.ToString();
    }
}
