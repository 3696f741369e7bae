using System.Diagnostics;
using System.Diagnostics.Metrics;
using Sluice.ApplicationTests.Hosts;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

[Collection(nameof(OpenTelemetryTests))]
public sealed class BrokenTelemetryTests : ListenerFixture
{
    [Theory]
    [InlineData("start", 1)]
    [InlineData("stop", 1)]
    [InlineData("measure", 2)]
    public async Task An_observer_that_throws_neither_skips_nor_repeats_records(string brokenStep, int attempts)
    {
        using var spans = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Sluice.Hosting",
            Sample = static (ref _) => ActivitySamplingResult.AllData,
            ActivityStarted = _ => OnStep("start"),
            ActivityStopped = _ => OnStep("stop"),
        };
        ActivitySource.AddActivityListener(spans);
        using var meters = new MeterListener();
        meters.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Meter.Name == "Sluice.Hosting") self.EnableMeasurementEvents(instrument);
        };
        meters.SetMeasurementEventCallback<double>((_, _, _, _) => OnStep("measure"));
        meters.Start();
        (Options.Retry.InPlaceAttempts, Options.Retry.WhenExhausted) = (attempts, ExhaustedAction.Skip);
        await SendAsync(0, 0, 4);
        Listener listener = Listen();
        await UntilCommittedAsync(4);
        Assert.Equal([0, 1, 2, 3], Seen);
        Assert.Equal(4, listener.Status.Processed);

        void OnStep(string step)
        {
            if (step == brokenStep) throw new FormatException("The observer is broken.");
        }
    }
}
