using Sluice.Mirroring;
using Xunit;

namespace Sluice.CliTests.Mirroring.Rules;

/// <summary>Where a group goes on after its move to the target. <see cref="TextLog"/> explains the notation of logs.</summary>
public sealed class PositionTests
{
    private PlayedMirror _mirror = new("abcd", "abcd");
    private OffsetMap _map = PlayedMirror.Parse("0:0 =4:4");
    private CancellationToken _stop;

    private GroupOffsetCopy Copy => field ??= new(_mirror.Context with { Stop = _stop });

    private long? Copied => _mirror.Target.Position?.Offset.Value;

    [Theory]
    [InlineData("a.b.cd", new[] { 0, 1, 2, 5, 5, 6, 9 }, new[] { 0, 1, 1, 3, 3, 4, 4 })]
    [InlineData("a.b.cd", new[] { 5, 1 }, new[] { 3, 1 })] // rewound on the source
    [InlineData("__b.cd", new[] { 5 }, new[] { 2 })]
    public async Task Records_are_counted_where_the_map_does_not_tell(string source, int[] positions, int[] expected)
    {
        (_mirror, _map) = (new(source, "abcd"), PlayedMirror.Parse("0:0 6:4"));

        foreach ((int position, int copied) in positions.Zip(expected)) Assert.Equal((true, copied), (await CopyAsync(position), Copied));
    }

    [Fact]
    public async Task The_start_of_a_share_group_is_translated_like_a_committed_offset()
    {
        (_mirror, _map) = (new("a.b.cd", "abcd"), PlayedMirror.Parse("0:0 6:4"));
        _mirror.Source.GroupKind = _mirror.Target.GroupKind = GroupKind.Share;

        Assert.Equal((true, 2), (await CopyAsync(4), Copied));
    }

    [Fact]
    public async Task Records_that_were_counted_still_count_after_their_deletion()
    {
        (_mirror, _map) = (new("a.b.cd", "abcd"), PlayedMirror.Parse("0:0 6:4"));
        await CopyAsync(3);
        _mirror.Source.Log = new("___.cd");

        Assert.Equal((true, 2), (await CopyAsync(3), Copied));
        Assert.Equal((true, 3), (await CopyAsync(5), Copied));
    }

    [Fact]
    public async Task A_position_waits_until_all_records_before_it_can_be_counted()
    {
        (_mirror, _map) = (new("a.|b.cd", "abcd"), PlayedMirror.Parse("0:0 6:4"));

        Assert.Equal((false, null), (await CopyAsync(5), Copied));
        Assert.Equal((true, 1), (await CopyAsync(1), Copied));
    }

    [Theory]
    [InlineData("abcd", "a.b.cd", 3, 5)]
    [InlineData("abcd", "a...cd", 2, 1)] // Compaction has removed b, and the group has not read c.
    [InlineData("aacd", "_.a.cd", 1, 1)]
    [InlineData("_bcd", "a.b.cd", 3, 0)]
    public async Task The_way_back_passes_only_originals_whose_copies_were_read(string source, string target, int position, int expected)
    {
        (_mirror, _map) = (new(source, target), PlayedMirror.Parse("0:0 4:6") with { TurnedAt = 4 });

        Assert.Equal((true, expected), (await CopyAsync(position), Copied));
    }

    [Fact]
    public async Task A_position_keeps_its_metadata_but_not_its_epoch_and_is_written_once()
    {
        await CopyAsync(2, "old");
        await CopyAsync(2, "new");
        await CopyAsync(2, "new");

        Assert.Equal(new TopicPartitionOffset("t", 0, 2, LeaderEpoch: -1, "new"), _mirror.Target.Position);
        Assert.Equal(4, _mirror.Target.Notes.End); // a note and a receipt for each change
    }

    [Theory]
    [InlineData(GroupState.Stable, null, 1, "has members")]
    [InlineData(GroupState.Empty, ErrorCode.UnknownMemberId, 1, "has members")]
    [InlineData(GroupState.Empty, null, 2, "positions of its own")]
    public async Task A_group_that_works_on_the_target_is_left_alone(GroupState state, ErrorCode? refusal, int own, string warning)
    {
        await CopyAsync(1);
        (_mirror.Target.GroupState, _mirror.Target.Position) = (state, new("t", 0, own));
        if (refusal is { } code) _mirror.Target.CommitError = new(code, "", "");

        Assert.Equal((true, own), (await CopyAsync(3), Copied));
        Assert.Matches(warning, Assert.Single(_mirror.Said));

        (_mirror.Target.GroupState, _mirror.Target.CommitError) = (GroupState.Empty, null);
        Assert.Equal((true, own == 1 ? 3 : own), (await CopyAsync(3), Copied));
    }

