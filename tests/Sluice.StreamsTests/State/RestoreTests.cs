using Sluice.Streams.State;
using Sluice.Testing;
using Xunit;

namespace Sluice.StreamsTests.State;

public sealed class RestoreTests : IAsyncLifetime
{
    private const string Changelog = "app-s-changelog";

    private readonly LocalStore _local = new(isSqlite: false);
    private TestCluster _cluster = null!;
    private KafkaClient _client = null!;
    private int _producers;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync();
        _client = _cluster.CreateClient();
        await CreateChangelogAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _local.DisposeAsync();
        await _client.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Restoring_ends_when_the_changelog_is_empty_ends_with_a_marker_or_is_already_applied()
    {
        Assert.Equal((0, ""), await RestartAsync());
        await CommitAsync("a=1", "b=1");
        Assert.Equal((2, "a=1 b=1"), await RestartAsync());
        Assert.Equal((0, "a=1 b=1"), await RestartAsync());

        await CommitAsync("a");
        await (await WriteAsync("b=aborted")).AbortAsync();

        Assert.Equal((1, "b=1"), await RestartAsync());
        Assert.Empty(_local.Warnings);
    }

    [Fact]
    public async Task Restoring_waits_for_committed_changes_after_an_open_transaction()
    {
        ITransaction<string, string> open = await WriteAsync("a=zombie");
        await CommitAsync("a=1");

        Task restoring = _local.State.RestoreAsync(_client, default);
        await Until.TrueAsync(() => _local.State.Remaining is not null);
        Assert.False(restoring.IsCompleted);
        await open.AbortAsync();
        await restoring;

        Assert.Equal("a=1", _local.Content);
    }

    [Fact]
    public async Task Files_of_a_changelog_that_was_created_again_are_discarded_although_their_offset_exists()
    {
        await CommitAsync("old=1");
        await RestartAsync();
        await _client.Admin.DeleteTopicAsync(Changelog);
        await Assert.ThrowsAnyAsync<KafkaException>(RestartAsync);
        await CreateChangelogAsync();
        await CommitAsync("a=1", "b=1", "c=1");

        Assert.Equal((3, "a=1 b=1 c=1"), await RestartAsync());
        Assert.Contains("created again", Assert.Single(_local.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Files_that_retention_has_overtaken_are_discarded_and_a_wholly_expired_changelog_ends()
    {
        await CommitAsync("a=1");
        await RestartAsync();
        await CommitAsync("a");
        (await _client.Admin.DeleteRecordsAsync([new(Changelog, 0, Offset.End)]))[0].EnsureSuccess();

        Assert.Equal((0, ""), await RestartAsync());
    }

    [Fact]
    public async Task State_that_lacks_only_the_last_marker_outlives_its_changelog()
    {
        await RestartAsync();
        _local.Store.Put("a", "1", 0);
        await CommitAsync("a=1");
        _local.Commit();
        (await _client.Admin.DeleteRecordsAsync([new(Changelog, 0, 2)]))[0].EnsureSuccess();

        Assert.Equal((0, "a=1"), await RestartAsync());
    }

    [Fact]
    public async Task Files_that_are_older_than_tombstones_live_count_only_if_they_have_missed_nothing()
    {
        await CommitAsync("a=1");
        await RestartAsync();
        _local.Clock.Shift += TimeSpan.FromDays(8);
        Assert.Equal((0, "a=1"), await RestartAsync());

        await (await WriteAsync("a")).AbortAsync(); // It leaves the same gap as compaction does.
        await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100));
        _local.Clock.Shift += TimeSpan.FromDays(8);

        Assert.Equal((1, "a=1"), await RestartAsync());
        Assert.Contains("delete.retention.ms", Assert.Single(_local.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_standby_follows_also_a_new_topic_and_has_nothing_left_to_restore()
    {
        using var promoted = new CancellationTokenSource();
        await _local.State.OpenAsync(default);
        Task following = _local.State.FollowAsync(_client, promoted.Token);
        await CommitAsync("old=1");
        await Until.TrueAsync(() => _local.Committed.RestoredRecords == 1);
        await _client.Admin.DeleteTopicAsync(Changelog);
        await CreateChangelogAsync();
        await CommitAsync("a=1", "b=1", "c=1");
        await Until.TrueAsync(() => _local.Committed.RestoredRecords >= 4);

        await promoted.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
        await _local.State.RestoreAsync(_client, default);

        Assert.Equal((4, "a=1 b=1 c=1"), (_local.Committed.RestoredRecords, _local.Content));
    }

    [Fact]
    public async Task The_changelog_of_another_kind_of_store_is_refused_with_the_remedy()
    {
        await CommitAsync("a key of more than twelve bytes=1");
        _local.Description = new StoreDescription("s", StoreKind.Window);

        KafkaException refusal = await Assert.ThrowsAsync<KafkaException>(RestartAsync);

        Assert.Contains("give it a new name", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Purging_deletes_what_has_expired_a_day_ago_but_no_open_session_with_an_old_timestamp()
    {
        const long Day = TimeSpan.MillisecondsPerDay;
        _local.Description = new StoreDescription("s", StoreKind.Session) { RetentionMs = Day };
        await RestartAsync();
        _local.Store.Put("expired", "1", timestamp: (8 * Day) - 1, time: (8 * Day) - 1);
        _local.Store.Put("long", "1", timestamp: Day, time: 9 * Day);
        _local.Store.Put("new", "1", timestamp: 10 * Day, time: 10 * Day);
        _local.Commit();
        await using var producer = _client.CreateProducer<byte[], byte[]>();
        List<long> starts = [];

        foreach (ConsumeResult<byte[], byte[]> change in _local.Changelog)
        {
            await producer.ProduceAsync(new(Changelog, change.Key!, change.Value!) { Timestamp = change.Timestamp.Utc });
            await new ChangelogPurge(_client.Admin).RunAsync([_local.Committed], default);
            starts.Add((await _client.Admin.ListOffsetsAsync([new(Changelog, 0)], OffsetSpec.Earliest))[0].EnsureSuccess().Offset.Value);
        }

        Assert.Equal([0, 1, 1], starts); // The first search finds nothing.
    }

    private Task CreateChangelogAsync() => _client.Admin.CreateTopicAsync(
        Changelog, 1, configs: new StoreDescription("s", StoreKind.Window) { RetentionMs = 1 }.ChangelogSettings());

    private async Task<(long Restored, string Content)> RestartAsync()
    {
        await _local.CloseAsync();
        await _local.State.RestoreAsync(_client, default);
        return (_local.Committed.RestoredRecords, _local.Content);
    }

    private async Task CommitAsync(params string[] changes)
    {
        await (await WriteAsync(changes)).CommitAsync();
        await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100)); // The marker is written after the response.
    }

    private async Task<ITransaction<string, string>> WriteAsync(params string[] changes)
    {
        var producer = _client.CreateProducer<string, string>(new() { TransactionalId = $"writer-{_producers++}" });
        ITransaction<string, string> transaction = await producer.BeginTransactionAsync();
        foreach (string[] parts in changes.Select(change => change.Split('=')))
            await transaction.ProduceAsync(Changelog, parts[0], parts.ElementAtOrDefault(1)!);
        return transaction;
    }
}
