using Sluice.Streams.State;
using Xunit;

namespace Sluice.StreamsTests.State;

public sealed class StoreTests
{
    [Theory]
    [InlineData("KeyValue", 0, 0, "6B")]
    [InlineData("Window", 258, 0, "6B" + "0000000000000102" + "00000000")]
    [InlineData("JoinBuffer", 258, 3, "6B" + "0000000000000102" + "00000003")]
    [InlineData("Session", 258, 3, "6B" + "0000000000000102" + "0000000000000003")]
    [InlineData("Unmatched", 258, 1, "0000000000000102" + "01" + "6B")]
    public async Task A_commit_writes_the_last_change_of_an_entry_in_the_format_of_Java(string kind, long time, long tag, string key)
    {
        await using var local = new LocalStore(isSqlite: false, new("s", Enum.Parse<StoreKind>(kind)));
        await local.OpenAsync();

        local.Store.Put("k", "1", timestamp: 8, time, tag);
        local.Store.Put("k", "2", timestamp: 9, time, tag);
        local.Commit();

        ConsumeResult<byte[], byte[]> record = Assert.Single(local.Changelog);
        Assert.Equal((key, "32"), (Convert.ToHexString(record.Key!), Convert.ToHexString(record.Value!)));
        Assert.Equal(9, record.Timestamp.UnixMilliseconds);
    }

    [Theory]
    [InlineData("KeyValue", null, "compact", null)]
    [InlineData("Window", 15_000L, "compact,delete", "-1")]
    [InlineData("JoinBuffer", 15_000L, "delete", "-1")]
    public void Changelogs_have_the_policies_of_Java_and_never_expire(string kind, long? retentionMs, string policy, string? topicRetention)
    {
        var settings = new StoreDescription("s", Enum.Parse<StoreKind>(kind)) { RetentionMs = retentionMs }.ChangelogSettings();

        Assert.Equal((policy, topicRetention), (settings["cleanup.policy"], settings.GetValueOrDefault("retention.ms")));
    }

    [Fact]
    public async Task Updating_a_counter_again_allocates_nothing()
    {
        await using var state = TaskState.InMemory([new("s", StoreKind.KeyValue)]);
        Store<string, long> store = state.Get("s", SerdeRegistry.Default.Get<string>(), SerdeRegistry.Default.Get<long>());
        long before = 0;

        for (int i = 0; i < 500; i++)
        {
            if (i == 10) before = GC.GetAllocatedBytesForCurrentThread();
            state.BeginRecord();
            store.TryGet("k", out Stored<long> count);
            store.Put("k", count.Value + 1, timestamp: i);
        }

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Expired_windows_are_really_removed_while_queries_see_whole_commits(bool isSqlite)
    {
        await using var local = new LocalStore(isSqlite, new("s", StoreKind.Window) { RetentionMs = 9 });
        await local.OpenAsync();
        for (int time = 0; time < 10; time++) local.Store.Put("k", "v", time, time);
        local.Commit();

        var writing = Task.Run(() =>
        {
            for (int time = 10; time < 2000; time++)
            {
                local.Clock.Shift += TimeSpan.FromMilliseconds(100);
                local.Store.Put("k", "v", time, time);
                local.Commit();
            }
        });
        while (!writing.IsCompleted) Assert.Equal(10, local.Committed.Query("k"u8).Count);
        await writing;
        await local.SaveAsync();

        Assert.InRange(local.Store.Raw.Read("k"u8, 0, 2000).Count, 10, 15);
    }

    [Fact]
    public async Task State_that_outgrows_half_of_the_heap_warns_once_and_names_the_remedy()
    {
        var warnings = new Warnings();
        var folder = new StateFolder("app", TimeProvider.System, warnings) { Heap = new HeapWatch(8 << 20) };
        var state = new TaskState(folder, 0, [new("s", StoreKind.KeyValue)]);
        await state.OpenAsync(default);

        for (byte key = 1; key <= 6; key++)
        {
            state.GetRaw("s").Put([key], 0, 0, new byte[1 << 20], 0);
            state.Commit(_ => key);
            state.Maintain();
            Assert.Equal(key >= 4, folder.Heap.Warning is not null);
        }
        await state.DisposeAsync();

        Assert.Contains("UseSqlite", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Equal(0, folder.Heap.Bytes);
    }
}
