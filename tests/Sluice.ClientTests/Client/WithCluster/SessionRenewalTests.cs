using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.Tests.Client.WithCluster;

/// <summary>Each connection asks for the versions once. So that count shows whether the broker has closed one.</summary>
public sealed class SessionRenewalTests : SecuredClusterTest
{
    private static readonly TimeSpan Session = TimeSpan.FromMinutes(10);

    [Theory]
    [InlineData("acks=all")]
    [InlineData("acks=0")]
    public async Task An_idle_connection_logs_in_again_before_its_next_request(string acks)
    {
        await using TestCluster cluster = await StartAsync(LimitSessions);
        await using KafkaClient client = Connect(cluster, acks);
        await WriteAsync(client, "a");
        int connections = cluster.Faults.Count(ApiKey.ApiVersions);
        await cluster.AdvanceAsync(Session * 1.1, Token);
        await WriteAsync(client, "b");
        Assert.Equal(connections, cluster.Faults.Count(ApiKey.ApiVersions));
        await cluster.Topic(Topic).WaitForAsync<string>(2, Patience, Token);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Records_that_are_under_way_keep_their_order_without_a_retry()
    {
        await using TestCluster cluster = await StartAsync(LimitSessions);
        await using KafkaClient client =
            Connect(cluster, "enable.idempotence=false", "retries=0", "batch.size=0", "metadata.max.age.ms=3600000");
        FaultGate gate = cluster.Faults.On(ApiKey.Produce).Hold();
        Task first = WriteAsync(client, "0");
        await gate.Entered;
        await cluster.AdvanceAsync(Session * 0.86, Token);
        Task[] later = [.. Enumerable.Range(1, 20).Select(number => WriteAsync(client, $"{number}"))];
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(1), Token);
        gate.Release();
        await Task.WhenAll([first, .. later]);
        Assert.Equal(string.Join(' ', Enumerable.Range(0, 21)), await ReadAllAsync(cluster));
        Assert.Equal((2, 3), (cluster.Faults.Count(ApiKey.ApiVersions), cluster.Faults.Count(ApiKey.SaslHandshake)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_request_behind_a_fetch_that_outlasts_the_session_waits_for_the_new_one()
    {
        await using TestCluster cluster = await StartAsync(LimitSessions);
        await using KafkaClient client = Connect(cluster, "fetch.max.wait.ms=1200000");
        await WriteAsync(client, "a");
        await using IConsumer<string, string> consumer = client.CreateConsumer<string, string>();
        FaultGate waitingFetch = cluster.Faults.On(ApiKey.Fetch).Skip(1).Hold();
        consumer.Assign(new TopicPartitionOffset(Topic, 0, 0));
        Assert.Equal("a", await ReadAsync(consumer));
        await waitingFetch.Entered;
        await cluster.AdvanceAsync(Session * 0.7, Token); // the broker lets no fetch wait for a whole session
        waitingFetch.Release();
        int connections = cluster.Faults.Count(ApiKey.ApiVersions);
        consumer.Seek(StartFrom.Beginning);
        await cluster.AdvanceAsync(Session * 0.4, Token);
        await WriteAsync(client, "b");
        Assert.Equal("a", await ReadAsync(consumer));
        Assert.Equal(connections, cluster.Faults.Count(ApiKey.ApiVersions));
    }

    private static void LimitSessions(TestClusterOptions options) =>
        options.BrokerConfig["connections.max.reauth.ms"] = $"{Session.TotalMilliseconds}";
}