    [Theory]
    [InlineData(true, GroupKind.Consumer)]
    [InlineData(false, GroupKind.Consumer)]
    [InlineData(false, GroupKind.Share)]
    public async Task A_position_that_cannot_be_read_does_not_count_as_missing(bool isOnSource, GroupKind kind)
    {
        _mirror.Source.GroupKind = _mirror.Target.GroupKind = kind;
        (isOnSource ? _mirror.Source : _mirror.Target).ReadError = Loading();

        Assert.Equal((false, null), (await CopyAsync(2), Copied));
    }

    [Theory]
    [InlineData(0, false, true, true)]
    [InlineData(-1, false, true, false)]
    [InlineData(0, true, true, false)]
    [InlineData(0, false, false, false)]
    public async Task A_list_of_groups_is_complete_only_from_a_steady_coordinator(int leader, bool moves, bool isLoaded, bool areAll)
    {
        int epoch = 0;
        _mirror.Source.FindCoordinator = () => (leader, moves ? epoch++ : 0);
        _mirror.Source.ReadError = isLoaded ? null : Loading();
        await _mirror.RefreshAsync();

        Assert.Equal(areAll, (await new GroupSurvey(_mirror.Context).RunAsync()).AreAll);
        Assert.Equal(areAll, _mirror.Context.Report.RetryReason is null);
        Assert.Equal(areAll, await CopyAsync(2));
    }

    [Theory]
    [InlineData(ErrorCode.UnknownTopicOrPartition, "^$")]
    [InlineData(ErrorCode.TopicAuthorizationFailed, "^Without Describe")]
    [InlineData(ErrorCode.LeaderNotAvailable, "^__consumer_offsets")]
    public async Task Unknown_coordinators_are_reported_unless_no_group_has_ever_needed_one(ErrorCode error, string message)
    {
        _mirror.Source.MetadataError = error;

        Exception? failure = await Record.ExceptionAsync(() => CopyAsync(2));

        Assert.Matches(message, failure?.Message ?? string.Concat(_mirror.Said));
    }

    [Fact]
    public async Task A_mirror_that_stops_sends_no_commit_that_could_arrive_after_its_end()
    {
        using var stop = new CancellationTokenSource();
        _stop = stop.Token;
        _mirror.Target.OnProduced = _ => stop.Cancel();

        for (int round = 0; round < 2; round++) Assert.Equal((false, null), (await CopyAsync(2), Copied));

        Assert.Equal(1, _mirror.Target.Notes.End); // a note, but no receipt
    }

    [Fact]
    public async Task A_pattern_that_matches_no_group_fails_the_mirror()
    {
        MirrorContext context = _mirror.Context with { Options = _mirror.Context.Options with { Groups = new("other", null) } };
        await _mirror.RefreshAsync();

        await new GroupOffsetCopy(context).RunAsync([]);

        Assert.True(context.Report.HasFailed);
    }

    /// <summary>The target commits offset 0 for its groups when a topic grows, but that is no reason to overwrite any other 0.</summary>
    [Theory]
    [InlineData(false, 0), InlineData(false, 1), InlineData(true, 0), InlineData(true, 1)]
    public async Task A_position_near_the_start_that_no_mirror_has_committed_stays(bool wasCopied, long own)
    {
        if (wasCopied) await CopyAsync(2);
        _mirror.Target.Position = new("t", 0, own);

        await CopyAsync(3);

        Assert.Equal(own, Copied);
        Assert.Equal(["g"], Copy.Readers);
    }

    private static Error Loading() => new(ErrorCode.CoordinatorLoadInProgress, "", "") { IsRetriable = true };

    /// <summary>Returns false if the mirror must try again.</summary>
    private async Task<bool> CopyAsync(long position, string? metadata = null)
    {
        _mirror.Source.Position = new("t", 0, position, LeaderEpoch: 7, metadata);
        await Task.WhenAll(_mirror.Source.RefreshAsync(), _mirror.Target.RefreshAsync());
        return await Copy.RunAsync(new() { [_mirror.Log.Partition] = new CopyState(_map, null, null) });
    }
}
