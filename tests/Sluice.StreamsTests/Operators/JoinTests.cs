using Sluice.Streams;
using Sluice.Streams.Tasks;
using Sluice.StreamsTests.Watermarks;
using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class JoinTests
{
    [Fact]
    public async Task A_left_join_waits_for_an_input_with_lag_and_sends_a_record_alone_only_after_its_window()
    {
        TopologyDriver driver = LeftJoin();
        driver.Core.Inputs[1].HasLag = true;
        driver.AddWords("left", "a1 b2 c20 z100");
        await driver.RunAsync();
        driver.AddWords("right", "a3 c30 z100");
        driver.Core.Inputs[1].HasLag = false;
        await driver.RunAsync();
        Assert.Equal("a1+a3 b2+ c20+c30 z100+z100", driver.Text("out"));
        Assert.Empty(driver.Drops);
    }

    [Fact]
    public async Task Records_that_cannot_find_their_partners_are_reported()
    {
        TopologyDriver driver = LeftJoin();
        driver.AddWords("right", "z100 a90 a89");
        driver.Add("right", (string?)null, "value", 100_000);
        await driver.PipeAsync("right", "key", (string?)null, 100_000);
        Assert.Equal([DropReason.Late, DropReason.NoKey, DropReason.NoValue], driver.Drops.Select(drop => drop.Reason));
    }

    [Fact]
    public async Task A_failure_of_an_unmatched_record_is_not_blamed_on_the_record_that_has_closed_its_window()
    {
        TopologyDriver driver = LeftJoin(failsFor: "b2");
        driver.AddWords("left", "a1 b02 b2 b002 c3 y50 z100");
        await driver.RunAsync();
        Assert.True(driver.Core.Failure is { Record: null, Unit: ("join-left-shared-join-store", 2000, "62") });
        driver.Core.Skip();
        await driver.RunAsync();
        Assert.Equal("a1+ b02+ b002+ c3+ y50+", driver.Text("out"));
    }

    [Fact]
    public async Task Many_unmatched_records_are_released_over_several_commits()
    {
        TopologyDriver driver = LeftJoin();
        for (int index = 0; index < 1500; index++) await driver.PipeAsync("left", $"{index}", $"{index}", index);
        driver.AddWords("right", "z100");
        await driver.Core.RunAsync(maxUnits: 1, CancellationToken.None);
        Assert.InRange(driver["out"].Count, 1, 1000);
        driver.Restart();
        await driver.RunAsync();
        Assert.Equal(Enumerable.Range(0, 1500).Select(index => $"{index}+"), driver.Values<string>("out"));
    }

    [Fact]
    public async Task A_table_comes_first_at_equal_times_and_an_absent_number_differs_from_zero()
    {
        var driver = new TopologyDriver(streams => streams.From<int, long>("in").LeftJoin(streams.Table<int, long>("table")).To("out"));
        driver.Add("in", 0, 7L, time: 1);
        driver.Add("in", 0, 8L, time: 2);
        driver.Add("table", 0, 0L, time: 1);
        await driver.PipeAsync("table", 0, (long?)null, time: 2);
        Assert.Equal([new(7, 0, true, HasRight: true), new(8, 0, true, HasRight: false)], driver.Values<Joined<long, long>>("out"));
    }

    [Fact]
    public async Task A_table_that_is_joined_with_its_own_views_sends_each_update_once_and_each_deletion()
    {
        var driver = new TopologyDriver(streams =>
        {
            KTable<string, string> words = streams.Table<string, string>("in");
            var pairs = words.Join(words.Where(word => word != "x").Select(word => word.Length)).Select(pair => pair.Left + pair.Right);
            var twice = pairs.Join(words).Select(pair => pair.Left + pair.Right);
            twice.ToStream().Select(text => text ?? "deleted").To("out");
            twice.GroupBy("all", _ => "all").Sum("lengths", text => text.Length).To("sums");
        });
        foreach (string? word in (string?[])["a", "bb", "x", "c", null]) await driver.PipeAsync("in", "key", word);

        Assert.Equal("a1a bb2bb deleted c1c deleted", driver.Text("out"));
        Assert.Equal([3, 5, 0, 3, 0], driver.Values<int>("sums"));
    }

    [Theory]
    [InlineData(true, "a+ b+ cc+cc d+ deleted")]
    [InlineData(false, "+a +b cc+cc +d deleted")]
    public async Task A_change_that_reaches_only_one_side_of_a_self_join_gives_one_result_at_its_time(bool isLeft, string results)
    {
        var driver = new TopologyDriver(streams =>
        {
            KTable<string, string> all = streams.Table<string, string>("in"), longer = all.Where(word => word.Length > 1);
            (isLeft ? all.OuterJoin(longer) : longer.OuterJoin(all)).Select(pair => $"{pair.Left}+{pair.Right}")
                .ToStream().Select(text => text ?? "deleted").To("out");
        });

        foreach ((int time, string? word) in new[] { "a", "b", "cc", "d", null }.Index()) await driver.PipeAsync("in", "key", word, time);

        Assert.Equal(results, driver.Text("out"));
        Assert.Equal([0, 1, 2, 3, 4], driver["out"].Select(record => record.Time));
    }

    /// <summary>Partners are at most 10 ms apart, and the grace is 5 ms. A record of another key has brought the time to 100.</summary>
    [Theory]
    [InlineData("left", 84, true, "a+")]
    [InlineData("left", 85, false, "")]
    [InlineData("right", 85, true, "")] // A partner at 75 has expired.
    [InlineData("right", 86, false, "")]
    public async Task A_record_is_late_if_its_window_is_closed_or_a_partner_may_have_expired(
        string newest, long time, bool isLate, string results)
    {
        var driver = new TopologyDriver(streams => streams.From<string, string>("left")
            .LeftJoin("join", streams.From<string, string>("right"), TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(5))
            .Select(pair => $"{pair.Left}+{pair.Right}").To("out"));
        await driver.PipeAsync(newest, "z", "z", 100);

        await driver.PipeAsync("left", "a", "a", time);

        Assert.Equal((isLate, results), (driver.Drops is [{ Reason: DropReason.Late }], driver.Text("out")));
    }

    [Fact]
    public async Task A_change_of_either_table_is_joined_with_the_row_of_the_other()
    {
        var driver = new TopologyDriver(streams =>
            Show(streams.Table<string, string>("left").Join(streams.Table<string, string>("right"))));

        await driver.PipeAsync("left", "key", "a", time: 2);
        await driver.PipeAsync("right", "key", "x", time: 1);
        await driver.PipeAsync("left", "key", "b", time: 3);
        await driver.PipeAsync("right", "key", (string?)null, time: 4);

        Assert.Equal("a+x b+x deleted", driver.Text("out"));
        Assert.Equal([2, 3, 4], driver["out"].Select(record => record.Time));
    }

    [Fact]
    public async Task Two_views_of_a_view_give_one_result_for_each_change_and_a_tombstone_only_while_one_side_has_the_key()
    {
        var driver = new TopologyDriver(streams =>
        {
            KTable<string, string> all = streams.Table<string, string>("in").Select(word => word.ToUpperInvariant());
            Show(all.Select(word => word.Length > 1 ? word : null).Join(all));
        });

        foreach ((int time, string? word) in new[] { "a", null, "bb" }.Index()) await driver.PipeAsync("in", "key", word, time);

        Assert.Equal("deleted BB+BB", driver.Text("out"));
        Assert.Equal([0, 2], driver["out"].Select(record => record.Time));
    }

    [Theory]
    [InlineData(9, 1)]
    [InlineData(10, 0)]
    public async Task A_window_can_be_looked_up_until_it_expires(long streamTime, long found)
    {
        var first = new Windowed<string>("a", DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddMilliseconds(10));
        var driver = new TopologyDriver(streams => streams.From<string, string>("questions").SelectKey(_ => first)
            .LeftJoin(streams.In().GroupByKey().Window(Pipelines.Tens).Count("counts")).Select(pair => pair.Right).To("out"));
        await driver.PipeAsync("in", "a", "x", time: 0);
        await driver.PipeAsync("in", "z", "x", streamTime);

        await driver.PipeAsync("questions", "a", "x", streamTime);

        Assert.Equal([found], driver.Values<long>("out"));
    }

    private static void Show(KTable<string, Joined<string, string>> pairs) =>
        pairs.Select(pair => $"{pair.Left}+{pair.Right}").ToStream().Select(text => text ?? "deleted").To("out");

    private static TopologyDriver LeftJoin(string? failsFor = null) => new(streams => streams.From<string, string>("left")
        .LeftJoin("join", streams.From<string, string>("right"), within: TimeSpan.FromSeconds(10), TimeSpan.Zero)
        .Select(pair => pair.Left == failsFor ? throw new InvalidOperationException() : $"{pair.Left}+{pair.Right}").To("out"));
}
