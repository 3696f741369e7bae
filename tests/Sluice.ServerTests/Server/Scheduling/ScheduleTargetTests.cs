using Sluice.Coordination.Scheduling;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;
using Sluice.Server.Scheduling;
using Sluice.Storage.Logs;
using Sluice.Tests.Coordination;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

public sealed class ScheduleTargetTests
{
    /// <summary>A record that is too large either way keeps its due time, because the target may accept it after all.</summary>
    [Theory]
    [InlineData(-1, false)]
    [InlineData(0, true)]
    [InlineData(ScheduleHeaders.DueAtBytes - 1, true)]
    [InlineData(ScheduleHeaders.DueAtBytes, false)]
    public void A_record_loses_its_due_time_only_if_that_makes_it_fit(int spareBytes, bool losesDueTime)
    {
        RecordReader record = ScheduleRecords.Open(ScheduleRecords.Batch("k", "v", ScheduleRecords.At(1)), out _);
        Assert.True(record.Read());
        ScheduleHeaders headers = ScheduleHeaders.Read(in record, delayMs: 0);
        int limit = headers.DeliveredBatchBytes + spareBytes;

        foreach (LogSettings settings in (LogSettings[])[new() { MaxMessageBytes = limit }, new() { SegmentBytes = limit }])
        {
            var target = new ScheduleTarget(new("due", 0), default, PartitionCount: 1, settings) { MaxRequestBytes = int.MaxValue };
            Assert.Equal(losesDueTime, target.FitsOnlyWithoutDueTime(in headers));
        }
    }

    /// <summary>Compression can make a batch larger. The larger record is within three quarters only without its due time.</summary>
    [Theory]
    [InlineData(600, true)]
    [InlineData(630, false)]
    public void A_delivery_is_compressed_only_if_it_leaves_a_quarter_of_the_size_limit_free(int valueBytes, bool isCompressed)
    {
        var broker = new SchedulingNode();
        broker.Client.AlterTopic("due", ("max.message.bytes", "1000"));
        var settings = new RecordBatchSettings { Codec = CompressionType.Lz4 };

        broker.Client.Produce("later", 0, ScheduleRecords.Batch("k", new string('x', valueBytes), broker.In(0), settings));
        broker.Node.RunFor(100);

        RecordBatchHeader delivered = Assert.Single(Batches.Headers(broker.Client.Fetch("due", 0, 0).Records));
        Assert.Equal(isCompressed ? CompressionType.Lz4 : CompressionType.None, delivered.Codec);
    }

    [Theory]
    [InlineData(1_000, 90_000, true)]
    [InlineData(90_000, 90_000, false)]
    [InlineData(90_000, 1_000, false)]
    public void A_late_record_gets_the_time_of_its_delivery_if_the_target_would_refuse_its_due_time(
        int beforeMaxMs, int afterMaxMs, bool isRestamped)
    {
        var broker = new SchedulingNode();
        broker.Client.AlterTopic(
            "due", ("message.timestamp.before.max.ms", $"{beforeMaxMs}"), ("message.timestamp.after.max.ms", $"{afterMaxMs}"));
        long nowMs = broker.Node.NowMs;

        broker.Produce(("k", "v", broker.In(-5_000)));
        broker.Node.RunFor(100);

        long stampedMs = Assert.Single(Batches.Headers(broker.Client.Fetch("due", 0, 0).Records)).MaxTimestamp - nowMs;
        Assert.InRange(stampedMs, isRestamped ? 0 : -5_000, isRestamped ? 100 : -5_000);
    }
}
