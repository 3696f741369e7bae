using Sluice.Metadata.Scheduling;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>What the Prometheus page shows of the schedule topic "later", whose target is "due".</summary>
public sealed class ScheduleMetricsTests
{
    private readonly SteppedNode _node = SteppedNode.Running();
    private readonly SteppedClient _client;

    public ScheduleMetricsTests()
    {
        _client = _node.Connect();
        _client.CreateTopic("due", 2);
        _client.CreateTopic("later", 2, (ScheduleSettings.Delay, "5000"));
    }

    [Fact]
    public void The_metrics_exist_only_while_the_broker_leads_a_schedule_topic()
    {
        Assert.False(HasMetrics());

        SetTarget("due");
        Assert.True(HasMetrics());

        SetTarget(null);
        Assert.False(HasMetrics());

        bool HasMetrics() => _node.MetricsPage().Contains("sluice_schedule_", StringComparison.Ordinal);
    }

    [Fact]
    public void Records_are_counted_as_pending_held_and_delivered_with_their_lateness()
    {
        Produce(0, dueInMs: -8_000);
        Produce(0, dueInMs: 60_000);
        Produce(1, dueInMs: 60_000);
        Produce(1, dueInMs: -_node.NowMs + 10_000); // A record from 1970 is held.

        SetTarget("due");

        Dictionary<string, double> metrics = _node.Metrics();
        Assert.Equal(3, metrics["sluice_schedule_pending_records{topic=\"later\"}"]);
        Assert.Equal(1, metrics["sluice_schedule_held_records{topic=\"later\"}"]);
        Assert.Equal(0, metrics["sluice_schedule_overdue_seconds{topic=\"later\"}"]);
        Assert.Equal(1, metrics["sluice_schedule_delivered_records_total{topic=\"later\",partition=\"0\"}"]);
        Assert.InRange(metrics["sluice_schedule_lateness_seconds{quantile=\"0.99\"}"], 7, 13);
    }

    [Fact]
    public void The_oldest_record_that_cannot_reach_its_target_says_how_overdue_the_topic_is()
    {
        SetTarget("due");
        Produce(0, dueInMs: 8_000);
        Produce(1, dueInMs: 2_000);
        _client.DeleteTopic("due");

        _node.RunFor(12_000);

        Assert.InRange(_node.Metrics()["sluice_schedule_overdue_seconds{topic=\"later\"}"], 9, 11);
    }

    private void SetTarget(string? target)
    {
        Assert.Equal(ErrorCode.None, _client.AlterTopic("later", (ScheduleSettings.Target, target)));
        _node.RunFor(2_000);
    }

    private void Produce(int partition, long dueInMs) => Assert.Equal(
        0, _client.Produce("later", partition, Batches.Of(new RecordBatchSettings(), _node.NowMs + dueInMs - 5_000, "v")).ErrorCode);
}
