using System.Net;
using System.Text;
using Sluice.Server.Network;
using Sluice.Server.Settings;
using Xunit;

namespace Sluice.Tests.Server.Settings;

public sealed class BrokerSettingsTests
{
    private static readonly string[] Combined =
    [
        "process.roles=broker,controller", "node.id=1", "controller.listener.names=CONTROLLER",
        "controller.quorum.bootstrap.servers=127.0.0.1:19293", "listeners=PLAINTEXT://127.0.0.1:19292,CONTROLLER://127.0.0.1:19293",
        "log.dirs=/tmp/a,/tmp/b",
    ];

    [Fact]
    public void The_settings_of_a_simple_node_are_read()
    {
        BrokerSettings settings = Read();
        Assert.Equal(1, settings.NodeId);
        Assert.Equal(ProcessRoles.Broker | ProcessRoles.Controller, settings.Roles);
        Assert.Equal(["PLAINTEXT://127.0.0.1:19292", "CONTROLLER://127.0.0.1:19293"],
            settings.Listeners.Listeners.Select(l => l.ToString()));
        Assert.Equal(["PLAINTEXT://127.0.0.1:19292"], settings.Listeners.BrokerListeners.Select(l => l.ToString()));
        Assert.Equal("PLAINTEXT", settings.Listeners.InterBrokerName);
        Assert.Equal(["/tmp/a", "/tmp/b"], settings.Disk.LogDirs);
        Assert.Equal("/tmp/a", settings.Disk.MetadataLogDir);
        Assert.Equal(new QuorumVoter(-1, "127.0.0.1", 19293), Assert.Single(settings.Quorum.BootstrapServers));
        Assert.Equal((3, 8, 104857600), (settings.Network.NetworkThreads, settings.Network.IoThreads, settings.Network.RequestMaxBytes));
        Assert.Empty(settings.Warnings);
        Assert.Empty(settings.WithoutEffect);
    }

    [Theory]
    [InlineData(1 << 20, 1 << 20)]
    [InlineData(65536, -1)]
    public void Followers_get_their_own_receive_buffer_but_the_system_tunes_it_in_place_of_Kafkas_default(int given, int used) =>
        Assert.Equal(used, Read($"replica.socket.receive.buffer.bytes={given}").Replication.ReceiveBufferBytes);

