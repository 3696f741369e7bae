using Sluice.Server.Network;
using Sluice.Server.Quorum;
using Sluice.Server.Quotas;
using Sluice.Server.Requests.Handlers;

namespace Sluice.Server.Requests;

/// <summary>Lists the APIs that the listeners for controllers serve.</summary>
internal static class ControllerApis
{
    public static ApiTable Table(MetadataDriver metadata, QuotaMeters quotas)
    {
        ApiTable? table = null;
        table = new ApiTable(ListenerKind.Controller, servesUnstable: false,
        [
            .. QuorumApis.All(metadata),
            .. AdminApis.All(metadata),
            new ApiVersionsHandler(() => table!, () => metadata.KRaftVersion),
            new DescribeConfigsHandler(pool: null),
            new DescribeAclsHandler(pool: null),
            new DescribeDelegationTokenHandler(pool: null),
            new BrokerRegistrationHandler(metadata),
            new BrokerHeartbeatHandler(metadata),
            new ControllerRegistrationHandler(metadata),
            new AllocateProducerIdsHandler(metadata),
            new AlterPartitionHandler(metadata),
            new AssignReplicasToDirsHandler(metadata),
            new EnvelopeHandler(() => table!, quotas),
        ]);
        return table;
    }
}
