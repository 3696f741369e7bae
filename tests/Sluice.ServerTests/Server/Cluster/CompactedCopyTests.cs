using Sluice.Server.Replicas.Repair;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>Which pieces of a compacted log a repair may put together.</summary>
public sealed class CompactedCopyTests
{
    private readonly CompactedCopy _copy = new();

    [Fact]
    public void Outside_a_copy_of_the_whole_log_only_the_first_piece_may_lack_tombstones()
    {
        Assert.True(_copy.TryContinue(isFirst: true, source: 1, removedEnd: 50, removalCount: 3));
        Assert.False(_copy.TryContinue(isFirst: false, source: 1, removedEnd: 50, removalCount: 3));
        Assert.True(_copy.TryContinue(isFirst: false, source: 1, removedEnd: 0, removalCount: 0));
    }

    [Theory]
    [InlineData(1, 50, 3, true)]
    [InlineData(1, 0, 0, true)]
    [InlineData(1, 50, 4, false)]
    [InlineData(1, 60, 3, false)] // The source has restarted, and counts anew.
    [InlineData(2, 50, 3, false)]
    [InlineData(2, 0, 0, false)]
    public void A_copy_goes_on_only_with_its_first_source_unchanged(int source, long removedEnd, int removalCount, bool goesOn)
    {
        _copy.BeginAgain();
        Assert.True(_copy.TryContinue(isFirst: false, source: 1, removedEnd: 50, removalCount: 3));

        Assert.Equal(goesOn, _copy.TryContinue(isFirst: true, source, removedEnd, removalCount));
    }

    [Fact]
    public void Sources_that_have_removed_nothing_may_take_turns_until_one_removes_something()
    {
        _copy.BeginAgain();

        Assert.True(_copy.TryContinue(isFirst: true, source: 1, removedEnd: 0, removalCount: 0));
        Assert.True(_copy.TryContinue(isFirst: false, source: 2, removedEnd: 0, removalCount: 0));
        Assert.False(_copy.TryContinue(isFirst: false, source: 1, removedEnd: 50, removalCount: 1));
        _copy.BeginAgain();
        Assert.True(_copy.TryContinue(isFirst: true, source: 1, removedEnd: 50, removalCount: 1));
    }
}
