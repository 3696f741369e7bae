using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Xunit;

namespace Sluice.ApplicationTests.Hosts;

/// <summary>This runs alone, because the SDK listens to the whole process, and would add headers to the records of other tests.</summary>
[CollectionDefinition(nameof(OpenTelemetryTests), DisableParallelization = true)]
[Collection(nameof(OpenTelemetryTests))]
public sealed class OpenTelemetryTests : TestHost
{
    [Fact]
    public async Task The_SDK_gets_one_trace_from_the_producer_to_the_handler_and_the_metrics_of_both()
    {
        List<Activity> spans = [];
        List<Metric> metrics = [];
        using (Sdk.CreateTracerProviderBuilder().AddSluiceInstrumentation().AddInMemoryExporter(spans).Build())
        using (Sdk.CreateMeterProviderBuilder().AddSluiceInstrumentation().AddInMemoryExporter(metrics).Build())
        {
            await UseClusterAsync();
            Builder.AddSluice();
            App.MapTopic("orders", () => See($"{Activity.Current?.DisplayName}"));
            await Kafka.ProduceAsync("orders", "x", Token);
            await App.StartAsync(Token);
            Assert.Equal(["process orders"], await SeenAsync(1));
            await App.StopAsync(Token);
        }
        Activity send = Assert.Single(spans, static span => span.DisplayName == "send orders");
        Assert.Equal(send.SpanId, Assert.Single(spans, static span => span.DisplayName == "process orders").ParentSpanId);
        Assert.Contains(metrics, static metric => metric.Name == "messaging.client.sent.messages");
        Assert.Contains(metrics, static metric => metric.Name == "messaging.process.duration");
    }
}
