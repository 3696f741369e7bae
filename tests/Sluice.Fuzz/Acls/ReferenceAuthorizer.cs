using Sluice.Metadata.Images;

namespace Sluice.Fuzz.Acls;

/// <summary>The rules for one client without an index: each question looks at all ACLs, and compares texts.</summary>
internal sealed class ReferenceAuthorizer(AclImage[] acls, string principal, string host, bool allowsUncovered)
{
    public bool Allows(AclOperation operation, AclResourceType type, string name)
    {
        (bool isCovered, bool isAllowed) = (false, false);
        foreach (AclImage acl in acls)
        {
            if (!Applies(acl, type, name)) continue;
            isCovered = true;
            if ((acl.Principal != principal && acl.Principal != "User:*") || (acl.Host != host && acl.Host != "*")) continue;
            var own = (AclOperation)acl.Operation;
            bool isMeant = own == operation || own == AclOperation.All;
            if (acl.PermissionType == (sbyte)AclPermissionType.Allow) isAllowed |= isMeant || Implies(own, operation);
            else if (isMeant) return false;
        }
        return isCovered ? isAllowed : allowsUncovered;
    }

    /// <summary>Tries a name for each pattern. No ACL of the fuzzer has a <c>?</c>, so that stands for any other rest of a name.</summary>
    public bool AllowsAny(AclOperation operation, AclResourceType type) => Allows(operation, type, "?") || Array.Exists(
        acls, acl => Allows(operation, type, acl.ResourceName + (acl.PatternType == (sbyte)AclPatternType.Prefixed ? "?" : "")));

    public static bool Applies(AclImage acl, AclResourceType type, string name) =>
        acl.ResourceType == (sbyte)type && (acl.PatternType == (sbyte)AclPatternType.Prefixed
            ? name.StartsWith(acl.ResourceName, StringComparison.Ordinal)
            : acl.ResourceName == name || acl.ResourceName == "*");

    private static bool Implies(AclOperation granted, AclOperation asked) => (granted, asked)
        is (AclOperation.Read or AclOperation.Write or AclOperation.Delete or AclOperation.Alter, AclOperation.Describe)
        or (AclOperation.AlterConfigs, AclOperation.DescribeConfigs);
}
