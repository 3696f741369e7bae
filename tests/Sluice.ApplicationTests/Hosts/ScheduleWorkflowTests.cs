using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Sluice.Scheduling;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>Scheduled delivery together with listeners, retries and declared topics.</summary>
public sealed class ScheduleWorkflowTests : TestHost
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    [Fact]
    public async Task A_host_refuses_to_listen_to_a_schedule_topic_that_it_declares()
    {
        await UseClusterAsync();
        Builder.AddSluice().AddScheduleTopic("orders-later", target: "orders");
        App.MapTopic("orders-later", () => See("too early"));

        Assert.Matches(
            @"^Kafka:Listeners:orders-later: orders-later is a schedule topic, .* Listen to its target orders instead. \(SLU5113\)$",
            $"{Assert.Single((await FailToStartAsync()).Problems)}");
    }

    [Fact]
    public async Task A_listener_does_not_read_a_schedule_topic_that_only_the_cluster_knows()
    {
        await UseClusterAsync(configure: static options => options.ScheduleTopic("orders-later", target: "orders"));
        Builder.AddSluice();
        App.MapTopic("orders-later", () => Warnings.Enqueue("too early"));
        await Kafka.ScheduleAsync("orders-later", "k", "v", TimeSpan.FromHours(1), cancellationToken: Token);

        await App.StartAsync(Token);

        await Until.TrueAsync(() => !Warnings.IsEmpty);
        Assert.Contains("Listen to its target orders", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_pattern_gets_only_the_deliveries_even_if_a_schedule_topic_is_paused()
    {
        TestCluster cluster = await UseClusterAsync(
            configure: static options => options.ScheduleTopic("orders-later", "orders").ScheduleTopic("orders-paused", "orders"));
        Builder.AddSluice().AddRecurring("yearly", "0 0 29 2 *", "orders-later", "leap day");
        List<string> handled = [];
        App.MapTopic("^orders.*", (ConsumeResult<string, string> record) => handled.Add($"{record.Topic} {record.Key}"));
        await Kafka.ScheduleAsync("orders-paused", "paused", "v", TimeSpan.FromHours(1), cancellationToken: Token);
        ConfigChange pause = ConfigChange.Reset("sluice.schedule.target");
        await Kafka.Admin.AlterConfigAsync(ConfigTarget.Topic("orders-paused"), [pause], false, Token);
        await Kafka.ScheduleAsync("orders-later", "cancelled", "v", TimeSpan.FromHours(1), "id", cancellationToken: Token);
        await Kafka.CancelScheduledAsync("orders-later", "cancelled", "id", Token);
        await Kafka.ScheduleAsync("orders-later", "due", "v", TimeSpan.Zero, cancellationToken: Token);

        await App.StartAsync(Token);
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(11), Token);
        await cluster.WaitUntilIdleAsync(Limit, Token);

        Assert.Equal(["orders due"], handled);
    }

    [Theory]
    [InlineData(-1, 3, "2")]
    [InlineData(1, 1, "1")]
    public async Task A_new_schedule_topic_is_as_durable_as_its_target_unless_told_otherwise(short chosen, int replicas, string minimum)
    {
        await UseClusterAsync(configure: static options =>
        {
            options.Brokers = 3;
            (options.BrokerConfig["default.replication.factor"], options.BrokerConfig["min.insync.replicas"]) = ("1", "1");
        });
        Builder.AddSluice().AddTopic("shop", 2, 3, static configs => configs["min.insync.replicas"] = "2")
            .AddScheduleTopic("shop-later", target: "shop", replicationFactor: chosen);

        await App.StartAsync(Token);

        TopicDescription topic = await Kafka.Admin.DescribeTopicAsync("shop-later", Token);
        Assert.Equal([replicas, replicas], topic.Partitions.Select(static partition => partition.Replicas.Count));
        var settings = await Kafka.Admin.DescribeConfigsAsync([ConfigTarget.Topic("shop-later")], Token);
        Assert.Equal(minimum, settings[0].EnsureSuccess()["min.insync.replicas"].Value);
        Assert.Matches(replicas < 3 ? @"^SLU5112 .* shop-later has fewer replicas \(1\) .* shop \(3\)" : "^$", string.Concat(Warnings));
    }

    [Fact]
    public async Task A_host_warns_at_its_start_if_the_target_has_grown()
    {
        await UseClusterAsync(configure: static options => options.ScheduleTopic("later", target: "shop", partitions: 2));
        Builder.AddSluice().AddScheduleTopic("later", target: "shop");
        await Kafka.Admin.CreatePartitionsAsync("shop", 4, cancellationToken: Token);

        await App.StartAsync(Token);

        Assert.Matches("^SLU5111 The schedule topic later has 2 partitions, but its target shop has 4", Assert.Single(Warnings));
    }

    [Fact]
    public async Task A_scheduled_event_names_its_type_and_is_delivered_at_once_if_its_delay_is_over()
    {
        TestCluster cluster = await UseClusterAsync(configure: static options => options.ScheduleTopic("later", target: "orders"));
        await using KafkaClient kafka = cluster.CreateClient();

        await kafka.ScheduleAsync("later", "k", new Expired(1), TimeSpan.FromHours(-6), cancellationToken: Token);
        await kafka.ScheduleAsync("later", "k", new Expired(2), TimeSpan.Zero, null, new Headers { { "ce_type", "own" } }, Token);
        await kafka.ScheduleAsync("later", "k", "text", TimeSpan.Zero, cancellationToken: Token);

        var records = await cluster.Topic("orders").WaitForAsync<string>(3, Limit, Token);
        Assert.Equal([nameof(Expired), null, null], records.Select(static record => record.Headers.GetString("event-type")));
        Assert.Equal(946_684_800_000, DeliveryTime.After(TimeSpan.MinValue).ToUnixTimeMilliseconds(cluster.Time.GetUtcNow()));
    }

    [Theory]
    [InlineData(null, "* * * * *", "later", "v", "name")]
    [InlineData("", "* * * * *", "later", "v", "name")]
    [InlineData("no spaces", "* * * * *", "later", "v", "name")]
    [InlineData("taken", "* * * * *", "later", "v", "name")]
    [InlineData("job", null, "later", "v", "cron")]
    [InlineData("job", "* * * * *", "no spaces", "v", "scheduleTopic")]
    [InlineData("job", "* * * * *", "later", null, "message")]
    public void A_recurring_job_with_a_wrong_argument_is_refused_at_once(
        string? name, string? cron, string topic, string? message, string wrong)
    {
        ISluiceBuilder sluice = Builder.AddSluice().AddRecurring("taken", "*/5 * * * * *", "later", "v");

        Assert.Equal(wrong, Assert.ThrowsAny<ArgumentException>(() => sluice.AddRecurring(name!, cron!, topic, message!)).ParamName);
        Assert.Throws<ArgumentException>("target", () => sluice.AddScheduleTopic("later", ""));
        Assert.Throws<ArgumentNullException>("builder", static () => default(ISluiceBuilder)!.AddScheduleTopic("later", "orders"));
        Assert.Throws<ArgumentNullException>("builder", static () => default(ISluiceBuilder)!.AddRecurring("j", "* * * * *", "later", 1));
    }

    [Fact]
    public void A_rescheduled_record_inherits_neither_a_failure_nor_a_due_time_nor_a_sequence_number()
    {
        string[] names = ["tenant", "sluice-original-timestamp", "sluice-attempt", "kafka_dlt-original-topic", "event-sequence"];
        var consumed = new Headers(names.Append(ScheduleHeaders.DueAt).Select(static name => new Header(name, "1")));

        Headers marked = ScheduleMarks.ForRecord(consumed, 7, "key", id: null);

        Assert.Equal(["tenant", ScheduleHeaders.DeliverAt], marked.Select(static header => header.Key));
    }

    [Theory]
    [InlineData("999", 1000L)]
    [InlineData("1000", 1000L)]
    [InlineData("1001", null)]
    [InlineData("soon", 1000L)]
    [InlineData("999999999999999999", 1000L)]
    public void A_failure_from_before_the_due_time_does_not_change_the_timestamp(string dueAt, long? timestamp) => Assert.Equal(
        timestamp, FailureHeaders.FindOriginalTime(new() { { "sluice-original-timestamp", "1000" }, { ScheduleHeaders.DueAt, dueAt } }));

    public sealed record Expired(int Order);
}
