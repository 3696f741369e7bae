using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Sluice.ApplicationTests.Hosts;
using Xunit;

namespace Sluice.ApplicationTests.HostedKafka;

public sealed class RenewedLoginTests : TestHost
{
    private const string Quick = "reconnect.backoff.max.ms=50\nretry.backoff.max.ms=100\nauto.offset.reset=earliest";
    private const string Patient = $"{Quick}\nrequest.timeout.ms=600000";

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    [Trait("Category", "Slow")]
    public async Task No_call_fails_while_a_login_that_has_worked_is_refused_for_a_moment(string protocol)
    {
        await using Gateway gateway = await Gateway.StartAsync();
        await using KafkaClient client = gateway.Connect($"{Patient}\ngroup.protocol={protocol}");
        await using IAsyncEnumerator<ConsumeResult<string?, int>> reader = client.ConsumeAsync<int>("orders", "g", default, Token)
            .GetAsyncEnumerator(Token);
        await client.ProduceAsync("orders", 0, Token);
        await reader.MoveNextAsync();

        gateway.Accepts = static _ => false;
        await gateway.Cluster.Network.ResetConnectionsAsync();
        await using IProducer<string, int> transactional = client.CreateProducer<string, int>(new() { TransactionalId = "t" });
        Task[] calls =
        [
            .. Enumerable.Range(1, 100).Select(number => client.ProduceAsync("orders", number, Token).AsTask()),
            client.ProduceAsync("new", 1, Token).AsTask(),
            client.Admin.ListTopicsAsync(cancellationToken: Token),
            BeginAsync(),
            reader.MoveNextAsync().AsTask(),
        ];
        await Until.TrueAsync(() => gateway.RefusedLogins > 25 || Array.Exists(calls, static call => call.IsFaulted));
        gateway.Accepts = static _ => true;

        await Task.WhenAll(calls);
        Assert.Equal(1, reader.Current.Value);
        Assert.Equal(Enumerable.Range(0, 101), (await gateway.Cluster.Topic("orders").ReadAsync<int>(Token)).Select(one => one.Value));

        async Task BeginAsync() => await (await transactional.BeginTransactionAsync(Token)).DisposeAsync();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Records_wait_for_their_delivery_time_and_other_calls_for_that_of_a_request()
    {
        await using Gateway gateway = await Gateway.StartAsync();
        await using KafkaClient client = gateway.Connect();
        await client.ProduceAsync("orders", "a", Token);
        gateway.Accepts = static _ => false;
        await gateway.Cluster.Network.ResetConnectionsAsync();
        Task record = client.ProduceAsync("orders", "b", Token).AsTask();
        await Until.TrueAsync(() => gateway.RefusedLogins > 3);

        await gateway.Cluster.AdvanceAsync(TimeSpan.FromSeconds(31), Token);
        await Assert.ThrowsAsync<KafkaAuthenticationException>(() => client.Admin.ListTopicsAsync(cancellationToken: Token));
        Assert.False(record.IsCompleted);

        await gateway.Cluster.AdvanceAsync(TimeSpan.FromSeconds(90), Token);
        Assert.True((await Assert.ThrowsAsync<ProduceException>(() => record)).Error is { Id: "SLU8002", IsRetriable: false });
    }

    [Fact]
    public async Task A_call_that_has_only_the_time_of_one_request_ends_with_the_refusal_and_not_with_a_timeout()
    {
        await using Gateway gateway = await Gateway.StartAsync();
        await using KafkaClient client = gateway.Connect($"{Quick}\nrequest.timeout.ms=60000"); // as Event Hubs recommends
        await client.PingAsync(Token);
        gateway.Accepts = static _ => false;
        await gateway.Cluster.Network.ResetConnectionsAsync();

        Task call = client.Admin.ListTopicsAsync(cancellationToken: Token);
        await RefuseAsync(gateway, call, TimeSpan.FromSeconds(31));
        await gateway.Cluster.AdvanceAsync(TimeSpan.FromSeconds(30), Token);
        await Assert.ThrowsAsync<KafkaAuthenticationException>(() => call);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_first_records_of_a_producer_wait_for_their_delivery_time_too()
    {
        await using Gateway gateway = await Gateway.StartAsync();
        await using KafkaClient client = gateway.Connect(Quick);
        await client.PingAsync(Token);
        gateway.Accepts = static _ => false;

        Task late = client.ProduceAsync("orders", "a", Token).AsTask();
        await RefuseAsync(gateway, late, TimeSpan.FromSeconds(31));
        Assert.False(late.IsCompleted);
        await gateway.Cluster.AdvanceAsync(TimeSpan.FromSeconds(90), Token);
        Assert.Equal("SLU8002", (await Assert.ThrowsAsync<ProduceException>(() => late)).Error.Id);

        Task record = client.ProduceAsync("orders", "b", Token).AsTask();
        await RefuseAsync(gateway, record, TimeSpan.FromSeconds(1));
        gateway.Accepts = static _ => true;
        await record;
    }

    [Fact]
    public async Task Producers_and_consumers_may_repeat_the_first_or_the_current_credentials_of_their_client()
    {
        await using var client = new KafkaClient(With<ClientConfig>("old"));
        client.SetCredentials(With<ClientConfig>("new"));
        foreach (string password in (string[])["old", "new"])
        {
            await client.CreateProducer<string, string>(With<ProducerConfig>(password)).DisposeAsync();
            await client.CreateConsumer<string, string>(With<ConsumerConfig>(password)).DisposeAsync();
        }
        Assert.Throws<ConfigException>(() => client.CreateProducer<string, string>(With<ProducerConfig>("other")));

        static T With<T>(string password) where T : ClientConfig, new() =>
            Config.Parse<T>($"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=shop\nsasl.password={password}");
    }

    [Theory]
    [InlineData("next.invalid:9092", "old")]
    [InlineData("next.invalid:9092, {0}", "new")]
    public async Task A_host_takes_reloaded_credentials_unless_they_are_for_another_cluster(string servers, string used)
    {
        const string Login = "security.protocol=SASL_PLAINTEXT;sasl.mechanism=PLAIN;sasl.username=shop;sasl.password";
        await using Gateway gateway = await Gateway.StartAsync();
        Set($"ConnectionStrings:kafka={gateway.Cluster.BootstrapServers};{Login}=old");
        Builder.Services.AddSingleton<ClientOverride>((_, _, options) => gateway.Configure(options)).AddSluice();
        await Kafka.PingAsync(Token);

        servers = servers.Replace("{0}", gateway.Cluster.BootstrapServers, StringComparison.Ordinal);
        Reload("ConnectionStrings:kafka", $"{servers};{Login}=new");
        gateway.Accepts = login => login == $"\0shop\0{used}";
        await gateway.Cluster.Network.ResetConnectionsAsync();
        Task call = Kafka.Admin.ListTopicsAsync(cancellationToken: Token);
        await Until.TrueAsync(() => call.IsCompleted || gateway.RefusedLogins > 0);
        Assert.Equal(0, gateway.RefusedLogins);
        await call;
        Assert.Equal(used == "old", Warnings.Any(static line => line.Contains("other brokers", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("Kafka:SaslPassword", "{0}")]
    [InlineData("Kafka:sasl.jaas.config", "PlainLoginModule required password=\"{0}\";")]
    [InlineData("ConnectionStrings:kafka", "sasl.password={0}")]
    public async Task A_host_logs_in_with_the_password_that_its_configuration_has_reloaded(string key, string form)
    {
        await using Gateway gateway = await Gateway.StartAsync();
        Set($"Kafka:BootstrapServers={gateway.Cluster.BootstrapServers}", "Kafka:SecurityProtocol=SASL_PLAINTEXT");
        Set("Kafka:SaslMechanism=PLAIN", "Kafka:SaslUsername=shop", $"{key}={form.Replace("{0}", "old", StringComparison.Ordinal)}");
        Builder.Services.AddSingleton<ClientOverride>((_, _, options) => gateway.Configure(options)).AddSluice();
        await UseAsync("old");

        Reload(key, form.Replace("{0}", "new", StringComparison.Ordinal));
        await UseAsync("new");

        Kafka.SetPassword("shop", "own");
        Reload("Kafka:ClientId", "other");
        Reload("Kafka:SecurityProtocol", "PLAINTEXT");
        await UseAsync("own");
        Assert.Single(Warnings, static line => line.Contains("keeps its credentials", StringComparison.Ordinal));
        Assert.Equal(0, gateway.RefusedLogins);

        async Task UseAsync(string password)
        {
            gateway.Accepts = login => login == $"\0shop\0{password}";
            await gateway.Cluster.Network.ResetConnectionsAsync();
            await Kafka.Admin.ListTopicsAsync(cancellationToken: Token);
        }
    }

    /// <summary>Lets logins be refused before and after this time, unless the call ends.</summary>
    private async Task RefuseAsync(Gateway gateway, Task call, TimeSpan time)
    {
        await WaitForRefusalsAsync(gateway.RefusedLogins + 3);
        await gateway.Cluster.AdvanceAsync(time, Token);
        await WaitForRefusalsAsync(gateway.RefusedLogins + 3);

        Task WaitForRefusalsAsync(int count) => Until.TrueAsync(() => call.IsCompleted || gateway.RefusedLogins >= count);
    }

    private void Reload(string key, string value)
    {
        Builder.Configuration[key] = value;
        ((IConfigurationRoot)Builder.Configuration).Reload();
    }
}
