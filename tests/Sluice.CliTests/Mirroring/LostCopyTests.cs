using Sluice.Cli.Mirroring;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Mirroring;

/// <summary>A log loses its end after the mirror has noted it, and new records get these offsets.</summary>
public sealed class LostCopyTests : MirrorPair
{
    [Theory]
    [InlineData(false, "xyz", "a0 b1 x3 y4 z5"), InlineData(true, "xy", "a0 b1 x3 y4"), InlineData(false, "x", "a0 b1 x3")]
    public async Task The_way_back_copies_new_records_at_the_offsets_of_lost_copies(bool isApache, string written, string expected)
    {
        if (isApache) PoseAsApache(New);
        await LoseCopiesAsync(() => WriteAsync(Old, "b", commits: true));
        await WriteAsync(New, written);

        Mirror(New, Old, exitCode: 6);
        Mirror(New, Old, "--append");

        Assert.Equal(expected, await ReadAsync(Old));
    }

    [Fact]
    public async Task The_way_back_copies_new_records_at_the_offsets_of_a_lost_gap()
    {
        await LoseCopiesAsync(() => WriteAsync(Old, "b", commits: false));
        await WriteAsync(New, "xyz", isIdempotent: false);

        Mirror(New, Old);

        Assert.Equal("a0 x3 y4 z5", await ReadAsync(Old));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task The_loss_is_noticed_without_the_originals(bool goesOnFirst)
    {
        await LoseCopiesAsync(() => WriteAsync(Old, "bc"));
        await Admin(Old).DeleteRecordsAsync([new(Topic, 0, 3)], Token);
        await WriteAsync(New, "xy", isIdempotent: false);

        if (goesOnFirst) Mirror(Old, New, exitCode: 6);
        Mirror(New, Old);

        Assert.Equal("x3 y4", await ReadAsync(Old));
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task Lost_copies_are_made_again_although_the_target_has_grown_again(bool knowsEpoch)
    {
        await LoseCopiesAsync(() => WriteAsync(Old, "bc"));
        await WriteAsync(New, "xy");
        var note = (await New.Topic(MirrorNotes.Topic).ReadAsync<string>(Token))[^1];
        if (!knowsEpoch) await WriteNoteAsync(New, note.Key!, note.Value!.Replace("targetEpoch", "unknown", StringComparison.Ordinal));

        Mirror(Old, New, exitCode: 6);
        Mirror(Old, New, "--append");

        Assert.Equal("a0 x1 y2 b3 c4", await ReadAsync(New));
    }

    [Fact]
    public async Task The_way_back_returns_the_originals_that_were_lost()
    {
        await WriteAsync(Old, "ab");
        Mirror(Old, New);
        await CutPowerAsync(Old);
        await WriteAsync(Old, "x", commits: false);

        Mirror(New, Old);

        Assert.Equal("a2 b3", await ReadAsync(Old));
    }

    private static async Task CutPowerAsync(TestCluster cluster)
    {
        await cluster.Brokers[0].CutPowerAsync();
        await cluster.Brokers[0].StartAsync(Token);
    }

    /// <summary>The new cluster keeps the record "a" and its notes, but loses the copies of what is written here.</summary>
    private async Task LoseCopiesAsync(Func<Task> write)
    {
        await WriteAsync(Old, "a");
        Mirror(Old, New);
        await New.Brokers[0].StopAsync(Token);
        await New.Brokers[0].StartAsync(Token);
        await SetAsync(New, MirrorNotes.Topic, ConfigChange.Set("flush.messages", "1"));
        await write();
        Mirror(Old, New);
        await CutPowerAsync(New);
        Assert.Equal(1, await FindAsync(New, OffsetSpec.Latest));
    }
}
