using Sluice.Server.Replicas.Repair;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A repair has fetched the first piece of a compacted log from broker 1, whose third removal has ended at offset 50.</summary>
public sealed class CompactedCopyTests
{
    private readonly CompactedCopy _copy = new();

    public CompactedCopyTests() => Assert.True(_copy.TryContinue(isFirst: true, source: 1, removedEnd: 50, removalCount: 3));

    [Theory]
    [InlineData(1, 50, 3, true)]
    [InlineData(1, 50, 4, false)]
    [InlineData(1, 60, 3, false)] // The source has restarted, and counts anew.
    [InlineData(2, 50, 3, false)]
    [InlineData(2, 0, 0, true)]
    public void A_later_piece_counts_if_it_lacks_nothing_or_its_source_is_unchanged(int source, long removedEnd, int count, bool counts) =>
        Assert.Equal(counts, _copy.TryContinue(isFirst: false, source, removedEnd, count));

    [Fact]
    public void A_copy_that_begins_again_takes_any_piece_as_its_first()
    {
        _copy.BeginAgain();

        Assert.True(_copy.HasBegun);
        Assert.True(_copy.TryContinue(isFirst: false, source: 2, removedEnd: 60, removalCount: 4));
        Assert.False(_copy.TryContinue(isFirst: false, source: 1, removedEnd: 50, removalCount: 3));
    }

    [Fact]
    public void A_restarted_repair_does_not_trust_the_pieces_that_it_has_fetched_before()
    {
        var copy = new CompactedCopy();

        Assert.False(copy.TryContinue(isFirst: false, source: 1, removedEnd: 50, removalCount: 3));
        Assert.False(copy.HasBegun);
    }
}
