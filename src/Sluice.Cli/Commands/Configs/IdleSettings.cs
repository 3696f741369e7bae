using Sluice.Cli.Commands.Framework;

namespace Sluice.Cli.Commands.Configs;

/// <summary>Warns of settings of a topic that its other settings keep from working. They are stored, and count once those change.</summary>
internal static class IdleSettings
{
    /// <param name="run">Gets the warnings.</param>
    /// <param name="changes">What the user sets.</param>
    /// <param name="findPresent">Returns the value that a setting has without these changes, or null if that is unknown.</param>
    /// <param name="replicas">The number of replicas of the topic.</param>
    public static void Warn(CommandRun run, ConfigChange[] changes, Func<string, string?> findPresent, int replicas)
    {
        foreach (ConfigChange change in changes.Where(static change => change.Value is not null))
        {
            if (FindDoubt(change.Name, long.TryParse(change.Value, out long number) ? number : -1, Find, replicas) is { } doubt)
                run.Warn($"{change.Name} {doubt}");
        }

        string? Find(string name) =>
            changes.Where(one => one.Name == name).Select(static one => one.Value).DefaultIfEmpty(findPresent(name)).First();
    }

    private static string? FindDoubt(string name, long number, Func<string, string?> find, int replicas) => name switch
    {
        "retention.ms" or "retention.bytes" when number >= 0 && Lacks(find, "delete") =>
            "deletes nothing while cleanup.policy lacks delete. Set cleanup.policy=compact,delete to have both.",
        "retention.ms" when number is > 0 and < 1000 => $"counts milliseconds. For days, write {number}d.",
        "min.compaction.lag.ms" or "max.compaction.lag.ms" or "delete.retention.ms" or "min.cleanable.dirty.ratio"
            when Lacks(find, "compact") => "has no effect while cleanup.policy lacks compact.",
        "local.retention.ms" or "local.retention.bytes" when find("remote.storage.enable") == "false" =>
            "has no effect without remote.storage.enable=true.",
        "min.insync.replicas" when number > replicas => $"asks for more replicas than the {replicas} that the topic has.",
        _ => null,
    };

    private static bool Lacks(Func<string, string?> find, string policy) =>
        find("cleanup.policy")?.Contains(policy, StringComparison.Ordinal) == false;
}
