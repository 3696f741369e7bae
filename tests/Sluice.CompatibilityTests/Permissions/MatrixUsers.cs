using Sluice.Protocol.Messages;
using static Sluice.AclOperation;
using static Sluice.AclResourceType;
using Entry = Sluice.Protocol.Messages.CreateAclsRequestCreation;

namespace Sluice.CompatibilityTests.Permissions;

/// <summary>The cases of the matrix. Each is a user, so that one node with one set of ACLs serves them all.</summary>
internal static class MatrixUsers
{
    public const string Super = "super";
    public const string Password = "secret";

    /// <summary>Each type with the resource that most requests name, and with its operations.</summary>
    private static readonly (AclResourceType Type, string Name, AclOperation[] Operations)[] Resources =
    [
        (Topic, "topic", [Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs]),
        (Group, "group", [Read, Delete, Describe, DescribeConfigs, AlterConfigs]),
        (Cluster, "kafka-cluster", [Create, Delete, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs, IdempotentWrite]),
        (TransactionalId, "txn", [Write, Describe]),
        (User, "User:holder", [CreateTokens, DescribeTokens]),
        (AclResourceType.DelegationToken, "token", [Describe]),
    ];

    public static IReadOnlyList<string> Names { get; } = [.. ListCases().Select(one => one.User)];

    public static CreateAclsRequest CreateAcls()
    {
        var request = new CreateAclsRequest();
        foreach ((string user, Entry[] acls) in ListCases())
        {
            foreach (Entry acl in acls) acl.Principal = $"User:{user}";
            request.Creations.AddRange(acls);
        }
        return request;
    }

    private static IEnumerable<(string User, Entry[] Acls)> ListCases()
    {
        yield return ("none", []);
        yield return ("all", OnAll());
        yield return (Super, OnAll(denies: true));
        yield return ("literal", [.. Resources.Select(one => On(one.Type, All, one.Name))]);
        yield return ("prefixed", OnPrefixes(denies: false));
        yield return ("denied-prefix", [.. OnAll(), .. OnPrefixes(denies: true)]);
        yield return ("outweighed", [On(Topic, All, "topic"), On(Group, All, "group"), .. OnPrefixes(denies: true)]);
        yield return ("this-host", OnAll("127.0.0.1"));
        yield return ("other-host", [.. OnAll("127.0.0.2"), .. OnAll("localhost"), .. OnAll("::ffff:127.0.0.1")]);
        yield return ("denied-host", [.. OnAll(), .. OnAll("127.0.0.1", denies: true)]);
        yield return ("also-Create-Topic", [On(Topic, Describe), On(Topic, Create)]);
        yield return ("also-Create-Cluster", [On(Topic, Describe), On(Cluster, Create)]);
        foreach ((AclResourceType type, _, AclOperation[] operations) in Resources)
        {
            foreach (AclOperation operation in operations)
            {
                yield return ($"only-{operation}-{type}", [On(type, operation)]);
                yield return ($"no-{operation}-{type}", [.. OnAll(), On(type, operation, denies: true)]);
            }
        }
    }

    private static Entry[] OnAll(string host = "*", bool denies = false) =>
        [.. Resources.Select(one => On(one.Type, All, "*", host, denies))];

    private static Entry[] OnPrefixes(bool denies) =>
        [.. Resources.Where(one => one.Type != Cluster).Select(one => On(one.Type, All, one.Name[..2], "*", denies, isPrefix: true))];

    private static Entry On(
        AclResourceType type, AclOperation operation, string name = "*", string host = "*", bool denies = false, bool isPrefix = false) =>
        new()
        {
            ResourceType = (sbyte)type,
            ResourceName = type == Cluster ? "kafka-cluster" : name,
            ResourcePatternType = (sbyte)(isPrefix ? AclPatternType.Prefixed : AclPatternType.Literal),
            Host = host,
            Operation = (sbyte)operation,
            PermissionType = (sbyte)(denies ? AclPermissionType.Deny : AclPermissionType.Allow),
        };
}
