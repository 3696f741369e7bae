using Xunit;

namespace Sluice.CompatibilityTests.Permissions;

/// <summary>Each user of the matrix gets from Sluice what it got from Apache Kafka 4.4.0. <c>./campaign acls</c> records that.</summary>
[Trait("Category", "Slow")]
public sealed class AclMatrixTests
{
    private static readonly string[] Recorded = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "acl-matrix.txt"));

    private static readonly string Logins = "org.apache.kafka.common.security.plain.PlainLoginModule required "
        + $"username=\"{MatrixUsers.Super}\" password=\"{MatrixUsers.Password}\" "
        + $"{string.Join(' ', MatrixUsers.Names.Select(user => $"user_{user}=\"{MatrixUsers.Password}\""))};";

    private static readonly string[] Settings =
    [
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", $"super.users=User:{MatrixUsers.Super}",
        "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT", "inter.broker.listener.name=PLAINTEXT",
        "sasl.enabled.mechanisms=PLAIN", "sasl.mechanism.inter.broker.protocol=PLAIN", "sasl.mechanism.controller.protocol=PLAIN",
        $"listener.name.plaintext.plain.sasl.jaas.config={Logins}", $"listener.name.controller.plain.sasl.jaas.config={Logins}",
        "delegation.token.secret.key=the key of the matrix", "sluice.client.telemetry=true", "sluice.authorizer.audit=none",
        "offsets.topic.replication.factor=1", "offsets.topic.num.partitions=1",
        "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1", "transaction.state.log.num.partitions=1",
        "transaction.max.timeout.ms=86400000", "share.coordinator.state.topic.num.partitions=1",
        "share.coordinator.state.topic.replication.factor=1", "share.coordinator.state.topic.min.isr=1",
        "group.streams.topology.description.plugin.class=org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin",
        // Nothing may expire on a slow machine.
        "log.initial.task.delay.ms=86400000", "producer.id.expiration.check.interval.ms=86400000", "broker.session.timeout.ms=3600000",
        "controller.quorum.fetch.timeout.ms=600000", "controller.quorum.request.timeout.ms=600000",
        "group.consumer.session.timeout.ms=3600000", "group.consumer.max.session.timeout.ms=3600000", "sluice.login.timeout.ms=600000",
        "group.share.session.timeout.ms=3600000", "group.share.max.session.timeout.ms=3600000",
        "group.streams.session.timeout.ms=3600000", "group.streams.max.session.timeout.ms=3600000",
    ];

    [Fact]
    public void A_combined_node_responds_as_Apache_Kafka_did()
    {
        using var node = NodeProcess.Standalone(SluiceProgram.Path, Settings);

        AssertAsRecorded(node.Port, node.ControllerPort);
    }

    [Fact]
    public void A_broker_that_forwards_to_a_controller_responds_as_Apache_Kafka_did()
    {
        using NodeProcess broker = new(1), controller = new(2);
        string quorum = $"controller.quorum.bootstrap.servers={controller.Controller}";
        Start(controller, "--standalone", "process.roles=controller", $"listeners=CONTROLLER://{controller.Controller}", quorum);
        Start(broker, "--no-initial-controllers", "process.roles=broker", $"listeners=PLAINTEXT://{broker.Bootstrap}", quorum);

        AssertAsRecorded(broker.Port, controller.ControllerPort);
    }

    [Fact]
    public void Apache_Kafka_is_recorded()
    {
        string? file = Environment.GetEnvironmentVariable("SLUICE_RECORD_ACLS");
        Assert.SkipWhen(file is null, "./campaign acls runs this test");
        using var kafka = NodeProcess.Standalone(ApacheKafka.Program, Settings);
        using var run = new MatrixRun(kafka.Port, kafka.ControllerPort);
        File.WriteAllLines(file, run.Play(File.ReadAllLines(file)));
    }

    private static void Start(NodeProcess node, string quorumFlag, params string[] settings)
    {
        node.Format([.. Settings, .. settings], quorumFlag);
        node.Start();
        node.WaitUntilReady();
    }

    private static void AssertAsRecorded(int port, int controllerPort)
    {
        using var run = new MatrixRun(port, controllerPort);
        string[] differences =
        [
            .. ToBlocks(Recorded).Zip(ToBlocks(run.Play(Recorded))).Where(pair => !pair.First.SequenceEqual(pair.Second))
                .SelectMany(pair => pair.First.Take(1)
                    .Concat(pair.First.Except(pair.Second).Select(line => $" kafka: {line}"))
                    .Concat(pair.Second.Except(pair.First).Select(line => $" sluice:{line}"))),
        ];
        Assert.True(differences.Length == 0, string.Join('\n', differences));
    }

    /// <summary>Puts each request together with its responses.</summary>
    private static List<List<string>> ToBlocks(IEnumerable<string> lines)
    {
        List<List<string>> blocks = [];
        foreach (string line in lines)
        {
            if (line.StartsWith(' ')) blocks[^1].Add(line);
            else blocks.Add([line]);
        }
        return blocks;
    }
}
