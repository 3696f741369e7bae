using Sluice.Storage.Corruption;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;
using Xunit;
using static Sluice.Tests.Storage.Corruption.Notation;

namespace Sluice.Tests.Storage.Corruption;

/// <summary>
/// Nothing is known of a segment with the offsets 0 to 9, whose index has every second batch. Positions are counted in batches, so they
/// equal the offsets.
/// </summary>
public sealed class ReadCheckTests : IDisposable
{
    private const string Layout = "0 1 2 3 4 5 6 7 8 9|10";

    private readonly TestReplica _replica = new(Layout);

    public ReadCheckTests() => _replica[0].Sound.Forget(10 * BatchBytes, 10);

    [Theory]
    [InlineData(0, 0, 1, 0, 0, 2)] // one batch alone may have any offset
    [InlineData(3, 0, 1, 0, 0, 4)]
    [InlineData(4, 0, 1, 2, 3, 5)]
    [InlineData(5, 0, 1, 2, 3, 6)]
    [InlineData(5, 2, 0, 2, 3, 7)]
    [InlineData(5, 2, 1, 2, 3, 8)]
    [InlineData(9, 5, 0, 6, 7, 10)]
    public void A_check_begins_one_index_entry_early_and_ends_with_the_wanted_bytes(
        long offset, int wantedBatches, int moreBytes, int from, int firstSound, int end)
    {
        Assert.Equal((from, end), Check(_replica, offset, (wantedBatches * BatchBytes) + moreBytes));

        Assert.Equal(Run(firstSound, end), _replica[0].Sound.FindChecked(offset));
        Assert.False(_replica.Log.NeedsRepair);
    }

    [Theory]
    [InlineData(3, 3, true, 3, 0, 6)]
    [InlineData(3, 3, false, 3, 0, 5)]
    [InlineData(2, 5, true, 2, 0, 7)]
    [InlineData(1, 5, true, 2, 3, 6)]
    [InlineData(8, 8, true, 8, 0, 10)]
    public void A_reader_that_goes_on_gets_as_much_again_if_that_is_in_memory(
        int checkedEnd, long offset, bool isCached, int from, int firstSound, int end)
    {
        _replica[0].Sound.Add(Run(0, checkedEnd));
        if (!isCached) _replica.Disk.DropCaches();

        Assert.Equal((from, end), Check(_replica, offset));

        Assert.Equal(Run(firstSound, end), _replica[0].Sound.FindChecked(offset));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    [InlineData(5, true)]
    [InlineData(6, false)]
    public void Corruption_among_the_checked_batches_makes_the_segment_suspect(long corruptOffset, bool isSuspect)
    {
        _replica.Corrupt(corruptOffset);

        Check(_replica, 5);

        Assert.Equal((isSuspect, isSuspect), (_replica.Log.NeedsRepair, _replica[0].Sound.FindChecked(5) is null));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(4, true)]
    public void An_index_that_leads_behind_the_offset_makes_the_segment_suspect(int position, bool isSuspect)
    {
        OffsetIndex index = _replica[0].Offsets;
        index.Entries.Clear();
        index.Entries.Pin();
        index.Append(1, position * BatchBytes);
        index.Append(2, 8 * BatchBytes);

        Check(_replica, 4);

        Assert.Equal(isSuspect, _replica.Log.NeedsRepair);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_check_counts_for_nothing_if_the_segment_was_truncated_or_became_suspect_meanwhile(bool isTruncated)
    {
        var check = new ReadCheck(_replica.View(0), offset: 5, wantedBytes: 1);
        if (isTruncated) _replica.Log.TruncateTo(9, TestReplica.Now);
        else _replica.Damage.Suspect(_replica[0]);
        using FileLease file = _replica[0].Log.Acquire();

        Assert.Equal((2 * BatchBytes, null), (check.Run(file), _replica[0].Sound.FindChecked(5)));
    }

    [Fact]
    public void A_compacted_segment_is_checked_as_a_whole_for_the_sum_of_its_offsets()
    {
        using var compacted = new TestReplica(Layout, isCompact: true);

        Assert.Equal((0, 10), Check(compacted, 5));

        Assert.Equal(Run(0, 10), compacted[0].Sound.FindChecked(0));
    }

    [Fact]
    public void A_check_reads_through_the_source_that_its_caller_names()
    {
        using var replica = new TestReplica();
        int sources = 0;

        using var check = replica.Log.BeginCheck(0, lease =>
        {
            sources++;
            return lease.File;
        });
        check!.Step(int.MaxValue);

        Assert.NotEqual(0, sources);
    }

    public void Dispose() => _replica.Dispose();

    private static SoundRun Run(int first, int end) => new(first * BatchBytes, end * BatchBytes, first, end);

    private static (int From, int End) Check(TestReplica replica, long offset, int wantedBytes = 1)
    {
        var check = new ReadCheck(replica.View(0), offset, wantedBytes);
        using FileLease file = replica[0].Log.Acquire();
        return (check.From / BatchBytes, check.Run(file) / BatchBytes);
    }
}
