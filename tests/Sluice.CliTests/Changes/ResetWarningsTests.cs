using Sluice.Operations.Changes;
using Sluice.Operations.DeadLetters;
using Sluice.Operations.Resetting;
using Xunit;

namespace Sluice.CliTests.Changes;

/// <summary>What a user is told before a group is moved or deleted.</summary>
public sealed class ResetWarningsTests
{
    private static readonly TopicPartition Partition = new("t", 0);

    /// <summary>The log begins at offset 10.</summary>
    [Theory]
    [InlineData(4, 20, "6 records that were"), InlineData(4, 5, "1 record that was"), InlineData(10, 20, null)]
    public async Task Only_records_that_a_move_skips_count_as_deleted_unread(long from, long to, string? text)
    {
        LeaderOffsets offsets = await LeaderOffsets.ReadAsync(
            [OffsetSpec.Earliest], static _ => Task.FromResult(new Dictionary<TopicPartition, long> { [Partition] = 10 }));

        string? warning = offsets.DescribeDeleted(new("g", IsShare: false, [new(Partition, from, to)]));

        Assert.Equal(text, warning?.Split(" skips ")[1].Split(" deleted unread")[0]);
    }

    [Theory]
    [InlineData(true, 4, 1), InlineData(true, 5, 0), InlineData(false, 4, 0)]
    public void The_group_of_a_replay_forgets_letters_if_it_goes_back_or_is_deleted(bool isOfReplay, long to, int rewinds)
    {
        List<string> warnings = [];
        var context = new ChangeContext(null!, warnings.Add, CancellationToken.None);
        string group = isOfReplay ? ReplayProgress.GroupOf("t") : "g";

        OffsetChange.Plan(context, new(group, IsShare: false, [new(Partition, 5, to)]));
        Assert.Equal(rewinds, warnings.Count);

        GroupDeletion.Plan(context, [group]);
        Assert.Equal(rewinds + (isOfReplay ? 1 : 0), warnings.Count);
    }
}
