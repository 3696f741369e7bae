using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Sluice.Hosting.Health;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

public sealed class HostHealthTests : TestHost
{
    [Fact]
    public async Task An_outage_first_degrades_the_client_and_then_makes_it_unhealthy()
    {
        TestCluster cluster = await UseClusterAsync();
        Builder.AddSluice();
        await App.StartAsync(Token);
        Assert.Contains("ready", (await WaitForHealthAsync("sluice:kafka", HealthStatus.Healthy)).Tags);
        await cluster.Brokers[0].KillAsync();
        await WaitForHealthAsync("sluice:kafka", HealthStatus.Degraded);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(45), Token);
        Assert.Contains("lastErrorId", (await WaitForHealthAsync("sluice:kafka", HealthStatus.Unhealthy)).Data);
        HealthReport live = await Get<HealthCheckService>().CheckHealthAsync(static check => check.Tags.Contains("live"), Token);
        Assert.Equal(HealthStatus.Healthy, Assert.Single(live.Entries).Value.Status);
    }

    [Fact]
    public async Task A_listener_that_retention_has_overtaken_goes_on_at_the_oldest_record_and_is_degraded_for_a_while()
    {
        TestCluster cluster = await UseClusterAsync();
        Builder.AddSluice();
        App.MapTopic("orders", (string order) => See(order)).WithGroup("g");
        foreach (string order in (string[])["a", "b", "c"]) await Kafka.ProduceAsync("orders", order, Token);
        await Kafka.Admin.AlterGroupOffsetsAsync("g", [new TopicPartitionOffset("orders", 0, 0)], Token);
        await Kafka.Admin.DeleteRecordsAsync([new TopicPartitionOffset("orders", 0, 2)], Token);
        await App.StartAsync(Token);

        Assert.Equal(["c"], await SeenAsync(1));
        Assert.Equal(2L, (await WaitForHealthAsync("sluice-listener:orders", HealthStatus.Degraded)).Data["skipped.out_of_range"]);
        Assert.Equal(2L, (await WaitForHealthAsync("sluice:kafka", HealthStatus.Degraded)).Data["missedOffsets"]);
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(5), Token);
        await WaitForHealthAsync("sluice-listener:orders", HealthStatus.Healthy);
        await WaitForHealthAsync("sluice:kafka", HealthStatus.Healthy);
    }

    [Fact]
    public async Task The_first_lost_record_degrades_the_client_and_only_losses_that_have_happened_are_in_the_data()
    {
        TestCluster cluster = await UseClusterAsync();
        Builder.AddSluice();
        await App.StartAsync(Token);
        Assert.Equal(["brokers", "connections"], (await WaitForHealthAsync("sluice:kafka", HealthStatus.Healthy)).Data.Keys);

        cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.InvalidRecord);
        IProducer<string, string> producer = Kafka.CreateProducer<string, string>();
        await producer.EnqueueAsync("orders", "k", "refused", cancellationToken: Token);
        await Assert.ThrowsAsync<DeliveryFailedException>(() => producer.CloseAsync(Token));

        Assert.Equal(1L, (await WaitForHealthAsync("sluice:kafka", HealthStatus.Degraded)).Data["undeliveredRecords"]);
    }

    [Fact]
    public async Task A_misspelled_topic_is_not_created_and_the_health_names_it()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapTopic("ordres", static () => { });
        await App.StartAsync(Token);

        await Until.TrueAsync(async () =>
            (await WaitForHealthAsync("sluice-listener:ordres", HealthStatus.Degraded)).Description == "The topic ordres doesn't exist.");
        HealthReportEntry client = await WaitForHealthAsync("sluice:kafka", HealthStatus.Degraded);
        Assert.Equal(("The topic ordres doesn't exist.", 1), (client.Description, client.Data["brokers"]));
        Assert.DoesNotContain("ordres", await Kafka.Admin.ListTopicsAsync(cancellationToken: Token));
    }

    [Fact]
    public async Task A_blocked_listener_names_its_partition_and_the_error()
    {
        await UseClusterAsync();
        Builder.AddSluice();
        App.MapTopic("orders", static void () => throw new IOException()).WithRetry(1);
        await App.StartAsync(Token);
        await WaitForHealthAsync("sluice-listener:orders", HealthStatus.Healthy);
        await Kafka.ProduceAsync("orders", "x", Token);
        HealthReportEntry entry = await WaitForHealthAsync("sluice-listener:orders", HealthStatus.Degraded);
        Assert.Equal("orders-0 IOException", $"{entry.Data["blocked"]} {entry.Data["lastErrorId"]}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public async Task A_listener_is_degraded_while_it_may_not_read_its_topic(bool isShareGroup)
    {
        TestCluster cluster = await UseClusterAsync("alice");
        await using KafkaClient root = cluster.CreateClient();
        Acl reading = new("User:alice", AclOperation.Read, AclResourceType.Topic, "orders");
        await root.Admin.CreateAclAsync(reading with { Operation = AclOperation.Describe }, Token);
        await root.Admin.CreateAclAsync(reading with { ResourceType = AclResourceType.Group, ResourceName = "g" }, Token);
        Builder.AddSluice();
        App.MapTopic("orders", static () => { }).WithGroup("g").Configure(options => options.IsShareGroup = isShareGroup);
        await App.StartAsync(Token);
        await Until.TrueAsync(() => Warnings.Any(static line => line.Contains("Grant Read", StringComparison.Ordinal)));
        HealthReportEntry entry = await WaitForHealthAsync("sluice-listener:orders", HealthStatus.Degraded);
        Assert.Contains("lacks a permission", entry.Description, StringComparison.Ordinal);

        await root.Admin.CreateAclAsync(reading, Token);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(45), Token);

        await WaitForHealthAsync("sluice-listener:orders", HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_fenced_producer_is_unhealthy()
    {
        await UseClusterAsync();
        Set("Kafka:Producers:old:TransactionalId=t", "Kafka:Producers:new:TransactionalId=t");
        Builder.AddSluice().AddProducer<int, int>("old").AddProducer<int, int>("new");
        await App.StartAsync(Token);
        await using ITransaction<int, int> old = await Get<IProducer<int, int>>("old").BeginTransactionAsync(Token);
        await old.ProduceAsync("orders", 1, 1, cancellationToken: Token);
        await using ITransaction<int, int> next = await Get<IProducer<int, int>>("new").BeginTransactionAsync(Token);
        await Assert.ThrowsAsync<ProducerFencedException>(async () => await old.CommitAsync(Token));
        await WaitForHealthAsync("sluice-producer:old", HealthStatus.Unhealthy);
        await WaitForHealthAsync("sluice-producer:new", HealthStatus.Healthy);
    }

    [Theory]
    [InlineData(79, 0, HealthStatus.Healthy, HealthStatus.Healthy)]
    [InlineData(80, 0, HealthStatus.Degraded, HealthStatus.Degraded)]
    [InlineData(0, 1, HealthStatus.Degraded, HealthStatus.Healthy)]
    public async Task A_full_buffer_degrades_a_producer_and_so_do_failures_for_a_minute(
        int percent, int failures, HealthStatus now, HealthStatus later)
    {
        var clock = new FakeTimeProvider();
        var check = new ProducerHealth(() => [new ProducerStatus(percent, 100, failures)], clock);
        Assert.Equal(now, (await check.CheckHealthAsync(new(), Token)).Status);
        clock.Advance(TimeSpan.FromSeconds(61));
        Assert.Equal(later, (await check.CheckHealthAsync(new(), Token)).Status);
    }

    [Fact]
    public async Task The_checks_can_be_turned_off()
    {
        Set("Kafka:DisableHealthChecks=true");
        Builder.AddSluice();
        await App.StartAsync(Token);
        Assert.Empty((await Get<HealthCheckService>().CheckHealthAsync(Token)).Entries);
    }
}
