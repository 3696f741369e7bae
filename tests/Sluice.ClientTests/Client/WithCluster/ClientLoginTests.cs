using Sluice.Protocol;
using Sluice.Security.Tls;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

public sealed class ClientLoginTests : SecuredClusterTest
{
    [Theory]
    [InlineData(SaslMechanism.Plain, false)]
    [InlineData(SaslMechanism.ScramSha256, true)]
    [InlineData(SaslMechanism.ScramSha512, false)]
    [InlineData(SaslMechanism.OAuthBearer, false)]
    [Trait("Category", "Slow")]
    public async Task A_client_logs_in_over_TLS_and_faults_still_work(SaslMechanism mechanism, bool usesTcp)
    {
        await using TestCluster cluster = await StartAsync(o => (o.UseTls, o.UseTcp, o.SaslMechanisms) = (true, usesTcp, [mechanism]));
        await using KafkaClient client = usesTcp ? new KafkaClient(cluster.CreateClientConfig("alice")) : Connect(cluster);
        cluster.Faults.On(ApiKey.Produce).DropConnection(DropPoint.AfterProcessing);
        string large = new('x', 500_000);
        await WriteAsync(client, large);
        Assert.Equal(large, (await client.ConsumeAsync<string>(Topic, "g", StartFrom.Beginning, Token).FirstAsync(Token)).Value);
        Assert.Equal(large, await ReadAllAsync(cluster));
        Assert.True(cluster.Faults.Count(ApiKey.Produce) > 1);
    }

    [Fact]
    public async Task A_login_outlasts_the_time_that_a_test_skips()
    {
        await using TestCluster cluster = await StartAsync();
        await using KafkaClient client = Connect(cluster);
        FaultGate login = cluster.Faults.On(ApiKey.SaslAuthenticate).Hold();
        Task ping = client.PingAsync(Token).AsTask();
        await login.Entered;

        await cluster.AdvanceAsync(TimeSpan.FromSeconds(11), Token);
        login.Release();

        await ping;
        Assert.Equal(1, cluster.Faults.Count(ApiKey.SaslHandshake));
    }

