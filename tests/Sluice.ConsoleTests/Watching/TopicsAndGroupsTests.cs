using System.Text.Json.Nodes;
using Sluice.ConsoleTests.Changing;
using Xunit;

namespace Sluice.ConsoleTests.Watching;

/// <summary>The clock stands still, so a list changes only if the call that made the change has refreshed it.</summary>
public sealed class TopicsAndGroupsTests : IAsyncLifetime
{
    private const string Group = "billing/eu 1";
    private const string Name = "name=billing%2Feu%201";

    private TestConsole _console = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _console = await TestConsole.StartAsync(
            cluster => cluster.Topic("orders").Topic("refunds", 2), console => console.Time = new StillClock { RunsPauses = true });
        for (int i = 0; i < 5; i++) await _console.Kafka.ProduceAsync("orders", "value", Token);
        await _console.Kafka.Admin.AlterGroupOffsetsAsync(Group, [new("orders", 0, 2), new("refunds", 1, 0)], Token);
    }

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    public async Task Changes_of_topics_show_at_once()
    {
        await _console.GetAsync("topics");
        await _console.SendAsync("POST", "topics", new { name = "audit", partitions = 1 });
        Assert.Equal("orders 3, refunds 0, audit ", await ReadAsync("topics?sort=-lag", "items", "name", "lag"));
        await _console.SendAsync("POST", "topics/audit/partitions", new { count = 4 });
        Assert.Equal("audit 4", await ReadAsync("topics?search=U&sort=partitions&skip=1", "items", "name", "partitions"));
        await _console.SendAsync("DELETE", "topics/audit");
        Assert.Equal("orders, refunds", await ReadAsync("topics", "items", "name"));
        Assert.StartsWith("Topic audit disappeared.", await ReadAsync("overview", "events", "text"), StringComparison.Ordinal);
        Assert.Equal(404, (await _console.TryAsync("GET", "topics/audit")).Status);
        Assert.Equal(409, (await _console.TryAsync("DELETE", "topics/__consumer_offsets")).Status);
        Assert.Equal(409, (await _console.TryAsync("POST", "topics/__consumer_offsets/partitions", new { count = 99 })).Status);
    }

    [Fact]
    public async Task The_pages_of_one_topic_or_group_do_not_wait_for_the_next_snapshot()
    {
        await _console.SendAsync("POST", "topics", new { name = "audit" });
        await _console.Kafka.ProduceAsync("orders", "value", Token);

        Assert.Equal("3", await ReadAsync("groups", "items", "lag"));
        Assert.Equal("4", await ReadAsync("topics/orders", "groups", "lag"));
        Assert.Equal("orders 6 4, refunds 0 0", await ReadAsync($"group?{Name}", "partitions", "topic", "end", "lag"));
    }

    [Fact]
    public async Task A_lag_comes_with_the_number_of_its_records_that_were_deleted_unread()
    {
        await _console.Kafka.Admin.DeleteRecordsAsync([new TopicPartitionOffset("orders", 0, 4)], Token);

        Assert.Equal("3 2", await ReadAsync("groups", "items", "lag", "deleted"));
        Assert.Equal("3 2, 0 0", await ReadAsync($"group?{Name}", "partitions", "lag", "deleted"));
        JsonNode plan = await _console.GetAsync($"group/reset?{Name}&to=start");
        Assert.Contains("skips 2 records that were deleted unread", (string?)Assert.Single(plan["warnings"]!.AsArray()));
    }

    [Fact]
    public async Task A_preview_stays_within_the_chosen_partitions()
    {
        Assert.Equal("orders 0 0, refunds 0 0, refunds 1 0", await PreviewAsync("to=start"));
        Assert.Equal("orders 0 5, refunds 1 0", await PreviewAsync("to=offset&value=99&topics=orders,refunds:1"));
        Assert.Equal("orders 0 1, refunds 1 0", await PreviewAsync("to=shift&value=-1"));
        Assert.Equal("orders 0 5", await PreviewAsync($"to=shift&value={long.MaxValue}&topics=orders"));
        Assert.Equal("orders 0 0", await PreviewAsync("to=time&value=1&topics=orders"));
        Assert.Equal("orders 0 5", await PreviewAsync("to=time&value=99999999999999&topics=orders"));
        Assert.Equal(400, (await _console.TryAsync("GET", $"group/reset?{Name}&to=end&topics=orders:1")).Status);

        Task<string> PreviewAsync(string query) => ReadAsync($"group/reset?{Name}&{query}", "moves", "topic", "partition", "to");
    }

    [Fact]
    public async Task A_preview_warns_if_an_offset_or_a_time_only_means_the_end()
    {
        long tomorrow = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds();
        (string Target, string Warning)[] resets =
        [
            ("offset&value=6", "^Offset 6 is beyond the end"), ($"time&value={tomorrow}", "is in the future"),
            ("offset&value=5", "^$"), ("offset&value=0", "^$"), ("time&value=99", "^$"), ("shift&value=99", "^$"),
        ];
        foreach ((string target, string warning) in resets)
            Assert.Matches(warning, string.Concat((await _console.GetAsync($"group/reset?{Name}&to={target}")).ListWarnings()));
    }

    [Fact]
    public async Task A_group_is_listed_with_its_kind_and_state_and_leaves_the_list_when_it_is_deleted()
    {
        Assert.Equal($"{Group} Classic Empty", await ReadAsync("groups", "items", "name", "kind", "state"));

        await _console.SendAsync("POST", "group-deletions", new { names = (string[])[Group] });

        Assert.Empty(await ReadAsync("groups", "items", "name"));
    }

    [Fact]
    public async Task A_reset_commits_what_was_previewed_unless_the_group_has_moved()
    {
        JsonNode toEnd = await _console.GetAsync($"group/reset?{Name}&to=end");
        JsonNode toStart = await _console.GetAsync($"group/reset?{Name}&to=start");
        await _console.Kafka.ProduceAsync("orders", "after the preview", Token);

        await _console.SendAsync("POST", $"group/reset?{Name}", toEnd);

        Assert.Equal(409, (await _console.TryAsync("POST", $"group/reset?{Name}", toStart)).Status);
        Assert.Equal("1", await ReadAsync("groups", "items", "lag"));
        await _console.SendAsync("DELETE", $"group?{Name}");
        Assert.Empty(await ReadAsync("groups", "items", "name"));
    }

    [Fact]
    public async Task A_reset_goes_back_in_a_repartition_topic_only_if_no_input_is_chosen()
    {
        await _console.SendAsync("POST", "topics", new { name = "tally-repartition", partitions = 1 });
        await _console.Kafka.ProduceAsync("tally-repartition", "word", Token);
        await _console.Kafka.Admin.AlterGroupOffsetsAsync("tally", [new("orders", 0, 2), new("tally-repartition", 0, 1)], Token);

        Assert.Equal("0, 1", await PreviewAsync(""));
        Assert.Equal("0, 1", await PreviewAsync("orders,tally-repartition"));
        Assert.Equal("0", await PreviewAsync("tally-repartition"));

        Task<string> PreviewAsync(string topics) => ReadAsync($"group/reset?name=tally&to=start&topics={topics}", "moves", "to");
    }

    [Fact]
    public async Task Several_topics_are_deleted_by_their_names_unless_one_is_internal()
    {
        Assert.Equal(409, await DeleteAsync("orders", "__consumer_offsets"));
        Assert.Equal(400, await DeleteAsync("orders", null));
        Assert.Equal(200, await DeleteAsync("refunds", "ord*", "gone"));

        Assert.Equal("orders", await ReadAsync("topics", "items", "name"));

        async Task<int> DeleteAsync(params string?[] names) => (await _console.TryAsync("POST", "topic-deletions", new { names })).Status;
    }

    [Fact]
    public async Task A_reset_that_names_no_offset_does_not_go_to_zero()
    {
        object[] moves = [new { topic = "orders", partition = 0, from = 2 }];
        Assert.Equal(400, (await _console.TryAsync("POST", $"group/reset?{Name}", new { moves })).Status);

        moves = [new { topic = "orders", partition = 0, from = 2, to = 0 }];
        await _console.SendAsync("POST", $"group/reset?{Name}", new { moves });
    }

    [Fact]
    public async Task The_preview_of_an_undo_says_that_a_member_is_in_the_way()
    {
        await _console.SendAsync("POST", $"group/reset?{Name}", await _console.GetAsync($"group/reset?{Name}&to=start"));
        await using var member = _console.Kafka.CreateConsumer<string, string>(new() { GroupId = Group, EnableAutoCommit = false });
        member.Subscribe("orders");
        await using var records = member.ConsumeAsync(Token).GetAsyncEnumerator(Token);
        await records.MoveNextAsync();

        JsonNode undo = await _console.WaitForAsync($"group/undo?{Name}", static _ => true);

        Assert.NotNull(undo["obstacle"]);
        Assert.Equal((string?)(await _console.GetAsync($"group/reset?{Name}&to=end"))["obstacle"], (string?)undo["obstacle"]);
    }

    [Fact]
    public async Task A_group_with_a_member_shows_it_and_cannot_be_reset()
    {
        await using var records = _console.Kafka.ConsumeAsync<string>("orders", Group, cancellationToken: Token).GetAsyncEnumerator(Token);
        await records.MoveNextAsync();

        var member = Assert.Single((await _console.Kafka.Admin.DescribeGroupAsync(Group, Token)).Members);
        Assert.Equal(
            $"{member.Id}  {member.ClientId} {member.Host.TrimStart('/')} 1",
            await ReadAsync($"group?{Name}", "members", "id", "instanceId", "clientId", "host", "partitions"));
        JsonNode plan = await _console.GetAsync($"group/reset?{Name}&to=start");
        (int status, JsonNode problem) = await _console.TryAsync("POST", $"group/reset?{Name}", plan);
        Assert.Equal((409, (string?)plan["obstacle"]), (status, (string?)problem["detail"]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_lag_of_a_member_that_has_committed_nothing_is_as_unknown_as_that_of_its_group()
    {
        await using var records =
            _console.Kafka.ConsumeAsync<string>("orders", "new", StartFrom.Beginning, Token).GetAsyncEnumerator(Token);
        await records.MoveNextAsync();

        JsonNode page = await _console.GetAsync("group?name=new");
        Assert.Equal((long?)page["group"]!["lag"], (long?)page["members"]![0]!["lag"]);
    }

    private async Task<string> ReadAsync(string path, string list, params string[] fields) => string.Join(
        ", ", (await _console.GetAsync(path))[list]!.AsArray().Select(row => string.Join(' ', fields.Select(field => row![field]))));
}
