using Sluice.Consuming;
using Sluice.Transactions;
using Xunit;

namespace Sluice.Tests.Client.Consuming;

/// <summary>Where an abort takes a consumer back to. It begins at offset 3 in each of its two partitions.</summary>
public sealed class UncommittedRecordsTests
{
    private readonly Assignment _assignment = new(maxFetchedBytes: 1);

    public UncommittedRecordsTests() => _assignment.Change(static all =>
    {
        foreach (int number in (int[])[0, 1]) all[new("t", number)] = new AssignedPartition(new("t", number), 3);
    });

    [Theory]
    [InlineData("abort", 3)]
    [InlineData("read5 read7 abort", 3)]
    [InlineData("read7 commit5 abort", 5)]
    [InlineData("read7 commit6 commit5 abort", 6)]
    [InlineData("read7 commit7 seek9 abort", 9)]
    [InlineData("read5 commit5 seek8 read9 abort", 8)]
    [InlineData("read7 seek5 abort", 3)]
    [InlineData("read7 seek1 abort", 1)]
    [InlineData("read7 seek9 abort", 3)]
    [InlineData("read7 abort commit7", 7)]
    [InlineData("read7 abort read8 commit7", 8)]
    [InlineData("read7 seek4 commit7", 4)]
    public void An_abort_goes_back_to_the_first_record_that_was_handed_out_and_is_not_committed(string steps, long position)
    {
        foreach (string step in steps.Split(' '))
        {
            int offset = step[^1] - '0';
            if (step == "abort") _assignment.RewindUncommitted();
            else if (step[0] == 'r') Read(partition: 0, upTo: offset);
            else if (step[0] == 's') _assignment.Seek(Find(0), offset, lastEpoch: -1);
            else _assignment.OnCommitted([new("t", 0, offset)]);
        }

        Assert.Equal((position, -1, 3), (Find(0).Position, Find(0).PositionEpoch, Find(1).Position));
    }

    [Fact]
    public void Offsets_pass_an_abort_if_they_cover_a_later_record_while_an_earlier_one_is_not_committed()
    {
        Assert.Equal((long.MaxValue, 0), (Compute(0, 9).OldestTick, Compute(0, 9).NewestTick));
        Read(partition: 1, upTo: 4);
        Read(partition: 0, upTo: 4);
        long abort = TransactionClock.Tick();
        Read(partition: 0, upTo: 6);

        Assert.Equal((true, false, false), (Passes(Compute(0, 6)), Passes(Compute(0, 5)), Passes(Compute(1, 4))));
        Compute(0, 6).OnCommitted();
        Read(partition: 0, upTo: 7);
        Assert.True(Passes(Compute(0, 7)));
        Compute(1, 4).OnCommitted();
        Assert.False(Passes(Compute(0, 7)));

        bool Passes(ComputedOffsets offsets) => offsets.OldestTick < abort && abort <= offsets.NewestTick;
    }

    [Fact]
    public void A_partition_that_starts_anew_has_no_uncommitted_records_and_no_epoch()
    {
        Read(partition: 0, upTo: 5);

        Find(0).StartAtTimestamp(1000);

        Assert.Equal((true, -1), (Find(0).Uncommitted.IsEmpty, Find(0).LastEpoch));
    }

    private AssignedPartition Find(int partition) => _assignment.Read(all => all[new("t", partition)]);

    private ComputedOffsets Compute(int partition, long next) => new([new("t", partition, next)], new("g"), _assignment);

    private void Read(int partition, long upTo)
    {
        Find(partition).Uncommitted.Add(Find(partition).Position, upTo);
        Find(partition).Position = upTo;
    }
}
