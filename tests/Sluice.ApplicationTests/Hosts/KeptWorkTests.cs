using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>Retries and dead letters stay until they are handled, and reach only their own group.</summary>
public sealed class KeptWorkTests : QueueHost
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_record_in_the_topic_of_an_earlier_delay_is_handled(bool hasDelay)
    {
        await PrepareAsync();
        foreach (string topic in (string[])["orders.g.retry.10m", "orders.other.retry.10m"])
        {
            await Other.Admin.EnsureTopicAsync(topic, 1, cancellationToken: Token);
            await Other.ProduceAsync(topic, "waiting", Token);
        }
        ListenerBuilder listener =
            App.MapTopic("orders", (string job, MessageContext context) => See($"{job} {context.Topic} {context.OriginalTopic}"));
        listener.WithGroup("g").WithRetry(1, hasDelay ? [TimeSpan.FromMinutes(5)] : []);

        await App.StartAsync(Token);

        Assert.Equal(["waiting orders.g.retry.10m orders"], await SeenAsync(1));
    }

    [Fact]
    public async Task A_retry_that_a_withdrawn_version_has_left_behind_is_handled_by_an_instance_that_kept_running()
    {
        await PrepareAsync();
        App.MapTopic("orders", See).WithGroup("g").Configure(static options => options.Consumer.MetadataMaxAgeMs = 1000);
        await App.StartAsync(Token);
        await IdleAsync();
        await Other.Admin.EnsureTopicAsync("orders.g.retry.10s", 1, cancellationToken: Token);
        await Other.ProduceAsync("orders.g.retry.10s", "waiting", Token);

        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(6), Token);

        Assert.Equal(["waiting"], await SeenAsync(1));
    }

    [Theory]
    [InlineData(Ordering.PerPartition)]
    [InlineData(Ordering.PerKey)]
    public async Task A_retry_is_deserialized_as_a_record_of_its_source_after_the_last_delay_was_removed(Ordering ordering)
    {
        await PrepareAsync();
        await Other.Admin.EnsureTopicAsync("orders.g.retry.10m", 1, cancellationToken: Token);
        await Other.ProduceAsync("orders.g.retry.10m", """{"order":1}""", Token);
        App.MapEvents("orders", events =>
        {
            events.FindType = static (_, record) => record.Topic == "orders" ? nameof(Paid) : "Unknown";
            events.On((Paid paid) => See($"paid {paid.Order}")).Otherwise((string text) => See($"other {text}"));
        }).WithGroup("g").Configure(options => options.Ordering = ordering);

        await App.StartAsync(Token);

        Assert.Equal(["paid 1"], await SeenAsync(1));
    }

    [Theory]
    [InlineData("orders.g.retry.500ms", "orders.g.retry.5m")]
    [InlineData("orders.g.retry.10m", "orders.g.retry.1h")]
    [InlineData("orders.g.retry.1h-2", "orders.g.DLT")]
    [InlineData("orders.g.retry.5m", null)]
    [InlineData("orders.g2.retry.10m", null)]
    [InlineData("orders.g.retry.10m.copy", null)]
    public void A_record_that_fails_in_an_earlier_retry_topic_goes_on_with_the_next_longer_delay(string topic, string? next)
    {
        var options = new ListenerOptions
        {
            Topics = { "orders" },
            GroupId = "g",
            Retry = { TopicDelays = { TimeSpan.FromMinutes(5), TimeSpan.FromHours(1) }, WhenExhausted = ExhaustedAction.DeadLetter },
        };

        TopicRoute? route = TopicRoute.FindEarlier(topic, [.. TopicRoute.CreateAll(options)], options);

        Assert.Equal(next, route?.Next?.Topic ?? route?.DeadLetters);
    }

    [Theory]
    [InlineData("2ms", 2)]
    [InlineData("2s", 2000)]
    [InlineData("2m", 120_000)]
    [InlineData("2h-3", 7_200_000)]
    [InlineData("9999999999h", uint.MaxValue)]
    public void An_earlier_retry_topic_keeps_the_delay_in_its_name_wherever_other_numbers_stand(string delay, long ms)
    {
        var options = new ListenerOptions { Topics = { "last-5m" }, GroupId = "g" };
        string topic = $"last-5m.g.retry.{delay}";

        TopicRoute? route = TopicRoute.FindEarlier(topic, [.. TopicRoute.CreateAll(options)], options);

        Assert.Equal(new TopicRoute(topic, "last-5m", TimeSpan.FromMilliseconds(ms), null, null), route);
    }

    [Fact]
    public async Task Failed_records_expire_only_where_somebody_has_set_a_retention()
    {
        await PrepareAsync();
        await CreateAsync("orders.g.retry.1s", "604801000"); // as 0.6.0 made it
        await CreateAsync("orders.g.retry.2s", "86400000");
        await Other.Admin.EnsureTopicAsync("orders.g.DLT", 1, cancellationToken: Token);
        App.MapTopic("orders", static () => { }).WithGroup("g")
            .WithRetry(1, TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(3)).WithDeadLetter();
        await Other.Admin.EnableDeadLettersAsync("queue", cancellationToken: Token);

        await App.StartAsync(Token);

        await IdleAsync();
        string[] topics = ["orders.g.retry.1s", "orders.g.retry.2s", "orders.g.retry.3s", "orders.g.DLT", "dlq.queue"];
        var settings = await Other.Admin.DescribeConfigsAsync(topics.Select(ConfigTarget.Topic), Token);
        Assert.Equal(["-1", "86400000", "-1", "-1", "-1"], settings.Select(static one => one.Value!["retention.ms"].Value));

        Task CreateAsync(string topic, string ms) =>
            Other.Admin.EnsureTopicAsync(topic, 1, -1, new Dictionary<string, string> { ["retention.ms"] = ms }, Token);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_listener_passes_what_was_replayed_for_another_group(bool isShareGroup)
    {
        await PrepareAsync();
        foreach (string addressee in (string[])["orders/other", "orders/g", "elsewhere/other", "orders/g2"])
        {
            var headers = new Headers { { "sluice-replayed-from", "orders.x.DLT/0/0" }, { "sluice-replayed-for", addressee } };
            await Other.ProduceAsync("orders", "k", addressee, headers, Token);
        }
        App.MapTopic("orders", (string value, Headers headers) => Done.Enqueue($"{value} {headers.Count}"))
            .WithGroup("g").WithDeadLetter().Configure(options => options.IsShareGroup = isShareGroup);

        await App.StartAsync(Token);

        await IdleAsync();
        Assert.Equal(["elsewhere/other 1", "orders/g 1"], Done.Order());
        Assert.Equal(2, Get<IListenerRegistry>()["orders"].Status.Skipped);
    }

    private sealed record Paid(int Order);
}
