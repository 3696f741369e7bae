using Sluice.Hosting.Listeners;
using Sluice.Protocol;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>What a listener finds out before it reads, and how often it looks again.</summary>
public sealed class StartStepTests : PartFixture
{
    private string _subscribed = "";

    private Subscription Subscription => field ??= new(
        Runtime, Stub.Of<IMembership>((_, arguments) => _subscribed = string.Join(' ', (string[])arguments[0]!)), new(Runtime));

    [Fact]
    public async Task Topics_of_earlier_delays_are_looked_for_every_five_minutes_and_left_as_soon_as_they_are_deleted()
    {
        await PrepareAsync();
        await Other.Admin.EnsureTopicAsync("orders.g.retry.1s", 1, cancellationToken: Token);
        Assert.Equal(("orders orders.g.retry.1s", true), (await LookAfterAsync(seconds: 0), Runtime.ReadsRetryTopics));
        await Other.Admin.EnsureTopicAsync("orders.g.retry.2s", 1, cancellationToken: Token);
        Assert.Equal("orders orders.g.retry.1s", await LookAfterAsync(seconds: 299));
        Assert.Equal("orders orders.g.retry.1s orders.g.retry.2s", await LookAfterAsync(seconds: 1));

        await Other.Admin.DeleteTopicAsync("orders.g.retry.1s", Token);

        Assert.Equal("orders orders.g.retry.2s", await LookAfterAsync(seconds: 0));
        Assert.Equal(
            ["The listener billing also reads orders.g.retry.1s", "The listener billing also reads orders.g.retry.2s"],
            Log.All.Select(static line => line.Split(',')[0]));
        Assert.Equal(10, FindSecondsUntilNextLook());
    }

    [Fact]
    public async Task A_new_match_brings_its_earlier_retries_at_once_but_neither_its_replies_nor_the_marks_of_jobs()
    {
        await PrepareAsync();
        Options = new() { Topics = { "^orders.*", "missing" }, GroupId = "g", SendsReplies = true, ReplyTopics = { "orders-web" } };
        Assert.Equal("missing orders", await LookAfterAsync(seconds: 0));
        foreach (string topic in (string[])["orders2", "orders2.g.retry.1s", "orders.recurring-marks", "orders-web"])
            await Other.Admin.EnsureTopicAsync(topic, 1, cancellationToken: Token);

        for (int look = 0; look < 2; look++) Assert.Equal("missing orders orders2 orders2.g.retry.1s", await LookAfterAsync(seconds: 0));

        Assert.Equal(["missing"], Runtime.Setbacks.MissingTopics);
        Assert.Single(Log.All, static line => line.StartsWith("The listener billing leaves orders-web out", StringComparison.Ordinal));
        Assert.Equal(1, FindSecondsUntilNextLook());
    }

    [Fact]
    public async Task A_pattern_for_everything_leaves_out_internal_topics_and_schedule_topics_and_the_reply_topic_is_prepared()
    {
        await PrepareAsync();
        await Other.Admin.AlterGroupOffsetsAsync("g", [new("orders", 0, 0)], Token);
        await Other.Admin.EnsureTopicAsync("later", 1, -1, new Dictionary<string, string> { ["sluice.schedule.target"] = "orders" }, Token);
        await Other.Admin.EnsureTopicAsync("orders.replies", 1, cancellationToken: Token);
        Options = new() { Topics = { "orders", "^.*" }, GroupId = "g", SendsReplies = true };
        Runtime.Replies = new(Runtime);

        Assert.Equal(("orders", "orders.replies"), (await LookAfterAsync(seconds: 0), Assert.Single(Reserved)));
    }

    [Fact]
    public async Task The_settings_of_a_share_group_are_read_again_after_a_minute()
    {
        await PrepareAsync();
        Options.IsShareGroup = true;
        await LookAfterAsync(seconds: 0);
        await ConfigureGroupAsync("share.delivery.count.limit", "7");

        foreach ((int seconds, int limit) in ((int, int)[])[(59, 5), (1, 7)])
        {
            await LookAfterAsync(seconds);
            Assert.Equal(limit, Runtime.ShareGroup.DeliveryLimit);
        }
    }

