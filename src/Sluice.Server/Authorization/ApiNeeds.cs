using Sluice.Protocol;
using Sluice.Server.Network;
using static Sluice.AclOperation;
using static Sluice.AclResourceType;

namespace Sluice.Server.Authorization;

/// <summary>
/// The one table of the permissions that each API needs. Handlers name no operation: <see cref="Access"/> takes it from here. A listener
/// can't serve an API that has no row. A test compares the rows with what Apache Kafka was seen to ask for.
/// </summary>
internal static class ApiNeeds
{
    private static readonly Need[]?[] OfBrokers =
        Index(static key => OfTopics(key) ?? OfGroups(key) ?? OfTransactions(key) ?? OfCluster(key));

    private static readonly Need[]?[] OfControllers = Index(static key => key switch
    {
        ApiKey.Fetch => [Request(ClusterAction, Cluster)],
        ApiKey.DescribeCluster => [Request(Alter, Cluster)],
        // The extra is that the levels of the controller's loggers can be changed.
        ApiKey.IncrementalAlterConfigs => [.. OfBrokers[(int)key]!, Extra(ClusterAction, Cluster)],
        _ => OfBrokers[(int)key],
    });

    /// <summary>Returns the row of an API, or null if it has none.</summary>
    public static Need[]? Find(ApiKey key, ListenerKind listener) =>
        (listener == ListenerKind.Controller ? OfControllers : OfBrokers)[(int)key];

    private static Need[]? OfTopics(ApiKey key) => key switch
    {
        // AlterConfigs is needed only for a mirror's batches, which keep their offsets.
        ApiKey.Produce => [Each(Write, Topic), Each(Write, TransactionalId), Extra(AlterConfigs, Topic)],
        // One of them is enough: the first for a transactional producer, and the second or the third, on any topic, for others.
        ApiKey.InitProducerId => [Each(Write, TransactionalId), Each(IdempotentWrite, Cluster), Each(Write, Topic)],
        // Consumers need the first, and followers the second.
        ApiKey.Fetch => [Each(Read, Topic), Each(ClusterAction, Cluster)],
        ApiKey.ListOffsets or ApiKey.DescribeTopicPartitions => [Each(Describe, Topic)],
        ApiKey.OffsetForLeaderEpoch => [Each(Describe, Topic), Instead(ClusterAction)],
        // The extra is that a missing topic is created.
        ApiKey.Metadata => [Each(Describe, Topic), Extra(Create, Topic), Extra(Create, Cluster)],
        // The extra is that the response has the topic's settings.
        ApiKey.CreateTopics => [Each(Create, Topic), Instead(Create), Extra(DescribeConfigs, Topic)],
        // The extra is that the client learns whether the topic exists.
        ApiKey.DeleteTopics => [Each(Delete, Topic), Instead(Delete), Extra(Describe, Topic), Extra(Delete, Cluster)],
        ApiKey.CreatePartitions => [Each(Alter, Topic)],
        ApiKey.DeleteRecords => [Each(Delete, Topic)],
        ApiKey.ShareFetch or ApiKey.ShareAcknowledge => [Request(Read, Group), Each(Read, Topic)],
        ApiKey.DescribeProducers => [Each(Read, Topic)],
        _ => null,
    };

    private static Need[]? OfGroups(ApiKey key) => key switch
    {
        // The cluster stands for the keys of share groups, which only brokers ask for.
        ApiKey.FindCoordinator => [Each(Describe, Group), Each(Describe, TransactionalId), Each(ClusterAction, Cluster)],
        ApiKey.JoinGroup or ApiKey.SyncGroup or ApiKey.Heartbeat or ApiKey.LeaveGroup => [Request(Read, Group)],
        ApiKey.ConsumerGroupHeartbeat => [Request(Read, Group), Each(Describe, Topic)],
        ApiKey.OffsetCommit => [Request(Read, Group), Each(Read, Topic)],
        ApiKey.OffsetDelete => [Request(Delete, Group), Each(Read, Topic)],
        ApiKey.OffsetFetch or ApiKey.ConsumerGroupDescribe => [Each(Describe, Group), Each(Describe, Topic)],
        ApiKey.DescribeGroups => [Each(Describe, Group)],
        ApiKey.ShareGroupHeartbeat => [Request(Read, Group), Each(Describe, Topic)],
        ApiKey.ShareGroupDescribe or ApiKey.DescribeShareGroupOffsets => [Each(Describe, Group), Each(Describe, Topic)],
        ApiKey.AlterShareGroupOffsets => [Request(Read, Group), Each(Read, Topic)],
        ApiKey.DeleteShareGroupOffsets => [Request(Delete, Group), Each(Read, Topic)],
        ApiKey.StreamsGroupHeartbeat => [Request(Read, Group), Each(Describe, Topic), Extra(Create, Topic), Extra(Create, Cluster)],
        ApiKey.StreamsGroupDescribe => [Each(Describe, Group), Each(Describe, Topic)],
        ApiKey.ListGroups => [Each(Describe, Group), Instead(Describe)],
        ApiKey.DeleteGroups => [Each(Delete, Group)],
        _ => null,
    };

