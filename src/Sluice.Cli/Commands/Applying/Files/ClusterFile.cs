namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>What a file for <c>sluice apply</c> asks for. A section that it lacks is null, and is neither read nor changed.</summary>
internal sealed record ClusterFile
{
    public IReadOnlyList<Setting>? Settings { get; init; }

    public IReadOnlyList<Topic>? Topics { get; init; }

    /// <summary>Patterns of the topics that are managed elsewhere, and so are never pruned.</summary>
    public IReadOnlyList<string> IgnoredTopics { get; init; } = [];

    public IReadOnlyList<Rule>? Acls { get; init; }

    public IReadOnlyList<Quota>? Quotas { get; init; }

    /// <summary>A setting, whose value has no unit any more.</summary>
    internal sealed record Setting(int Line, string Name, string Value);

    /// <summary>A number of partitions or replicas.</summary>
    internal sealed record Count(int Line, int Value);

    /// <summary>A topic. A count that is null stays as it is, and a new topic gets the cluster's default.</summary>
    internal sealed record Topic(int Line, string Name, Count? Partitions, Count? Replicas, IReadOnlyList<Setting> Settings);

    /// <summary>One ACL, with its host as it is written.</summary>
    internal sealed record Rule(int Line, Acl Acl);

    /// <summary>One limit of some clients.</summary>
    internal sealed record Quota(int Line, QuotaClients Clients, string Name, double Limit);
}
