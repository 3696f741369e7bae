namespace Sluice.Server.Network;

/// <summary>The kinds of resources that ACLs protect, with Kafka's codes.</summary>
internal enum AclResourceType : sbyte
{
    Topic = 2,
    Group = 3,
    Cluster = 4,
    TransactionalId = 5,
    DelegationToken = 6,
    User = 7,
}
