using Sluice.Metadata.Controller;
using Sluice.Metadata.DeletedTopics;
using Sluice.Metadata.Images;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Xunit;
using static Sluice.Tests.Metadata.DeletedTopics.KeepingCluster;

namespace Sluice.Tests.Metadata.DeletedTopics;

public sealed class KeepingRulesTests
{
    [Theory]
    [InlineData("t", 100, 0, 105, ErrorCode.None)]
    [InlineData("t", 1, 0, 6, ErrorCode.None)]
    [InlineData("t", 0, 0, null, ErrorCode.None)]
    [InlineData("t", 100, -1, null, ErrorCode.None)]
    [InlineData("__restoring.t", 0, 0, 21_600_005, ErrorCode.None)]
    [InlineData("__restoring.t", 30_000_000, 0, 30_000_005, ErrorCode.None)]
    [InlineData("__consumer_offsets", 100, 0, null, ErrorCode.PolicyViolation)]
    [InlineData("__consumer_offsets", 0, 0, null, ErrorCode.None)]
    [InlineData("__consumer_offsets", 100, -1, null, ErrorCode.None)]
    public void While_deletions_can_be_undone_a_topic_is_kept_or_its_deletion_is_refused(
        string topic, int retentionMs, short featureVersion, int? keptUntilMs, ErrorCode error)
    {
        var cluster = new KeepingCluster(topic) { Settings = { [KeepingRules.RetentionSetting] = $"{retentionMs}" } };
        cluster.Register(featureVersion);

        Assert.Equal(error, KeepingRules.CheckDeletion(cluster.View, topic).Code);
        Assert.Equal(keptUntilMs is null ? null : (5, "User:a", keptUntilMs.Value), Delete(cluster) is { } kept ? Describe(kept) : null);

        static (long, string, long)? Describe(KeptTopic kept) => (kept.DeletedAtMs, kept.DeletedBy, kept.KeptUntilMs);
    }

    /// <summary>The topic and its partition count as two partitions, and 200 characters of its settings as one more.</summary>
    [Theory]
    [InlineData(KeepingRules.MaxPartitions - 2, true)]
    [InlineData(KeepingRules.MaxPartitions - 1, false)]
    public void A_topic_is_kept_if_it_fits_the_limit_with_its_settings(int weightOfSettings, bool isKept)
    {
        var cluster = new KeepingCluster();
        string value = new('x', (200 * weightOfSettings) - 1);
        cluster.Apply(new ConfigRecord { ResourceType = 2, ResourceName = "t", Name = "k", Value = value });

        Assert.Equal(isKept, Delete(cluster) is not null);
        Assert.Empty(KeepingRules.FindExpired(cluster.Image.KeptTopics, static _ => 5));
    }

    [Theory]
    [InlineData(-1, 0)]
    [InlineData(0, 1)]
    public void A_topic_is_purged_when_it_has_been_kept_for_its_whole_period(long lateMs, int purged)
    {
        var cluster = new KeepingCluster();
        KeptTopic kept = Delete(cluster)!;

        Assert.Equal(purged, KeepingRules.FindExpired(cluster.Image.KeptTopics, periodMs => kept.DeletedAtMs + periodMs + lateMs).Count);

        var delta = new MetadataDelta(cluster.Image);
        var controller = new Controller(cluster.View.Settings, cluster.Image);
        foreach (var record in controller.KeptTopics.Review(default, periodMs => kept.DeletedAtMs + periodMs + lateMs))
            delta.Replay(record.Message);

        Assert.Equal(purged == 0, delta.Build(Provenance.None).KeptTopics.Find(Id) is not null);
        if (purged > 0) Assert.False(delta.IsEmpty);
    }

    private static KeptTopic? Delete(KeepingCluster cluster)
    {
        var record = new RemoveTopicRecord { TopicId = Id };
        KeepingRules.Keep(cluster.View, record, "User:a", nowMs: 5);
        cluster.Apply(record);
        return cluster.Image.KeptTopics.Find(Id);
    }
}
