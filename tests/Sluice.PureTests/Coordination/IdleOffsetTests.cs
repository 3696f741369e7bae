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

    [Theory]
    [InlineData(Hour)]
    [InlineData(long.MinValue)] // It ends before 1970.
    public void A_commit_that_names_its_own_retention_is_obeyed(long retentionMs)
    {
        OffsetCommitRequest request = OffsetClient.Request("g", ("orders", 0, 5));
        request.RetentionTimeMs = retentionMs;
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

    [Fact]
    public void The_leaders_are_asked_only_for_idle_offsets_and_not_again_before_they_have_answered()
    {
        (_shard.Searches, _shard.LogStart) = ([], 5);
        _shard.Commit("g", "orders", 0, 5);
        _shard.Advance(6 * Day);
        Assert.Empty(_shard.Searches);

        for (int search = 0; search < 3; search++)
        {
            _shard.Advance(2 * Day);
            Assert.Equal(1, Assert.Single(_shard.Searches).Partitions);
            _shard.Searches.Dequeue().Answer();
            _shard.Advance(Hour);
            Assert.Equal(5, _shard.Fetch("g", "orders", 0));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void An_offset_without_a_log_expires_after_a_week_and_without_a_warning(int partitionsLeft)
    {
        Uuid id = _shard.Cluster.SetTopic("orders", 2).Id;
        _shard.Commit("g", "orders", 1, 5);
        _shard.Cluster.DeleteTopic("orders");
        if (partitionsLeft > 0) _shard.Cluster.SetTopic("orders", partitionsLeft, id);
        _shard.Reload();

        _shard.Advance(8 * Day);

        Assert.Empty(_shard.Shard.Groups);
        Assert.DoesNotContain(_shard.Notes, static note => note.Kind == NoteKind.OffsetsEvicted);
    }

    [Theory]
    [InlineData(4, 1)]
    [InlineData(5, 2)]
    public void A_round_takes_a_quarter_of_the_groups_that_have_been_idle_for_a_week(int idle, int evicted)
    {
        _shard.Advance(Hour / 2); // No group is just a week old in the round.
        for (int i = 0; i < idle + 8; i++)
        {
            _shard.Commit($"{i}", "orders", 0, 5);
            _shard.Advance(Hour);
        }
        _shard.Advance((7 * Day) - (9 * Hour));
        _shard.IsMemoryUsedUp = true;

        _shard.Advance(Hour);

        Assert.Equal(
            Enumerable.Range(0, evicted).Select(static i => $"{i}"),
            _shard.Notes.Where(static note => note.Kind == NoteKind.OffsetsEvicted).Select(static note => note.Group));
    }

    [Theory]
    [InlineData(0, -1)]
    [InlineData(1, 5)]
    public void A_group_must_make_room_from_the_moment_at_which_it_has_been_idle_for_a_week(long missingMs, long offset)
    {
        _shard.Advance(missingMs);
        _shard.Commit("g", "orders", 0, 5);
        _shard.IsMemoryUsedUp = true;

        _shard.Advance((7 * Day) - missingMs);

        Assert.Equal(offset, _shard.Fetch("g", "orders", 0));
    }

    [Fact]
    public void An_offset_that_an_open_transaction_replaces_does_not_expire()
    {
        _shard.LogStart = 6;
        _shard.Commit("g", "orders", 0, 5);
        _shard.WriteInTransaction(producerId: 1, "g", "orders", 0, 9);

        _shard.Advance(8 * Day);

        Assert.Equal(5, _shard.Fetch("g", "orders", 0));
    }

    [Fact]
    public void A_group_that_must_make_room_but_loses_no_offset_gets_no_warning()
    {
        _shard.Commit("g", "orders", 0, 5);
        _shard.WriteInTransaction(producerId: 1, "g", "orders", 0, 9);
        _shard.IsMemoryUsedUp = true;

        _shard.Advance(8 * Day);

        Assert.DoesNotContain(_shard.Notes, static note => note.Kind == NoteKind.OffsetsEvicted);
    }
}