    [Fact]
    public async Task A_delegation_token_is_a_login_at_a_cluster_of_three()
    {
        await using TestCluster cluster = await StartAsync(o => (o.Brokers, o.UseDelegationTokens, o.UseAuthorizer) = (3, true, true));
        await using KafkaClient admin = cluster.CreateClient();
        DelegationToken token = await admin.Admin.CreateDelegationTokenAsync(cancellationToken: Token);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(2), Token);
        await using KafkaClient client = Connect(
            cluster, "sasl.mechanism=SCRAM-SHA-256", "sasl.jaas.config=ScramLoginModule required tokenauth=true;",
            $"sasl.username={token.Id}", $"sasl.password={Convert.ToBase64String(token.Hmac.Span)}");
        await WriteAsync(client, "a");
    }

    [Theory]
    [InlineData("sasl.password=hunter2", "SLU8002")]
    [InlineData("sasl.mechanism=SCRAM-SHA-512", "SLU8003")]
    [InlineData("ssl.ca.pem", "SLU8010")]
    [Trait("Category", "Slow")]
    public async Task A_refusal_fails_every_kind_of_call_without_a_retry(string setting, string id)
    {
        await using TestCluster cluster = await StartAsync(static o => (o.UseTls, o.SaslMechanisms) = (true, [SaslMechanism.Plain]));
        await using KafkaClient client = Connect(cluster, setting);
        await AssertRefusedAsync(() => client.Admin.ListTopicsAsync(cancellationToken: Token));
        Assert.InRange(cluster.Faults.Count(ApiKey.SaslHandshake), 0, 1);
        await AssertRefusedAsync(() => WriteAsync(client, "a"));
        await using IConsumer<string, string> alone = client.CreateConsumer<string, string>();
        alone.Assign(new TopicPartitionOffset(Topic, 0, 0));
        await AssertRefusedAsync(() => ReadAsync(alone));
        await using IConsumer<string, string> member = client.CreateConsumer<string, string>(new() { GroupId = "g" });
        member.Subscribe(Topic);
        await AssertRefusedAsync(() => ReadAsync(member));

        async Task AssertRefusedAsync(Func<Task> call)
        {
            var refusal = await Assert.ThrowsAsync<KafkaAuthenticationException>(call);
            Assert.Equal(id, refusal.Error.Id);
            Assert.DoesNotContain("hunter2", refusal.ToString(), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(true, "SASL_PLAINTEXT", "may expect TLS")]
    [InlineData(true, "SSL", "may expect a login: set security.protocol=SASL_SSL")]
    [InlineData(false, "SASL_SSL", "may not use TLS")]
    public async Task A_wrong_protocol_gets_a_hint(bool usesTls, string protocol, string hint)
    {
        await using TestCluster cluster = await StartAsync(options => options.UseTls = usesTls);
        await using KafkaClient client = Connect(cluster, $"security.protocol={protocol}");
        Assert.Contains(hint, (await FailAsync(() => client.PingAsync(Token).AsTask())).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ApiKey.ApiVersions)]
    [InlineData(ApiKey.Metadata)]
    public async Task A_broker_that_has_served_the_client_and_then_closes_connections_gets_no_hint(ApiKey closedAt)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(static _ => { }, Token);
        await using KafkaClient client = cluster.CreateClient();
        await client.PingAsync(Token);
        cluster.Faults.On(closedAt).Times(int.MaxValue).DropConnection();
        await cluster.Network.ResetConnectionsAsync();
        string reason = (await FailAsync(() => client.PingAsync(Token).AsTask())).Reason;
        Assert.Contains("was lost", reason, StringComparison.Ordinal);
        Assert.DoesNotContain("may expect", reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    [Trait("Category", "Slow")]
    public async Task Producers_and_consumers_go_on_where_they_were_when_their_user_is_back(string protocol)
    {
        const SaslMechanism Scram = SaslMechanism.ScramSha256;
        await using TestCluster cluster = await StartAsync(static options => options.SaslMechanisms = [Scram]);
        await using KafkaClient client = Connect(
            cluster, $"group.protocol={protocol}", "enable.auto.commit=false", "request.timeout.ms=20000", "delivery.timeout.ms=21000");
        await using KafkaClient admin = cluster.CreateClient();
        await using IConsumer<string, string> consumer = client.CreateConsumer<string, string>(new() { GroupId = "g" });
        consumer.Subscribe(Topic);
        await WriteAsync(client, "a");
        Assert.Equal("a", await ReadAsync(consumer));

        await admin.Admin.DeleteScramCredentialAsync("alice", Scram, Token);
        await cluster.Network.ResetConnectionsAsync();
        Task refused = WriteAsync(client, "refused");
        await TestKit.Until.TrueAsync(() => client.Status.LastError?.IsAuthenticationFailure == true);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(22), Token); // a login that has worked is tried again for so long
        Assert.Equal("SLU8002", (await FailAsync(() => refused)).Id);
        Assert.Equal("SLU8002", (await FailAsync(() => ReadAsync(consumer))).Id);

        await admin.Admin.SetScramCredentialAsync("alice", Scram, Password, cancellationToken: Token);
        await WriteAsync(client, "b");
        Assert.Equal("b", await ReadAfterRefusalAsync(consumer));
        Assert.Equal("a b", await ReadAllAsync(cluster));
    }

    [Fact]
    public async Task New_connections_use_a_renewed_file_unless_it_is_damaged()
    {
        await using TestCluster cluster = await StartAsync(static options => options.UseTls = true);
        string path = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(path, new DevelopmentCertificates(cluster.Time.GetUtcNow()).AuthorityPem, Token);
            await using KafkaClient client = Connect(cluster, "ssl.ca.pem", $"ssl.ca.location={path}");
            Assert.Equal("SLU8010", (await FailAsync(() => client.PingAsync(Token).AsTask())).Id);
            await File.WriteAllTextAsync(path, cluster.AuthorityPem, Token);
            await client.PingAsync(Token);
            await File.WriteAllTextAsync(path, "", Token);
            await WriteAsync(client, "a");
            var wrong = Assert.Throws<ConfigException>(() => Connect(cluster, "ssl.ca.pem", $"ssl.ca.location={path}"));
            Assert.Equal(("SLU6030", "ssl.ca.location"), (wrong.Problems[0].Id, wrong.Problems[0].Key));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public async Task A_producer_cannot_have_other_security_settings_than_its_client()
    {
        await using var client = new KafkaClient();
        var config = new ProducerConfig { SecurityProtocol = SecurityProtocol.Ssl };
        Assert.Equal("SLU6033", Assert.Throws<ConfigException>(() => client.CreateProducer<string, string>(config)).Problems[0].Id);
    }
}
