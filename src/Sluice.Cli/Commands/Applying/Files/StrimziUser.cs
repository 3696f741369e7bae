using Sluice.Cli.Commands.Applying.Planning;

namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>Reads the <c>spec</c> of a KafkaUser as ACLs and quotas, with Strimzi's defaults.</summary>
internal sealed class StrimziUser(string name, ReadingNotes notes)
{
    private static readonly Dictionary<string, string> Limits = new()
    {
        ["producerByteRate"] = "producer_byte_rate",
        ["consumerByteRate"] = "consumer_byte_rate",
        ["requestPercentage"] = "request_percentage",
        ["controllerMutationRate"] = "controller_mutation_rate",
    };

    public ClusterFile Read(YamlValue spec)
    {
        notes.AllowKeys(spec, "authentication", "authorization", "quotas", "template");
        string user = notes.Read(spec.Find("authentication"), ReadLoginName) ?? name;
        if (spec.Find("template") is { } template)
            notes.LeaveOut(template.Place, $"The template of \"{name}\" is left out, because no Secret is made.", mayList: Sections.None);
        return new()
        {
            Acls = notes.Read(spec.Find("authorization"), authorization => ReadAcls(authorization, $"User:{user}")) ?? [],
            Quotas = notes.Read(spec.Find("quotas"), quotas => ReadQuotas(quotas, new QuotaClients(user))) ?? [],
        };
    }

    /// <summary>Brokers know the holder of a certificate by its subject.</summary>
    private string ReadLoginName(YamlValue authentication)
    {
        notes.AllowKeys(authentication, "type", "password", "validityDays", "renewalDays");
        string type = authentication.Require("type").AsOneOf("tls", "tls-external", "scram-sha-512");
        string? omission = type switch
        {
            "tls" => $"The certificate of \"{name}\" is left out. The user needs one with the subject CN={name}.",
            "scram-sha-512" => $"The password of \"{name}\" is left out. 'sluice user create {name}' sets one.",
            _ => null,
        };
        if (omission is not null) notes.LeaveOut(authentication.Place, omission, mayList: Sections.None);
        return type == "scram-sha-512" ? name : $"CN={name}";
    }

    private List<ClusterFile.Quota> ReadQuotas(YamlValue quotas, QuotaClients clients)
    {
        notes.AllowKeys(quotas, [.. Limits.Keys]);
        IEnumerable<YamlValue> limits = Limits.Keys.Select(quotas.Find).OfType<YamlValue>();
        return notes.ReadEach(limits, limit => QuotaEntry.ReadLimit(clients, Limits[limit.Name], limit));
    }

    private ClusterFile.Rule[] ReadAcls(YamlValue authorization, string principal)
    {
        notes.AllowKeys(authorization, "type", "acls");
        notes.Try(() => authorization.Require("type").AsOneOf("simple"));
        if (authorization.Find("acls") is { } acls)
            return [.. notes.ReadEach(acls.AsList(), rule => ReadRule(rule, principal)).SelectMany(static rules => rules)];
        notes.LeaveOut(authorization.Place, $"The authorization of \"{name}\" lacks acls. Write [] for none.", mayList: Sections.Acls);
        return [];
    }

    private ClusterFile.Rule[] ReadRule(YamlValue rule, string principal)
    {
        notes.AllowKeys(rule, "type", "resource", "host", "operations", "operation");
        bool denies = notes.Read(rule.Find("type"), static type => type.AsOneOf("allow", "deny")) == "deny";
        string host = notes.Read(rule.Find("host"), static value => value.AsText()) ?? "*";
        List<AclOperation> operations = notes.ReadEach(notes.Read(rule, ListOperations), AclEntry.ReadOperation);

        YamlValue resource = rule.Require("resource");
        notes.AllowKeys(resource, "type", "name", "patternType");
        bool isPrefix = notes.Read(resource.Find("patternType"), static pattern => pattern.AsOneOf("literal", "prefix")) == "prefix";
        string word = resource.Require("type").AsOneOf("topic", "group", "cluster", "transactionalId");
        AclResourceType resourceType = Enum.Parse<AclResourceType>(word, ignoreCase: true);
        bool isCluster = resourceType == AclResourceType.Cluster;
        var acl = new Acl(principal, AclOperation.Any, resourceType, isCluster ? Acl.ClusterName : resource.Require("name").AsName())
        {
            Permission = denies ? AclPermissionType.Deny : AclPermissionType.Allow,
            PatternType = isPrefix && !isCluster ? AclPatternType.Prefixed : AclPatternType.Literal,
            Host = host,
        };
        return [.. operations.Select(one => new ClusterFile.Rule(rule.Place, acl with { Operation = one }) { MayBeIdle = true })];
    }

    /// <summary>Before version v1, a rule could have a single <c>operation</c> instead.</summary>
    private static IReadOnlyList<YamlValue> ListOperations(YamlValue rule) => (rule.Find("operations"), rule.Find("operation")) switch
    {
        ({ } several, null) => several.Items ?? [several],
        (null, { } one) => [one],
        _ => throw rule.Refuse("An ACL needs either operations or operation."),
    };
}
