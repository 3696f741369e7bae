using Sluice.Cli.Commands.Containers;
using Sluice.Cli.Containers.Images;
using Sluice.Cli.KafkaTools.Nodes;
using Sluice.OperationsTests.Deployment;
using Sluice.Server.Settings;
using Xunit;
using static Sluice.OperationsTests.Deployment.FakeContainer;

namespace Sluice.CliTests.Containers;

/// <summary>How the variables and files of the common images become settings.</summary>
public sealed class ImageVariablesTests
{
    private const string ZooKeeper = "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181";

    [Theory]
    [InlineData("num.partitions", "6", "KAFKA_CFG_NUM_PARTITIONS=6", "KAFKA_NUM_PARTITIONS=2")]
    [InlineData("node.id", "7", "KAFKA_CFG_NODE_ID=8")]
    [InlineData("log.dirs", "/data", "KAFKA_LOGS_DIRS=/data")]
    [InlineData("broker.rack", "east", "RACK_COMMAND=echo east")]
    [InlineData("broker.rack", "a-b:c", "KAFKA_BROKER_RACK=a\\u002db\\:\\\n  c")]
    [InlineData("num.partitions", "4", "KAFKA_EXTRA_FLAGS=--override num.partitions=4")]
    [InlineData("sluice.sasl.jaas.file", "/jaas", "EXTRA_ARGS=-Djava.security.auth.login.config=/jaas")]
    [InlineData("offsets.topic.replication.factor", "1", "KAFKA_CFG_NODE_ID=7")]
    [InlineData("offsets.topic.replication.factor", "1")]
    [InlineData("offsets.topic.replication.factor", null, "KAFKA_CONTROLLER_QUORUM_VOTERS=7@kafka-7:9093")]
    [InlineData("offsets.topic.replication.factor", null, "KAFKA_MIN_INSYNC_REPLICAS=2")]
    [InlineData("offsets.topic.replication.factor", null, "KAFKA_CONTROLLER_QUORUM_VOTERS=7@kafka-controller:9093")]
    [InlineData("offsets.topic.replication.factor", null, "KAFKA_BROKER_RACK=east")]
    [InlineData("offsets.topic.replication.factor", null, "KAFKA_DEFAULT_REPLICATION_FACTOR=3")]
    [InlineData("offsets.topic.replication.factor", "1", "KAFKA_DEFAULT_REPLICATION_FACTOR=1")]
    [InlineData("offsets.topic.replication.factor", "1", "KAFKA_CONTROLLER_QUORUM_VOTERS=7@localhost:9093")]
    [InlineData("offsets.topic.replication.factor", null, "KAFKA_CONTROLLER_QUORUM_VOTERS=7@localhost:9093,8@localhost:9094")]
    public void A_variable_becomes_a_setting(string setting, string? value, params string[] variables) =>
        Assert.Equal(value, new FakeContainer([.. KRaft, .. variables]).Setting(setting));

    [Theory]
    [InlineData(null, "broker,controller", "7@a:9093,8@b:9093,9@c:9093", "1")]
    [InlineData(null, "broker", "1@a:9093", "3")]
    [InlineData("1", "broker", "1@a:9093,2@b:9093,3@c:9093", "1")]
    [InlineData("1", "broker,controller", "7@a:9093,8@b:9093", "2")]
    [InlineData("1", "broker,controller", "7@a:9093", "3")]
    public void With_Bitnami_the_offsets_get_one_replica_only_if_there_may_be_fewer_than_three_brokers(
        string? replicas, string roles, string voters, string factor)
    {
        var container = new FakeContainer(
            "KAFKA_CFG_NODE_ID=7", $"KAFKA_CFG_PROCESS_ROLES={roles}", $"KAFKA_CFG_CONTROLLER_QUORUM_VOTERS={voters}",
            $"KAFKA_CFG_DEFAULT_REPLICATION_FACTOR={factor}");
        Assert.Equal(replicas, container.Setting("offsets.topic.replication.factor"));
    }

