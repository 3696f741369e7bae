using Xunit;

namespace Sluice.CliTests.Mirroring;

/// <summary>The target has records that no mirror has brought there.</summary>
public sealed class ForeignRecordTests : MirrorPair
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_way_back_copies_passed_records_that_have_no_copies_behind_them()
    {
        await WriteAsync(Old, "a");
        Mirror(Old, New);
        await WriteAsync(New, "x", commits: true);
        Mirror(Old, New, "--append");
        await WriteAsync(New, "y");
        Mirror(Old, New, "--append");

        Mirror(New, Old);

        Assert.Equal("a0 x1 y3", await ReadAsync(Old));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    [Trait("Category", "Slow")]
    public async Task The_way_back_names_the_passed_records_that_it_leaves_out_each_time(bool wasMirrored)
    {
        if (wasMirrored) Mirror(Old, New);
        else await Admin(New).CreateTopicAsync(Topic, 1, cancellationToken: Token);
        await WriteAsync(New, "xy");
        await WriteAsync(Old, "a");
        Mirror(Old, New, "--append");

        Assert.Contains("offsets 0 to 1", Mirror(New, Old).Error, StringComparison.Ordinal);
        Assert.DoesNotContain("offsets 0 to 1", Mirror(Old, New).Error, StringComparison.Ordinal);
        Assert.Contains("offsets 0 to 1", Mirror(New, Old).Error, StringComparison.Ordinal);
        Assert.Equal("a0", await ReadAsync(Old));
    }

    [Theory]
    [InlineData(true, 6, "that the source lacks"), InlineData(false, 0, "count as copies")]
    public async Task Records_at_the_offsets_of_deleted_originals_are_reported(bool isIdempotent, int exitCode, string message)
    {
        Mirror(Old, New);
        await WriteAsync(Old, "abc");
        await Admin(Old).DeleteRecordsAsync([new(Topic, 0, 2)], Token);
        await WriteAsync(New, "xy", isIdempotent: isIdempotent);

        Assert.Contains(message, Mirror(Old, New, exitCode: exitCode).Error, StringComparison.Ordinal);
    }
}
