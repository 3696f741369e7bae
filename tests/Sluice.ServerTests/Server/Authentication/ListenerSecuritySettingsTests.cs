using Sluice.Server.Network.Authentication;
using Sluice.Server.Settings;
using Sluice.Storage.Checkpoints;
using Xunit;

namespace Sluice.Tests.Server.Authentication;

public sealed class ListenerSecuritySettingsTests
{
    [Theory]
    [InlineData("sasl.enabled.mechanisms", "DIGEST-MD5", "sasl.enabled.mechanisms names DIGEST-MD5")]
    [InlineData("inter.broker.listener.name", "SASL", "sasl.mechanism.inter.broker.protocol is GSSAPI, which is not in")]
    [InlineData("listener.name.both.plain.sasl.jaas.config", "hunter2", "Listener BOTH: listener.name.both.plain.sasl.jaas.config:")]
    [InlineData("listener.name.ssl.ssl.keystore.key", "hunter2", "Listener SSL:")]
    [InlineData("sluice.sasl.plain.require.tls", "true", "Listener SASL: sluice.sasl.plain.require.tls forbids")]
    [InlineData("listener.name.sasl.plain.sasl.server.callback.handler.class", "com.example.Ldap", "does not load Java classes")]
    public void A_mistake_ends_the_start_and_is_named_without_secrets(string name, string value, string expected)
    {
        string message = Assert.Throws<SettingsException>(() => SecureNode.Start((name, value))).Message;
        Assert.Contains(expected, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_only_warning_is_about_passwords_without_encryption()
    {
        SteppedNode node = SecureNode.Start(("ssl.engine.factory.class", "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory"));
        Assert.StartsWith("Clients of listener SASL send their passwords", Assert.Single(node.Log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void The_section_of_a_listener_in_the_JAAS_file_wins_over_the_general_one()
    {
        var node = new SteppedNode(1, SteppedOptions.With([.. SecureNode.Settings((OwnSettings.JaasFile, "/etc/jaas"))
            .Where(setting => !setting.Name.EndsWith(".jaas.config", StringComparison.Ordinal))]));
        node.Disk.CreateDirectory("/etc");
        AtomicFile.Write(node.Disk, "/etc/jaas", """
            KafkaServer {
                org.apache.kafka.common.security.scram.ScramLoginModule required;
                org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret" user_eve="\"\\";
            };
            sasl.KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="bob-secret"; };
            """u8);
        node.Start();
        node.ConnectTls(SecureNode.SaslSslPort).LogIn("PLAIN", "eve", """\"\\""");
        node.ConnectSasl().LogIn("bob");
        Assert.NotEqual(0, node.ConnectSasl().TryLogIn(SteppedLogins.Credential("PLAIN", "alice", "alice-secret")).ErrorCode);
    }

    [Theory]
    [InlineData("-Xmx1g -Djava.security.auth.login.config=/etc/jaas -Dx=y")]
    [InlineData("-Djava.security.auth.login.config=/other -Djava.security.auth.login.config==file:/etc/jaas")]
    public void The_JAAS_file_is_taken_from_the_options_for_Java(string options)
    {
        var properties = new ServerProperties();
        EnvironmentSettings.Apply([new("KAFKA_OPTS", options)], properties);
        Assert.Equal("/etc/jaas", properties.ToDictionary()[OwnSettings.JaasFile]);
    }

    /// <summary>The settings of OAuth are written without their common prefix.</summary>
    [Theory]
    [InlineData("SSL", "ssl.client.auth=required", "ssl.truststore.location")]
    [InlineData("SSL", "ssl.client.auth=requested ssl.ca.location=probe", "ssl.truststore.location")]
    [InlineData("SSL", "ssl.client.auth=required ssl.ca.location=/ca", null)]
    [InlineData("SSL", "ssl.client.auth=required ssl.truststore.location=/ca", null)]
    [InlineData("SSL", "ssl.client.auth=none", null)]
    [InlineData("PLAINTEXT", "ssl.client.auth=required jwks.endpoint.url=file:/keys", null)]
    [InlineData("SASL_SSL", "", null)]
    [InlineData("SASL_SSL", "jwks.endpoint.url=file:/keys", "expected.issuer")]
    [InlineData("SASL_SSL", "jwks.endpoint.url=file:/keys sasl.enabled.mechanisms=PLAIN", null)]
    [InlineData("SASL_SSL", "jwks.endpoint.url=file:/keys expected.issuer=i", null)]
    [InlineData("SASL_SSL", "jwks.endpoint.url=file:/keys allow.unverified.issuer=true", null)]
    [InlineData("SASL_SSL", "jwks.endpoint.url=file:/keys expected.issuer=i allow.unverified.audience=false", "expected.audience")]
    public void A_listener_that_would_let_strangers_in_is_found_without_reading_a_file(string protocol, string lines, string? missing)
    {
        var properties = new ServerProperties();
        string file = "process.roles=broker node.id=1 controller.listener.names=C controller.quorum.bootstrap.servers=c:9093 "
            + $"listeners=B://b:9091,L://b:9092 listener.security.protocol.map=B:PLAINTEXT,C:PLAINTEXT,L:{protocol} "
            + $"inter.broker.listener.name=B sasl.enabled.mechanisms=OAUTHBEARER {lines}";
        foreach (string[] line in file.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(static line => line.Split('=')))
            properties.Set(FullName(line[0]), line[1], "file");

        var found = SecurityTrial.FindOpenListeners(BrokerSettings.Read(properties, "b"), SteppedNode.Running().Node!.Parts.Seams);

        Assert.Equal(missing is null ? [] : [FullName(missing)], found.Select(static problem => problem.Setting));

        static string FullName(string name) => name.Split('.')[0] is "jwks" or "expected" or "allow" ? $"sasl.oauthbearer.{name}" : name;
    }
}
