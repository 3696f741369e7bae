using Sluice.Metadata.Configs;

namespace Sluice.Server.Settings;

/// <summary>
/// Kafka's settings that this version of Sluice accepts but does not use. A node names those that somebody changed, so that nobody relies
/// on them. A test compares this list with the code.
/// </summary>
public static class SettingsWithoutEffect
{
    private static readonly string[] Prefixes =
    [
        "controller.performance.", "internal.metadata.",
        "kafka.metrics.", "metrics.",
        "remote.log.index.", "remote.log.manager.copy.quota.", "remote.log.manager.expiration.", "remote.log.manager.fetch.quota.",
        "remote.log.manager.follower.", "remote.log.manager.task.retry.", "remote.log.manager.thread.", "remote.log.metadata.",
        "remote.log.storage.manager.class.path", "remote.log.storage.manager.impl.", "replica.socket.receive.", "socket.connection.setup.",
    ];

    private static readonly string[] Names =
    [
        "background.threads",
        "controller.quorum.append.linger.ms", "controller.quorum.fetch.max.bytes",
        "controller.quorum.fetch.snapshot.max.bytes", "controller.socket.timeout.ms",
        "delete.records.purgatory.purge.interval.requests", "fetch.purgatory.purge.interval.requests",
        "group.coordinator.append.linger.ms", "group.coordinator.threads",
        "group.coordinator.cached.buffer.max.bytes", "log.dir.failure.timeout.ms", "log.flush.start.offset.checkpoint.interval.ms",
        "group.share.assignors", "group.share.initialize.retry.interval.ms", "group.share.persister.class.name",
        "log.preallocate",
        "metric.reporters", "num.replica.alter.log.dirs.threads", "num.replica.fetchers",
        "offsets.load.buffer.size", "offsets.topic.compression.codec",
        "producer.purgatory.purge.interval.requests", "queued.max.requests",
        "security.providers", "server.max.startup.time.ms", "share.coordinator.append.linger.ms",
        "share.coordinator.cached.buffer.max.bytes", "share.coordinator.cold.partition.snapshot.interval.ms",
        "share.coordinator.load.buffer.size", "share.coordinator.state.topic.compression.codec",
        "share.coordinator.threads", "share.fetch.purgatory.purge.interval.requests",
        "sasl.kerberos.kinit.cmd", "ssl.keymanager.algorithm", "ssl.provider", "ssl.secure.random.implementation",
        "ssl.trustmanager.algorithm",
        "transaction.state.log.load.buffer.size", "transaction.two.phase.commit.enable",
    ];

    /// <summary>The beginnings of the settings that a listener can have for itself.</summary>
    private static readonly string[] OfListeners =
        ["max.connection.creation.rate", "connections.max.reauth.ms", "sasl.", "ssl.", "sluice.sasl.", "sluice.ssl.crl."];

    /// <summary>The settings without effect whose value is not the default.</summary>
    public static IReadOnlyList<string> In(ServerProperties properties) =>
    [
        .. properties.All.Where(IsChanged).Select(setting => setting.Name),
    ];

    /// <summary>True if this version does not use the broker setting of this name.</summary>
    public static bool IsListed(string name) =>
        Names.Contains(name) || Array.Exists(Prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    private static bool IsChanged(RawSetting setting)
    {
        // A command such as "sluice up" sets some values itself. Nobody needs to hear about those.
        if (setting.Origin.StartsWith("sluice ", StringComparison.Ordinal)) return false;
        if (SettingCatalog.Instance.FindBroker(setting.Name) is not { IsDynamicOnly: false } definition) return false;
        bool isOfListener = definition.Name != setting.Name
            && !Array.Exists(OfListeners, start => definition.Name.StartsWith(start, StringComparison.Ordinal));
        return (isOfListener || IsListed(definition.Name))
            && definition.TryParse(setting.Value, out SettingValue value, out _) && value != definition.DefaultValue;
    }
}
