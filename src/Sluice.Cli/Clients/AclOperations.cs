using static Sluice.AclOperation;

namespace Sluice.Cli.Clients;

/// <summary>Says which operations a kind of resource has. A cluster would also store ACLs with others, which have no effect.</summary>
internal static class AclOperations
{
    public static AclOperation[] Of(AclResourceType type) => type switch
    {
        AclResourceType.Topic => [Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs, All],
        AclResourceType.Group => [Read, Delete, Describe, DescribeConfigs, AlterConfigs, All],
        AclResourceType.Cluster => [Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite, All],
        AclResourceType.TransactionalId => [Write, Describe, TwoPhaseCommit, All],
        AclResourceType.DelegationToken => [Describe, All],
        AclResourceType.User => [CreateTokens, DescribeTokens, All],
        _ => [],
    };
}
