using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

public sealed class FailureHeaderTests
{
    [Fact]
    public void A_record_that_fails_again_keeps_its_origin_and_describes_only_the_last_failure()
    {
        var time = new Timestamp(1000, TimestampType.CreateTime);
        var first = new FailedAttempt(new("orders", 3, 7), "orders", time, new() { { "tenant", "a" } }, "g", Attempt: 2);
        Headers retry = FailureHeaders.Create(first, new IOException(), new(), DateTimeOffset.UnixEpoch, TimeSpan.FromSeconds(1));

        FailedAttempt second = first with { Position = new("orders.g.retry.1s", 0, 1), Headers = retry, Attempt = 3 };
        Headers letter = FailureHeaders.Create(second, new FormatException("bad"), new(), DateTimeOffset.UnixEpoch, delay: null);

        string[] names = ["original-topic", "original-partition", "original-offset", "group", "error-message", "retry-due"];
        Assert.Equal("orders 3 7 g bad ", string.Join(' ', names.Select(name => letter.GetString($"sluice-{name}"))));
        Assert.Equal(("a", 3), (letter.GetString("tenant"), FailureHeaders.ReadAttempts(letter)));
        Assert.Equal(1000, FailureHeaders.FindOriginalTime(letter));
    }

    [Theory]
    [InlineData("orders/g", false, 1)]
    [InlineData("orders/other", true, 2)]
    [InlineData("orders2/other", false, 1)]
    [InlineData(null, false, 2)]
    public void A_replay_is_for_one_group_in_one_topic_and_its_results_are_for_all(string? addressee, bool isForOthers, int headersLeft)
    {
        var original = new Headers { { "tenant", "a" }, { addressee is null ? "other" : "sluice-replayed-for", addressee } };
        Headers headers = original;

        Assert.Equal(isForOthers, FailureHeaders.IsReplayForOthers(ref headers, "orders", "g"));

        Assert.Equal((headersLeft, 2), (headers.Count, original.Count));
    }
}
