namespace Sluice.Server.Network;

/// <summary>
/// Decides what clients may do. Any lane may call it, and it must not block. No handler asks it yet, which is why a node refuses to start
/// with <c>authorizer.class.name</c>.
/// </summary>
internal interface IAuthorizer
{
    /// <summary>Returns true if the request's principal may do this to the resource.</summary>
    bool IsAllowed(RequestContext context, AclOperation operation, AclResourceType type, string name);
}
