using System.Text;
using Sluice.Cli.Containers.Images;
using Sluice.Cli.Startup;
using Sluice.OperationsTests.Deployment;
using Sluice.Security.Sasl;
using Xunit;
using static Sluice.OperationsTests.Deployment.FakeContainer;

namespace Sluice.CliTests.Containers;

/// <summary>Users, key stores, and what keeps the image from starting with an open port.</summary>
public sealed class ImageSecurityTests
{
    private const string Certs = "/bitnami/kafka/config/certs";
    private const string Users = "KAFKA_CLIENT_USERS=ann,bob";
    private const string Passwords = "KAFKA_CLIENT_PASSWORDS=tulip,\"rose";

    private static readonly string[] Login =
    [
        .. KRaft, "KAFKA_LISTENERS=CLIENT://:9092,CONTROLLER://:9093", "KAFKA_CFG_NODE_ID=7", "KAFKA_CFG_INTER_BROKER_LISTENER_NAME=CLIENT",
        "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
    ];

    private static readonly string[] Tls = [.. Login, "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SSL,CONTROLLER:PLAINTEXT"];

    [Fact]
    public void The_users_of_Bitnami_get_PLAIN_and_SCRAM_and_nobody_else_does()
    {
        var container = new FakeContainer([.. Login, Users, Passwords]);
        Assert.Equal("user_ann=tulip user_bob=\"rose username=user password=secret1 user_user=secret1", PlainOptions(container));
        ImagePlan plan = container.Translate();
        Assert.Contains("--add-scram=SCRAM-SHA-512=[name=ann,password=\"tulip\"]", plan.FormatFlags!);
        Assert.Equal(5, plan.FormatFlags!.Count);
        Assert.Equal("SASL_PLAINTEXT", plan.ClientSettings["security.protocol"]);
        Assert.Empty(plan.Warnings);
    }

