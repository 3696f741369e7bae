using System.Text.Json.Nodes;
using Sluice.ConsoleTests.Messages;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;
using static Sluice.ConsoleTests.Changing.PageCalls;

namespace Sluice.ConsoleTests.Changing;

public sealed class LetterTests : IAsyncLifetime
{
    private const string Letters = "topics/t.DLT/dead-letters";
    private const string Replays = $"{Letters}/replays";

    private TestConsole _console = null!;

    public async ValueTask InitializeAsync() =>
        _console = await TestConsole.StartAsync(cluster => cluster.Topic("t").Topic("other").Topic("t.DLT"));

    public ValueTask DisposeAsync() => _console.DisposeAsync();

    [Fact]
    public async Task Of_two_people_who_send_the_same_letter_only_one_does_and_a_repeat_must_be_asked_for()
    {
        await FailAsync("t", "t");
        var choice = new { places = (string[])["0/1"], repeats = Array.Empty<string>() };
        FaultGate slowBroker = _console.Cluster.Faults.On(ApiKey.Produce).ForTopic("t").Times(1).Hold();
        var first = _console.TryAsync(Decide("POST", Replays, choice));
        await slowBroker.Entered;
        var second = _console.TryAsync(Decide("POST", Replays, choice));
        Assert.Contains("under way", (await _console.SendAsync("POST", $"{Replays}?preview=true", choice)).ListWarnings().Single());
        slowBroker.Release();

        Assert.Equal(200, (await first).Status);
        Assert.Contains("sent again already", (string?)(await second).Body["detail"]);
        Assert.Single(await _console.ReadAllAsync());

        await _console.SendAsync("POST", Replays, choice with { repeats = choice.places });
        Assert.Equal("1 1", (await _console.ReadAllAsync()).JoinValues());
        Assert.Equal(["1", "1"], await ReadAuditAsync(entries: 2));
    }