    [Theory]
    [InlineData("PLAINTEXT://:9092", "PLAINTEXT://localhost:9092")]
    [InlineData("PLAINTEXT://:9094", "PLAINTEXT://localhost:9094", "KAFKA_LISTENERS=PLAINTEXT://:9094")]
    [InlineData("PLAINTEXT://kafka:9094", "PLAINTEXT://kafka:9094", ZooKeeper, "KAFKA_LISTENERS=PLAINTEXT://kafka:9094")]
    [InlineData("PLAINTEXT://0.0.0.0:9093", "PLAINTEXT://kafka:9093", ZooKeeper, "KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9093")]
    [InlineData("PLAINTEXT://:9092", "PLAINTEXT://kafka:9092", "KAFKA_CFG_ZOOKEEPER_CONNECT=zookeeper:2181")]
    [InlineData("PLAINTEXT://:29092", "PLAINTEXT://a:29092", ZooKeeper, "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:29092,")]
    [InlineData("PLAINTEXT://:9092", "PLAINTEXT://a:29092", ZooKeeper, "KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://a:29092")]
    [InlineData("PLAINTEXT://:9092", "PLAINTEXT://a:1", ZooKeeper, "KAFKA_ADVERTISED_HOST_NAME=a", "KAFKA_ADVERTISED_PORT=1")]
    [InlineData("PLAINTEXT://:9095", "PLAINTEXT://a:9095", ZooKeeper, "HOSTNAME_COMMAND=echo a", "KAFKA_PORT=9095")]
    [InlineData("PLAINTEXT://:5", "PLAINTEXT://a:5", "PORT_COMMAND=echo 5", "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:_{PORT_COMMAND}")]
    [InlineData("PLAINTEXT://:9092", "PLAINTEXT://localhost:9092", "KAFKA_PORT=tcp://10.0.0.1:9092")]
    public void A_single_broker_listens_and_is_advertised_as_in_its_image(string opened, string advertised, params string[] variables)
    {
        ListenerSettings listeners = BrokerSettings.Read(new FakeContainer(variables).Translate().Settings, "kafka").Listeners;
        Assert.Equal((opened, advertised), (listeners.Listeners[0].ToString(), Assert.Single(listeners.Advertised).ToString()));
        Assert.Equal("localhost", listeners.Listeners[1].Host);
    }

    [Fact]
    public void The_variables_of_Aspire_and_of_Testcontainers_keep_their_controller()
    {
        string[] aspire = ["KAFKA_LISTENERS=PLAINTEXT://:29092,CONTROLLER://localhost:29093", "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a:1"];
        Assert.Equal("1@localhost:29093", new FakeContainer(aspire).Setting("controller.quorum.voters"));
        var local = new FakeContainer([.. aspire, "KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:29093"]);
        Assert.Equal("1", local.Setting("offsets.topic.replication.factor"));
        var dotnet = new FakeContainer([.. aspire, ZooKeeper, "KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:29093"]);
        Assert.Equal("broker,controller", dotnet.Setting("process.roles"));
    }

    [Theory]
    [InlineData("broker", 1, "PLAINTEXT://:9092", "1", "true")]
    [InlineData("broker,controller", 7, "PLAINTEXT://:9092,CONTROLLER://:9093", "1", "true")]
    [InlineData("controller", 7, "CONTROLLER://:9093", null, null)]
    public void The_single_replicas_of_Bitnami_may_grow(string roles, int voter, string listeners, string? factor, string? grows)
    {
        var container = new FakeContainer(
            "KAFKA_CFG_NODE_ID=7", $"KAFKA_CFG_PROCESS_ROLES={roles}", $"KAFKA_CFG_CONTROLLER_QUORUM_VOTERS={voter}@a:9093",
            $"KAFKA_CFG_LISTENERS={listeners}");
        Assert.Equal(factor, container.Setting("offsets.topic.replication.factor"));
        Assert.Equal(grows, container.Setting("sluice.replication.growth.enable"));
    }

