namespace Sluice.Scenarios.Migration;

/// <summary>
/// Three brokers and three controllers, with TLS and SASL on all listeners, and with ACLs. They begin as Apache Kafka. Unlike other
/// clusters, they have Kafka's default timeouts, because pauses are measured. Two brokers have several disks.
/// </summary>
internal sealed class SecuredCluster : ProcessCluster
{
    public const string Password = "secret";

    private const string Modules = "org.apache.kafka.common.security";

    private readonly TemporaryDirectory _files = new();
    private readonly MigrationOptions _options;

    public SecuredCluster(MigrationOptions options)
        : base(ApacheKafka.Program, options.HasSeparateRoles ? 6 : 3, options.Port)
    {
        _options = options;
        SluiceProgram.Run("tls", "dev-certs", _files["certs"]);
    }

    public override IReadOnlyList<NodeProcess> Controllers => [.. Nodes.Take(3)];

    public override IReadOnlyList<NodeProcess> Brokers => [.. Nodes.TakeLast(3)];

    private string[] Trust => ["ssl.truststore.type=PEM", $"ssl.truststore.location={_files["certs/ca.pem"]}"];

    public KafkaClient Connect(string user) => new(Config.FromFile<ClientConfig>(WriteClientSettings(user)));

    /// <summary>Returns the path of a file for Java's and Sluice's clients.</summary>
    public string WriteClientSettings(string user)
    {
        File.WriteAllLines(_files[user],
        [
            $"bootstrap.servers={Servers}", "security.protocol=SASL_SSL",
            "sasl.mechanism=SCRAM-SHA-256", $"sasl.jaas.config={ScramLogin(user)}", .. Trust,
        ]);
        return _files[user];
    }

    public async Task StartSecuredAsync()
    {
        Parallel.ForEach(Nodes, node => Format(node, Controllers.Contains(node) ? Voters : null));
        foreach (NodeProcess node in Nodes) node.Start();
        await WaitUntilHealthyAsync();
    }

    /// <summary>Formats a node for the first quorum, or without voters for a cluster that exists.</summary>
    public void Format(NodeProcess node, string? voters = null)
    {
        string[] quorum = !_options.HasDynamicQuorum ? []
            : voters is null ? ["--no-initial-controllers"] : ["--initial-controllers", voters];
        string admin = $"SCRAM-SHA-256=[name=admin,password={Password}]";
        node.Format(
            ListSettings(node), ["--release-version", _options.Release, "--feature", "group.version=1", "--add-scram", admin, .. quorum]);
    }

    /// <summary>Waits until each node has fetched more metadata than is committed now, so that it knows of this commit.</summary>
    public Task WaitForMetadataAsync()
    {
        long? committed = null;
        return WaitUntilAsync("all nodes have the metadata", async () =>
        {
            MetadataQuorum quorum = await Admin.DescribeMetadataQuorumAsync();
            committed ??= quorum.Voters.Max(static one => one.LogEndOffset);
            return Nodes.All(node => quorum.Voters.Concat(quorum.Observers).Any(one => one.Id == node.Id && one.LogEndOffset > committed));
        });
    }

    public async Task WaitUntilHealthyAsync()
    {
        // A broker that was killed counts as in sync until its session ends.
        await WaitUntilAsync("all brokers respond", async () =>
            (await Admin.DescribeConfigsAsync(Brokers.Select(static node => ConfigTarget.Broker(node.Id))))
                .All(static one => one.IsSuccess));
        await WaitForMetadataAsync();
        await WaitUntilInSyncAsync();
    }

    public override void Dispose()
    {
        base.Dispose();
        _files.Dispose();
    }

    protected override KafkaClient CreateAdminClient() => Connect("admin");

    private static string ScramLogin(string user) =>
        $"{Modules}.scram.ScramLoginModule required username=\"{user}\" password=\"{Password}\";";

    private string[] ListSettings(NodeProcess node)
    {
        (string roles, string listeners) =
            !_options.HasSeparateRoles ? ("broker,controller", $"BROKER://{node.Bootstrap},CONTROLLER://{node.Controller}")
            : Brokers.Contains(node) ? ("broker", $"BROKER://{node.Bootstrap}") : ("controller", $"CONTROLLER://{node.Controller}");
        string addresses = string.Join(',', Controllers.Select(static one => one.Controller));
        string voters = string.Join(',', Controllers.Select(static one => $"{one.Id}@{one.Controller}"));
        string data = node.DataDirectory;
        string[] disks = Brokers.Take(2).Contains(node) && _options.Release.StartsWith('4')
            ? [$"log.dirs={data}/a,{data}/b", $"metadata.log.dir={data}/metadata"]
            : [];
        return
        [
            $"process.roles={roles}", $"listeners={listeners}", $"advertised.listeners={listeners}", "inter.broker.listener.name=BROKER",
            $"controller.quorum.bootstrap.servers={(_options.HasDynamicQuorum ? addresses : "")}",
            $"controller.quorum.voters={(_options.HasDynamicQuorum ? "" : voters)}",
            "listener.security.protocol.map=BROKER:SASL_SSL,CONTROLLER:SASL_SSL", "listener.name.controller.ssl.client.auth=required",
            "ssl.keystore.type=PEM", $"ssl.keystore.location={_files["certs/server.pem"]}", .. Trust,
            "sasl.enabled.mechanisms=SCRAM-SHA-256", "sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256",
            $"listener.name.broker.scram-sha-256.sasl.jaas.config={ScramLogin("admin")}",
            "listener.name.controller.sasl.enabled.mechanisms=PLAIN", "sasl.mechanism.controller.protocol=PLAIN",
            $"listener.name.controller.plain.sasl.jaas.config={Modules}.plain.PlainLoginModule required username=\"admin\" "
                + $"password=\"{Password}\" user_admin=\"{Password}\";",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:admin",
            $"delegation.token.secret.key={Password}", "auto.create.topics.enable=false", "default.replication.factor=3",
            "min.insync.replicas=2", "offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3",
            "share.coordinator.state.topic.num.partitions=3", "log.cleaner.dedupe.buffer.size=4194304", .. disks,

            // The beginning of the metadata log is soon deleted, so that a new node needs a snapshot.
            "metadata.log.max.record.bytes.between.snapshots=4096", "metadata.log.segment.ms=5000", "metadata.max.retention.bytes=1",
        ];
    }
}
