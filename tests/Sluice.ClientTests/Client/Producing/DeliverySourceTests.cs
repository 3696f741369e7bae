using System.Threading.Tasks.Sources;
using Microsoft.Extensions.Logging.Abstractions;
using Sluice.Configuration;
using Sluice.Connections;
using Sluice.Producing;
using Sluice.TestKit;
using Sluice.Tests.Client.Hostile;
using Xunit;

namespace Sluice.Tests.Client.Producing;

/// <summary>No producer may run beside these tests, because it would take their sources from the pool.</summary>
[Collection(nameof(Alone))]
public sealed class DeliverySourceTests
{
    private static readonly DeliveryReport Delivered = new() { Result = new DeliveryResult("topic", 0, 7, default) };

    [Fact]
    public async Task A_result_that_somebody_asked_for_too_early_still_belongs_to_its_record()
    {
        var source = new DeliverySource();
        IValueTaskSource<DeliveryResult> task = source;
        Assert.Throws<InvalidOperationException>(() => task.GetResult(0));
        Assert.Equal(ValueTaskSourceStatus.Pending, task.GetStatus(0)); // it was not given to another record
        DeliverySource.Handler(in Delivered, source);
        Assert.Equal(7, (await new ValueTask<DeliveryResult>(source, 0)).Offset.Value);
    }

#pragma warning disable CA2012 // These tests use tasks as careless programs do.
    [Fact]
    public void A_program_may_block_on_the_task_of_a_record_that_waits_for_its_batch()
    {
        var source = new DeliverySource();
        ValueTask<DeliveryResult> delivery = source.After(Task.CompletedTask);
        Exception? failure = null;
        var program = new Thread(() => failure = Record.Exception(() => Assert.Equal(7, delivery.Result.Offset.Value)));
        program.Start();
        Until.Holds(() => !program.IsAlive || program.ThreadState.HasFlag(ThreadState.WaitSleepJoin), pauseMs: 1);

        DeliverySource.Handler(in Delivered, source);
        program.Join();

        Assert.Null(failure);
    }

    [Fact]
    public void A_source_that_was_awaited_for_one_record_reports_the_ignored_failure_of_the_next()
    {
        var runtime = new ClientRuntime(new ClientSettings(), new VirtualClock(), NullLoggerFactory.Instance, null!);
        var failures = new UnobservedFailures(runtime);
        DeliverySource source = DeliverySource.Rent("t", failures);
        source.Task.GetAwaiter().OnCompleted(static () => { });
        ValueTask<DeliveryResult> awaited = source.After(Task.FromException(new IOException()));
        failures.ReportIgnored();
        Assert.Equal(0, runtime.Losses.Totals.Undelivered);
        Assert.Throws<IOException>(() => awaited.Result);

        Assert.Contains(source, Enumerable.Range(0, 10_000).Select(_ => DeliverySource.Rent("t", failures)));
        Assert.Throws<InvalidOperationException>(() => source.Task.Result);
        _ = source.After(Task.FromException(new IOException()));
        failures.ReportIgnored();

        Assert.Equal(1, runtime.Losses.Totals.Undelivered);
    }
#pragma warning restore CA2012
}