    [Theory]
    [InlineData("KAFKA_NUM_PARTITIONS=1", "true")]
    [InlineData("KAFKA_DEFAULT_REPLICATION_FACTOR=1", null)]
    public void The_single_replicas_of_an_only_voter_may_grow_unless_the_user_has_set_a_factor(string variable, string? grows)
    {
        var container = new FakeContainer(
            "KAFKA_NODE_ID=1", "KAFKA_PROCESS_ROLES=broker,controller", "KAFKA_CONTROLLER_QUORUM_VOTERS=1@kafka:9093",
            "KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093", "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER", variable);
        Assert.Equal("1", container.Setting("offsets.topic.replication.factor"));
        Assert.Equal(grows, container.Setting("sluice.replication.growth.enable"));
    }

    [Theory]
    [InlineData("KAFKA_BROKER_ID=2")]
    [InlineData("KAFKA_ADVERTISED_HOST_NAME=kafka2")]
    [InlineData("KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://broker-3:9092")]
    [InlineData("KAFKA_CFG_BROKER_ID=1002")]
    [InlineData("KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=3")]
    public void One_of_several_brokers_on_ZooKeeper_is_refused(string variable) => Assert.StartsWith(
        $"{variable} looks like one of several", new FakeContainer(ZooKeeper, variable).Refusal(), StringComparison.Ordinal);

    [Theory]
    [InlineData(ZooKeeper, "KAFKA_BROKER_ID=999")]
    [InlineData(ZooKeeper, "KAFKA_BROKER_ID=-1")]
    [InlineData(ZooKeeper, "KAFKA_ADVERTISED_HOST_NAME=kafka-2.8")]
    [InlineData("KAFKA_ZOOKEEPER_CONNECT=zookeeper2:2181", "KAFKA_ADVERTISED_HOST_NAME=kafka2")]
    public void The_only_broker_on_its_ZooKeeper_starts(params string[] variables) =>
        Assert.Equal("broker,controller", new FakeContainer(variables).Setting("process.roles"));

    [Fact]
    public void The_protocol_names_of_wurstmeister_become_listeners()
    {
        var container = new FakeContainer(ZooKeeper, "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=IN:PLAINTEXT,OUT:SSL", "KAFKA_PROTOCOL_NAME=IN",
            "KAFKA_ADVERTISED_PROTOCOL_NAME=OUT", "KAFKA_ADVERTISED_HOST_NAME=a", "KAFKA_ADVERTISED_PORT=9094");
        Assert.Equal("OUT://a:9094,IN://:9092", container.Setting("advertised.listeners"));
        Assert.Equal("IN", container.Setting("inter.broker.listener.name"));
    }