    [Theory]
    [InlineData("num.io.threads=0", "Invalid value 0 for configuration num.io.threads: Value must be at least 1")]
    [InlineData("auto.create.topics.enable=yes", "Expected value to be either true or false")]
    [InlineData("log.retention.ms=1.5", "Invalid value 1.5 for configuration log.retention.ms: Not a number of type LONG")]
    [InlineData("log.retention.ms=0", "Invalid value 0 for configuration log.retention.ms: Value must be at least 1, or -1 for no limit")]
    [InlineData("log.roll.ms=-1", "Invalid value -1 for configuration log.roll.ms: Value must be at least 1")]
    [InlineData("group.consumer.session.timeout.ms=1",
        "must be greater than or equal to group.consumer.min.session.timeout.ms, but they are 1 and 45000")]
    [InlineData("replica.fetch.wait.max.ms=100000", "replica.socket.timeout.ms must be greater than or equal to")]
    [InlineData("max.connections.per.ip=0", "can be set to zero only if max.connections.per.ip.overrides property is set")]
    [InlineData("log.dirs=/a,", "Configuration 'log.dirs' values must not be empty.")]
    [InlineData("create.topic.policy.class.name=org.example.Policy", "Sluice does not load Java classes")]
    [InlineData("authorizer.class.name=org.example.Authorizer", "which Sluice cannot run. To check ACLs")]
    [InlineData("advertised.listeners=PLAINTEXT://h:1,SSL://h:2", "names the listener SSL, which is not in listeners")]
    [InlineData("compression.type=brotli", "String must be one of: uncompressed, zstd, lz4, snappy, gzip, producer")]
    [InlineData("log.segment.bytes=1000", "Value must be at least 1048576")]
    [InlineData("process.roles=broker,foo", "Invalid value foo for configuration process.roles")]
    [InlineData("process.roles=", "Configuration 'process.roles' must not be empty")]
    [InlineData("process.roles=broker", "must not contain a value appearing in the 'listeners' configuration")]
    [InlineData("node.id=x", "Not a number of type INT")]
    [InlineData("node.id=-5", "Value must be at least 0")]
    [InlineData("broker.id=2", "You must set `node.id` to the same value as `broker.id`.")]
    [InlineData("listeners=PLAINTEXT:127.0.0.1:9092,CONTROLLER://:9093", "cannot read \"PLAINTEXT:127.0.0.1:9092\"")]
    [InlineData("listeners=PLAINTEXT://:99999,CONTROLLER://:9093", "99999")]
    [InlineData("listeners=PLAINTEXT://h:9,CONTROLLER://h:9", "have the same port")]
    [InlineData("listeners=PLAINTEXT://:1,PLAINTEXT://:2,CONTROLLER://:3", "Each listener must have a different name")]
    [InlineData("listeners=PLAINTEXT://:1,FOO://:2,CONTROLLER://:3",
        "Unknown listener FOO. Add FOO:PLAINTEXT to listener.security.protocol.map.")]
    [InlineData("listeners=PLAINTEXT://0.0.0.0:1,CONTROLLER://:3", "advertised.listeners cannot use the nonroutable meta-address 0.0.0.0")]
    [InlineData("listeners=PLAINTEXT://h:1", "controller.listener.names must contain at least one value appearing in the 'listeners'")]
    [InlineData("listeners=CONTROLLER://h:1", "a broker needs at least one for its clients")]
    [InlineData("listeners=", "Configuration 'listeners' must not be empty")]
    [InlineData("advertised.listeners=FOO://h:1", "Unknown listener FOO.")]
    [InlineData("listener.security.protocol.map=PLAINTEXT:PLAIN,CONTROLLER:PLAINTEXT", "Invalid security protocol `PLAIN`")]
    [InlineData("listener.security.protocol.map=PLAINTEXT:PLAINTEXT", "Unknown listener CONTROLLER.")]
    [InlineData("inter.broker.listener.name=FOO", "Listener with name FOO defined in inter.broker.listener.name not found")]
    [InlineData("inter.broker.listener.name=CONTROLLER", "The valid options based on currently configured listeners are PLAINTEXT")]
    [InlineData("controller.quorum.bootstrap.servers=h", "Each entry should be in the form `{host}:{port}`")]
    [InlineData("controller.quorum.bootstrap.servers=", "either controller.quorum.bootstrap.servers must contain")]
    [InlineData("controller.quorum.voters=2@h:9", "the node id 1 must be included in the set of voters")]
    [InlineData("controller.quorum.voters=2h:9", "Each entry should be in the form `{id}@{host}:{port}`")]
    [InlineData("log.dirs=", "Configuration 'log.dirs' must not be empty")]
    [InlineData("sluice.log.flush.before.ack=maybe", "Expected value to be either true or false")]
    [InlineData("sluice.network.transport=kqueue", "for configuration sluice.network.transport: String must be one of: ")]
    [InlineData("sluice.log.flush.befor.ack=true", "Did you mean sluice.log.flush.before.ack?")]
    public void A_bad_value_is_refused_with_a_reason(string line, string reason)
    {
        var e = Assert.Throws<SettingsException>(() => Read(line));
        Assert.Contains(reason, e.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("listeners=PLAINTXT://h:1,CONTROLLER://h:2",
        "Unknown listener PLAINTXT. Did you mean PLAINTEXT? For a name of your own, add it to listener.security.protocol.map.")]
    [InlineData("listeners=PLAINTEXT://h:1,CONTROLER://h:2",
        "Unknown listener CONTROLER. Did you mean CONTROLLER? For a name of your own, add it to listener.security.protocol.map.")]
    [InlineData("listeners=PLAINTEXT:h:1,CONTROLLER://h:2",
        "listeners: cannot read \"PLAINTEXT:h:1\", a listener has the form NAME://host:port")]
    [InlineData("listener.security.protocol.map=PLAINTEXT:PLAIN,CONTROLLER:PLAINTEXT",
        "Invalid security protocol `PLAIN` defined in listener.security.protocol.map")]
    public void A_wrong_listener_is_the_only_problem_that_is_reported(string line, string problem)
    {
        string[] maps = ["inter.broker.listener.name=PLAINTEXT", "advertised.listeners=PLAINTEXT://h:1", line];
        Assert.Equal(problem, Assert.Single(Assert.Throws<SettingsException>(() => Read(maps)).Problems).Message);
    }

    [Fact]
    public void Beside_a_protected_listener_that_of_the_controller_is_not_PLAINTEXT_by_default()
    {
        var e = Assert.Throws<SettingsException>(() => Read("listeners=SSL://h:1,CONTROLLER://h:2"));
        Assert.StartsWith("Unknown listener CONTROLLER", Assert.Single(e.Problems).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_misspelled_setting_is_reported_with_the_problems_that_it_causes()
    {
        string[] lines = [.. Combined.Select(l => l.Replace("listeners=", "lisners=", StringComparison.Ordinal))];
        var e = Assert.Throws<SettingsException>(() => BrokerSettings.Read(Properties(lines), "here"));
        Assert.Equal("Unknown setting lisners is ignored. Did you mean listeners?", Assert.Single(e.Warnings).Message);
    }

    [Fact]
    public void A_value_that_needs_a_provider_is_refused()
    {
        var e = Assert.Throws<SettingsException>(() => Read("config.providers=env", "log.dirs=${env:DATA}"));
        Assert.StartsWith("log.dirs needs the provider env", Assert.Single(e.Problems).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_slash_at_the_end_is_no_part_of_the_name_of_a_directory() => Assert.Equal(["/a"], Read("log.dirs=/a/").Disk.LogDirs);

    [Fact]
    public void A_file_for_ZooKeeper_is_refused_with_the_way_out()
    {
        ServerProperties properties = Properties(["zookeeper.connect=localhost:2181", "broker.id=0", "listeners=PLAINTEXT://:9092"]);
        var e = Assert.Throws<SettingsException>(() => BrokerSettings.Read(properties, "here"));
        Assert.Equal(
            "This file is for Kafka with ZooKeeper (zookeeper.connect). Migrate to KRaft with Kafka 3.9 first. (server.properties:1)",
            e.Message);
    }

    [Fact]
    public void Transport_and_disk_depend_on_the_system_unless_they_are_set()
    {
        Assert.Equal(OperatingSystem.IsLinux() ? "linux" : "portable", Read().Disk.Disk);
        Assert.Equal("portable", Read("sluice.log.disk=portable").Disk.Disk);
        Assert.Equal(OperatingSystem.IsLinux() ? "epoll" : "sockets", Read().Network.Transport);
        Assert.Equal("sockets", Read("sluice.network.transport=sockets").Network.Transport);
    }

    [Fact]
    public void The_memory_for_requests_must_hold_the_largest_one()
    {
        var e = Assert.Throws<SettingsException>(() => Read("socket.request.max.bytes=1048577", "queued.max.request.bytes=1048576"));
        Assert.Equal("queued.max.request.bytes must be larger or equal to socket.request.max.bytes", Assert.Single(e.Problems).Message);
        Assert.Equal(1048576, Read("socket.request.max.bytes=1048576", "queued.max.request.bytes=1048576").Network.QueuedMaxRequestBytes);
        Assert.Equal(-1, Read("queued.max.request.bytes=-1").Network.QueuedMaxRequestBytes);
        Assert.Equal(-1, Read("queued.max.request.bytes=0").Network.QueuedMaxRequestBytes);
    }

    [Theory]
    [InlineData("broker.heartbeat.interval.ms=20000", 4500)]
    [InlineData("broker.heartbeat.interval.ms=0", 1)]
    public void Heartbeats_come_early_enough_for_the_session(string line, int intervalMs)
    {
        BrokerSettings settings = Read(line);
        Assert.Equal(intervalMs, settings.Cluster.HeartbeatIntervalMs);
        Assert.Contains($"{intervalMs} is used instead", Assert.Single(settings.Warnings).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Connection_limits_can_be_set_for_single_addresses()
    {
        BrokerSettings settings = Read("max.connections.per.ip.overrides=127.0.0.1:5, host:6 ,[::1]:7", "max.connections.per.ip=9");
        var limits = new ConnectionLimits(new SettingReader(settings.Properties));
        Assert.Equal([5, 7, 9], new[] { IPAddress.Loopback, IPAddress.IPv6Loopback, IPAddress.Any }.Select(limits.Of));
        Assert.Equal("host", Assert.Single(limits.Hosts));
    }

    [Fact]
    public void Internal_topics_have_their_own_settings()
    {
        TopicDefaults topics = Read("offsets.topic.num.partitions=7", "transaction.state.log.min.isr=1", "num.partitions=3").Topics;
        TopicShape offsets = topics.ShapeOf("__consumer_offsets");
        Assert.Equal((7, 3, "compact", "104857600"),
            (offsets.Partitions, offsets.ReplicationFactor, offsets.Configs["cleanup.policy"], offsets.Configs["segment.bytes"]));
        Assert.Equal("1", topics.ShapeOf("__transaction_state").Configs["min.insync.replicas"]);
        Assert.Equal("-1", topics.ShapeOf("__share_group_state").Configs["retention.ms"]);
        Assert.Equal((3, -1), (topics.ShapeOf("t").Partitions, topics.ShapeOf("t").ReplicationFactor));
    }

    [Fact]
    public void The_inter_broker_listener_cannot_be_set_in_both_ways()
    {
        var e = Assert.Throws<SettingsException>(() =>
            Read("inter.broker.listener.name=PLAINTEXT", "security.inter.broker.protocol=PLAINTEXT"));
        Assert.Contains("Only one of", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void All_problems_are_reported_together_with_their_lines()
    {
        ServerProperties properties = ServerProperties.FromFile("num.io.threads=0\nnode.id=x\n"u8, "server.properties");
        var e = Assert.Throws<SettingsException>(() => BrokerSettings.Read(properties, "here"));
        Assert.Contains(e.Problems, p => p is { Setting: "num.io.threads", Origin: "server.properties:1" });
        Assert.Contains(e.Problems, p => p is { Setting: "node.id", Origin: "server.properties:2" });
        Assert.Contains(e.Problems, p => p.Message == "Missing required configuration \"process.roles\" which has no default value.");
        Assert.Contains(e.Problems, p => p.Setting == "controller.listener.names");
        Assert.StartsWith($"The configuration has {e.Problems.Count} problems:", e.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("zookeeper.connect=z:2181",
        "The setting zookeeper.connect was removed from Kafka and is ignored. The quorum is configured by")]
    [InlineData("log.retention.hour=1", "Unknown setting log.retention.hour is ignored. Did you mean log.retention.hours?")]
    [InlineData("retention.ms=1", "Setting retention.ms belongs to topics and is ignored here.")]
    [InlineData("some.thing.quite.different=1", "Unknown setting some.thing.quite.different is ignored.")]
    [InlineData("super.users=User:a", "super.users is ignored, because authorizer.class.name is not set.")]
    [InlineData("listener.name.x.ssl.client.auth=required", "listener.name.x.ssl.client.auth is ignored, because there is no such")]
    [InlineData("listener.name.SSL.ssl.client.auth=required", "listener.name.SSL.ssl.client.auth is ignored. Write it in lower case.")]
    [InlineData("listener.name.ssl.ssl.client.aut=required", "Unknown setting listener.name.ssl.ssl.client.aut is ignored. Did you mean")]
    [InlineData("delegation.token.secret.key=${env:KEY}", "A placeholder in delegation.token.secret.key is used as it is written.")]
    public void Unknown_and_removed_settings_are_warned_about(string line, string warning)
    {
        SettingProblem only = Assert.Single(Read(line).Warnings);
        Assert.StartsWith(warning, only.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_super_user_whose_type_is_in_lower_case_is_warned_about() => Assert.Equal(
        "super.users contains user:x, which matches nobody. Write User:x.",
        Assert.Single(Read($"authorizer.class.name={AuthorizerSettings.StandardClass}", "super.users=User:a;user:x").Warnings).Message);

    [Theory]
    [InlineData("listener.name.controller.scram-sha-256.sasl.jaas.config=x")]
    [InlineData("listener.name.plaintext.option.of.a.plugin=x")]
    [InlineData("listener.name.plaintext.ssl.keystore.location=/x")]
    [InlineData("rsm.config.bucket=x")]
    public void Settings_of_plug_ins_cause_no_warning(string line) => Assert.Empty(Read(line).Warnings);

    [Fact]
    public void A_listener_without_a_host_is_advertised_by_the_host_name_of_the_machine()
    {
        BrokerSettings settings = Read("listeners=PLAINTEXT://:9092,CONTROLLER://:9093");
        Assert.Equal("here", settings.Listeners.Advertised[0].Host);
        Assert.Equal("", settings.Listeners.Listeners[0].Host);
    }

    [Theory]
    [InlineData("listeners=PLAINTEXT://:9092,CONTROLLER://0.0.0.0:9093")]
    [InlineData("advertised.listeners=PLAINTEXT://:9092,CONTROLLER://:9093")]
    public void The_name_of_the_machine_also_stands_in_where_Kafka_lets_it(string line) =>
        Assert.Equal(["here:9092", "here:9093"], Read(line).Listeners.Advertised.Select(static told => told.Address));

    [Fact]
    public void DNS_is_not_asked_if_all_listeners_have_hosts()
    {
        var name = new Lazy<string>(static () => "here");
        BrokerSettings.ReadLazily(Properties(Combined), name);
        Assert.False(name.IsValueCreated);
    }

    [Fact]
    public void The_legacy_name_of_the_node_id_still_works()
    {
        ServerProperties properties =
            Properties(Combined.Where(l => !l.StartsWith("node.id", StringComparison.Ordinal)).Append("broker.id=7"));
        Assert.Equal(7, BrokerSettings.Read(properties, "here").NodeId);
    }

    [Fact]
    public void An_IPv6_address_has_brackets_only_in_text()
    {
        Assert.True(ListenerEndpoint.TryParse("ssl://[::1]:9092", out ListenerEndpoint endpoint));
        Assert.Equal(("SSL", "::1", 9092, "SSL://[::1]:9092"), (endpoint.Name, endpoint.Host, endpoint.Port, endpoint.ToString()));
    }

    [Fact]
    public void The_settings_of_Apaches_own_file_for_a_single_node_can_be_used_as_they_are()
    {
        const string Apache = """
            process.roles=broker,controller
            node.id=1
            controller.quorum.bootstrap.servers=localhost:9093
            listeners=PLAINTEXT://:9092,CONTROLLER://:9093
            inter.broker.listener.name=PLAINTEXT
            advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
            controller.listener.names=CONTROLLER
            listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
            num.network.threads=3
            num.io.threads=8
            socket.send.buffer.bytes=102400
            socket.receive.buffer.bytes=102400
            socket.request.max.bytes=104857600
            log.dirs=/tmp/kraft-combined-logs
            num.partitions=1
            num.recovery.threads.per.data.dir=2
            offsets.topic.replication.factor=1
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            log.retention.hours=168
            log.segment.bytes=1073741824
            log.retention.check.interval.ms=300000
            """;
        Assert.Empty(BrokerSettings.Read(Properties([Apache]), "here").Warnings);
    }

    [Theory]
    [InlineData("broker,controller", "", true)]
    [InlineData("broker,controller", "log.dirs=/a", false)]
    [InlineData("broker,controller", "log.dir=/a", false)]
    [InlineData("broker,controller", "metadata.log.dir=/a", true)]
    [InlineData("controller", "metadata.log.dir=/a", false)]
    [InlineData("controller", "", true)]
    public void The_folder_in_tmp_is_named_only_if_data_would_be_there_unasked(string roles, string line, bool isNamed)
    {
        string[] listeners = roles == "controller" ? ["listeners=CONTROLLER://127.0.0.1:19293"] : [];

        var settings = BrokerSettings.Read(Properties([.. Combined[..^1], $"process.roles={roles}", .. listeners, line]), "here");

        Assert.Equal(isNamed ? "/tmp/kafka-logs" : null, settings.UnnamedDataFolder);
    }

    [Fact]
    public void A_spin_time_that_is_set_is_not_judged_by_the_cost_of_a_wake_up() =>
        Assert.Equal((25, null), (Read().Network.WakeUs, Read($"{OwnSettings.SpinUs}=50").Network.WakeUs));

    [Fact]
    public void A_line_that_is_not_text_is_refused_with_its_number()
    {
        var refusal = Assert.Throws<SettingsException>(() => ServerProperties.FromFile(Encoding.Latin1.GetBytes("a=b\nc=ü"), "f"));

        Assert.Contains("line 2: this is not UTF-8 text. Save the file as UTF-8", refusal.Message, StringComparison.Ordinal);
    }

    private static BrokerSettings Read(params string[] more) => BrokerSettings.Read(Properties(Combined.Concat(more)), "here");

    private static ServerProperties Properties(IEnumerable<string> lines) =>
        ServerProperties.FromFile(Encoding.UTF8.GetBytes(string.Join('\n', lines)), "server.properties");
}
