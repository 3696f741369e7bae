using System.Text;
using Sluice.Storage.Compaction;
using Sluice.Storage.Epochs;
using Sluice.Storage.Logs;
using Xunit;
using static Sluice.Tests.Storage.Compaction.KeyedLog;

namespace Sluice.Tests.Storage.Compaction;

public sealed class RemovalMarkTests : IDisposable
{
    private const long Day = 24 * 3600 * 1000; // delete.retention.ms

    private readonly KeyedLog _log = new();

    public void Dispose() => _log.Dispose();

    private string FilePath => $"{_log.Fixture.Path}/{LeftoversFile.Name}";

    /// <summary>The log has the epochs 2 and 5, from the offsets 0 and 50 on, and ends at 80.</summary>
    [Theory]
    [InlineData(30, 2, 30)]
    [InlineData(70, 2, 50)] // the offsets from 50 on have other records now
    [InlineData(70, 4, 50)]
    [InlineData(70, 5, 70)]
    [InlineData(99, 7, 80)] // the copy is under way
    [InlineData(70, -1, 70)]
    public void A_mark_counts_only_for_records_that_its_epoch_knew(long endOffset, int epoch, long expected) =>
        Assert.Equal(expected, new RemovalMark(endOffset, epoch).EndIn(Epochs(), logEndOffset: 80));

    [Theory]
    [InlineData(30, 2, 31, 2, true)]
    [InlineData(30, 2, 30, 5, false)]
    [InlineData(70, 2, 60, 5, true)]
    [InlineData(99, 7, 60, 5, false)]
    [InlineData(99, 7, 99, 7, false)]
    [InlineData(99, 7, 90, 8, true)]
    public void A_mark_is_replaced_only_by_one_that_says_more(long end, int epoch, long otherEnd, int otherEpoch, bool isReplaced)
    {
        (RemovalMark mark, RemovalMark other) = (new(end, epoch), new(otherEnd, otherEpoch));

        Assert.Equal(isReplaced ? other : mark, mark.With(other, Epochs(), logEndOffset: 80));
    }

    [Fact]
    public void Only_the_removal_of_a_tombstone_is_noted_and_outlasts_a_crash()
    {
        _log.Write("a=1", "b=1", "a", "b=2");
        _log.Compact();
        Assert.Equal((0, 0), (RemovedEnd(), _log.Log.CountRemovals()));

        _log.CompactOnly(Now + Day);

        Assert.Equal((3, 1), (RemovedEnd(), _log.Log.CountRemovals()));
        _log.Fixture.Recover();
        Assert.Equal(3, RemovedEnd());
    }

    [Fact]
    public void The_removal_of_a_marker_is_noted()
    {
        _log.WriteInTransaction(7, 0, "a=1");
        _log.End(7, isCommit: false);
        _log.WriteInTransaction(7, 1, "a=2");
        for (int sequence = 2; sequence < 7; sequence++) _log.WriteInTransaction(7, sequence, "a=3");
        _log.End(7, isCommit: true);
        _log.Compact();

        _log.CompactOnly(Now + Day);

        Assert.Equal(2, RemovedEnd());
    }

    [Fact]
    public void A_tombstone_stays_while_removals_are_postponed()
    {
        _log.Write("a=1", "a");
        _log.Compact();
        Assert.False(_log.Log.MeasureDirtiness(Now + Day, Now + Day, keepsMarkers: true).HasExpired);
        _log.Write("b=1");
        _log.Roll();

        using LogCompaction round = _log.Log.BeginCompaction(Roomy, Now + Day, Now + Day, keepsMarkers: true)!;
        while (round.Advance() is var step and (CompactionStep.Continue or CompactionStep.Replace))
        {
            if (step == CompactionStep.Replace) round.ReplaceSegments();
        }

        Assert.Equal("1:a 2:b=1", _log.Records());
    }

    [Theory]
    [InlineData(null, 0)]
    [InlineData("", 4)]
    [InlineData("0 4 9 9 86400000 0\n", 4)] // from an earlier release
    [InlineData("1 4 1 1 12345\n", 4)]
    public void All_that_is_compacted_counts_as_removed_unless_the_file_knows_better(string? content, long expected)
    {
        _log.Write("a=1", "b=1", "a", "b=2");
        _log.Compact();
        _log.Log.Close(clean: false);
        if (content is not null) _log.Fixture.WriteFile(FilePath, Encoding.ASCII.GetBytes(content));

        _log.Fixture.Open(clean: false, cleanerOffset: 4);

        Assert.Equal(expected, RemovedEnd());
    }

    [Fact]
    public void A_copy_keeps_the_mark_of_its_leader_also_after_a_crash()
    {
        Assert.False(_log.Log.Covers(endOffset: 3, leaderEpoch: 9));

        Assert.True(_log.Log.TryInherit(new RemovalMark(3, 9)));
        _log.Write("a=1", "b=1", "c=1", "d=1");
        _log.Flush();
        PartitionLog log = _log.Fixture.Recover();

        using var held = log.Lock.EnterScope();
        Assert.Equal((true, false), (log.Covers(endOffset: 3, leaderEpoch: 9), log.Covers(endOffset: 4, leaderEpoch: 9)));
        Assert.Equal((3, 0), (log.FindRemovedEnd(2), log.FindRemovedEnd(3)));
    }

    private static LeaderEpochCache Epochs()
    {
        var epochs = new LeaderEpochCache();
        epochs.Assign(2, 0);
        epochs.Assign(5, 50);
        return epochs;
    }

    private long RemovedEnd()
    {
        using var held = _log.Log.Lock.EnterScope();
        return _log.Log.FindRemovedEnd(0);
    }
}
