using Sluice.Metadata.Acls;
using Sluice.Metadata.Images;

namespace Sluice.Inspection;

/// <summary>What the ACLs say about an operation. No request asks a broker about another user, so this applies Kafka's rules.</summary>
/// <param name="IsAllowed">True if an ACL allows it and none denies it.</param>
/// <param name="Reason">The verdict as a sentence.</param>
/// <param name="Deciding">The ACLs that deny it, or else those that allow it.</param>
/// <param name="DependsOnHost">True if no single address was named, and ACLs for some of the addresses were left out.</param>
public sealed record AclVerdict(bool IsAllowed, string Reason, Acl[] Deciding, bool DependsOnHost)
{
    public static async Task<AclVerdict> FindAsync(IAdminClient admin, Acl asked, CancellationToken cancellation = default)
    {
        // Brokers ask about the cluster first, and then even a denial for the topic doesn't count.
        if (asked is { ResourceType: AclResourceType.Topic, Operation: AclOperation.Create or AclOperation.Delete })
        {
            Acl onCluster = asked with { ResourceType = AclResourceType.Cluster, ResourceName = Acl.ClusterName };
            AclVerdict cluster = await FindOnResourceAsync(admin, onCluster, cancellation);
            if (cluster.IsAllowed) return cluster with { Reason = "An ACL for the cluster allows it for all topics." };
            AclVerdict topic = await FindOnResourceAsync(admin, asked, cancellation);
            return topic with { DependsOnHost = topic.DependsOnHost || cluster.DependsOnHost };
        }
        return await FindOnResourceAsync(admin, asked, cancellation);
    }

    private static async Task<AclVerdict> FindOnResourceAsync(IAdminClient admin, Acl asked, CancellationToken cancellation)
    {
        IReadOnlyList<Acl> all = await admin.ListAclsAsync(
            new AclFilter { ResourceType = asked.ResourceType, ResourceName = asked.ResourceName, PatternType = AclPatternType.Match },
            cancellation);
        Acl[] ofUser = [.. all.Where(acl => Covers(acl, asked))];
        Acl[] applying = [.. ofUser.Where(acl => AclNames.HostIncludes(acl.Host, asked.Host))];
        Acl[] denying = [.. applying.Where(static acl => acl.Permission == AclPermissionType.Deny)];
        string reason = denying.Length > 0 ? "An ACL denies it."
            : applying.Length > 0 ? "The ACLs allow it."
            : all.Count > 0 ? "No ACL allows it."
            : "The resource has no ACLs. So it is denied, unless the nodes have allow.everyone.if.no.acl.found=true.";
        return new AclVerdict(
            IsAllowed: denying.Length == 0 && applying.Length > 0, reason, denying.Length > 0 ? denying : applying,
            DependsOnHost: ofUser.Except(applying).Any(acl => AclNames.HostIncludes(asked.Host, acl.Host)));
    }

    internal static bool Covers(Acl acl, Acl asked)
    {
        AclGrants grants = AclGrants.Of(new AclImage(
            (sbyte)acl.ResourceType, acl.ResourceName, (sbyte)acl.PatternType, acl.Principal, acl.Host, (sbyte)acl.Operation,
            (sbyte)acl.Permission));
        bool namesUser = acl.Principal == asked.Principal || acl.Principal == "User:*";
        return namesUser && (grants.Allows(asked.Operation) || grants.Denies(asked.Operation));
    }
}
