using Sluice.Coordination.Groups;
using Sluice.Coordination.Shards;
using Sluice.Protocol.Messages;
using Xunit;

namespace Sluice.Tests.Coordination;

/// <summary>When offsets expire if nobody has set <c>offsets.retention.minutes</c>.</summary>
public sealed class IdleOffsetTests
{
    private const long Hour = 3_600_000;
    private const long Day = 24 * Hour;

    private readonly GroupFixture _shard = new();

    public IdleOffsetTests()
    {
        _shard.Cluster.Settings = new GroupSettings { KeepsOffsetsInLog = true, OffsetsRetentionCheckIntervalMs = Hour };
        _shard.Reload();
        _shard.SetTopic("orders", 1);
    }

    [Theory]
    [InlineData(0, 100, true)]
    [InlineData(5, 100, true)]
    [InlineData(null, 100, true)]
    [InlineData(6, 6, true)]
    [InlineData(6, 8, false)]
    public void An_offset_expires_only_after_a_week_and_if_the_log_is_known_to_begin_behind_it(int? logStart, int days, bool isKept)
    {
        _shard.LogStart = logStart;
        _shard.Commit("g", "orders", 0, 5);

        _shard.Advance(days * Day);

        Assert.Equal(isKept ? 5 : -1, _shard.Fetch("g", "orders", 0));
        Assert.Equal(isKept, _shard.Shard.TryFind("g", out _));
    }

    [Fact]
    public void A_commit_that_names_its_own_retention_is_obeyed()
    {
        OffsetCommitRequest request = OffsetClient.Request("g", ("orders", 0, 5));
        request.RetentionTimeMs = Hour;
        _shard.Commit(request, version: 4);

        _shard.Advance(3 * Hour);

        Assert.Equal(-1, _shard.Fetch("g", "orders", 0));
    }

    [Fact]
    public void When_memory_is_short_the_longest_idle_groups_go_first_and_none_before_a_week()
    {
        foreach (string group in (string[])["oldest", "old", "recent"])
        {
            _shard.Commit(group, "orders", 0, 5);
            _shard.Advance(5 * Day);
        }
        _shard.IsMemoryUsedUp = true;

        _shard.Advance(Hour);
        Assert.Equal(["old", "recent"], _shard.Shard.Groups.Select(static group => group.Id).Order(StringComparer.Ordinal));
        Assert.Contains(new ShardNote(NoteKind.OffsetsEvicted, "oldest"), _shard.Notes);

        _shard.Advance(Day);
        Assert.Equal("recent", Assert.Single(_shard.Shard.Groups).Id);
    }
}
