using Sluice.Base.Lanes;
using Sluice.Protocol;
using Sluice.Protocol.Records;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Runtime;
using Sluice.Server.Scheduling;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>No checksum covers the first bytes of a batch, so the reader of a schedule topic's log must not trust them.</summary>
public sealed class ScheduleLogTests
{
    private const int OffsetByte = 7;
    private const int MagicByte = 16;

    private readonly SchedulingNode _broker = new();
    private readonly List<long> _positions = [];
    private readonly List<long> _readOffsets = [];
    private readonly ScheduleLog _log;

    public ScheduleLogTests()
    {
        _broker.SetTarget(null);
        Partition partition = _broker.Node.Node!.View.Topics.Find("later")![0]!;
        Lane lane = _broker.Node.Scheduler.Create(
            new LaneSettings("reader"), PassiveLaneOwner.Instance, transport: null, static (_, failure) => throw failure);
        _log = new ScheduleLog(partition, partition.Leader!, lane);
    }

    [Theory]
    [InlineData(0, new[] { 5, 4 })] // 0 becomes 1
    [InlineData(1, new[] { 1, 5, 4 })] // 1 becomes 0
    public void A_batch_that_has_moved_is_not_read_although_it_still_covers_the_wanted_offset(int moved, int[] recordCounts)
    {
        Produce(recordCounts);
        Flip(moved, OffsetByte);

        Assert.Equal(ErrorCode.KafkaStorageError, _log.ReadBatch(2, Note));
        Assert.Empty(_readOffsets);
    }

    [Fact]
    public void A_scan_ends_before_a_batch_that_has_moved()
    {
        Produce(1, 1, 1, 1, 1);
        Flip(2, OffsetByte);
        long offset = 0;

        Assert.Equal((ErrorCode.None, 2), (_log.Scan(ref offset, upper: 5, Note), offset));
        Assert.Equal([0, 1], _readOffsets);
    }

    [Theory]
    [InlineData(0, ErrorCode.KafkaStorageError)] // the log knows no format 3
    [InlineData(1, ErrorCode.CorruptMessage)] // the log serves format 0, which has no headers for a schedule
    public void A_scan_does_not_take_a_batch_of_another_format_for_offsets_without_records(int bit, ErrorCode error)
    {
        Produce(1);
        Flip(0, MagicByte, bit);
        long offset = 0;

        Assert.Equal((error, 0), (_log.Scan(ref offset, upper: 1, Note), offset));
    }

    [Fact]
    public void A_scan_passes_over_offsets_without_records()
    {
        Produce(1);
        long offset = 1;

        Assert.Equal((ErrorCode.None, 3), (_log.Scan(ref offset, upper: 3, Note), offset));
        Assert.Empty(_readOffsets);
    }

    private void Produce(params int[] recordCounts)
    {
        foreach (int count in recordCounts)
        {
            _positions.Add(_broker.Log.SizeBytes);
            _broker.Produce(Enumerable.Repeat(((string?)"k", "v", ""), count));
        }
    }

    private void Flip(int batch, int position, int bit = 0) =>
        _broker.Node.Disk.FlipBit("/data/later-0/00000000000000000000.log", _positions[batch] + position, bit);

    private void Note(in RecordBatchHeader batch, RecordReader records) => _readOffsets.Add(batch.BaseOffset);
}
