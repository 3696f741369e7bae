using Sluice.Metadata.Balancing;

namespace Sluice.Cli.Engines.Balancing;

/// <summary>Limits how fast the moving replicas of a cluster are copied. All brokers get the same rates.</summary>
internal sealed class MoveThrottle(BalancedCluster cluster)
{
    /// <summary>Sets the throttle for these moves.</summary>
    public async Task SetAsync(long bytesPerSecond, IEnumerable<ReplicaMove> moves)
    {
        foreach (var failed in await ChangeAsync(ThrottleChanges.ListReplicas(moves))) failed.EnsureSuccess();
        var rates = ThrottleChanges.SetRates(cluster.LiveBrokers, ThrottleChanges.NetworkRates, bytesPerSecond);
        foreach (var failed in await ChangeAsync(rates)) failed.EnsureSuccess();
    }

    /// <summary>
    /// Removes all throttles, also those that an earlier run has left. What can't be removed is a warning, with the command that does it
    /// later.
    /// </summary>
    public async Task RemoveAsync()
    {
        try
        {
            await RemoveAsync(ThrottleChanges.RemoveRates(cluster.LiveBrokers, ThrottleChanges.NetworkRates), "brokers");
            await RemoveAsync(ThrottleChanges.RemoveReplicas(await FindThrottledTopicsAsync()), "topics");
        }
        catch (KafkaException e)
        {
            cluster.Warn($"The throttle may still be set. {e.Error.Reason}\n"
                + $"Remove it with: sluice cluster balance --cancel --bootstrap-server {cluster.Address}");
        }
    }

    private async Task RemoveAsync(Dictionary<ConfigTarget, IReadOnlyList<ConfigChange>> changes, string entityType)
    {
        foreach ((ConfigTarget target, Error? error) in await ChangeAsync(changes))
        {
            string settings = string.Join(',', changes[target].Select(static change => change.Name));
            cluster.Warn($"The throttle is still set. {error!.Reason}\nRemove it with: kafka-configs --bootstrap-server {cluster.Address} "
                + $"--alter --entity-type {entityType} --entity-name {target.Name} --delete-config {settings}");
        }
    }

    private async Task<IEnumerable<string>> FindThrottledTopicsAsync()
    {
        IReadOnlyList<string> topics = await cluster.Admin.ListTopicsAsync(includeInternal: true);
        return from topic in await cluster.Admin.DescribeConfigsAsync(topics.Select(ConfigTarget.Topic))
               where ThrottleChanges.ReplicaLists.Any(name => topic.Value?.GetValueOrDefault(name)?.Origin == ConfigOrigin.Topic)
               select topic.Item.Name;
    }

    /// <returns>What has failed. A topic that was deleted meanwhile needs no settings, so it is left out.</returns>
    private async Task<IEnumerable<AdminResult<ConfigTarget>>> ChangeAsync(Dictionary<ConfigTarget, IReadOnlyList<ConfigChange>> changes) =>
        (await cluster.Admin.AlterConfigsAsync(changes)).Where(static one => one.Error is { Code: not ErrorCode.UnknownTopicOrPartition });
}
