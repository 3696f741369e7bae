using Sluice.Cli.Commands.Acls;

namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>An entry of the section <c>acls</c>, in the words of <c>sluice acl grant</c>.</summary>
internal static class AclEntry
{
    private static readonly AclOperation[] Operations = [.. Enum.GetValues<AclOperation>().Where(static one => one >= AclOperation.All)];
    private static readonly AclPermissionType[] Permissions = [AclPermissionType.Allow, AclPermissionType.Deny];

    public static IReadOnlyDictionary<AclResourceType, string> ResourceKeys { get; } = new Dictionary<AclResourceType, string>
    {
        [AclResourceType.Topic] = "topic",
        [AclResourceType.Group] = "group",
        [AclResourceType.Cluster] = "cluster",
        [AclResourceType.TransactionalId] = "transactional-id",
        [AclResourceType.DelegationToken] = "token",
        [AclResourceType.User] = "tokens-of",
    };

    /// <summary>Returns an ACL for each combination of the entry's operations and resources.</summary>
    public static ClusterFile.Rule[] Read(YamlValue entry)
    {
        entry.AllowKeys(["user", "principal", "allow", "deny", .. ResourceKeys.Values, "prefix", "host"]);
        string principal = ReadPrincipal(entry);
        AclPatternType pattern = entry["prefix"]?.AsBoolean() == true ? AclPatternType.Prefixed : AclPatternType.Literal;
        string host = entry["host"]?.AsText() ?? "*";
        ClusterFile.Rule[] rules =
        [
            .. from permission in Permissions
               from operation in entry[AclText.Word(permission)]?.AsOneOrMore() ?? []
               from resource in ResourceKeys
               from name in entry[resource.Value]?.AsOneOrMore() ?? []
               let acl = new Acl(principal, ReadOperation(operation), resource.Key, ReadName(resource.Key, name))
               select new ClusterFile.Rule(entry.Line, acl with { Permission = permission, PatternType = pattern, Host = host }),
        ];
        return rules.Length > 0
            ? rules
            : throw entry.Refuse($"An ACL needs allow or deny, and one of these: {string.Join(", ", ResourceKeys.Values)}.");
    }

    private static string ReadPrincipal(YamlValue entry)
    {
        if ((entry["user"] is null) == (entry["principal"] is null)) throw entry.Refuse("An ACL needs either user or principal.");
        if (entry["user"] is not { } user) return entry["principal"]!.AsName();
        try
        {
            AclSlips.Refuse(user.AsName(), host: null);
            return AclOptions.ToPrincipal(user.AsName());
        }
        catch (CommandFailedException slip)
        {
            throw user.Refuse(slip.Message);
        }
    }

    private static string ReadName(AclResourceType type, YamlValue name)
    {
        if (type != AclResourceType.Cluster) return name.AsName();
        return name.AsBoolean() ? Acl.ClusterName : throw name.Refuse("Write \"cluster: true\", or leave it out.");
    }

    /// <summary>Also takes the spellings of Kafka's tools, DescribeConfigs and DESCRIBE_CONFIGS.</summary>
    private static AclOperation ReadOperation(YamlValue word)
    {
        string letters = string.Concat(word.AsText().Split('-', '_'));
        int index = Array.FindIndex(Operations, operation => letters.Equals(operation.ToString(), StringComparison.OrdinalIgnoreCase));
        if (index >= 0) return Operations[index];
        throw word.Refuse($"There is no operation \"{word.Text}\". Write one, or a list such as [read, write]. "
            + $"The operations are {string.Join(", ", Operations.Select(AclText.Word))}.");
    }
}