    [Fact]
    public async Task The_letters_that_arrive_are_noted_although_another_one_fails()
    {
        await FailAsync("t", "other", "t");
        await _console.Kafka.Admin.AlterConfigAsync(ConfigTarget.Topic("other"), [ConfigChange.Set("max.message.bytes", "10")]);

        var (_, problem) = await _console.TryAsync("POST", Replays, new { ends = (await _console.GetAsync(Letters))["ends"] });

        Assert.StartsWith("2 of 3 letters were sent. These were not: 0/1.", (string?)problem["detail"]);
        Assert.Equal(1, (int)(await _console.GetAsync(Letters))["items"]!.AsArray().Single()!["offset"]!);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task All_letters_that_the_user_has_seen_go_once_and_later_ones_stay()
    {
        await FailAsync([.. Enumerable.Repeat("t", 600)]);
        await _console.SendAsync("POST", Replays, new { places = (string[])["0/7"] });
        var all = new { ends = (await _console.GetAsync(Letters))["ends"] };
        await FailAsync("t");

        foreach (int expected in (int[])[500, 99, 0])
            Assert.Equal(expected, (int)(await _console.SendAsync("POST", Replays, all))["sent"]!);

        Assert.Equal(600, (await _console.Cluster.Topic("t").ReadAsync<string>()).Count);
        Assert.Equal(["501-599", "0-6, 8-500", "7"], await ReadAuditAsync(entries: 3));
        Assert.Equal(1, (int)(await _console.GetAsync(Letters))["waiting"]!);
    }

    [Fact]
    public async Task No_more_letters_pass_one_that_fails_than_can_be_noted()
    {
        await FailAsync(["other", .. Enumerable.Repeat("t", 250)]);
        await _console.Kafka.Admin.AlterConfigAsync(ConfigTarget.Topic("other"), [ConfigChange.Set("max.message.bytes", "10")]);
        var all = new { ends = (await _console.GetAsync(Letters))["ends"] };

        Assert.StartsWith("199 of 251 letters were sent.", (string?)(await _console.TryAsync("POST", Replays, all)).Body["detail"]);
        await _console.Kafka.Admin.AlterConfigAsync(ConfigTarget.Topic("other"), [ConfigChange.Set("max.message.bytes", "1000")]);
        await _console.SendAsync("POST", Replays, all);

        var arrived = await _console.Cluster.Topic("t").ReadAsync<string>();
        Assert.Equal(Enumerable.Range(1, 250).Select(static index => $"{index}"), arrived.Select(static one => one.Value));
    }

    [Fact]
    public async Task A_slow_replay_does_not_take_back_what_another_one_has_noted_meanwhile()
    {
        await FailAsync("t", "t", "t");
        FaultGate slowBroker = _console.Cluster.Faults.On(ApiKey.Produce).ForTopic("t").Times(1).Hold();
        var slow = _console.SendAsync("POST", Replays, new { places = (string[])["0/0"] });
        await slowBroker.Entered;

        await _console.Kafka.Admin.AlterGroupOffsetsAsync("sluice-replay.t.DLT", [new("t.DLT", 0, 0, -1, "sluice dlt replay sent=2")]);
        slowBroker.Release();
        await slow;

        Assert.Equal(1, (int)(await _console.GetAsync(Letters))["items"]!.AsArray().Single()!["offset"]!);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_partition_without_a_leader_holds_up_no_letters_of_the_others()
    {
        await using TestConsole console =
            await TestConsole.StartAsync(cluster => cluster.Topic("t", 1, 3).Topic("t.DLT", 3, 1).Brokers = 3);
        Headers origin = new Headers().Add("sluice-original-topic", "t");
        await console.WriteAsync(Enumerable.Range(0, 3).Select(id =>
            new ProducerRecord<string, string>("t.DLT", null, $"{id}") { Partition = id, Headers = origin }));
        await console.GetAsync(Letters);
        await (await console.Cluster.Topic("t.DLT").GetLeaderAsync(1)).StopAsync();

        JsonNode page = await console.WaitForAsync(Letters, static page => page.ToJsonString().Contains("without a leader"));

        Assert.Equal("Partitions without a leader are left out (1 of 3): 1.", (string?)Assert.Single(page["leftOut"]!.AsArray()));
        Assert.Equal(2, (int)(await console.SendAsync("POST", Replays, new { ends = page["ends"] }))["sent"]!);
    }

    [Fact]
    public async Task A_page_counts_the_letters_that_wait_and_those_that_were_sent_and_begins_at_any_letter()
    {
        await FailAsync("t", "t", "t");
        Assert.Equal("0 1 2", await ListAsync(""));
        await _console.SendAsync("POST", Replays, new { places = (string[])["0/1"] });

        JsonNode page = await _console.GetAsync(Letters);

        Assert.Equal((2, 1), ((int)page["waiting"]!, (int)page["replayed"]!));
        Assert.Equal(("2", "1 2"), (await ListAsync("from=0/1"), await ListAsync("from=0/1&all=true")));

        async Task<string> ListAsync(string query) =>
            string.Join(' ', (await _console.GetAsync($"{Letters}?{query}"))["items"]!.AsArray().Select(static row => row!["offset"]));
    }

    [Fact]
    public async Task A_share_group_shows_its_letters_and_gives_up_only_a_range_that_is_named_in_full()
    {
        const string OfGroup = "group/dead-letters?name=mailers";
        await _console.Kafka.Admin.EnableDeadLettersAsync("mailers");
        await _console.Kafka.ProduceAsync("dlq.mailers", "job");

        JsonNode letters = await _console.WaitForAsync(OfGroup, static page => page["waiting"] is not null);

        Assert.Equal(("dlq.mailers", 1), ((string?)letters["topic"], (int?)letters["waiting"]));
        (string Range, int Status)[] ranges =
            [("partition=0&first=0&last=0", 200), ("partition=0&first=0", 400), ("partition=4294967296&first=0&last=0", 400)];
        foreach ((string range, int status) in ranges)
            Assert.Equal(status, (await _console.TryAsync("DELETE", $"{OfGroup}&topic=t&preview=true&{range}")).Status);
    }

    private Task FailAsync(params string[] origins) => _console.WriteAsync(origins.Select(static (origin, index) =>
        new ProducerRecord<string, string>("t.DLT", null, $"{index}") { Headers = new Headers().Add("sluice-original-topic", origin) }));

    private async Task<IEnumerable<string?>> ReadAuditAsync(int entries)
    {
        JsonNode log = await _console.WaitForAsync("audit?search=replay-letters", page => page["items"]!.AsArray().Count == entries);
        return log["items"]!.AsArray().Select(static entry => (string?)entry!["changes"]![0]!["after"]);
    }
}
