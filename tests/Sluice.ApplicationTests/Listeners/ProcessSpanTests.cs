using System.Diagnostics;
using Sluice.ApplicationTests.Hosts;
using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>This runs alone, because it listens to the spans of all listeners in the process.</summary>
[Collection(nameof(OpenTelemetryTests))]
public sealed class ProcessSpanTests : PartFixture
{
    private const string Trace = "0af7651916cd43dd8448eb211c80319c";

    [Theory]
    [InlineData(TraceLink.ParentAndLink, false, true, true, 1)]
    [InlineData(TraceLink.ParentAndLink, true, true, false, 1)]
    [InlineData(TraceLink.ParentAndLink, false, false, false, 0)]
    [InlineData(TraceLink.LinkOnly, false, true, false, 1)]
    [InlineData(TraceLink.None, false, true, false, 0)]
    public void Only_the_span_of_a_single_record_continues_the_trace_in_which_that_was_sent(
        TraceLink mode, bool isBatch, bool wasTraced, bool continues, int links)
    {
        using var observer = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == ListenerTelemetry.Name,
            Sample = static (ref _) => ActivitySamplingResult.PropagationData,
        };
        ActivitySource.AddActivityListener(observer);
        Options.TraceLink = mode;
        Headers headers = wasTraced ? new() { { "traceparent", $"00-{Trace}-b7ad6b7169203331-01" } } : [];
        Job job = TakeJob<string>(new() { Topic = "orders", Headers = headers });
        Assert.Equal(wasTraced ? Trace : null, ListenerTelemetry.FindTraceId(job.Run[0]));

        using Activity? span = ListenerTelemetry.StartProcessing(Runtime, job, isBatch);

        Assert.NotNull(span);
        Assert.Equal((continues, links), ($"{span.TraceId}" == Trace, span.Links.Count()));
    }
}
