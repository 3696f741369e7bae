using System.Collections.Concurrent;
using Sluice.Confluent;
using Sluice.Confluent.Admin;
using Sluice.Testing;
using Xunit;
using static ConfluentApplication.Broker;

namespace ConfluentApplication;

/// <summary>The expected exceptions and codes are those that Confluent.Kafka 2.16 has shown for the same calls.</summary>
[Collection(nameof(Broker))]
public sealed class FailureTests(Broker broker)
{
    [Theory]
    [InlineData("acks=some", typeof(ArgumentException))]
    [InlineData("enable.idempotence=true acks=1", typeof(InvalidOperationException))]
    [InlineData("linger.ms=5000 message.timeout.ms=100", typeof(InvalidOperationException))]
    [InlineData("security.protocol=ssl ssl.ca.location=missing.pem", typeof(InvalidOperationException))]
    [InlineData("security.protocol=sasl_plaintext sasl.mechanism=X", typeof(InvalidOperationException))]
    public void A_wrong_value_and_a_contradiction_have_different_exceptions(string settings, Type expected) =>
        Assert.Throws(expected, broker.Producer(settings).Build);

    [Fact]
    public async Task Wrong_partitions_have_the_codes_of_Confluent()
    {
        var start = new TopicPartitionOffset(await broker.FillAsync(), 0, 0);
        using IConsumer<string, string> consumer = broker.Consumer("wrong").Build();

        Assert.Equal(ErrorCode.Local_UnknownPartition, Refusal(() => consumer.Seek(start)));
        Assert.Equal(ErrorCode.Local_InvalidArg, Refusal(() => consumer.Assign([start, start])));
        Assert.Equal(ErrorCode.Local_UnknownPartition, Refusal(() => consumer.OffsetsForTimes([new(start.Topic, 7, default)], Patience)));
        consumer.Assign(start);
        consumer.Unassign();
        Assert.Equal(ErrorCode.Local_State, Refusal(() => consumer.Seek(start)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Without_brokers_a_commit_ends_with_the_session_and_Close_does_not_wait_to_leave()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options =>
        {
            options.Topic("t").UseTcp = true;
            options.BrokerConfig["group.min.session.timeout.ms"] = "1";
        });
        const string Settings = "session.timeout.ms=500 heartbeat.interval.ms=50 socket.timeout.ms=3600000";
        using var consumer = broker.Consumer("gone", $"bootstrap.servers={cluster.BootstrapServers} {Settings}").Build();
        consumer.Subscribe("t");
        Until(() => consumer.MemberId.Length > 0);
        await cluster.Brokers[0].KillAsync();

        Assert.Equal(ErrorCode.Local_WaitCoord, Refusal(() => consumer.Commit([new TopicPartitionOffset("t", 0, 0)])));
        Assert.Equal(ErrorCode.Local_AllBrokersDown, Refusal(() => consumer.QueryWatermarkOffsets(new("t", 0), TimeSpan.Zero)));
        await Task.Run(consumer.Close, TestContext.Current.CancellationToken).WaitAsync(Patience, TestContext.Current.CancellationToken);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Without_verification_any_certificate_is_accepted_with_a_warning()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(options => options.Topic("t").UseTls = options.UseTcp = true);
        ConcurrentQueue<string> log = [];
        string settings = $"bootstrap.servers={cluster.BootstrapServers} security.protocol=ssl log_level=4";
        using var producer = broker.Producer($"{settings} enable.ssl.certificate.verification=0")
            .SetLogHandler((_, message) => log.Enqueue(message.Message)).Build();

        await producer.ProduceAsync("t", Text("a"), TestContext.Current.CancellationToken);

        Assert.Contains(log, line => line.Contains("SLU8013", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_topic_that_is_named_twice_fails_alone()
    {
        using IAdminClient admin = new AdminClientBuilder(broker.Configure("")).Build();

        var failure = await Assert.ThrowsAsync<CreateTopicsException>(
            () => admin.CreateTopicsAsync([new() { Name = "twice" }, new() { Name = "twice" }, new() { Name = "once" }]));

        Assert.Equal([ErrorCode.InvalidRequest, ErrorCode.NoError], failure.Results.Select(one => one.Error.Code));
    }
}
