using System.Globalization;
using System.Text;
using System.Text.Json;
using Sluice.Hosting.Recurring;
using Xunit;

namespace Sluice.ApplicationTests.Recurring;

/// <summary>Times are those of one day in UTC, unless they have a date.</summary>
public sealed class JobRulesTests
{
    private static readonly DateTimeOffset Day = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("0 2 * * *", "01:00", "", "", "02:00")]
    [InlineData("0 2,9 * * *", "02:00", "", "", "09:00")]
    [InlineData("*/2 * * * *", "01:01", "", "", "01:02 01:04 01:06")]
    [InlineData("0 2 * * *", "01:00", "02:00", "", "")]
    [InlineData("0 2,9 * * *", "02:00", "02:00", "", "09:00")]
    [InlineData("*/2 * * * *", "01:03", "01:02 01:04 01:06", "", "01:08")]
    [InlineData("0 2 * * *", "01:00", "03:00", "03:00", "02:00")] // the rules of the zone have changed
    public void The_next_occurrence_and_those_of_five_minutes_are_scheduled_once(
        string cron, string now, string pending, string cancel, string schedule)
    {
        JobPlan plan = Plan(cron, now, pending == "" ? null : Mark("same", pending));

        Assert.Equal((cancel, schedule, null), (Show(plan.Cancel), Show(plan.Schedule), plan.SkippedFrom));
    }

    [Theory]
    [InlineData("0 3 * * *", "01:00", "02:00", "02:00", "03:00")]
    [InlineData("0 2 * * *", "01:00", "02:00", "02:00", "02:00")]
    [InlineData("0 2 * * *", "01:59:44", "02:00", "02:00", "02:00")]
    [InlineData("0 2 * * *", "01:59:45", "02:00", "", "")]
    [InlineData("0 3 * * *", "01:59:59", "02:00", "02:00", "03:00")]
    [InlineData("0 2,9 * * *", "02:00", "02:00", "", "09:00")]
    public void A_change_replaces_the_pending_occurrences_unless_both_versions_could_be_delivered(
        string cron, string now, string pending, string cancel, string schedule)
    {
        JobPlan plan = Plan(cron, now, Mark("old", pending));

        Assert.Equal((cancel, schedule), (Show(plan.Cancel), Show(plan.Schedule)));
        Assert.Equal(("same", 1), (plan.Mark.Definition, plan.Mark.Pending.Length));
    }

    [Theory]
    [InlineData("02:59:59", false, "03:00 03:00")]
    [InlineData("03:00", true, "04:00 04:00")]
    [InlineData("20:30", true, "21:00 21:00")]
    public void What_an_outage_has_missed_is_skipped(string now, bool skips, string scheduledAndPending)
    {
        JobPlan plan = Plan("0 * * * *", now, Mark("same", "02:00") with { Next = At("03:00") });

        Assert.Equal((skips ? At("03:00") : null, scheduledAndPending), (plan.SkippedFrom, Show([.. plan.Schedule, .. plan.Mark.Pending])));
    }

    [Theory]
    [InlineData("same")]
    [InlineData("old")]
    public void A_clock_that_goes_back_repeats_no_occurrence(string definition)
    {
        JobPlan plan = Plan("0 * * * *", "01:59", Mark(definition, "03:00") with { WrittenAt = At("02:01") });

        Assert.Equal(("03:00", "04:00", At("02:01")), (Show(plan.Mark.Pending), Show([plan.Mark.Next!.Value]), plan.Mark.WrittenAt));
    }

    [Theory]
    [InlineData("2030-03-29T12:00Z", "03-30 01:30, 03-31 01:00, 04-01 00:30")]
    [InlineData("2030-10-25T12:00Z", "10-26 00:30, 10-27 00:30, 10-28 01:30")]
    public void Summer_time_neither_skips_nor_doubles_a_daily_run(string start, string runs)
    {
        var schedule = new JobSchedule("30 2 * * *", TimeZoneInfo.FindSystemTimeZoneById("Europe/Berlin"), "later");
        long startMs = DateTimeOffset.Parse(start, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds();
        List<long> scheduled = [];
        JobMark? mark = null;
        for (long nowMs = startMs; scheduled.Count < 3; nowMs += 10 * 60_000)
        {
            JobPlan plan = JobRules.Plan(schedule, 1, "same", mark, nowMs);
            Assert.Empty(plan.Cancel);
            scheduled.AddRange(plan.Schedule);
            mark = plan.Mark;
        }
        Assert.Equal(runs, string.Join(", ", scheduled.Select(static dueMs => Show(dueMs, "MM-dd HH:mm"))));
    }

    [Theory]
    [InlineData(8, "other", 0, true)]
    [InlineData(7, "same", 4, false)]
    [InlineData(7, "same", 5, true)]
    [InlineData(6, "same", 9, false)]
    [InlineData(6, "same", 10, true)]
    [InlineData(6, "other", 15, false)]
    [InlineData(6, "other", 16, true)]
    public void The_host_that_started_last_writes_until_it_falls_silent(long host, string definition, int quietPolls, bool writes) =>
        Assert.Equal(writes, JobRules.IsTurnOf(host, definition, Mark("same", "02:00"), quietPolls));

    [Theory]
    [InlineData("nightly")]
    [InlineData("0 25 * * *")]
    [InlineData("0 0 30 2 *")]
    [InlineData("H * * * *")]
    public void An_expression_that_is_malformed_or_never_matches_is_refused(string cron) =>
        Assert.Equal("cron", Assert.Throws<ArgumentException>(() => new JobSchedule(cron, TimeZoneInfo.Utc, "later")).ParamName);

    [Fact]
    public async Task A_definition_and_the_records_of_an_occurrence_are_the_same_in_every_release()
    {
        JobMessage message = await JobMessage.CreateAsync("job", new RecurringJobTests.MakeReport("v1"), new(), "reports", default);
        ProducerRecord<byte[], byte[]> run = message.ToOccurrence("later", At("02:00")), end = message.ToCancellation("later", At("02:00"));

        Assert.Equal("e8d0e90e4c9e32c2f643b96979a13f14", message.Define(new JobSchedule("0  2 * * *", TimeZoneInfo.Utc, "later")));
        Assert.Equal(("job", """{"version":"v1"}"""), (Encoding.UTF8.GetString(run.Key!), Encoding.UTF8.GetString(run.Value!)));
        Assert.Equal(("job", null), (Encoding.UTF8.GetString(end.Key!), end.Value));
        Assert.Equal(
            [$"{At("02:00")}", $"{At("02:00")}", $"{At("02:00")}"],
            [Find(run, ScheduleHeaders.DeliverAt), Find(run, ScheduleHeaders.Id), Find(end, ScheduleHeaders.Cancel)]);
        Assert.NotEqual(Find(run, "event-id"), Find(message.ToOccurrence("later", At("03:00")), "event-id"));

        static string Find(ProducerRecord<byte[], byte[]> record, string header) => record.Headers!.GetString(header)!;
    }

    [Fact]
    public void A_mark_keeps_its_stored_format()
    {
        const string Stored = """{"host":7,"definition":"d","scheduleTopic":"later","writtenAt":1,"pending":[2,3],"next":4}""";

        JobMark? mark = JsonSerializer.Deserialize(Stored[..^1] + ",\"unknown\":1}", JobMark.Json.Default.JobMark);

        Assert.Equal(Stored, JsonSerializer.Serialize(mark!, JobMark.Json.Default.JobMark));
    }

    private static JobPlan Plan(string cron, string now, JobMark? mark) =>
        JobRules.Plan(new JobSchedule(cron, TimeZoneInfo.Utc, "later"), 7, "same", mark, At(now));

    private static JobMark Mark(string definition, string pending) =>
        new(7, definition, "later", At("00:00"), [.. pending.Split(' ').Select(At)], At("23:00"));

    private static long At(string time) => (Day + TimeSpan.Parse(time, CultureInfo.InvariantCulture)).ToUnixTimeMilliseconds();

    private static string Show(long[] times) => string.Join(' ', times.Select(static time => Show(time, "HH:mm")));

    private static string Show(long time, string format) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time).ToString(format, CultureInfo.InvariantCulture);
}
