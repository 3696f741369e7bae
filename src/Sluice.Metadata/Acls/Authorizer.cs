using System.Net;

namespace Sluice.Metadata.Acls;

/// <summary>
/// Decides what users may do, by the rules of Kafka's StandardAuthorizer (KIP-801). The answer depends only on the two settings and the
/// ACLs, so it is the same on every node. The ACLs are null while a node has not loaded them. Immutable.
/// </summary>
/// <param name="superUsers"><c>super.users</c>, who may do everything, whatever the ACLs say.</param>
/// <param name="allowsUncovered"><c>allow.everyone.if.no.acl.found</c>: all may use a resource to which no ACL applies.</param>
public sealed class Authorizer(IEnumerable<KafkaPrincipal> superUsers, bool allowsUncovered)
{
    /// <summary>Kafka tries this name first when it asks for any resource. That matters if resources without ACLs are open.</summary>
    private const string SampleName = "hardcode";

    private readonly HashSet<KafkaPrincipal> _superUsers = [.. superUsers];

    public bool IsSuperUser(KafkaPrincipal principal) => _superUsers.Contains(principal);

    /// <summary>Returns what a user may do to a resource. Allocates nothing.</summary>
    public AclGrants Decide(AclRules? acls, KafkaPrincipal principal, IPAddress address, AclResourceType type, string name)
    {
        if (IsSuperUser(principal)) return AclGrants.Everything;
        if (acls is null) return default;
        AclGrants grants = acls.Collect(principal, AclHost.Of(address), type, name);
        return allowsUncovered && grants == default && !acls.Covers(type, name) ? AclGrants.Everything : grants;
    }

    /// <summary>True if the user may do this to at least one resource of the type, which need not exist (KIP-679).</summary>
    public bool AllowsAny(AclRules? acls, KafkaPrincipal principal, IPAddress address, AclOperation operation, AclResourceType type)
    {
        if (Decide(acls, principal, address, type, SampleName).Allows(operation)) return true;
        var host = AclHost.Of(address);
        return acls is not null && acls.For(principal, host).Any(acl =>
        {
            if (acl.ResourceType != (sbyte)type || !AclGrants.Of(acl).Allows(operation)) return false;
            bool isPrefix = acl.PatternType == (sbyte)AclPatternType.Prefixed;
            bool isWildcard = !isPrefix && acl.ResourceName == AclNames.Wildcard;
            return acls.Collect(principal, host, type, isWildcard ? "" : acl.ResourceName, isPrefix || isWildcard).Allows(operation);
        });
    }
}
