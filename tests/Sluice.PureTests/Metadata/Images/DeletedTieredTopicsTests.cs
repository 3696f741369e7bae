using Sluice.Metadata.Images;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Xunit;

namespace Sluice.Tests.Metadata.Images;

public sealed class DeletedTieredTopicsTests
{
    private static readonly Uuid Id = new(5, 5);

    [Theory]
    [InlineData("remote.storage.enable", "delete", true)]
    [InlineData("remote.log.delete.on.disable", "delete", true)]
    [InlineData("retention.ms", "delete", false)]
    [InlineData("remote.storage.enable", "", false)]
    [InlineData("remote.storage.enable", "keep", false)]
    [InlineData("remote.storage.enable", "keep purge", true)]
    [InlineData("remote.storage.enable", "keep snapshot purge snapshot", true)]
    [InlineData("remote.storage.enable", "keep restore purge", false)]
    [InlineData("remote.storage.enable", "keep old-broker", true)]
    public void A_tiered_topic_counts_as_deleted_once_it_cannot_be_restored(string setting, string steps, bool isDeleted)
    {
        MetadataImage image = Replay(
            MetadataImage.Empty, new TopicRecord { Name = "t", TopicId = Id },
            new ConfigRecord { ResourceType = (sbyte)ConfigResourceType.Topic, ResourceName = "t", Name = setting, Value = "true" });

        foreach (string step in steps.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            image = step switch
            {
                "delete" => Replay(image, new RemoveTopicRecord { TopicId = Id }),
                "keep" => Replay(image, new RemoveTopicRecord { TopicId = Id, KeptUntilMs = 1 }),
                "purge" => Replay(image, new NoOpRecord { PurgedTopics = [Id] }),
                "restore" => Replay(image, new TopicRecord { Name = "t", TopicId = Id }),
                "old-broker" => Replay(image, new RegisterBrokerRecord { BrokerId = 1 }),
                _ => Replay(MetadataImage.Empty, [.. ImageWriter.Write(image).Select(static record => record.Message)]),
            };
        }

        Assert.Equal(isDeleted, image.DeletedTieredTopics.Contains(Id));
    }

    [Fact]
    public void Only_the_oldest_ids_are_forgotten()
    {
        List<Uuid> ids = [.. Enumerable.Range(0, DeletedTieredTopics.MaxCount + 1).Select(static i => new Uuid(1, (ulong)i))];

        DeletedTieredTopics deleted = Replay(MetadataImage.Empty, new NoOpRecord { DeletedTieredTopics = ids }).DeletedTieredTopics;

        Assert.Equal(ids.Skip(1), ids.Where(deleted.Contains));
    }

    private static MetadataImage Replay(MetadataImage image, params IMessage[] records)
    {
        var delta = new MetadataDelta(image);
        foreach (IMessage record in records) delta.Replay(record);
        return delta.Build(image.Provenance);
    }
}
