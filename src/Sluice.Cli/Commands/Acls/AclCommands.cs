using System.CommandLine;

namespace Sluice.Cli.Commands.Acls;

/// <summary><c>sluice acl</c>.</summary>
internal static class AclCommands
{
    public static Command Create() => new("acl", "Shows and changes what users may do.")
    {
        new AclList(), new AclGrant(AclPermissionType.Allow), new AclGrant(AclPermissionType.Deny), new AclRevoke(), new AclCheck(),
    };
}
