namespace Sluice.Cli.Commands.Configs;

/// <summary>Decides whether a change of a setting lets the brokers delete records that they would have kept.</summary>
internal static class RetentionRisk
{
    /// <param name="name">The setting, of a topic or a broker.</param>
    /// <param name="before">Its value now, or null if that is unknown.</param>
    /// <param name="after">Its new value, or null if that is unknown.</param>
    public static bool MayDeleteRecords(string name, string? before, string? after) => name switch
    {
        "retention.ms" or "retention.bytes" or "log.retention.ms" or "log.retention.bytes" =>
            after is null || ToLimit(after) < ToLimit(before),
        "cleanup.policy" or "log.cleanup.policy" => after is null || Split(after).Except(Split(before ?? "")).Any(),
        _ => false,
    };

    private static long ToLimit(string? value) => long.TryParse(value, out long limit) && limit >= 0 ? limit : long.MaxValue;

    private static string[] Split(string list) => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