    [Fact]
    public void Without_users_the_published_one_exists_and_a_warning_says_so()
    {
        Assert.Contains("user_user=bitnami", PlainOptions(new FakeContainer(Login)), StringComparison.Ordinal);
        Assert.Contains("everybody knows", Assert.Single(new FakeContainer(Login).Translate().Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("KAFKA_INTER_BROKER_PASSWORD", "KAFKA_CONTROLLER_PASSWORD=iris", Users, Passwords)]
    [InlineData("KAFKA_CONTROLLER_PASSWORD", "KAFKA_INTER_BROKER_PASSWORD=iris", Users, Passwords)]
    [InlineData("KAFKA_CLIENT_PASSWORDS", "KAFKA_INTER_BROKER_PASSWORD=iris", "KAFKA_CONTROLLER_PASSWORD=iris")]
    public void If_any_password_is_set_a_missing_one_stops_the_start_and_the_advice_keeps_the_old_one(string missing, params string[] set)
    {
        string[] variables =
        [
            .. Login, .. set, "KAFKA_CONTROLLER_QUORUM_VOTERS=7@kafka7:9093,8@kafka8:9093,9@kafka9:9093",
            "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP=CLIENT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
        ];
        string refusal = new FakeContainer(variables).Refusal();
        Assert.StartsWith($"{missing} is not set", refusal, StringComparison.Ordinal);
        Assert.Contains($"Set {missing}=bitnami, and upgrade one node at a time", refusal, StringComparison.Ordinal);

        ImagePlan rolled = new FakeContainer([.. variables, $"{missing}=bitnami"]).Translate();
        Assert.StartsWith($"{missing} is \"bitnami\"", Assert.Single(rolled.Warnings), StringComparison.Ordinal);
        ImagePlan changed = new FakeContainer([.. variables, $"{missing}=lily"]).Translate();
        Assert.DoesNotContain(
            changed.Settings.All.Select(static one => one.Value).Concat(changed.FormatFlags!),
            static text => text.Contains("bitnami", StringComparison.Ordinal));
    }

    [Fact]
    public void A_misspelled_variable_never_leaves_the_published_password_in_force() => Assert.StartsWith(
        "KAFKA_CLIENTS_PASSWORDS is about", new FakeContainer([.. Login, "KAFKA_CLIENTS_PASSWORDS=a"]).Refusal(), StringComparison.Ordinal);

    [Fact]
    public void A_JAAS_file_keeps_its_users_and_gets_no_published_one()
    {
        FakeContainer WithJaas(params string[] more) => new FakeContainer([.. Login, .. more]).WithFile(
            "/bitnami/kafka/config/kafka_jaas.conf", "KafkaServer { a.PlainLoginModule required username=eve user_eve=lily; };");
        Assert.Null(WithJaas().Setting("listener.name.client.plain.sasl.jaas.config"));
        Assert.Single(WithJaas(Users).Translate().FormatFlags!);
        Assert.Equal("username=eve user_eve=lily user_ann=tulip user_bob=\"rose", PlainOptions(WithJaas(Users, Passwords)));
    }

    [Fact]
    public void A_password_may_be_in_a_file_which_must_exist()
    {
        var container = new FakeContainer([.. Login, "KAFKA_CLIENT_PASSWORDS_FILE=/run/secrets/kafka"]);
        Assert.Contains("/run/secrets/kafka, which does not exist", container.Refusal(), StringComparison.Ordinal);
        Assert.StartsWith("user_user=iris ", PlainOptions(container.WithFile("/run/secrets/kafka", "iris\n")), StringComparison.Ordinal);
    }

    [Fact]
    public void Each_user_needs_a_password() => Assert.Contains(
        "one password for each", new FakeContainer([.. Login, Users, "KAFKA_CLIENT_PASSWORDS=tulip"]).Refusal(), StringComparison.Ordinal);

    [Fact]
    public void Users_without_a_listener_for_them_get_a_warning() => Assert.Contains(
        "need no password", Assert.Single(new FakeContainer([.. KRaft, Users, Passwords]).Translate().Warnings), StringComparison.Ordinal);

    [Fact]
    public void With_the_stores_of_Bitnami_clients_need_a_certificate_unless_a_variable_says_otherwise()
    {
        FakeContainer WithStores(params string[] more) => new FakeContainer([.. Tls, "KAFKA_CERTIFICATE_PASSWORD=iris", .. more])
            .WithFile($"{Certs}/kafka.keystore.jks").WithFile($"{Certs}/kafka.truststore.jks");
        Assert.Equal($"{Certs}/kafka.keystore.jks", WithStores().Setting("ssl.keystore.location"));
        Assert.Equal("iris", WithStores().Setting("ssl.truststore.password"));
        Assert.Equal("required", WithStores().Setting("ssl.client.auth"));
        Assert.Equal("none", WithStores("KAFKA_TLS_CLIENT_AUTH=none").Setting("ssl.client.auth"));
        Assert.Equal("none", WithStores("KAFKA_TLS_CLIENT_CLIENT_AUTH=none").Setting("listener.name.client.ssl.client.auth"));
    }

    [Fact]
    public void The_tools_of_Bitnami_get_the_stores_of_a_listener_with_TLS()
    {
        IReadOnlyDictionary<string, string> client = new FakeContainer(Tls)
            .WithFile($"{Certs}/kafka.keystore.jks").WithFile($"{Certs}/kafka.truststore.jks").Translate().ClientSettings;
        Assert.Equal(("SSL", $"{Certs}/kafka.truststore.jks"), (client["security.protocol"], client["ssl.truststore.location"]));
    }

    [Fact]
    public void An_unknown_variable_may_repeat_what_a_listener_already_demands()
    {
        string[] variables = [.. Tls, "KAFKA_SSL_KEYSTORE_LOCATION=/a.jks", "KAFKA_CLIENT_CLIENT_AUTH=required"];
        Assert.StartsWith("KAFKA_CLIENT_CLIENT_AUTH is about", new FakeContainer(variables).Refusal(), StringComparison.Ordinal);
        Assert.Equal("required", new FakeContainer([.. variables, "KAFKA_SSL_CLIENT_AUTH=required"]).Setting("ssl.client.auth"));
    }

    [Fact]
    public void A_misspelling_is_refused_unless_the_right_spelling_would_add_nothing()
    {
        string[] variables = [.. KRaft, "KAFKA_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093,SASL_PLAINTEXT://:9094",
            "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT",
            "KAFKA_SECURITY_INTER_BROKER_PROTOCAL=SASL_PLAINTEXT"];
        Assert.Contains("Did you mean security.inter.broker.protocol?", new FakeContainer(variables).Refusal(), StringComparison.Ordinal);
        var named = new FakeContainer([.. variables, "KAFKA_INTER_BROKER_LISTENER_NAME=PLAINTEXT"]);
        Assert.Equal("PLAINTEXT", named.Setting("inter.broker.listener.name"));
    }

    [Fact]
    public void Settings_in_a_place_that_is_not_read_are_refused()
    {
        Assert.Contains(ImageFiles.Template, new FakeContainer().WithFile(ImageFiles.Template).Refusal(), StringComparison.Ordinal);
        Assert.Contains("place of the settings", new FakeContainer("KAFKA_MOUNTED_CONF_DIR=/own").Refusal(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_PEM_key_of_Bitnami_has_a_file_of_its_own()
    {
        var container = new FakeContainer([.. Tls, "KAFKA_TLS_TYPE=pem"]);
        Assert.Contains("Mount kafka.keystore.pem", container.Refusal(), StringComparison.Ordinal);
        container.WithFile($"{Certs}/kafka.keystore.pem", "chain").WithFile($"{Certs}/kafka.keystore.key", "key");
        Assert.Equal(("chain", "key"), (container.Setting("ssl.keystore.certificate.chain"), container.Setting("ssl.keystore.key")));
    }

    [Fact]
    public void The_secrets_of_Confluent_count_whatever_the_listener_is_called()
    {
        FakeContainer container = new FakeContainer([.. Tls, "KAFKA_SSL_KEYSTORE_FILENAME=a.jks", "KAFKA_SSL_KEY_CREDENTIALS=iris"])
            .WithFile("/etc/kafka/secrets/a.jks");
        Assert.StartsWith("KAFKA_SSL_KEY_CREDENTIALS must name a file", container.Refusal(), StringComparison.Ordinal);
        container.WithFile("/etc/kafka/secrets/iris", "lily\n");
        Assert.Equal("/etc/kafka/secrets/a.jks", container.Setting("ssl.keystore.location"));
        Assert.Equal("lily", container.Setting("ssl.key.password"));
    }

    [Theory]
    [InlineData("SSL://a:1", "required", "KEYSTORE_PASSWORD=store TRUSTSTORE_PASSWORD=trust")]
    [InlineData("SSL://a:1", "none", "KEYSTORE_PASSWORD=store")]
    [InlineData("PLAINTEXT://a:1", "required", "")]
    public void The_passwords_of_the_stores_that_a_node_needs_are_read_from_their_files(string listener, string clientAuth, string expected)
    {
        Dictionary<string, string> variables = new()
        {
            ["KAFKA_ADVERTISED_LISTENERS"] = listener, ["KAFKA_SSL_CLIENT_AUTH"] = clientAuth,
            ["KAFKA_SSL_KEYSTORE_CREDENTIALS"] = "store", ["KAFKA_SSL_TRUSTSTORE_CREDENTIALS"] = "trust",
        };

        var all = ImageSecrets.Resolve(variables, static path => Encoding.UTF8.GetBytes($"{path["/etc/kafka/secrets/".Length..]}\r\n"));

        Assert.Equal(expected, string.Join(' ', all.Where(static one => one.Key.EndsWith("_PASSWORD", StringComparison.Ordinal))
            .Select(static one => $"{one.Key["KAFKA_SSL_".Length..]}={one.Value}").Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void Single_underscores_stand_for_those_of_a_listener_and_the_hyphens_of_a_mechanism()
    {
        var container = new FakeContainer(
            "KAFKA_LISTENERS=SASL_SSL://:9092", "KAFKA_LISTENER_NAME_SASL_SSL_SCRAM_SHA_256_SASL_JAAS_CONFIG=a.ScramLoginModule required;");
        Assert.NotNull(container.Setting("listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config"));
    }

    [Fact]
    public void A_setting_stays_with_its_listener_if_another_has_a_longer_name()
    {
        var container = new FakeContainer("KAFKA_LISTENERS=IN://:1,IN_SSL://:2", "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=IN:SSL,IN_SSL:SSL",
            "KAFKA_LISTENER_NAME_IN_SSL_CLIENT_AUTH=required", "KAFKA_LISTENER_NAME_IN_SSL_SSL_CLIENT_AUTH=requested");
        Assert.Equal("required", container.Setting("listener.name.in.ssl.client.auth"));
        Assert.Equal("requested", container.Setting("listener.name.in_ssl.ssl.client.auth"));
    }

    [Fact]
    public void In_place_of_ZooKeeper_only_the_node_itself_gets_rights_at_the_controller()
    {
        var container = new FakeContainer("KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181", "KAFKA_SUPER_USERS=User:ann",
            "KAFKA_AUTHORIZER_CLASS_NAME=kafka.security.authorizer.AclAuthorizer");
        Dictionary<string, string> settings = container.Translate().Settings.ToDictionary();
        Assert.Equal("org.apache.kafka.metadata.authorizer.StandardAuthorizer", settings["authorizer.class.name"]);
        Assert.Equal("User:ann;User:node-secret1", settings["super.users"]);
        Assert.EndsWith(",CONTROLLER:SASL_PLAINTEXT", settings["listener.security.protocol.map"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("KAFKA_AUTHORISER_CLASS_NAME=a.B", "Did you mean authorizer.class.name?")]
    [InlineData("KAFKA_CFG_SSL_CLIENTAUTH=required", "Did you mean ssl.client.auth?")]
    [InlineData("KAFKA_LISTENER_NAME_CLEINT_SSL_CLIENT_AUTH=required", "Did you mean ssl.client.auth?")]
    [InlineData("KAFKA_TLS_OUTSIDE_CLIENT_AUTH=required", "remove it")]
    [InlineData("KAFKA_SECURITY_PROTOCOL=SASL_SSL", "remove it")]
    [InlineData("KAFKA_LISTENER=SASL_PLAINTEXT://:9092", "Did you mean listeners?")]
    [InlineData("KAFKA_ENABLE_SASL=true", "remove it")]
    [InlineData("KAFKA_ADMIN_PASSWORD=tulip", "remove it")]
    [InlineData("KAFKA_ENABLE_ACLS=yes", "remove it")]
    [InlineData("KAFKA_ALLOW_ANONYMOUS=no", "remove it")]
    public void An_unknown_variable_about_security_is_refused(string variable, string cure)
    {
        string refusal = new FakeContainer([.. KRaft, variable]).Refusal();
        Assert.StartsWith($"{variable.Split('=')[0]} is about security", refusal, StringComparison.Ordinal);
        Assert.Contains(cure, refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("tulip", refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("KAFKA_PORT=tcp://10.0.0.1:9092", "KAFKA_TLS_SERVICE_HOST=10.0.0.1", "KAFKA_AUTH_PORT=tcp://10.0.0.1:80")]
    [InlineData("KAFKA_OPTS=-Djava.security.egd=file:/dev/urandom -javaagent:a.jar=1:b.yml", "KAFKA_HEAP_OPTS=-Xmx1G")]
    [InlineData("KAFKA_JMX_OPTS=-Dcom.sun.management.jmxremote.ssl=false", "KAFKA_JMX_PASSWORD=tulip")]
    [InlineData("KAFKA_SECURITY_PROTOCOL=PLAINTEXT", "KAFKA_ENABLE_SASL=false", "KAFKA_ALLOW_PLAINTEXT_LISTENER=yes")]
    [InlineData("KAFKA_ZOOKEEPER_SET_ACL=true", "KAFKA_CONFLUENT_METRICS_REPORTER_SASL_MECHANISM=PLAIN", "KAFKA_SOMETHING=1")]
    [InlineData("KAFKA_MOUNTED_CONF_DIR=/bitnami/kafka/config/", "KAFKA_LOG_FILE=/var/log/kafka.log")]
    [InlineData("KAFKA_SECURITY_PROTOCOL_MAP=A:PLAINTEXT", "KAFKA_CONFIG_PROVIDERS_ENV_CLASS=a.B")]
    [InlineData("KAFKA_EXTERNAL_LISTENER=PLAINTEXT://kafka-nossl:9092")]
    public void Harmless_variables_stop_nothing(params string[] variables) =>
        Assert.Equal("7", new FakeContainer([.. KRaft, .. variables]).Setting("node.id"));

    [Fact]
    public void Settings_of_clients_are_harmless_where_the_login_is_in_force() => Assert.Equal(
        "7", new FakeContainer([.. Login, "KAFKA_SECURITY_PROTOCOL=SASL_PLAINTEXT", "KAFKA_SASL_MECHANISM=PLAIN"]).Setting("node.id"));

    private static string PlainOptions(FakeContainer container) => string.Join(' ',
        JaasEntry.Parse(container.Setting("listener.name.client.plain.sasl.jaas.config")!).Options.Select(one => $"{one.Key}={one.Value}"));
}
