namespace Sluice.Cli.Commands.Applying.Files;

/// <summary>What the files for <c>sluice apply</c> ask for. A section that they lack is null, and is neither read nor changed.</summary>
internal sealed record ClusterFile
{
    public IReadOnlyList<Setting>? Settings { get; init; }

    public IReadOnlyList<Topic>? Topics { get; init; }

    /// <summary>Patterns of the topics that are managed elsewhere, and so are never pruned.</summary>
    public IReadOnlyList<string> IgnoredTopics { get; init; } = [];

    public IReadOnlyList<Rule>? Acls { get; init; }

    public IReadOnlyList<Quota>? Quotas { get; init; }

    /// <summary>The clusters for which Strimzi's resources are labelled.</summary>
    public IReadOnlyList<string> Clusters { get; init; } = [];

    /// <summary>A setting, whose value has no unit any more.</summary>
    internal sealed record Setting(Place Place, string Name, string Value);

    /// <summary>A number of partitions or replicas.</summary>
    internal sealed record Count(Place Place, int Value);

    /// <summary>A topic. A count that is null stays as it is, and a new topic gets the cluster's default.</summary>
    internal sealed record Topic(Place Place, string Name, Count? Partitions, Count? Replicas, IReadOnlyList<Setting> Settings);

    /// <summary>One ACL, with its host as it is written.</summary>
    internal sealed record Rule(Place Place, Acl Acl)
    {
        /// <summary>Strimzi also creates ACLs that have no effect, so files that work there have them.</summary>
        public bool MayBeIdle { get; init; }
    }

    /// <summary>One limit of some clients.</summary>
    internal sealed record Quota(Place Place, QuotaClients Clients, string Name, double Limit);
}
