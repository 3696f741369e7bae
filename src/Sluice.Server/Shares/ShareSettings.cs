using Sluice.Coordination.Sharing;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Images;
using Sluice.Server.Replicas;
using Sluice.Server.Shares.DeadLetters;

namespace Sluice.Server.Shares;

/// <summary>The settings of a share group that the leaders of its partitions need, by the metadata up to one offset.</summary>
internal sealed record ShareSettings(long MetadataOffset, DeliveryRules Rules, bool ReadsCommitted, string OffsetReset)
{
    /// <summary>The dead-letter topic, or null. Records that wait for it get their letters even if the level was lowered since.</summary>
    public string? LetterTopic { get; private init; }

    public bool CopiesRecords { get; private init; }

    public bool LacksLevel => LetterTopic is not null && !Rules.HasDeadLetters;

    public static ShareSettings Read(BrokerView view, string group)
    {
        BrokerConfigLayers layers = view.TopicSettings.Layers;
        var config = new TopicOrGroupConfig(SettingScope.Group, view.Image.Configs.Of(ConfigResource.Group(group)), layers);
        string? letterTopic = LetterTargets.FindTopic(view, group);
        var rules = new DeliveryRules(
            config.IntWithinLimits("share.record.lock.duration.ms"),
            config.IntWithinLimits("share.delivery.count.limit"),
            config.IntWithinLimits("share.partition.max.record.locks"),
            config.Boolean("share.renew.acknowledge.enable"))
        {
            HasDeadLetters = letterTopic is not null && LetterTargets.AreAllowed(view),
        };
        bool readsCommitted = config.String("share.isolation.level") == "read_committed";
        return new ShareSettings(view.Image.Provenance.Offset, rules, readsCommitted, config.String("share.auto.offset.reset")!)
        {
            LetterTopic = letterTopic,
            CopiesRecords = letterTopic is not null && config.Boolean("errors.deadletterqueue.copy.record.enable"),
        };
    }
}
