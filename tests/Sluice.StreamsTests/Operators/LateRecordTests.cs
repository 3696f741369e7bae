using System.Buffers;
using System.Text;
using Sluice.Streams;
using Sluice.Streams.Tasks;
using Sluice.StreamsTests.Watermarks;
using Xunit;

namespace Sluice.StreamsTests.Operators;

public sealed class LateRecordTests
{
    private static readonly TimeSpan Five = TimeSpan.FromMilliseconds(5), Ten = 2 * Five;

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void Each_kind_of_window_passes_its_late_records_on_once_with_their_keys_times_and_headers(int concurrency)
    {
        TimeWindows[] kinds =
        [
            Pipelines.Tens, TimeWindows.Hopping(Ten, Five, TimeSpan.Zero), TimeWindows.Sliding(Ten, TimeSpan.Zero),
            TimeWindows.Session(Five, TimeSpan.Zero),
        ];
        foreach (var kind in kinds)
        {
            var app = new PlayedApplication(streams => Define(streams, kind), new() { Concurrency = concurrency });
            app.Send("in", "a", 1, 50);
            app.Run();
            app.Logs.Append(new("in", 0), "a"u8.ToArray(), "old"u8.ToArray(), 20, new Headers().Add("trace", "x"));
            app.Send("in", "a", 51);
            app.Run();

            var late = Assert.Single(app.Logs[new("out", 0)]);
            Assert.Equal(("all=old", 20, "x"), (app.Output, late.Timestamp.UnixMilliseconds, late.Headers.GetString("trace")));
            Assert.Equal(2, app.Late); // once for each aggregation
        }

        static void Define(StreamsBuilder streams, TimeWindows kind)
        {
            WindowedStream<string, string> windows = streams.In().SelectKey(_ => "all").GroupByKey().Window(kind);
            windows.Count("counts");
            windows.Average("lengths", value => (double)value.Length);
            windows.LateRecords("lengths").SelectAsync(async (key, value) => await Task.FromResult($"{key}={value}")).To("out");
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_record_that_a_step_drops_is_kept_once_with_its_origin(int concurrency)
    {
        var app = new PlayedApplication(Define, new() { Concurrency = concurrency });
        app.Send("in", "a", 50, 20, 21);
        app.Run();

        Assert.Equal(
            ["20 late counts in@1 20", "20 late pairs in@1 20", "21 late counts in@2 21", "21 late pairs in@2 21"],
            DescribeKept(app).Order());

        static void Define(StreamsBuilder streams)
        {
            var twice = streams.In().SelectAsync(async value => await Task.FromResult(value)).SelectMany(value => new[] { value, value });
            twice.GroupByKey().Window(Pipelines.Tens).Count("counts");
            twice.Join("pairs", streams.From<string, string>("other"), Ten, grace: TimeSpan.Zero);
        }
    }

    [Fact]
    public async Task A_late_result_of_a_closing_window_is_kept_as_it_is_because_no_input_record_stands_for_it()
    {
        var driver = new TopologyDriver(streams =>
        {
            KStream<string, string> input = streams.In();
            input.GroupByKey().Window(Pipelines.Tens).Count("counts").WhenClosed().Select(count => $"{count} visit")
                .WithSerdes(Pipelines.Tens.KeySerde(new LabelingSerde()), new LabelingSerde())
                .GroupByKey().Window(TimeWindows.Tumbling(Five, TimeSpan.Zero)).Count("again");
        });
        driver.Add("in", "a", "", time: 9);
        driver.Add("in", "b", "", time: 1);
        await driver.PipeAsync("in", "z", "", time: 50);

        var dropped = Assert.Single(driver.Drops);
        Assert.Equal((null, -1, 1, 50), (dropped.Topic, dropped.Offset, dropped.Time, dropped.StreamTime));
        Assert.Equal((-1, 1), (dropped.Kept!.Value.Offset, dropped.Kept.Value.Timestamp));
        Assert.Equal("1 visit"u8, dropped.Kept.Value.Value!.Value.Span);
        Assert.Equal(["Key", "Value"], dropped.Kept.Value.Headers.Select(header => header.Key));
    }

    [Fact]
    public void Each_of_several_late_results_of_one_closing_window_is_kept()
    {
        var app = new PlayedApplication(streams => streams.In().GroupByKey().Window(Pipelines.Tens).Count("counts").WhenClosed()
            .SelectMany(_ => "first second".Split(' ')).GroupByKey().Window(TimeWindows.Tumbling(Five, TimeSpan.Zero)).Count("again"));
        app.Send("in", "a", 9);
        app.Send("in", "b", 1, 50);
        app.Run();

        var kept = app.Logs[new("app-dropped-records", 0)].Concat(app.Logs[new("app-dropped-records", 1)]);
        Assert.Equal(["first", "second"], kept.Select(record => Encoding.UTF8.GetString(record.Value!.Value.Span)));
    }

    [Fact]
    public async Task Only_a_row_that_has_no_group_is_kept_and_it_leaves_its_old_group()
    {
        var driver = new TopologyDriver(streams =>
            streams.Table<string, string>("in").GroupBy("cities", city => city == "none" ? null : city).Count("counts").To("out"));

        foreach (string? city in (string?[])["Ulm", "none", null]) await driver.PipeAsync("in", "ann", city);

        var dropped = Assert.Single(driver.Drops);
        Assert.Equal((DropReason.NoKey, "cities", 1), (dropped.Reason, dropped.Step, dropped.Kept?.Offset));
        Assert.Equal([1, 0], driver.Values<long>("out"));
    }

    [Fact]
    public void Reading_late_records_adds_no_topic_and_needs_the_name_of_an_aggregation()
    {
        var driver = new TopologyDriver(streams =>
        {
            WindowedStream<string, string> windows = streams.In().SelectKey(value => value).GroupByKey().Window(Pipelines.Tens);
            Assert.Throws<ArgumentException>(() => windows.LateRecords("counts"));
            windows.Count("counts");
            windows.LateRecords("counts").GroupByKey().Count("late");
        });
        Assert.Equal("app-counts-repartition", driver.Topology.RepartitionTopics.Single().Name);
    }

    private static IEnumerable<string> DescribeKept(PlayedApplication app) =>
        from record in app.Logs[new("app-dropped-records", 0)]
        let headers = record.Headers
        select $"{Encoding.UTF8.GetString(record.Value!.Value.Span)} {headers.GetString("sluice-drop-reason")} "
            + $"{headers.GetString("sluice-drop-step")} {headers.GetString("sluice-original-topic")}@"
            + $"{headers.GetString("sluice-original-offset")} {headers.GetString("sluice-original-timestamp")}";

    /// <summary>Adds a header to a dropped record, as a serde does that puts the ids of schemas into headers.</summary>
    private sealed class LabelingSerde : ISerde<string>
    {
        public void Serialize(string data, IBufferWriter<byte> output, SerializationContext context)
        {
            if (context.Topic == "app-dropped-records") context.Headers?.Add($"{context.Component}", data);
            Encoding.UTF8.GetBytes(data, output);
        }

        public string Deserialize(ReadOnlySpan<byte> data, bool isNull, SerializationContext context) => Encoding.UTF8.GetString(data);
    }
}
