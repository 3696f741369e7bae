using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class RoutingTests
{
    [Fact]
    public async Task Each_record_goes_to_its_own_topic_with_a_time_from_its_key_and_timestamp()
    {
        List<string> seen = [];
        var driver = new TopologyDriver(streams => streams
            .From<string, string>("in", record => record.Time.AddSeconds(record.Key == "b" ? 10 : 0))
            .Peek(seen.Add).To((key, _) => $"tenant-{key}"));
        driver.AddWords("in", "a1 b2 a3");
        await driver.RunAsync();
        Assert.Equal(["a1", "b2", "a3"], seen);
        Assert.Equal(("a1 a3", "b2", 12_000), (driver.Text("tenant-a"), driver.Text("tenant-b"), driver["tenant-b"][0].Time));
    }

    [Fact]
    public async Task Functions_that_fit_both_kinds_of_time_still_get_the_value()
    {
        var driver = new TopologyDriver(streams =>
        {
            streams.From<string, Reading>("in", reading => reading.Time).ToTopicOf(record => $"year-{record.Time.Year}");
            streams.From<string, string>("other", null).Join(streams.Table<string, string>("table", null));
        });
        await driver.PipeAsync("in", "a", new Reading(DateTimeOffset.UnixEpoch.AddYears(30)));
        Assert.Single(driver["year-2000"]);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("two words")]
    [InlineData("app-last-changelog")]
    [InlineData("__consumer_offsets")]
    public async Task A_name_that_no_output_can_have_fails_only_its_record(string? topic)
    {
        var driver = new TopologyDriver(streams => streams.Table<string, string>("in", "last").ToStream().To(value => value));
        await driver.PipeAsync("in", "a", topic);
        Assert.Contains(topic ?? "no topic", driver.Core.Failure?.Exception.Message, StringComparison.Ordinal);
        driver.Core.Skip();
        await driver.PipeAsync("in", "a", "good");
        Assert.Single(driver["good"]);
    }

    private sealed record Reading(DateTimeOffset Time);
}
