namespace Sluice.Metadata.Configs;

/// <summary>
/// Settings that Kafka changes at run time, while this version of Sluice takes them from its file when it starts. A node names those
/// that somebody changed in the metadata, so that nobody relies on them.
/// </summary>
public static class SettingsReadAtStart
{
    private static readonly string[] Names =
    [
        "listener.security.protocol.map", "listeners", "log.cleaner.threads", "num.io.threads", "num.network.threads",
        "num.recovery.threads.per.data.dir", "remote.log.manager.copier.thread.pool.size", "remote.log.reader.threads",
    ];

    /// <summary>True if a value of this setting in the metadata has no effect.</summary>
    public static bool Contains(string name) => SettingCatalog.Instance.FindBroker(name)?.Name is { } known
        && (Names.Contains(known) || known.StartsWith("sasl.", StringComparison.Ordinal));
}
