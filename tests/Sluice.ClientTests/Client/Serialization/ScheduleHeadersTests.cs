using Sluice.Scheduling;
using Xunit;

namespace Sluice.Tests.Client.Serialization;

public sealed class ScheduleHeadersTests
{
    [Theory]
    [InlineData("1000", 1000L)]
    [InlineData("253402300799999", 253402300799999)]
    [InlineData("253402300800000", null)]
    [InlineData("soon", null)]
    [InlineData(null, null)]
    public void A_due_time_is_null_unless_its_header_has_a_possible_one(string? text, long? dueMs) =>
        Assert.Equal(dueMs, (text is null ? [] : new Headers().Add(ScheduleHeaders.DueAt, text)).GetDueTime()?.ToUnixTimeMilliseconds());

    [Fact]
    public void A_due_time_needs_headers() => Assert.Throws<ArgumentNullException>(static () => ((Headers)null!).GetDueTime());

    [Fact]
    public void A_new_record_keeps_no_header_that_has_scheduled_or_cancelled_another_or_that_tells_its_history()
    {
        string[] old =
        [
            ScheduleHeaders.DeliverAt, ScheduleHeaders.Id, ScheduleHeaders.Cancel, ScheduleHeaders.CancelOffset, ScheduleHeaders.DueAt,
            "event-sequence", "tenant",
        ];

        Headers marked = ScheduleMarks.ForRecord(new Headers(old.Select(static name => new Header(name, "old"))), 5, "key", id: null);

        Assert.Equal(["tenant=old", $"{ScheduleHeaders.DeliverAt}=5"], marked.Select(static one => $"{one.Key}={one.GetString()}"));
    }
}
