using Sluice.Cli.Commands.Groups;
using Xunit;

namespace Sluice.CliTests.Commands;

public sealed class GroupRowsTests
{
    private static readonly PartitionLag Uncommitted = new(new("t", 0), Offset.Unset, 10, Records: null, Member: null);

    [Fact]
    public void The_lag_of_a_group_that_reads_without_committing_is_unknown() =>
        Assert.Null(GroupRows.SumLag(new GroupLag("g", GroupState.Stable, 0, [Uncommitted])).Value);

    [Fact]
    public void One_committed_offset_is_enough_for_a_lag() =>
        Assert.Equal(7L, GroupRows.SumLag(new GroupLag("g", GroupState.Stable, 7, [Uncommitted, new(new("t", 1), 3, 10, 7, null)])).Value);
}
