namespace Sluice.CompatibilityTests.Responses;

/// <summary>The requests to which Sluice intentionally responds in its own way, each with the reason.</summary>
internal static class OwnResponses
{
    private const string SameError = "the same error in our own words";
    private const string LaterEpoch = "consumers go on after the metadata was restored from a backup";

    private static readonly Dictionary<string, string> Reasons = new()
    {
        ["Produce: codec 5"] = "76 says what is wrong; Kafka fails with an unknown error",
        ["Produce: gzip bit and plain data"] = "2 lets a client send again; Kafka fails with an unknown error",
        ["Produce: snappy bit and plain data"] = "as with gzip",
        ["Produce: lz4 bit and plain data"] = "as with gzip",
        ["Produce: zstd bit and plain data"] = "as with gzip",
        ["Fetch: eighty bytes of the partition"] = "it ends with a whole batch; Kafka adds a part of the next",
        ["Metadata: neither name nor id"] = "42 says what is wrong; Kafka fails with an unknown error",
        ["IncrementalAlterConfigs: alter: broker '1' log.cleaner.threads=0"] = "Kafka's text is that of a division by zero",
        ["OffsetForLeaderEpoch: epoch 9"] = LaterEpoch,
        ["OffsetForLeaderEpoch: {ReplicaId: -1, Topics: [{Topic: 'edge-a', Partitions: [{CurrentLeaderEpoch: -7, LeaderEpoch: 0}, "
            + "{Partition: 1, CurrentLeaderEpoch: 0, LeaderEpoch: 2147483647}, {Partition: 88, LeaderEpoch: 0}]}, "
            + "{Topic: 'nowhere', Partitions: [{LeaderEpoch: 0}]}]}"] = LaterEpoch,
        ["DescribeConfigs: describe: type 64"] = SameError,
        ["CreateTopics: create: leader.replication.throttled.replicas=zero"] = SameError,
        ["IncrementalAlterConfigs: alter: broker '1' num.io.threads=100"] = "the same error, without the name of a Java class",
        ["IncrementalAlterConfigs: alter: group session timeout too short"] = "the same error, with the values",
        ["IncrementalAlterConfigs: alter: client metrics, interval 5"] = SameError,
        ["IncrementalAlterConfigs: alter: client metrics, bad pattern"] = SameError,
        ["IncrementalAlterConfigs: alter: logger level LOUD"] = "Sluice has this logger, so the text is about the level",
    };

    /// <summary>The defaults that differ, as <c>docs/expect/differences.md</c> explains.</summary>
    private static readonly (string Name, string OfKafka, string OfSluice)[] Defaults =
    [
        ("delete.retention.ms", "86400000", "604800000"),
        ("log.cleaner.delete.retention.ms", "86400000", "604800000"),
        ("share.isolation.level", "read_uncommitted", "read_committed"),
    ];

    /// <summary>Puts Sluice's defaults into Kafka's responses. A value that was set has another source than 5, and stays.</summary>
    public static string WithOwnDefaults(string recorded)
    {
        foreach ((string name, string ofKafka, string ofSluice) in Defaults)
        {
            foreach (string source in (string[])["ConfigSource=5", "Source=5"])
            {
                recorded = recorded.Replace(
                    $"Name=\"{name}\" Value=\"{ofKafka}\" {source}", $"Name=\"{name}\" Value=\"{ofSluice}\" {source}",
                    StringComparison.Ordinal);
            }
        }
        return recorded;
    }

    /// <summary>True when Sluice responds to the request in its own way.</summary>
    public static bool Contains(string row) => Reasons.ContainsKey(row);
}
