using Sluice.Confluent;
using Sluice.StreamsTests.Rules;
using Xunit;

namespace ConfluentApplication;

/// <summary>Which offset and epoch, such as <c>4/2</c>, the next commit takes for one partition. −1 stands for unknown.</summary>
public sealed class StoredOffsetTests
{
    private static readonly Sluice.TopicPartition Id = new("t", 0);

    private readonly ConsumedPartitions _partitions;

    public StoredOffsetTests()
    {
        _partitions = new(Inner, OffsetStoring.WhenDone, reportsEnds: false) { StoresStarts = true };
        Inner.Resume(Id);
        _partitions.Change([], [new(Id.Topic, Id.Partition, Offset.Unset.Value)], isMember: true);
    }

    private InnerConsumer Inner { get; } = new();

    private string Uncommitted => string.Concat(_partitions.FindUncommitted().Select(one => $"{one.Offset.Value}/{one.LeaderEpoch}"));

    [Theory]
    [InlineData(0, -1, "0/-1")]
    [InlineData(5, -1, "5/-1")]
    [InlineData(5, 0, "")]
    [InlineData(5, 5, "")]
    public void The_first_known_position_is_stored_once_unless_the_group_has_an_offset(long position, long ofGroup, string stored)
    {
        Inner.OfGroup = ofGroup;
        Assert.Equal(("", false), (CatchUp(-1), _partitions.TakeNewStart()));

        Assert.Equal((stored, stored != ""), (CatchUp(position), _partitions.TakeNewStart()));

        Assert.Equal((stored, false), (CatchUp(9), _partitions.TakeNewStart()));
    }

    [Fact]
    public void While_a_record_is_not_done_a_commit_takes_its_own_offset_with_the_epoch_of_the_record_before()
    {
        Assert.Equal(("3/-1", true), (Consume(3, epoch: 2), _partitions.TakeNewStart()));
        Assert.Equal(("4/2", false), (Consume(4, epoch: 3), _partitions.TakeNewStart()));
        Assert.Equal("7/-1", Consume(7, epoch: 3));

        _partitions.FinishRecord();

        Assert.Equal("8/3", Uncommitted);
    }

    [Fact]
    public void The_stored_offset_follows_a_consumer_that_passes_markers_or_goes_back_after_an_abort()
    {
        Consume(0, epoch: 2);
        _partitions.FinishRecord();

        Assert.Equal(["1/2", "1/2", "3/-1", "0/-1", "2/-1"], new long[] { 1, -1, 3, 0, 2 }.Select(CatchUp));
    }

    [Theory]
    [InlineData(4, -1, "5/2")]
    [InlineData(5, -1, "")]
    [InlineData(-1, 4, "5/2")]
    [InlineData(-1, 5, "")]
    public void An_offset_that_this_consumer_or_an_earlier_owner_has_committed_is_left_out(long own, long ofGroup, string uncommitted)
    {
        Consume(4, epoch: 2);
        _partitions.FinishRecord();

        _partitions.OnCommitted(new(Id.Topic, Id.Partition, own));
        (Inner.Position, Inner.OfGroup) = (5, ofGroup);

        Assert.Equal(uncommitted, Uncommitted);
    }

    [Fact]
    public void A_seek_forgets_the_position_and_leaves_the_record_that_is_not_done_uncommitted()
    {
        Consume(4, epoch: 2);

        _partitions.Seek(new(Id.Topic, Id.Partition, 1));
        _partitions.FinishRecord();

        Assert.Equal(("4/-1", Offset.Unset), (CatchUp(1), _partitions.FindPosition(Id).Offset));
        Assert.Equal(ErrorCode.Local_InvalidArg, Broker.Refusal(() => _partitions.Store(new(Id.Topic, Id.Partition, 9))));
    }

    private string Consume(long offset, int epoch)
    {
        _partitions.OnConsumed(new() { Topic = Id.Topic, Partition = Id.Partition, Offset = offset, LeaderEpoch = epoch });
        return Uncommitted;
    }

    private string CatchUp(long position)
    {
        Inner.Position = position;
        _partitions.CatchUp();
        return Uncommitted;
    }

    private sealed class InnerConsumer : PlayedConsumer<byte[]>
    {
        public long OfGroup { get; set; } = -1;

        public override Sluice.PartitionProgress? GetProgress(Sluice.TopicPartition partition) =>
            new(partition, Position, default, Position, IsAtEnd: true, OfGroup);
    }
}
