using System.Text.Json;
using Sluice.Protocol;
using Sluice.WebConsole.Messages;
using Xunit;
using static Sluice.ConsoleTests.Messages.MessageCalls;

namespace Sluice.ConsoleTests.Messages;

public sealed class MessagePagingTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(20)]
    public async Task Pages_go_from_the_newest_to_the_oldest_while_more_is_produced(int partitions)
    {
        await using TestConsole console = await StartAsync(partitions + 1);
        await console.WriteAsync(Numbers(200, partitions));
        MessagePage first = await console.ReadPageAsync("limit=17");
        await console.WriteAsync(Numbers(30, partitions + 1));
        List<Message> rest = await console.ReadAllAsync("limit=17", first.Cursor);
        Assert.Equal(string.Join(' ', Enumerable.Range(0, 200).Reverse()), first.Messages.Concat(rest).JoinValues());
        Assert.Equal(200, first.Scanned + first.Remaining);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(20)]
    [Trait("Category", "Slow")]
    public async Task Pages_go_forwards_from_the_start_an_offset_or_a_time(int partitions)
    {
        await using TestConsole console = await StartAsync(partitions + 1);
        await console.WriteAsync(Numbers(200, partitions, size: 2000));
        (string, int)[] cases = [("", 0), ("fromOffset=4", 4 * partitions), ($"since={Start + 101}", 101)];
        foreach ((string query, int first) in cases)
        {
            List<Message> found = await console.ReadAllAsync($"order=oldest&limit=17&{query}");
            Assert.Equal(string.Join(' ', Enumerable.Range(first, 200 - first)), found.JoinValues());
        }
        Assert.Equal("5 6 7", (await console.ReadAllAsync($"order=oldest&since={Start + 5}&until={Start + 7}")).JoinValues());
        Assert.Equal("19 119 190", (await console.ReadPageAsync("order=oldest&text=19&limit=3")).Messages.JoinValues());
    }

    [Fact]
    public async Task Reading_forwards_counts_what_was_deleted_meanwhile_and_never_what_was_not_read()
    {
        await using TestConsole console = await StartAsync(2);
        await console.WriteAsync(Numbers(8, 2));
        console.Cluster.Faults.On(ApiKey.Fetch).Times(1).FailWith(ErrorCode.KafkaStorageError);

        MessagePage first = await console.ReadPageAsync("order=oldest");
        await console.Kafka.Admin.DeleteRecordsAsync([new TopicPartitionOffset("t", 0, 3)]);
        MessagePage second = await console.ReadPageAsync($"order=oldest&cursor={first.Cursor}");

        Assert.Equal(("1 3 5 7", 4, 4), (first.Messages.JoinValues(), first.Scanned, first.Remaining));
        Assert.StartsWith("Partition 0 could not be read from the offset 0 on.", Assert.Single(first.Notes), StringComparison.Ordinal);
        Assert.Equal(("6", 1, 3, null), (second.Messages.JoinValues(), second.Scanned, second.Deleted, second.Cursor));
    }

    [Theory]
    [InlineData("delete")]
    [InlineData("compact")]
    [Trait("Category", "Slow")]
    public async Task Pages_have_what_a_consumer_gets_despite_transactions_gaps_and_unordered_times(string policy)
    {
        await using TestConsole console = await TestConsole.StartAsync();
        Dictionary<string, string> settings = new()
        {
            ["cleanup.policy"] = policy, ["segment.bytes"] = "1048576", ["min.cleanable.dirty.ratio"] = "0",
        };
        await console.Kafka.Admin.CreateTopicAsync("t", 3, configs: settings);
        var random = new Random(1);
        await using var producer = console.Kafka.CreateProducer<string, string>(new() { TransactionalId = "x", BatchSize = 2000 });
        for (int round = 0; round < 24; round++)
        {
            await using ITransaction<string, string> transaction = await producer.BeginTransactionAsync();
            for (int i = 0; i < 50; i++)
            {
                string value = new('x', random.Next(25) == 0 ? 100_000 : 100);
                string key = random.Next(10) == 0 ? $"{round}.{i}" : "same";
                await transaction.EnqueueAsync(Make(value, random.Next(100), random.Next(2), key));
            }
            await producer.FlushAsync();
            await (round % 3 == 1 ? transaction.AbortAsync() : transaction.CommitAsync());
        }
        await console.WaitForAsync("topics/t/messages", page => page["notes"]!.AsArray().Count == 0);
        while (policy == "compact" && (await ConsumeAsync()).Length > 600) await console.Cluster.AdvanceAsync(TimeSpan.FromSeconds(15));

        // The cleaner may still be at work, so the comparison needs a time in which it removes nothing.
        (int, long)[] expected;
        List<Message> found, forwards;
        do
        {
            expected = await ConsumeAsync();
            (found, forwards) = (await console.ReadAllAsync("limit=23"), await console.ReadAllAsync("limit=23&order=oldest"));
        }
        while (expected.Length != (await ConsumeAsync()).Length);
        Assert.Equal(expected.Order(), forwards.OrderBy(one => one.Partition).Select(one => (one.Partition, one.Offset)));
        Assert.Equal(expected, found.OrderByDescending(one => one.Partition).Select(one => (one.Partition, one.Offset)));

        async Task<(int, long)[]> ConsumeAsync() =>
        [
            .. (await console.Cluster.Topic("t").ReadAsync<string>(IsolationLevel.ReadCommitted))
                .Select(one => (one.Partition, one.Offset.Value)).OrderDescending(),
        ];
    }

    [Fact]
    public async Task A_partition_that_can_not_be_read_gets_a_note_and_stays_in_the_cursor()
    {
        await using TestConsole console = await StartAsync(2);
        await console.WriteAsync(Numbers(6, 2));
        console.Cluster.Faults.On(ApiKey.Fetch).Times(1).FailWith(ErrorCode.KafkaStorageError);

        MessagePage page = await console.ReadPageAsync();

        Assert.Equal(("5 3 1", 3, 3), (page.Messages.JoinValues(), page.Scanned, page.Remaining));
        Assert.StartsWith("Partition 0 could not be read", Assert.Single(page.Notes), StringComparison.Ordinal);
        Assert.Equal("4 2 0", (await console.ReadAllAsync(cursor: page.Cursor)).JoinValues());
    }

    [Fact]
    public async Task A_cursor_outlives_a_change_of_the_leader()
    {
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t", 1, 3).Brokers = 3);
        await console.WriteAsync(Numbers(5));
        MessagePage first = await console.ReadPageAsync("limit=2");
        await (await console.Cluster.Topic("t").GetLeaderAsync()).StopAsync();
        await console.WriteAsync([Make("new")]);
        var rest = await console.WaitForAsync($"topics/t/messages?cursor={first.Cursor}", page => page["cursor"] is null);
        Assert.Equal("4 3 2 1 0", first.Messages.Concat(rest.Deserialize(MessagesJson.Default.MessagePage)!.Messages).JoinValues());
    }

    [Fact]
    public async Task A_log_that_ends_before_the_cursor_is_an_error_and_skips_nothing()
    {
        await using TestConsole console = await StartAsync();
        await console.WriteAsync(Numbers(5));
        string cursor = Cursor.Write((await console.Kafka.Admin.DescribeTopicAsync("t")).Id, [new OffsetRange(0, 0, 7)]);
        Assert.Equal(503, (await console.TryAsync("GET", $"topics/t/messages?cursor={cursor}")).Status);
    }

    [Fact]
    public async Task A_page_and_a_tail_say_that_an_open_transaction_holds_messages_back()
    {
        var clock = new StillClock { RunsPauses = true };
        await using TestConsole console = await TestConsole.StartAsync(cluster => cluster.Topic("t"), options => options.Time = clock);
        await using var producer = console.Kafka.CreateProducer<string, string>(new() { TransactionalId = "x" });
        await using ITransaction<string, string> transaction = await producer.BeginTransactionAsync();
        await transaction.ProduceAsync(Make("open"));
        MessagePage page = await console.ReadPageAsync();
        Assert.Empty(page.Messages);
        Assert.Contains("open transaction", Assert.Single(page.Notes), StringComparison.Ordinal);

        using TestSocket tail = await console.SubscribeAsync("tail", new { topic = "t" }, credit: 2);
        await tail.ReadPageAsync();
        clock.Now += TimeSpan.FromSeconds(2);
        Assert.Contains("open transaction", Assert.Single((await tail.ReadPageAsync()).Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_filter_finds_its_messages()
    {
        await using TestConsole console = await StartAsync(2);
        await console.WriteAsync(
        [
            Make("a", 10, key: "Köln"), Make("b", 30) with { Headers = new Headers().Add("city", "köln=1") }, Make("c", 20, key: "Kölner"),
            Make("d".PadRight(8190) + "köln", 40, 1), Make("e", 50, 1) with { Headers = new Headers().Add("city", "Bonn") },
        ]);
        (string, string)[] cases =
        [
            ("text=KÖLN", "d c b a"), ("key=Köln", "a"), ("header=city", "e b"), ("header=city=köln=1", "b"), ("partition=1", "e d"),
            ("fromOffset=1&toOffset=1", "e b"), ($"since={Start + 30}", "e d b"), ($"until={Start + 20}", "c a"), ("fromOffset=9", ""),
        ];
        foreach ((string query, string values) in cases) Assert.Equal(values, (await console.ReadAllAsync(query)).JoinValues());
    }

    [Fact]
    public async Task A_jump_to_a_time_says_where_late_messages_may_be()
    {
        await using TestConsole console = await StartAsync();
        await console.WriteAsync([.. Numbers(2000), Make("late")]);
        MessagePage page = await console.ReadPageAsync($"until={Start + 1}");
        Assert.Equal(("1 0", 1999), (page.Messages.JoinValues(), page.Later));
        Assert.Equal("late 1 0", (await console.ReadAllAsync($"until={Start + 1}&late=true")).JoinValues());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Decompressed_bytes_bound_a_scan_and_a_huge_batch_is_only_named()
    {
        await using TestConsole console = await StartAsync();
        var config = new ProducerConfig { CompressionType = CompressionType.Zstd, MaxRequestSize = 30 << 20, BufferMemory = 100 << 20 };
        await console.WriteAsync([Make("a", key: "k"), Make(new('x', BatchSearch.MaxPlainBytes)), .. Numbers(10, size: 2 << 20)], config);
        MessagePage page = await console.ReadPageAsync("key=k");
        Assert.InRange(page.Scanned, 1, 8);
        List<Message> rest = await console.ReadAllAsync("key=k", page.Cursor);
        Assert.Equal([(1, true), (0, false)], rest.Select(one => ((int)one.Offset, one.Problem is not null)));
        List<Message> forwards = await console.ReadAllAsync("key=k&order=oldest&toOffset=2");
        Assert.Equal([(0, false), (1, true)], forwards.Select(one => ((int)one.Offset, one.Problem is not null)));
    }

    [Fact]
    public void Time_alone_spends_the_budget_of_a_page()
    {
        var clock = new StillClock();
        var budget = ScanBudget.ForPage(clock);
        Assert.False(budget.IsSpent);

        clock.Now += TimeSpan.FromSeconds(1);
        Assert.True(budget.IsSpent);
    }

    [Fact]
    public async Task Reading_creates_nothing_and_refuses_wrong_arguments()
    {
        await using TestConsole console = await StartAsync();
        await console.WriteAsync(Numbers(3));
        string? cursor = (await console.ReadPageAsync("limit=1")).Cursor;
        await console.Kafka.Admin.CreateTopicAsync("u");
        (string, int)[] cases =
        [
            ("missing/messages", 404), ("t/messages?partition=1", 404), ("t/message?partition=0&offset=3", 404),
            ("t/messages?cursor=!", 400), ($"t/messages?cursor={cursor![..32]}", 400), ($"u/messages?cursor={cursor}", 409),
            ("t/messages?order=up", 400), ("t/messages?fields=a=", 400),
        ];
        foreach ((string path, int status) in cases) Assert.Equal(status, (await console.TryAsync("GET", $"topics/{path}")).Status);
        Assert.Equal(["t", "u"], await console.Kafka.Admin.ListTopicsAsync());
        Assert.Equal(0, console.Cluster.Faults.Count(ApiKey.FindCoordinator));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(20, true)]
    public async Task The_histogram_counts_without_fetching(int partitions, bool isEstimate)
    {
        await using TestConsole console = await StartAsync(partitions + 1);
        Assert.Empty((await console.GetAsync("topics/t/histogram"))["counts"]!.AsArray());
        await console.WriteAsync(Enumerable.Range(0, 100).Select(n => Make("x", n < 20 ? 0 : n < 60 ? 3200 : 6399, n % partitions)));
        Histogram histogram = (await console.GetAsync("topics/t/histogram")).Deserialize(MessagesJson.Default.Histogram)!;
        Assert.Equal((Start, 6400, isEstimate), (histogram.Start, histogram.StepMs * histogram.Counts.Length, histogram.IsEstimate));
        Assert.Equal([20, 0, 40, 40], histogram.Counts.Chunk(histogram.Counts.Length / 4).Select(quarter => quarter.Sum()));
        Assert.Equal(0, console.Cluster.Faults.Count(ApiKey.Fetch));
    }
}
