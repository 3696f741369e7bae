using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Replicas;
using Xunit;

namespace Sluice.Tests.Server.Partitions;

/// <summary>Which partitions broker 1 may pass records on for.</summary>
public sealed class HandedOverPartitionsTests
{
    private const sbyte ToAny = (sbyte)HandoverKind.ToAny;

    private static readonly Uuid Topic = new(9, 9);

    private readonly HandedOverPartitions _handedOver = new();
    private MetadataImage _image = MetadataImage.Empty;

    /// <summary>A digit is a leader, '-' is none, '>' asks for a handover, 's' begins the stop, and 'x' deletes the topic.</summary>
    [Theory]
    [InlineData("1>2", true)]
    [InlineData("2>1", true)]
    [InlineData("2>3", false)]
    [InlineData("1>", false)]
    [InlineData("12", false)]
    [InlineData("1>2>", true)]
    [InlineData("1>2>3", true)]
    [InlineData("1>23", false)]
    [InlineData("1>2x", false)]
    [InlineData("1s2", true)]
    [InlineData("1s-", false)]
    [InlineData("2s1", false)]
    public void A_partition_counts_from_a_handover_of_this_broker_until_an_unplanned_change(string history, bool counts)
    {
        Apply(
            new TopicRecord { Name = "t", TopicId = Topic },
            new PartitionRecord { TopicId = Topic, PartitionId = 0, Replicas = [1, 2, 3], Isr = [1, 2, 3], Leader = history[0] - '0' });
        foreach (char step in history[1..])
        {
            if (step == 's') _handedOver.OnStopping();
            else if (step == 'x') Apply(new RemoveTopicRecord { TopicId = Topic });
            else if (step == '>') Apply(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Handover = ToAny });
            else Apply(new PartitionChangeRecord { TopicId = Topic, PartitionId = 0, Leader = step == '-' ? -1 : step - '0' });
        }

        Assert.Equal(counts, _handedOver.Contains(Topic, 0));
    }

    private void Apply(params IMessage[] records)
    {
        var delta = new MetadataDelta(_image);
        foreach (IMessage record in records) delta.Replay(record);
        _image = delta.Build(Provenance.None);
        _handedOver.Follow(delta.Topics, nodeId: 1);
    }
}
