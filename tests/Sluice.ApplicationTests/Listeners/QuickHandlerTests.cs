using Sluice.Hosting;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

public sealed class QuickHandlerTests : ListenerFixture
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_quick_handler_that_begins_to_wait_holds_up_only_its_key(bool blocks)
    {
        const int Records = 10_000, Slow = Records - 20;
        (Options.Concurrency, Options.Ordering, Time) = (4, Ordering.PerKey, TimeProvider.System);
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await SendAsync(0, 0, Records);
        Listen((records, _, token) =>
        {
            Seen.Enqueue(records[0].Value);
            if (records[0].Value != Slow) return Task.CompletedTask;
            if (blocks) SpinWait.SpinUntil(() => release.Task.IsCompleted || token.IsCancellationRequested);
            return release.Task;
        });
        await Until.TrueAsync(() => Seen.Count >= Records - 3);
        await UntilCommittedAsync(Slow);
        Assert.DoesNotContain(Slow + 5, Seen);
        release.SetResult();
        await UntilCommittedAsync(Records);
        Assert.Equal(Enumerable.Range(0, Records).OrderBy(i => i % 5), Seen.Select(i => i!.Value).OrderBy(i => i % 5));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Sweeps_that_await_fail_or_block_handle_each_record_once_and_in_the_order_of_its_key()
    {
        const int Records = 10_000;
        var clock = new CreepingClock();
        (Options.Concurrency, Options.Ordering, Options.MaxInFlight, Time) = (4, Ordering.PerKey, 128, clock);
        (Options.Retry.InPlaceAttempts, Options.Retry.InPlaceBackoff) = (2, TimeSpan.Zero);
        var contexts = new MessageContext[Records];
        await SendAsync(0, 0, Records);
        Listen(async (records, context, _) =>
        {
            int value = records[0].Value!.Value;
            contexts[value] = context;
            if (value % 701 == 200) await Task.Yield();
            if (value % 701 == 400 && context.Attempt == 1) throw new FormatException("bad");
            if (value % 701 == 600) SpinWait.SpinUntil(() => clock.Jump() > 0 && Volatile.Read(ref contexts[value + 1]) is not null);
            Seen.Enqueue(value);
        });
        await UntilCommittedAsync(Records);
        Assert.Equal(Enumerable.Range(0, Records).OrderBy(i => i % 5), Seen.Select(i => i!.Value).OrderBy(i => i % 5));
        Assert.Equal(Enumerable.Range(0, Records), contexts.Select(static one => (int)one.Offset.Value));
    }

    /// <summary>Moves a little when it is read, so that handlers count as quick on any machine.</summary>
    private sealed class CreepingClock : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Increment(ref _ticks);

        public long Jump() => Interlocked.Add(ref _ticks, TimeSpan.TicksPerMillisecond);
    }
}
