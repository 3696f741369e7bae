using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Stepped;

/// <summary>Permissions for stepped nodes.</summary>
internal static class SteppedAcls
{
    /// <summary>Settings with which nodes check ACLs. <see cref="SteppedLogins.NodeUser"/> is the super user.</summary>
    public static (string Name, string Value)[] Checked =>
        [("authorizer.class.name", AuthorizerSettings.StandardClass), ("super.users", $"User:{SteppedLogins.NodeUser}")];

    /// <summary>The same, but everybody may use the resources that have no ACLs.</summary>
    public static (string Name, string Value)[] Open => [.. Checked, ("allow.everyone.if.no.acl.found", "true")];

    public static CreateAclsRequestCreation Of(
        string user, AclOperation operation, string name, AclResourceType type = AclResourceType.Topic, bool denies = false) => new()
        {
            ResourceType = (sbyte)type,
            ResourceName = name,
            Principal = $"User:{user}",
            Host = "*",
            Operation = (sbyte)operation,
            PermissionType = (sbyte)(denies ? AclPermissionType.Deny : AclPermissionType.Allow),
        };

    /// <summary>A filter for all ACLs with this name of a resource, or for all ACLs.</summary>
    public static DeleteAclsRequestFilter FilterOf(string? name) => new()
    {
        ResourceTypeFilter = (sbyte)AclResourceType.Any,
        ResourceNameFilter = name,
        PatternTypeFilter = (sbyte)AclPatternType.Any,
        PrincipalFilter = null,
        HostFilter = null,
        Operation = (sbyte)AclOperation.Any,
        PermissionType = (sbyte)AclPermissionType.Any,
    };

    public static void CreateAcls(this SteppedClient admin, params CreateAclsRequestCreation[] acls)
    {
        CreateAclsResponse response = admin.Call<CreateAclsResponse>(ApiKey.CreateAcls, 3, new CreateAclsRequest { Creations = [.. acls] });
        Assert.All(response.Results, static result => Assert.Equal(0, result.ErrorCode));
    }

    public static void DeleteAcls(this SteppedClient admin, string name)
    {
        var request = new DeleteAclsRequest { Filters = [FilterOf(name)] };
        Assert.NotEmpty(admin.Call<DeleteAclsResponse>(ApiKey.DeleteAcls, 3, request).FilterResults[0].MatchingAcls);
    }
}