    [Fact]
    public void The_map_of_a_controller_needs_only_its_own_listener()
    {
        var container = new FakeContainer([.. KRaft, "KAFKA_PROCESS_ROLES=controller", "KAFKA_LISTENERS=CONTROLLER://:9093",
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT"]);
        Assert.Equal("CONTROLLER://:9093", container.Setting("listeners"));
    }

    [Fact]
    public void A_command_that_fails_is_refused() => Assert.Contains(
        "BROKER_ID_COMMAND has failed", new FakeContainer("BROKER_ID_COMMAND=docker ps").Refusal(), StringComparison.Ordinal);

    [Theory]
    [InlineData("/mnt/shared/config/server.properties", "", "6")]
    [InlineData("/opt/kafka/config/server.properties", "", "6")]
    [InlineData("/bitnami/kafka/config/server.properties", "", "3")]
    [InlineData("/etc/kafka/kafka.properties", "# sluice image: \n", "3")]
    public void A_file_and_the_variables_rank_as_in_its_image(string path, string start, string partitions)
    {
        FakeContainer container = new FakeContainer("KAFKA_NUM_PARTITIONS=6").WithFile(path, $"{start}num.partitions=3\nbroker.rack=east");
        Assert.Equal((partitions, "east"), (container.Setting("num.partitions"), container.Setting("broker.rack")));
    }

    [Theory]
    [InlineData("kafka:9093", "OTHER=", "--standalone")]
    [InlineData("other:9093", "OTHER=", null)]
    [InlineData("kafka:9093,other:9093", "OTHER=", null)]
    [InlineData("kafka:9093", "SLUICE_FORMAT_FLAGS=--no-initial-controllers", "--no-initial-controllers")]
    [InlineData("other:9093", "KAFKA_INITIAL_CONTROLLERS=7@kafka:9093:id", "--initial-controllers=7@kafka:9093:id")]
    public void A_controller_begins_a_dynamic_quorum_only_if_it_knows_no_other(string servers, string more, string? flag)
    {
        var container = new FakeContainer(
            [.. KRaft, "KAFKA_CONTROLLER_QUORUM_VOTERS=", $"KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS={servers}", more]);
        Assert.Equal(flag, container.Translate().FormatFlags!.ElementAtOrDefault(1));
    }

    [Theory]
    [InlineData("kafka:9093", "OTHER=", "1")]
    [InlineData("other:9093", "OTHER=", null)]
    [InlineData("kafka:9093,other:9093", "OTHER=", null)]
    [InlineData("kafka:9093", "KAFKA_PROCESS_ROLES=broker,controller", null)]
    public void An_edited_sample_keeps_its_single_replicas_only_with_its_roles_and_no_other_controller(
        string servers, string variable, string? replicas)
    {
        const string Sample = "# The sample.\nprocess.roles=broker,controller\n";
        FakeContainer container = new FakeContainer(variable).WithFile(EditedFile.Sample, Sample).WithFile(
            "/etc/kafka/server.properties",
            $"# sluice image:\n{Sample}# End of the sample.\ncontroller.quorum.bootstrap.servers={servers}");

        Assert.Equal(replicas, container.Setting("offsets.topic.replication.factor"));
    }

    [Fact]
    public void The_topics_to_create_are_read_and_a_wrong_one_gets_a_warning()
    {
        ImagePlan plan = new FakeContainer("KAFKA_CREATE_TOPICS=a:3:1; b:1:1:compact,delete;c:many", "KAFKA_CREATE_TOPICS_SEPARATOR=;")
            .Translate();
        Assert.Equal([new("a", 3, 1, null), new("b", 1, 1, "compact,delete")], plan.Topics);
        Assert.Contains("\"c:many\"", Assert.Single(plan.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void Users_that_a_script_gives_to_ZooKeeper_become_the_first_of_the_cluster() => Assert.Equal(
        ["--add-scram=SCRAM-SHA-256=[name=ann,password=a]", "--add-scram=SCRAM-SHA-512=[name=ann,password=b]"],
        ZooKeeperStandIn.FindUsers(
            ["--add-config", "SCRAM-SHA-256=[password=a],SCRAM-SHA-512=[password=b]", "--entity-type=users", "--entity-name", "ann"]));

    [Theory]
    [InlineData(true, "/opt/kafka/bin/sluice image run")]
    [InlineData(true, "sluice server server.properties")]
    [InlineData(true, "bin/kafka-server-start.sh server.properties")]
    [InlineData(false, "sluice up")]
    [InlineData(false, "kafka-server-stop.sh")]
    [InlineData(false, "sluice consume server")]
    public void Kafka_server_stop_means_only_nodes(bool isNode, string command) =>
        Assert.Equal(isNode, KafkaServerStop.StartsNode(command.Split(' ')));

    [Theory]
    [InlineData("KAFKA_NUM_PARTITIONS=2", false), InlineData("KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR=1", true)]
    public void A_single_node_warns_of_its_single_replicas_if_they_cannot_grow_with_the_cluster(string variable, bool warns) =>
        Assert.Equal(warns, new FakeContainer([.. KRaft, variable]).Translate().Warnings.Any(static one => one.Contains("only voter")));
}