    private static Need[]? OfTransactions(ApiKey key) => key switch
    {
        // Producers need the first two, and brokers the third.
        ApiKey.AddPartitionsToTxn => [Each(Write, TransactionalId), Each(Write, Topic), Each(ClusterAction, Cluster)],
        ApiKey.AddOffsetsToTxn => [Each(Write, TransactionalId), Each(Read, Group)],
        ApiKey.TxnOffsetCommit => [Each(Write, TransactionalId), Each(Read, Group), Each(Read, Topic)],
        ApiKey.EndTxn => [Each(Write, TransactionalId)],
        ApiKey.WriteTxnMarkers => [Each(ClusterAction, Cluster), Instead(Alter)],
        ApiKey.DescribeTransactions => [Each(Describe, TransactionalId), Each(Describe, Topic)],
        ApiKey.ListTransactions => [Each(Describe, TransactionalId)],
        _ => null,
    };

    private static Need[]? OfCluster(ApiKey key) => key switch
    {
        ApiKey.ApiVersions or ApiKey.SaslHandshake or ApiKey.SaslAuthenticate or ApiKey.DescribeCluster
            or ApiKey.GetTelemetrySubscriptions or ApiKey.PushTelemetry => [],

        // The cluster stands for brokers, loggers and subscriptions to metrics.
        ApiKey.DescribeConfigs => [Each(DescribeConfigs, Topic), Each(DescribeConfigs, Group), Each(DescribeConfigs, Cluster)],
        ApiKey.AlterConfigs or ApiKey.IncrementalAlterConfigs =>
            [Each(AlterConfigs, Topic), Each(AlterConfigs, Group), Each(AlterConfigs, Cluster)],
        ApiKey.DescribeClientQuotas or ApiKey.ListConfigResources => [Request(DescribeConfigs, Cluster)],
        ApiKey.AlterClientQuotas => [Request(AlterConfigs, Cluster)],

        ApiKey.DescribeAcls or ApiKey.DescribeLogDirs or ApiKey.DescribeQuorum or ApiKey.DescribeUserScramCredentials
            or ApiKey.ListPartitionReassignments => [Request(Describe, Cluster)],
        ApiKey.CreateAcls or ApiKey.DeleteAcls or ApiKey.AlterUserScramCredentials or ApiKey.AlterReplicaLogDirs or ApiKey.ElectLeaders
            or ApiKey.AlterPartitionReassignments or ApiKey.UpdateFeatures or ApiKey.UnregisterBroker or ApiKey.AddRaftVoter
            or ApiKey.RemoveRaftVoter => [Request(Alter, Cluster)],
        ApiKey.Vote or ApiKey.BeginQuorumEpoch or ApiKey.EndQuorumEpoch or ApiKey.FetchSnapshot or ApiKey.UpdateRaftVoter
            or ApiKey.Envelope or ApiKey.BrokerRegistration or ApiKey.BrokerHeartbeat or ApiKey.ControllerRegistration
            or ApiKey.InitializeShareGroupState or ApiKey.ReadShareGroupState or ApiKey.WriteShareGroupState
            or ApiKey.DeleteShareGroupState or ApiKey.ReadShareGroupStateSummary
            or ApiKey.AllocateProducerIds or ApiKey.AlterPartition or ApiKey.AssignReplicasToDirs => [Request(ClusterAction, Cluster)],

        // Nobody needs an ACL for their own tokens. A token says itself who may renew or end it.
        ApiKey.CreateDelegationToken => [Each(CreateTokens, User)],
        ApiKey.DescribeDelegationToken => [Each(Describe, DelegationToken), Each(DescribeTokens, User)],
        ApiKey.RenewDelegationToken or ApiKey.ExpireDelegationToken => [],
        _ => null,
    };

    private static Need Request(AclOperation operation, AclResourceType type) => new(NeedScope.Request, operation, type);

    private static Need Each(AclOperation operation, AclResourceType type) => new(NeedScope.Each, operation, type);

    private static Need Instead(AclOperation operation) => new(NeedScope.Instead, operation, Cluster);

    private static Need Extra(AclOperation operation, AclResourceType type) => new(NeedScope.Extra, operation, type);

    private static Need[]?[] Index(Func<ApiKey, Need[]?> rowOf) =>
        [.. Enumerable.Range(0, sbyte.MaxValue + 1).Select(key => rowOf((ApiKey)key))];
}
