using System.Globalization;

namespace Sluice.Streams.State;

/// <summary>A named store of a topology. Each task has one partition of it.</summary>
internal sealed record StoreDescription(string Name, StoreKind Kind)
{
    private const long DayMs = 24 * 60 * 60 * 1000;

    /// <summary>
    /// An entry expires when its time is more than this before the highest committed time in the store. Null keeps it until it is deleted.
    /// </summary>
    public long? RetentionMs { get; init; }

    /// <summary>Whether the entries of all keys can be read in the order of their times. That costs an index.</summary>
    public bool IsTimeOrdered { get; init; }

    public string ChangelogTopic(string application) => $"{application}-{Name}-changelog";

    /// <summary>Returns the settings that Kafka Streams gives to such a changelog.</summary>
    public Dictionary<string, string> ChangelogSettings()
    {
        var settings = new Dictionary<string, string> { ["message.timestamp.type"] = "CreateTime", ["cleanup.policy"] = "compact" };
        if (RetentionMs is not { } retentionMs) return settings;

        settings["cleanup.policy"] = Kind == StoreKind.JoinBuffer ? "delete" : "compact,delete";
        settings["retention.ms"] = (Math.Min(retentionMs, long.MaxValue - DayMs) + DayMs).ToString(CultureInfo.InvariantCulture);
        return settings;
    }
}
