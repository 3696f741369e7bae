using Sluice.Metadata.Configs;

namespace Sluice.Cli.Commands.Configs;

/// <summary>A sentence for each setting of topics, and for the settings of brokers and groups that most people meet.</summary>
internal static class SettingMeanings
{
    /// <summary>Returns the sentence, or null if there is none.</summary>
    public static string? Find(SettingDefinition setting) => setting.Scope switch
    {
        SettingScope.Topic => OfTopic(setting.Name),
        SettingScope.Group => OfGroup(setting.Name),
        _ => OfBroker(setting.Name) ?? FindInherited(SettingScope.Topic, setting.Name) ?? FindInherited(SettingScope.Group, setting.Name),
    };

    private static string? FindInherited(SettingScope scope, string brokerSetting) =>
        SettingCatalog.Instance.All(scope).FirstOrDefault(one => one.Synonyms.Contains(brokerSetting)) is { } heir
            ? $"The default for {heir.Name} of each {scope.ToString().ToLowerInvariant()}."
            : null;

    private static string? OfTopic(string name) => name switch
    {
        "cleanup.policy" => "delete removes old records; compact keeps the newest of each key.",
        "compression.gzip.level" or "compression.lz4.level" or "compression.zstd.level" => "How hard the broker compresses.",
        "compression.type" => "How records are stored; producer keeps them as they arrive.",
        "delete.retention.ms" => "How long compaction keeps the tombstone of a key.",
        "file.delete.delay.ms" => "How long the files of a deleted segment stay on the disk.",
        "flush.messages" => "After how many records a partition is flushed to the disk.",
        "flush.ms" => "After how much time a partition is flushed to the disk.",
        "follower.replication.throttled.replicas" => "The replicas that fetch no faster than the throttle allows.",
        "leader.replication.throttled.replicas" => "The replicas that send no faster than the throttle allows.",
        "index.interval.bytes" => "How many bytes lie between two entries of the index.",
        "local.retention.bytes" or "local.retention.ms" => "With tiered storage, the retention on the broker's own disk.",
        "max.compaction.lag.ms" => "The longest time that a record waits for compaction.",
        "max.message.bytes" => "The largest batch of records that is accepted.",
        "message.timestamp.after.max.ms" => "How far a record's time may be ahead of the broker's clock.",
        "message.timestamp.before.max.ms" => "How far a record's time may be behind the broker's clock.",
        "message.timestamp.type" => "Whether records have the producer's time or the broker's.",
        "min.cleanable.dirty.ratio" => "The share of a partition that must be new before it is compacted.",
        "min.compaction.lag.ms" => "How long a record is safe from compaction.",
        "min.insync.replicas" => "How many replicas must be in sync to accept records with acks=all.",
        "preallocate" => "Whether a new segment gets all its space at once.",
        "remote.log.copy.disable" => "With tiered storage, whether uploads are stopped.",
        "remote.log.delete.on.disable" => "Whether turning tiered storage off deletes what was uploaded.",
        "remote.storage.enable" => "Whether old segments go to tiered storage, which Sluice lacks.",
        "retention.bytes" => "The size of a partition above which old records are deleted.",
        "retention.ms" => "How long records are kept; -1 keeps them for ever.",
        "segment.bytes" => "The size of a segment. Only whole segments are deleted.",
        "segment.index.bytes" => "The largest size of a segment's index.",
        "segment.jitter.ms" => "A random time by which segments end early, so not all at once.",
        "segment.ms" => "After how much time a new segment begins.",
        "unclean.leader.election.enable" => "Whether a replica that lacks records may lead, which loses them.",
        _ => null,
    };

    private static string? OfGroup(string name) => name switch
    {
        "consumer.heartbeat.interval.ms" => "How often members tell the broker that they are alive.",
        "consumer.session.timeout.ms" => "After how much silence a member loses its partitions.",
        _ => null,
    };

    private static string? OfBroker(string name) => name switch
    {
        "advertised.listeners" => "The addresses that clients are told to use. They must reach them.",
        "auto.create.topics.enable" => "Whether a topic is created when a client first uses it.",
        "broker.rack" => "The rack or zone. Replicas of a partition are spread over racks.",
        "controller.listener.names" => "Which listeners are those of controllers.",
        "controller.quorum.bootstrap.servers" => "The controllers that a node asks first.",
        "default.replication.factor" => "How many replicas a new topic gets, unless it says so.",
        "delete.topic.enable" => "Whether topics can be deleted.",
        "group.initial.rebalance.delay.ms" => "How long a new classic group waits for more members.",
        "listeners" => "The addresses on which the node accepts connections.",
        "log.dirs" => "The directories that have the records.",
        "node.id" => "The number of the node, which no other may have.",
        "num.partitions" => "How many partitions a new topic gets, unless it says so.",
        "offsets.retention.minutes" => "How long the offsets of a group without members are kept.",
        "offsets.topic.replication.factor" => "How many brokers keep the offsets of groups.",
        "process.roles" => "Whether the node is a broker, a controller or both.",
        "replica.lag.time.max.ms" => "How long a replica may be behind and still count as in sync.",
        _ => null,
    };
}
