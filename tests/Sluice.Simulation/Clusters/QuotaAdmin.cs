using System.Globalization;
using Sluice.Metadata.Images;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Stepped;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// Gives all clients a quota, and throttles the replicas that catch up. It removes both when the faults have ended, because nobody could
/// catch up with the producers otherwise.
/// </summary>
internal sealed class QuotaAdmin(ClusterWorld world, string name) : ClusterClient(world, name)
{
    private const sbyte Delete = 1;
    private const int ReplicaFactor = 10; // what replicas in sync copy counts, too

    private static readonly string[] Quotas = ["producer_byte_rate", "consumer_byte_rate"];
    private static readonly string[] Throttles = ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];

    private bool _areQuotasRemoved;
    private bool _areThrottlesRemoved;

    public static void Limit(SteppedClient admin, int bytesPerSecond)
    {
        string rate = (ReplicaFactor * bytesPerSecond).ToString(CultureInfo.InvariantCulture);
        foreach (string quota in Quotas) admin.SetQuota(QuotaEntity.ClientId, name: null, quota, bytesPerSecond);
        foreach (string throttle in Throttles) admin.AlterBrokers((throttle, rate));
    }

    protected override void Act()
    {
        if (!_areQuotasRemoved) RemoveQuotas();
        else if (!_areThrottlesRemoved) RemoveThrottles();
    }

    private void RemoveQuotas()
    {
        var entry = new AlterClientQuotasRequestEntry
        {
            Entity = [new() { EntityType = QuotaEntity.ClientId, EntityName = null }],
            Ops = [.. Quotas.Select(static quota => new AlterClientQuotasRequestOp { Key = quota, Remove = true })],
        };
        Ask<AlterClientQuotasResponse>(
            AnyBroker(), ApiKey.AlterClientQuotas, 1, new AlterClientQuotasRequest { Entries = [entry] },
            response => _areQuotasRemoved = response.Entries[0].ErrorCode == 0);
    }

    private void RemoveThrottles()
    {
        var all = new IncrementalAlterConfigsRequestResource { ResourceType = (sbyte)ConfigResourceType.Broker, ResourceName = "" };
        foreach (string throttle in Throttles) all.Configs.Add(new() { Name = throttle, Value = null, ConfigOperation = Delete });
        Ask<IncrementalAlterConfigsResponse>(
            AnyBroker(), ApiKey.IncrementalAlterConfigs, 1, new IncrementalAlterConfigsRequest { Resources = [all] },
            response => _areThrottlesRemoved = response.Responses[0].ErrorCode == 0);
    }
}
