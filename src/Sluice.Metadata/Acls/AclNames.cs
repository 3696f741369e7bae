using System.Net;

namespace Sluice.Metadata.Acls;

/// <summary>The names that have a meaning of their own in ACLs.</summary>
public static class AclNames
{
    /// <summary>Stands for all resources of a type, all hosts, or all users.</summary>
    public const string Wildcard = "*";

    /// <summary>The only resource of the type <see cref="AclResourceType.Cluster"/>.</summary>
    public const string Cluster = "kafka-cluster";

    /// <summary>Returns the text by which an ACL must name this address.</summary>
    public static string OfHost(IPAddress address) => AclHost.Format(address);
}
