using System.Globalization;
using Sluice.Metadata.Balancing;
using Changes = System.Collections.Generic.Dictionary<Sluice.ConfigTarget, System.Collections.Generic.IReadOnlyList<Sluice.ConfigChange>>;

namespace Sluice.Cli.Engines.Balancing;

/// <summary>
/// The changes of settings that limit how fast moving replicas are copied. The rates are settings of brokers. Each topic names the replicas
/// that they hold for, so that other replicas are not slowed down.
/// </summary>
internal static class ThrottleChanges
{
    /// <summary>The rate of copies between the log directories of one broker.</summary>
    public const string DirectoryRate = "replica.alter.log.dirs.io.max.bytes.per.second";

    private const string LeaderReplicas = "leader.replication.throttled.replicas";
    private const string FollowerReplicas = "follower.replication.throttled.replicas";

    /// <summary>The rates of copies between brokers.</summary>
    public static IReadOnlyList<string> NetworkRates { get; } =
        ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];

    /// <summary>The settings of a topic that name its throttled replicas.</summary>
    public static IReadOnlyList<string> ReplicaLists { get; } = [LeaderReplicas, FollowerReplicas];

    /// <summary>Names the replicas that send and receive in these moves.</summary>
    public static Changes ListReplicas(IEnumerable<ReplicaMove> moves) => moves.GroupBy(static move => move.Partition.Topic).ToDictionary(
        static topic => ConfigTarget.Topic(topic.Key),
        static IReadOnlyList<ConfigChange> (topic) =>
        [
            ConfigChange.Set(LeaderReplicas, FormatList(topic, static move => move.From.Replicas)),
            ConfigChange.Set(FollowerReplicas, FormatList(topic, static move => move.Added)),
        ]);

    public static Changes SetRates(IEnumerable<int> brokers, IEnumerable<string> rates, long bytesPerSecond) => ApplyToAll(
        brokers.Select(ConfigTarget.Broker),
        [.. rates.Select(rate => ConfigChange.Set(rate, bytesPerSecond.ToString(CultureInfo.InvariantCulture)))]);

    public static Changes RemoveRates(IEnumerable<int> brokers, IEnumerable<string> rates) =>
        ApplyToAll(brokers.Select(ConfigTarget.Broker), [.. rates.Select(ConfigChange.Reset)]);

    public static Changes RemoveReplicas(IEnumerable<string> topics) =>
        ApplyToAll(topics.Select(ConfigTarget.Topic), [.. ReplicaLists.Select(ConfigChange.Reset)]);

    private static Changes ApplyToAll(IEnumerable<ConfigTarget> targets, IReadOnlyList<ConfigChange> changes) =>
        targets.Distinct().ToDictionary(static target => target, _ => changes);

    private static string FormatList(IEnumerable<ReplicaMove> moves, Func<ReplicaMove, int[]> brokersOf) => string.Join(
        ',',
        moves.SelectMany(brokersOf, static (move, broker) => $"{move.Partition.Partition}:{broker}")
            .Distinct().Order(StringComparer.Ordinal));
}