    [Theory]
    [InlineData(0, 0, "timeout")]
    [InlineData(2, 1, "timeout")]
    [InlineData(2, 1, "stop")]
    [InlineData(2, 1, "pause")]
    [InlineData(1, 1, "fetch")]
    public async Task A_share_group_that_starts_at_the_end_holds_up_the_host_until_it_has_fetched(int assigned, int fetched, string end)
    {
        await PrepareAsync();
        await ConfigureGroupAsync("share.auto.offset.reset", "latest");
        using var stopping = new CancellationTokenSource();
        var consumer = Stub.Of<IShareConsumer<int, int>>((call, _) =>
        {
            if (end == "stop") stopping.Cancel();
            if (end == "timeout") Time.Advance(TimeSpan.FromSeconds(15));
            Runtime.Dispatcher.IsPaused = end == "pause";
            return Enumerable.Range(0, call == "get_Assignment" ? assigned : fetched).Select(i => new TopicPartition("t", i)).ToList();
        });
        var start = new ShareStart(Runtime);

        start.Begin(consumer, stopping.Token);
        await start.Finished.WaitAsync(Token);

        Assert.Matches(end == "timeout" ? "^The listener billing has not fetched .* share group g is new" : "^$", string.Concat(Log.All));
    }

    [Fact]
    public async Task A_share_group_without_a_broker_neither_holds_up_the_host_nor_warns_of_its_start()
    {
        await PrepareAsync();
        Cluster.Faults.On(ApiKey.ApiVersions).Times(int.MaxValue).DropConnection();
        var start = new ShareStart(Runtime);

        start.Begin<int, int>(null!, Token);

        await start.Finished.WaitAsync(Token);
        Assert.Empty(Log.All);
    }

    [Fact]
    public async Task A_search_is_repeated_after_a_pause_until_it_is_answered_and_finds_nothing_after_a_refusal()
    {
        int attempts = 0;

        Task<string[]> search = Runtime.FindAsync("look", () => ++attempts < 2 ? FailAsync(isRetriable: true) : FindAsync(), Token);

        Assert.Equal((1, 1), (attempts, Log.All.Count));
        Assert.Equal(["found"], await AdvanceUntilAsync(search));
        Assert.Empty(await Runtime.FindAsync("look", static () => FailAsync(isRetriable: false), Token));
        Assert.True(Runtime.FindAsync("look", static () => FailAsync(isRetriable: true), new CancellationToken(canceled: true)).IsCanceled);

        static Task<string[]> FindAsync() => Task.FromResult<string[]>(["found"]);

        static Task<string[]> FailAsync(bool isRetriable) =>
            Task.FromException<string[]>(new KafkaException(new Error(ErrorCode.UnknownServerError, "", "", isRetriable)));
    }

    [Theory]
    [InlineData("Shop.Old", false, false, true)]
    [InlineData("Shop.Old", true, false, false)]
    [InlineData("Shop.Old", false, true, false)]
    [InlineData("Store.billing", true, false, true)]
    public async Task An_earlier_group_has_the_same_kind_and_for_a_late_listener_the_same_id(
        string other, bool isLate, bool isShareGroup, bool isFound)
    {
        await PrepareAsync();
        await Other.Admin.AlterGroupOffsetsAsync(other, [new("orders", 0, 0)], Token);
        Options.IsShareGroup = isShareGroup;

        var failure = await Record.ExceptionAsync(() => new EarlierGroups("Shop", "L", isLate, static () => []).CheckAsync(Runtime, Token));

        Assert.Equal(isFound ? "SLU5110 L" : "", failure is ConfigException { Problems: [var one] } ? $"{one.Id} {one.Key}" : $"{failure}");
    }

    private double FindSecondsUntilNextLook()
    {
        _ = Subscription.FollowAsync(Token);
        return Assert.Single(Pauses);
    }

    private async Task<string> LookAfterAsync(int seconds)
    {
        Time.Advance(TimeSpan.FromSeconds(seconds));
        await Subscription.StartAsync(Token);
        return _subscribed;
    }
}
