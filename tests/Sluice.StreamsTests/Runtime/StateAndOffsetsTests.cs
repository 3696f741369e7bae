using Sluice.Streams;
using Xunit;

namespace Sluice.StreamsTests.Runtime;

/// <summary>An application doesn't start with state that doesn't belong to its offsets.</summary>
public sealed class StateAndOffsetsTests : ShopFixture
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_merged_input_whose_offsets_are_gone_stops_the_start_until_it_has_offsets_again()
    {
        await Kafka.Admin.CreateTopicAsync("other", 2, cancellationToken: Token);
        await SendAsync([new("in", A, "x"), new("other", A, "x"), new("other", A, "x")]);
        await RunAsync(CountBoth);
        await DeleteOffsetsAsync("other", 0, 1);

        Assert.Matches(@"SLU5324.*reset shop --to @TIME --topic other\. ", await FailAsync(CountBoth));

        await Kafka.Admin.AlterGroupOffsetsAsync("shop", [new("other", 0, 2)], Token);
        await RunAsync(CountBoth);
        Assert.Equal("1 2 3", await ReadOutputAsync<long>());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("in", new[] { 0, 1 }, @"--topic in\. ")]
    [InlineData("in", new[] { 1 }, @"--topic in --partition 1\. ")]
    [InlineData("shop-by-value-repartition", new[] { 0, 1 }, @"--topic shop-by-value-repartition\. ")]
    public async Task Offsets_that_are_gone_on_one_side_of_a_repartition_stop_the_start(string topic, int[] partitions, string command)
    {
        await SendAsync([new("in", A, "x"), new("in", D, "x")]);
        await RunAsync(CountByValue);
        await DeleteOffsetsAsync(topic, partitions);

        Assert.Matches($"SLU5324.*{command}", await FailAsync(CountByValue));

        static void CountByValue(StreamsBuilder streams) =>
            streams.From<string, string>("in").GroupBy("by-value", value => value).Count("counts");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_input_needs_no_offsets_if_it_is_new_or_was_never_read_or_feeds_no_state()
    {
        foreach (string topic in (string[])["other", "plain"]) await Kafka.Admin.CreateTopicAsync(topic, 2, cancellationToken: Token);
        await SendAsync([new("in", A, "x"), new("other", A, "x"), new("plain", A, "x")]);
        await RunAsync(Count);
        await RunAsync(CountAndCopy);
        await DeleteOffsetsAsync("other", 1);
        await DeleteOffsetsAsync("plain", 0, 1);
        await SendAsync([new("other", D, "x")]);

        await RunAsync(CountAndCopy);

        Assert.Equal("1 2 1", await ReadOutputAsync<long>());

        static void CountAndCopy(StreamsBuilder streams)
        {
            CountBoth(streams);
            streams.From<string, string>("plain").ForEach((_, _) => { });
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Offsets_that_an_earlier_release_has_committed_are_protected_from_the_next_start_on()
    {
        await Kafka.Admin.CreateTopicAsync("other", 2, cancellationToken: Token);
        await SendAsync([new("in", A, "x"), new("other", A, "x")]);
        await RunAsync(CountBoth);
        string bare = new Sluice.Streams.Tasks.TaskMarks().Write(0);
        var offsets = await Kafka.Admin.ListGroupOffsetsAsync("shop", null, Token);
        await Kafka.Admin.AlterGroupOffsetsAsync("shop", offsets.Select(offset => offset with { Metadata = bare }), Token);

        await RunAsync(CountBoth);
        await DeleteOffsetsAsync("in", 0, 1);

        Assert.Matches("SLU5324.*--topic in", await FailAsync(CountBoth));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_offsets_of_a_replaced_input_do_not_stand_in_for_those_of_its_successor()
    {
        await Kafka.Admin.CreateTopicAsync("other", 2, cancellationToken: Token);
        await SendAsync([new("in", A, "x"), new("other", A, "x")]);
        await RunAsync(Count);
        await RunAsync(CountOther);
        await DeleteOffsetsAsync("other", 0, 1);

        Assert.Matches("SLU5324.*--topic other", await FailAsync(CountOther));
        Assert.Equal("1 2", await ReadOutputAsync<long>());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_input_that_returns_after_its_offsets_have_expired_stops_the_start(bool wasReplaced)
    {
        Action<StreamsBuilder> withOther = wasReplaced ? CountOther : CountBoth;
        await Kafka.Admin.CreateTopicAsync("other", 2, cancellationToken: Token);
        await SendAsync([new("in", A, "x"), new("other", A, "x")]);
        await RunAsync(withOther);
        await SendAsync([new("in", A, "x"), new("in", D, "x")]);
        await RunAsync(Count);
        await DeleteOffsetsAsync("other", 0, 1);

        Assert.Matches("SLU5324.*--topic other", await FailAsync(withOther));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_renamed_step_stops_the_start_until_its_old_store_is_retired()
    {
        await SendAsync(A, "x");
        await RunAsync(Count);
        await SendAsync(A, "x");

        string error = await FailAsync(CountAs("totals"));

        Assert.Matches("""SLU5328.*from "totals" to "counts".*options.RetiredStores.Add\("counts"\);""", error);
        Settings["Kafka:Streams:shop:RetiredStores"] = "older, counts";
        await RunAsync(CountAs("totals"));
        Settings.Clear();
        await SendAsync(A, "x");
        await RunAsync(CountAs("totals"));
        Assert.Equal("1 1 2", await ReadOutputAsync<long>());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_renamed_step_is_noticed_although_its_topic_exists_and_a_tool_has_set_the_offsets()
    {
        await SendAsync(A, "x");
        await RunAsync(Count);
        await CreateChangelogAsync("shop-totals-changelog");
        await Kafka.Admin.AlterGroupOffsetsAsync("shop", [new("in", 0, 1), new("in", 1, 0)], Token);

        Assert.Matches("SLU5328", await FailAsync(streams =>
            streams.From<string, string>("in").GroupBy("by-value", value => value).Count("totals")));

        await SendAsync(A, "x");
        await RunAsync(Count);
        Assert.Equal("1 2", await ReadOutputAsync<long>());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_step_can_be_added_or_removed_or_give_way_to_one_that_misses_no_record()
    {
        await Kafka.Admin.CreateTopicAsync("other", 2, cancellationToken: Token);
        await CreateChangelogAsync("shop-unwritten-changelog");
        await CreateChangelogAsync("shop-eu-counts-changelog");
        await Kafka.Admin.AlterGroupOffsetsAsync("shop-eu", [new("in", 0, 0)], Token);
        await SendAsync([new("in", A, "x"), new("other", A, "x"), new("shop-eu-counts-changelog", A, "of another application")]);
        await RunAsync(Count);

        await SendAsync(A, "x");
        await RunAsync(CountAs("added") + Count);
        await SendAsync(A, "x");
        await RunAsync(CountAs("added"));
        await RunAsync(streams => streams.From<string, string>("other").GroupByKey().Count("others").To("out"));

        Assert.Equal("1 1 2 2 1", await ReadOutputAsync<long>());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_step_that_returns_after_it_has_missed_records_stops_the_start_until_the_gap_is_accepted(bool isRepartitioned)
    {
        await SendAsync(A, "x");
        await RunAsync(CountValues(isRepartitioned));
        await SendAsync(A, "x");
        await RunAsync(Ignore);
        await SendAsync(A, "x");

        string error = await FailAsync(CountValues(isRepartitioned));

        Assert.Matches("""SLU5329.*"counts".*in-0.*options.IncompleteStores.Add\("counts"\);""", error);
        Settings["Kafka:Streams:shop:IncompleteStores"] = "counts";
        await RunAsync(CountValues(isRepartitioned));
        Settings.Clear();
        await SendAsync(A, "x");
        await RunAsync(CountValues(isRepartitioned));
        Assert.Equal("1 2 3", await ReadOutputAsync<long>());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false, "counts", "1 2")]
    [InlineData(true, "counts", "1 2")]
    [InlineData(true, "totals", "1 1")]
    public async Task A_step_returns_if_it_has_missed_nothing_or_has_a_new_name(bool isRepartitioned, string name, string expected)
    {
        await SendAsync(A, "x");
        await RunAsync(CountValues(isRepartitioned));
        if (name != "counts") await SendAsync(A, "missed");
        await RunAsync(Ignore);
        await SendAsync(A, "x");

        Settings["Kafka:Streams:shop:RetiredStores"] = "counts";
        await RunAsync(CountValues(isRepartitioned, name));

        Assert.Equal(expected, await ReadOutputAsync<long>());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task One_deploy_accepts_a_gap_even_if_no_record_arrives_meanwhile()
    {
        await SendAsync(A, "x");
        await RunAsync(CountSilently + CountAs("counts"));
        await SendAsync(A, "missed");
        await RunAsync(CountSilently);
        Settings["Kafka:Streams:shop:IncompleteStores"] = "counts";
        await RunAsync(CountSilently + CountAs("counts"));
        Settings.Clear();
        await SendAsync(A, "x");

        await RunAsync(CountSilently + CountAs("counts"));

        Assert.Equal("1 2", await ReadOutputAsync<long>());

        static void CountSilently(StreamsBuilder streams) => streams.From<string, string>("in").GroupByKey().Count("kept");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_joined_table_returns_without_a_gap_because_its_own_topic_has_waited()
    {
        await Kafka.Admin.CreateTopicAsync("prices", 2, cancellationToken: Token);
        await SendAsync([new("prices", A, "1")]);
        await SendAsync(A, "x");
        await RunAsync(Join);
        await SendAsync(A, "x");
        await RunAsync(Ignore);
        await SendAsync([new("prices", A, "2")]);
        await SendAsync(A, "x");

        await RunAsync(Join);

        Assert.Equal("1 2", await ReadOutputAsync<string>());

        static void Join(StreamsBuilder streams) =>
            streams.From<string, string>("in").Join(streams.Table<string, string>("prices")).Select(pair => pair.Right).To("out");
    }

    private static void Ignore(StreamsBuilder streams) => streams.From<string, string>("in").ForEach((_, _) => { });

    private static Action<StreamsBuilder> CountValues(bool isRepartitioned, string name = "counts") => isRepartitioned
        ? streams => streams.From<string, string>("in").GroupBy("by-value", value => value).Count(name).To("out")
        : CountAs(name);

    private static void CountOther(StreamsBuilder streams) => streams.From<string, string>("other").GroupByKey().Count("counts").To("out");

    private static void CountBoth(StreamsBuilder streams) =>
        streams.From<string, string>("in").Merge(streams.From<string, string>("other")).GroupByKey().Count("counts").To("out");

    private static Action<StreamsBuilder> CountAs(string name) =>
        streams => streams.From<string, string>("in").GroupByKey().Count(name).To("out");

    private Task CreateChangelogAsync(string name) =>
        Kafka.Admin.CreateTopicAsync(name, 2, -1, new Dictionary<string, string> { ["cleanup.policy"] = "compact" }, Token);

    private Task DeleteOffsetsAsync(string topic, params int[] partitions) =>
        Kafka.Admin.DeleteGroupOffsetsAsync("shop", partitions.Select(number => new TopicPartition(topic, number)), Token);
}
