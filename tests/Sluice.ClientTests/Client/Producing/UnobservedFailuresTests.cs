using Microsoft.Extensions.Logging;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Producing;
using Sluice.Protocol;
using Sluice.TestKit;
using Sluice.Tests.Client.Hostile;
using Xunit;

namespace Sluice.Tests.Client.Producing;

/// <summary>How a producer tells of failed records for which nobody waits.</summary>
public sealed class UnobservedFailuresTests
{
    private readonly VirtualClock _clock = new();
    private readonly List<string> _logged = [];
    private readonly ClientRuntime _runtime;
    private readonly UnobservedFailures _failures;

    public UnobservedFailuresTests()
    {
        ILogger log = Stub.Of<ILogger>((_, arguments) =>
        {
            if (arguments is [_, _, var message, ..]) _logged.Add($"{message}");
            return true;
        });
        _runtime = new ClientRuntime(new ClientSettings(), _clock, Stub.Of<ILoggerFactory>((_, _) => log), null!);
        _failures = new UnobservedFailures(_runtime);
    }

    [Fact]
    public void A_flush_throws_once_with_the_number_of_all_records_and_the_first_ten_failures()
    {
        foreach (int records in (int[])[11, 1])
        {
            for (int i = 0; i < records; i++) _failures.Add("t", records: 2, Fail(ErrorCode.InvalidRecord));
            Assert.Equal(2 * records, _failures.Count);

            var thrown = Assert.Throws<DeliveryFailedException>(_failures.ThrowIfAny);

            Assert.Equal((2 * records, Math.Min(records, 10)), (thrown.FailedCount, thrown.First.Count));
            _failures.ThrowIfAny();
        }
        Assert.Equal((0, 24, _clock.GetUtcNow()), _runtime.Losses.Totals);
    }

    [Fact]
    public void Each_topic_and_error_is_logged_once_in_ten_seconds_with_the_total()
    {
        (int, string, ErrorCode)[] failures =
        [
            (5, "a", ErrorCode.InvalidRecord), (0, "b", ErrorCode.InvalidRecord), (0, "a", ErrorCode.MessageTooLarge),
            (9, "a", ErrorCode.InvalidRecord), (1, "a", ErrorCode.InvalidRecord),
        ];
        foreach ((int afterSeconds, string topic, ErrorCode code) in failures)
        {
            _clock.Advance(TimeSpan.FromSeconds(afterSeconds));
            _failures.Add(topic, records: 1, Fail(code));
        }

        Assert.Equal(
            [Line("a", 1, "InvalidRecord"), Line("b", 2, "InvalidRecord"), Line("a", 3, "MessageTooLarge"), Line("a", 5, "InvalidRecord")],
            _logged);
    }

    [Theory]
    [InlineData("ignored", true)]
    [InlineData("awaited before", false)]
    [InlineData("awaited after", false)]
    [InlineData("cancelled", false)]
    public async Task The_failure_of_a_task_is_reported_once_unless_somebody_takes_its_result(string fate, bool isReported)
    {
        TaskCompletionSource appending = new();
#pragma warning disable CA2012 // Only one row of the test takes the result in each place.
        ValueTask<DeliveryResult> delivery = DeliverySource.Rent("t", _failures).After(appending.Task);
        Task? awaiting = fate == "awaited before" ? delivery.AsTask() : null;

        appending.SetException(fate == "cancelled" ? new OperationCanceledException() : new IOException("broken"));
        if (awaiting is null) await Until.TrueAsync(() => delivery.IsCompleted);
        if (fate == "awaited after") awaiting = delivery.AsTask();
#pragma warning restore CA2012
        if (awaiting is not null) await Assert.ThrowsAsync<IOException>(() => awaiting);
        for (int close = 0; close < 2; close++) _failures.ReportIgnored();

        Assert.Equal(isReported ? [Line("t", 1, "broken")] : [], _logged);
        Assert.Equal((isReported ? 1 : 0, 0), (_runtime.Losses.Totals.Undelivered, _failures.Count));
    }

    [Fact]
    public void A_task_that_is_still_ignored_after_a_second_is_reported()
    {
        _failures.Watch("t", new IOException("broken"), isIgnored: static () => true);

        _clock.Advance(TimeSpan.FromMilliseconds(999));
        Assert.Empty(_logged);
        _clock.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal([Line("t", 1, "broken")], _logged);
    }

    private static ProduceException Fail(ErrorCode code) => new(new Error(code, "", $"{code}"));

    private static string Line(string topic, int total, string reason) =>
        $"SLU2017 Records for {topic} were not delivered, and nobody awaits their results ({total} so far). {reason}";
}
