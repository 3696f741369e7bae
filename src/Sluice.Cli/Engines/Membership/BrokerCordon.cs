namespace Sluice.Cli.Engines.Membership;

/// <summary>Keeps new replicas away from a broker that is being emptied (KIP-1066).</summary>
internal static class BrokerCordon
{
    public const string Setting = "cordoned.log.dirs";

    /// <summary>Cordons all directories of a broker, which must run. Sluice lifts that when the broker is unregistered.</summary>
    /// <exception cref="KafkaException">Its code is <see cref="ErrorCode.InvalidConfig"/> if the cluster is too old.</exception>
    public static async Task SetAsync(IAdminClient admin, int brokerId, CancellationToken stop)
    {
        Dictionary<ConfigTarget, IReadOnlyList<ConfigChange>> changes = new()
        {
            [ConfigTarget.Broker(brokerId)] = [ConfigChange.Set(Setting, "*")],
        };
        (await admin.AlterConfigsAsync(changes, cancellationToken: stop))[0].EnsureSuccess();
    }
}
