using Sluice.Protocol;
using Sluice.WebConsole.Messages;
using Xunit;
using static Sluice.ConsoleTests.Messages.MessageCalls;

namespace Sluice.ConsoleTests.Messages;

public sealed class TailTests
{
    [Fact]
    public async Task A_tail_begins_at_the_end_and_goes_on_through_errors_and_into_new_partitions()
    {
        await using TestConsole console = await StartAsync();
        await console.WriteAsync([Make("old")]);
        using TestSocket tail = await console.SubscribeAsync("tail", new { topic = "t" });
        Assert.Empty((await tail.ReadPageAsync()).Messages);
        Assert.Equal(0, console.Cluster.Faults.Count(ApiKey.Fetch));

        console.Cluster.Faults.On(ApiKey.Fetch).Times(1).FailWith(ErrorCode.NotLeaderOrFollower);
        await console.WriteAsync([Make("a")]);
        Assert.Single((await tail.ReadPageAsync()).Notes);
        Assert.Equal("a", (await tail.ReadPageAsync()).Messages.JoinValues());

        await console.Kafka.Admin.CreatePartitionsAsync("t", 2);
        await console.WriteAsync([Make("b", partition: 1)]);
        MessagePage page;
        do page = await tail.ReadPageAsync();
        while (page.Messages.Count == 0);
        Assert.Equal("b", page.Messages.JoinValues());
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("2345", 8)]
    [Trait("Category", "Slow")]
    public async Task A_tail_jumps_over_a_flood_and_its_gap_can_be_read_later(string text, int maxFetches)
    {
        await using TestConsole console = await StartAsync(2);
        string? after = (await console.ReadPageAsync()).Position;
        await console.WriteAsync(Numbers(12_000, 2, size: 400));
        using TestSocket tail = await console.SubscribeAsync("tail", new { topic = "t", after, text });
        MessagePage page = await tail.ReadPageAsync();
        Assert.InRange(console.Cluster.Faults.Count(ApiKey.Fetch), 1, maxFetches);
        Assert.InRange(page.ReadBytes, 1, 2 << 20);
        Assert.Equal(12_000, page.Scanned + page.Remaining);
        Assert.Equal("2345", (await console.ReadAllAsync("text=2345", page.Cursor)).JoinValues());
    }

    [Theory]
    [InlineData(999, "", 100)]
    [InlineData(1000, "", 20)]
    [InlineData(1000, "77", 19)]
    [InlineData(1000, "7", 100)]
    public async Task A_tail_shows_only_a_screenful_of_a_flood_unless_it_searches(int written, string text, int shown)
    {
        await using TestConsole console = await StartAsync();
        string? after = (await console.ReadPageAsync()).Position;
        await console.WriteAsync(Numbers(written));
        using TestSocket tail = await console.SubscribeAsync("tail", new { topic = "t", after, text });

        MessagePage page = await tail.ReadPageAsync();

        Assert.Equal((shown, written), (page.Messages.Count, page.Scanned + page.Remaining));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Samples_need_no_high_watermarks_and_share_a_description_of_the_topic_for_ten_seconds()
    {
        var clock = new StillClock { RunsPauses = true, PauseLimit = TimeSpan.FromSeconds(2.5) };
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t"), options => options.Time = clock);
        string? after = (await console.ReadPageAsync()).Position;
        await console.WriteAsync(Numbers(1000));
        ApiKey[] keys = [ApiKey.DescribeTopicPartitions, ApiKey.ListOffsets, ApiKey.Fetch];
        Dictionary<ApiKey, int> before = keys.ToDictionary(key => key, key => console.Cluster.Faults.Count(key));

        // Without credit, the tail stops after each look, so the test can write the next flood meanwhile.
        using TestSocket tail = await console.SubscribeAsync("tail", new { topic = "t", after }, credit: 0);
        await Until.TrueAsync(() => Count(ApiKey.Fetch) > 0);
        Assert.Equal((1, 1), (Count(ApiKey.DescribeTopicPartitions), Count(ApiKey.ListOffsets)));

        await console.WriteAsync(Numbers(4000));
        await tail.SendAsync(new { type = "credit", id = 1, credit = 1 });
        await Until.TrueAsync(() => Count(ApiKey.ListOffsets) == 2);
        Assert.Equal(1, Count(ApiKey.DescribeTopicPartitions));

        clock.Now += TimeSpan.FromSeconds(10);
        await console.WriteAsync(Numbers(4000));
        await tail.SendAsync(new { type = "credit", id = 1, credit = 1 });
        await Until.TrueAsync(() => Count(ApiKey.ListOffsets) > 2);
        Assert.InRange(Count(ApiKey.DescribeTopicPartitions), 2, int.MaxValue);

        int Count(ApiKey key) => console.Cluster.Faults.Count(key) - before[key];
    }

    [Fact]
    public async Task A_resumed_tail_counts_what_was_deleted_during_the_pause()
    {
        await using TestConsole console = await StartAsync();
        string? after = (await console.ReadPageAsync()).Position;
        await console.WriteAsync(Numbers(10));
        await console.Kafka.Admin.DeleteRecordsAsync([new TopicPartitionOffset("t", 0, 7)]);
        using TestSocket tail = await console.SubscribeAsync("tail", new { topic = "t", after });
        MessagePage page = await tail.ReadPageAsync();
        Assert.Equal(("9 8 7", 7, 0), (page.Messages.JoinValues(), page.Deleted, page.Remaining));

        await console.Kafka.Admin.DeleteTopicAsync("t");
        Assert.Equal(404, (int)(await tail.ReceiveAsync())["problem"]!["status"]!);
    }

    [Theory]
    [InlineData(0, 0, 1, 1, 250)]
    [InlineData(100, 0, 1, 1, 500)]
    [InlineData(0, 0, 2000, 1, 500)]
    [InlineData(0, 0, 1, 32, 2000)]
    [InlineData(1, 16 << 20, 1, 2, 8000)]
    public void Tails_rest_longer_the_more_they_cost_together(int messages, int bytes, int partitions, int tails, int restMs) =>
        Assert.Equal(TimeSpan.FromMilliseconds(restMs), Tails.FindRest(messages, bytes, partitions, tails));

    [Fact]
    public void A_tail_takes_a_sample_every_two_seconds() =>
        Assert.Equal(TimeSpan.FromSeconds(2), Tails.FindRest(messages: 20, bytes: 0, partitions: 1, tails: 1, isSample: true));

    [Theory]
    [InlineData(3999, false)]
    [InlineData(4000, true)]
    public void The_long_rest_after_a_sample_does_not_make_a_moderate_rate_a_flood(long messages, bool isFlood) =>
        Assert.Equal(isFlood, Tails.IsFlood(messages, rest: TimeSpan.FromSeconds(2)));
}
