using Sluice.Server.Background;
using Sluice.Server.Fetching;
using Sluice.Server.Network;
using Sluice.Server.Quorum;
using Sluice.Server.Requests.Handlers;
using Sluice.Server.Settings;
using Sluice.Server.Transactions;

namespace Sluice.Server.Requests;

/// <summary>Lists the APIs that the listeners for clients and brokers serve.</summary>
internal static class ServedApis
{
    /// <param name="view">The newest view of the cluster.</param>
    /// <param name="metadata">Takes changes of the metadata.</param>
    /// <param name="transactions">The coordinators of transactions, which know those of groups.</param>
    /// <param name="sessions">The fetch sessions.</param>
    /// <param name="others">The handlers from the other lists.</param>
    /// <param name="pool">Runs what takes long.</param>
    public static ApiTable Table(
        PublishedView view, MetadataDriver metadata, TransactionCoordinator transactions, FetchSessionCache sessions,
        IEnumerable<RequestHandler> others, BlockingPool pool)
    {
        BrokerSettings settings = view.Current.Settings;
        var autoCreation = new AutoTopicCreation(metadata, settings, view.Current.Loggers.Server);
        ApiTable? table = null;
        table = new ApiTable(ListenerKind.Client,
        [
            .. GroupApis.All(transactions.Node.Groups, autoCreation),
            .. TransactionApis.All(transactions, autoCreation),
            .. AdminApis.All(metadata),
            .. others,
            new ProduceHandler(view, pool, transactions),
            new FetchHandler(view, sessions),
            new ListOffsetsHandler(pool),
            new MetadataHandler(autoCreation),
            new ApiVersionsHandler(() => table!, () => metadata.KRaftVersion),
            new DeleteRecordsHandler(view),
            new OffsetForLeaderEpochHandler(),
            new DescribeClientQuotasHandler(),
            new DescribeDelegationTokenHandler(pool),
            new DescribeProducersHandler(pool),
            new DescribeConfigsHandler(pool),
            new DescribeAclsHandler(pool),
            new ListConfigResourcesHandler(),
            new DescribeTopicPartitionsHandler(),
        ]);
        return table;
    }
}
