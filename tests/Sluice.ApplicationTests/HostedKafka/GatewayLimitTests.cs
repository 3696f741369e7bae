using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.HostedKafka;

public sealed class GatewayLimitTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("connections.max.idle.ms=30000", 40)]
    [InlineData("acks=0\nenable.idempotence=false\nconnections.max.idle.ms=30000", 40)]
    [InlineData("", 240)] // Azure's limit
    [Trait("Category", "Slow")]
    public async Task An_idle_connection_is_closed_before_the_gateway_forgets_it(string settings, int forgetsAfterSeconds)
    {
        await using Gateway gateway = await Gateway.StartAsync();
        gateway.ForgetsAfter = TimeSpan.FromSeconds(forgetsAfterSeconds);
        await using KafkaClient client = gateway.Connect($"{settings}\nretries=0");
        await client.ProduceAsync("orders", "a", Token);

        await gateway.Cluster.AdvanceAsync(gateway.ForgetsAfter * 1.1, Token);
        Assert.Equal(0, gateway.OpenConnections);
        await client.ProduceAsync("orders", "b", Token);
        await gateway.Cluster.Topic("orders").WaitForAsync<string>(2, TimeSpan.FromMinutes(10), Token);
    }

    [Fact]
    public async Task A_connection_that_waits_for_a_response_is_not_idle()
    {
        await using Gateway gateway = await Gateway.StartAsync();
        await using KafkaClient client = gateway.Connect("connections.max.idle.ms=5000\nrequest.timeout.ms=600000\nretries=0");
        FaultGate gate = gateway.Cluster.Faults.On(ApiKey.Produce).Hold();
        Task sending = client.ProduceAsync("orders", "a", Token).AsTask();
        await gate.Entered;
        await gateway.Cluster.AdvanceAsync(TimeSpan.FromSeconds(12), Token);
        gate.Release();
        await sending;

        await gateway.Cluster.AdvanceAsync(TimeSpan.FromSeconds(7), Token);
        Assert.Equal(0, gateway.OpenConnections);
    }

    [Theory]
    [InlineData("", 1_046_528, 4)] // the limit of Event Hubs
    [InlineData("batch.size=1048576", 1_046_528, 1)]
    [InlineData("max.request.size=1046528\nbatch.size=16384", 1_046_528, 100)]
    [Trait("Category", "Slow")]
    public async Task A_backlog_fills_its_requests_up_to_the_limit_and_no_further(string settings, int limit, int partitions)
    {
        await using Gateway gateway = await Gateway.StartAsync(partitions);
        gateway.MaxRequestBytes = limit;
        await using KafkaClient client = gateway.Connect(settings);
        await using IProducer<int, byte[]> producer = client.CreateProducer<int, byte[]>();
        FaultGate identity = gateway.Cluster.Faults.On(ApiKey.InitProducerId).Hold();
        await client.PingAsync(Token);
        List<Task> records = [.. Enumerable.Range(0, 12_000).Select(key => Send(key).AsTask())];
        await identity.Entered;
        await Until.TrueAsync(() => producer.Status.BufferedBytes > 3_000_000);
        identity.Release();
        await Task.WhenAll(records);

        Assert.Equal(0, gateway.OversizedRequests);
        Assert.InRange(gateway.ProduceBytes.Max(), 1_000_000, limit);

        ValueTask<DeliveryResult> Send(int key) => producer.ProduceAsync("orders", key, new byte[250], null, Token);
    }

    [Fact]
    public async Task Each_connection_that_is_reset_at_a_newer_ApiVersions_tries_version_3()
    {
        await using Gateway gateway = await Gateway.StartAsync();
        gateway.NewestApiVersions = 3;
        await using KafkaClient client = gateway.Connect("retries=0");
        await client.PingAsync(Token);
        Assert.Equal(0, (await client.ProduceAsync("orders", "a", Token)).Offset.Value);
    }

    [Fact]
    public async Task Records_that_are_throttled_for_too_long_are_sent_again_in_their_order()
    {
        await using Gateway gateway = await Gateway.StartAsync();
        await using KafkaClient client = gateway.Connect();
        gateway.Cluster.Faults.On(ApiKey.Produce).Times(2).FailWith(ErrorCode.PolicyViolation);
        DeliveryResult[] results = await Task.WhenAll(
            client.ProduceAsync("orders", "a", Token).AsTask(), client.ProduceAsync("orders", "b", Token).AsTask());
        Assert.Equal([0, 1], results.Select(static result => result.Offset.Value));
    }

    [Theory]
    [InlineData(ApiKey.Produce, ErrorCode.PolicyViolation, "retries=0", "throttles")]
    [InlineData(ApiKey.Produce, ErrorCode.UnsupportedForMessageFormat, "compression.type=gzip", "compression.type=none")]
    [InlineData(ApiKey.Produce, ErrorCode.UnsupportedCompressionType, "compression.type=zstd", "compression.type=none")]
    [InlineData(ApiKey.Produce, ErrorCode.UnsupportedForMessageFormat, "", "enable.idempotence=false")]
    [InlineData(ApiKey.InitProducerId, ErrorCode.ClusterAuthorizationFailed, "", "IdempotentWrite")]
    [InlineData(ApiKey.InitProducerId, ErrorCode.UnsupportedVersion, "", "enable.idempotence=false")]
    public async Task A_refused_feature_is_named(ApiKey request, ErrorCode refusal, string settings, string advice)
    {
        await using Gateway gateway = await Gateway.StartAsync();
        await using KafkaClient client = gateway.Connect(settings);
        gateway.Cluster.Faults.On(request).Times(int.MaxValue).FailWith(refusal);
        var failure = await Assert.ThrowsAsync<ProduceException>(() => client.ProduceAsync("orders", "a", Token).AsTask());
        Assert.Equal(refusal, failure.Error.Code);
        Assert.Contains(advice, failure.Message, StringComparison.Ordinal);
    }
}
