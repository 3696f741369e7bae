using System.Globalization;
using Sluice.Metadata.Images;

namespace Sluice.Cli.Balancing;

/// <summary>
/// Limits how fast moving replicas are copied. The rates are configurations of all brokers, and each topic names the replicas that they
/// hold for, so that other replicas are not slowed down.
/// </summary>
internal sealed class MoveThrottle(BalanceAdmin admin, Output output)
{
    private const string LeaderRate = "leader.replication.throttled.rate";
    private const string FollowerRate = "follower.replication.throttled.rate";
    private const string LeaderReplicas = "leader.replication.throttled.replicas";
    private const string FollowerReplicas = "follower.replication.throttled.replicas";

    /// <summary>Sets the throttle for these moves.</summary>
    public void Set(long bytesPerSecond, IEnumerable<ReplicaMove> moves)
    {
        foreach (IGrouping<string, ReplicaMove> topic in moves.GroupBy(static move => move.Partition.Topic))
        {
            admin.Configure(
                ConfigResourceType.Topic, topic.Key,
                (LeaderReplicas, List(topic, static move => move.From.Replicas)),
                (FollowerReplicas, List(topic, static move => move.Added)));
        }
        string rate = bytesPerSecond.ToString(CultureInfo.InvariantCulture);
        foreach (int broker in admin.LiveBrokers)
            admin.Configure(ConfigResourceType.Broker, Name(broker), (LeaderRate, rate), (FollowerRate, rate));
    }

    /// <summary>
    /// Removes all throttles, also those that an earlier run has left. What can't be removed is a warning, with the command that does it
    /// later.
    /// </summary>
    public void Remove()
    {
        foreach (int broker in admin.LiveBrokers) TryRemove(ConfigResourceType.Broker, "brokers", Name(broker), LeaderRate, FollowerRate);
        try
        {
            foreach (string topic in admin.FindTopicsWith(LeaderReplicas, FollowerReplicas))
                TryRemove(ConfigResourceType.Topic, "topics", topic, LeaderReplicas, FollowerReplicas);
        }
        catch (IOException e)
        {
            output.Warn($"Topics may still have {LeaderReplicas} and {FollowerReplicas}. {e.Message} Remove them with --cancel.");
        }
    }

    private void TryRemove(ConfigResourceType type, string entityType, string name, string first, string second)
    {
        try
        {
            admin.Configure(type, name, (first, null), (second, null));
        }
        catch (Exception e) when (e is IOException or CommandFailedException)
        {
            output.Warn($"The throttle is still set. {e.Message} Remove it with: kafka-configs --bootstrap-server {admin.BootstrapServers} "
                + $"--alter --entity-type {entityType} --entity-name {name} --delete-config {first},{second}");
        }
    }

    private static string List(IEnumerable<ReplicaMove> moves, Func<ReplicaMove, int[]> brokers) => string.Join(
        ',', moves.SelectMany(move => brokers(move).Select(id =>
            string.Create(CultureInfo.InvariantCulture, $"{move.Partition.Partition}:{id}"))));

    private static string Name(int broker) => broker.ToString(CultureInfo.InvariantCulture);
}
