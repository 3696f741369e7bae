using Sluice.Streams.Runtime;
using Sluice.Streams.State;
using Sluice.Streams.Tasks;
using Xunit;

namespace Sluice.StreamsTests.Rules;

/// <summary>When a copy of a changelog can be trusted, and what may be deleted from the changelog.</summary>
public sealed class ChangelogTests
{
    private const long DayMs = TimeSpan.MillisecondsPerDay;

    private static readonly Uuid Topic = new(7, 7);
    private static readonly StoreDescription Windows = new("w", StoreKind.Window) { RetentionMs = DayMs };

    [Theory]
    [InlineData(true, 0, 11, 20, false)]
    [InlineData(true, 0, -1, 11, false)]
    [InlineData(true, 0, 12, 20, true)]
    [InlineData(true, 1, 11, 20, true)]
    [InlineData(false, 0, 11, 11, true)]
    public void A_copy_before_the_log_start_may_lack_only_a_marker(bool isTransactional, int skipped, int start, int end, bool isStale)
    {
        var progress = new CopyProgress(new(Topic, 10, 0, skipped), isTransactional);
        progress.OnEnd(new(Topic, end, 1, 1000, 0));

        progress.OnOutOfRange(start);

        Assert.Equal((isStale, new(Topic, isStale ? 10 : 11, 0, isStale ? skipped : 1)), (progress.StaleReason != null, progress.Position));
    }

    /// <summary>The end 20 was asked for at 100 ms, and tombstones stay for 1000 ms.</summary>
    [Theory]
    [InlineData(0, false, 600, 100)]
    [InlineData(0, false, 601, 601)]
    [InlineData(5, false, 1100, 100)]
    [InlineData(0, false, 2000, 2000)]
    [InlineData(0, true, 2000, null)]
    public void A_copy_is_complete_when_it_has_reached_the_end(long start, bool isInterrupted, long nowMs, int? completeAtMs)
    {
        var progress = new CopyProgress(new(Topic, start, 100, 0), false);
        progress.OnEnd(new(Topic, 20, 1, 1000, 100));
        progress.OnRead(19, 1);
        progress.CheckGoal(100);
        Assert.False(progress.HasCaughtUp);
        if (isInterrupted) progress.OnInterrupted();

        progress.OnRead(20, 1);
        progress.CheckGoal(nowMs);

        Assert.Equal((completeAtMs is not null, 0), (progress.HasCaughtUp, progress.Remaining));
        if (completeAtMs is { } at) Assert.Equal(new(Topic, 20, at, 0), progress.Position);
        progress.OnEnd(new(Topic, 30, 1, 1000, 9000));
        progress.OnRead(30, 1);
        progress.CheckGoal(9000);
        Assert.NotNull(progress.StaleReason);
    }

    [Theory]
    [InlineData(7, 10, true)]
    [InlineData(8, 10, false)]
    [InlineData(8, 0, true)]
    public void A_copy_of_an_earlier_topic_never_catches_up(ulong id, long offset, bool catchesUp)
    {
        var progress = new CopyProgress(new(Topic, offset, 0, 0), true);
        progress.OnAsking();
        progress.OnEnd(new(new(7, id), offset, 1, 1000, 0));
        progress.CheckGoal(0);

        Assert.Equal((catchesUp, offset), (progress.HasCaughtUp, progress.Position.Offset));
    }

    [Theory]
    [InlineData("compact", "5000", 5000)]
    [InlineData("compact", "5", 1000)]
    [InlineData("compact", null, DayMs)]
    [InlineData("delete", "5000", long.MaxValue)]
    [InlineData(null, "5000", DayMs)]
    public async Task The_end_includes_open_transactions_and_says_how_long_tombstones_stay(string? policy, string? setting, long expectedMs)
    {
        Dictionary<string, ConfigValue> settings =
            new() { ["cleanup.policy"] = new(policy, default), ["delete.retention.ms"] = new(setting, default) };
        var admin = Stub.Of<IAdminClient>((_, arguments) => arguments switch
        {
            [string[], _] => Stub.List(new AdminResult<string, TopicDescription>("t", new("t", Topic, false, [new(0, 1, [], [])]))),
            [IEnumerable<TopicPartition> all, _, IsolationLevel.ReadUncommitted, _] => Offsets(all, 9),
            _ => Stub.List(new AdminResult<ConfigTarget, IReadOnlyDictionary<string, ConfigValue>>(
                ConfigTarget.Topic("t"), settings, policy is null ? new(ErrorCode.TopicAuthorizationFailed, "", "") : null)),
        });

        var ends = await PartitionEnd.AskAsync(admin, [new("t", 0), new("t", 1)], 3, TestContext.Current.CancellationToken);

        Assert.Equal([new(Topic, 9, 1, expectedMs, 3), new(Topic, -1, 1, expectedMs, 3)], ends.Values);
    }

    [Theory]
    [InlineData(2, 1, "")]
    [InlineData(5, 1, "1970-01-04T00 delete 1")]
    [InlineData(5, 0, "1970-01-04T00")]
    [InlineData(5, -1, "1970-01-04T00")]
    public async Task Only_what_has_expired_a_day_ago_is_purged(int newestDay, long found, string expected)
    {
        await using var state = TaskState.InMemory([Windows]);
        state.GetRaw("w").Put([1], newestDay * DayMs, 0, [1], 0);
        state.Commit(_ => 0);
        List<string> calls = [];
        var purge = new ChangelogPurge(Stub.Of<IAdminClient>((_, arguments) =>
        {
            if (arguments[0] is TopicPartitionOffset[] starts) calls.AddRange(starts.Select(start => $"delete {start.Offset.Value}"));
            else calls.Add($"{arguments[1]}"[..13]);
            return Offsets([state.Stores[0].Partition], found);
        }));

        for (int round = 0; round < 2; round++) await purge.RunAsync(state.Stores, TestContext.Current.CancellationToken);

        Assert.Equal(expected, string.Join(' ', calls));
        Assert.Equal(2 * DayMs, ChangelogPurge.TimestampOf(new(3 * DayMs, 0, 1, null), Windows));
    }

    [Fact]
    public async Task A_store_takes_no_commit_whose_offsets_have_gone_back()
    {
        await using var state = TaskState.InMemory([Windows]);
        for (int time = 0; time < 2; time++) state.GetRaw("w").Put([1], time, 0, [1], 0);

        Assert.Throws<StateException>(() => state.Commit(_ => 0));
    }

    [Fact]
    public void A_checkpoint_counts_only_for_the_same_store_and_a_known_topic()
    {
        var checkpoint = new Checkpoint(new(Topic, 1, 2, 3), 4);
        byte[] bytes = checkpoint.ToBytes(Windows);

        Assert.Equal(checkpoint, Checkpoint.Read(bytes, Windows));
        Assert.Equal(Checkpoint.Empty, Checkpoint.Read(Checkpoint.Empty.ToBytes(Windows), Windows));
        byte[][] others =
        [
            bytes[..^1], [2, .. bytes[1..]], checkpoint.ToBytes(Windows with { Kind = StoreKind.Session }),
            checkpoint.ToBytes(Windows with { RetentionMs = null }), new Checkpoint(new(default, 1, 2, 3), 4).ToBytes(Windows),
        ];
        Assert.All(others, other => Assert.Throws<InvalidDataException>(() => Checkpoint.Read(other, Windows)));
    }

    [Theory]
    [InlineData("KeyValue", 0, 0, "61", true)]
    [InlineData("Window", 2, 0, "61 0000000000000002 00000000", true)]
    [InlineData("Window", 2, 1, "61 0000000000000002 00000001", false)]
    [InlineData("JoinBuffer", 2, 0, "61 0000000000000002 00000000", true)]
    [InlineData("JoinBuffer", 2, -1, "61 0000000000000002 FFFFFFFF", false)]
    [InlineData("Session", 2, 2, "61 0000000000000002 0000000000000002", true)]
    [InlineData("Session", 2, 3, "61 0000000000000002 0000000000000003", false)]
    [InlineData("Unmatched", 2, 1, "0000000000000002 01 61", true)]
    public void A_key_is_restored_only_if_its_store_can_have_written_it(string name, long time, long tag, string hex, bool isPossible)
    {
        var kind = Enum.Parse<StoreKind>(name);
        byte[] key = new byte[1 + ChangelogFormat.ExtraBytes(kind)];

        ChangelogFormat.Write(kind, new([0x61], time, tag), key);

        Assert.Equal(Convert.FromHexString(string.Concat(hex.Split(' '))), key);
        EntryId? read = ChangelogFormat.Read(kind, key);
        Assert.Equal(isPossible ? $"97 {time} {tag}" : "  ", $"{read?.Key.Single()} {read?.Time} {read?.Tag}");
        Assert.Equal(isPossible, ChangelogFormat.Read(kind, key[1..]) is not null);
        Assert.Null(ChangelogFormat.Read(kind, key.Length > 1 ? key[2..] : null));
    }

    [Fact]
    public void The_marks_of_the_newest_commit_count_and_those_of_a_failed_record_do_not()
    {
        (TaskMarks writer, TaskMarks reader) = (new(), new());
        writer.Set("dropped", 4);
        writer.Get("time").Value = 9;
        string older = writer.Write(1);
        writer.Set("dropped", -1);
        writer.Get("time").Value = 0;
        writer.Save();
        writer.Get("time").Value = 7;
        writer.Undo();
        string newer = writer.Write(2);
        (Mark time, Mark dropped) = (reader.Get("time"), reader.Get("dropped"));

        string?[] commits = [older, newer, older, null, "a tool", "AgAAAAAAAAA=", "AQAAAAAAAAAB"];
        Assert.Equal([1, 2, 1, -1, -1, -1, -1], commits.Select(reader.Read).ToArray());
        Assert.Equal((0, 4), (time.Value, dropped.Value));
        Assert.StartsWith("02000000000000000200000000", Convert.ToHexString(Convert.FromBase64String(newer)), StringComparison.Ordinal);
    }

    [Fact]
    public void Buffered_records_keep_their_bytes_and_nulls_while_the_buffer_grows_and_is_cut()
    {
        var buffer = new OutputBuffer();
        ReadOnlyMemory<byte>?[] parts = [null, ReadOnlyMemory<byte>.Empty, new byte[] { 1 }, new byte[] { 2, 3 }];
        OutputRecord[] all = [.. Enumerable.Range(0, 2048).Select(i => new OutputRecord("t", parts[i % 4], parts[i / 4 % 4], i, [], 0))];
        foreach (OutputRecord record in all) buffer.Add(record);
        buffer.Truncate(all.Length);

        Assert.Equal(all.Select(Show), all.Select((_, i) => Show(buffer[i])));
        buffer.Truncate(4);
        Assert.Equal((4, 163), (buffer.Count, buffer.Bytes));
        buffer.Clear();
        var other = new OutputBuffer();
        foreach (OutputRecord record in all) other.Add(record);
        buffer.Add(all[3]);
        Assert.Equal((Show(all[0]), 42), (Show(other[0]), buffer.Bytes));

        static string Show(OutputRecord one) => Convert.ToHexString([.. one.Key?.ToArray() ?? [9], 0, .. one.Value?.ToArray() ?? [9]]);
    }

    [Fact]
    public void Large_buffered_records_keep_their_bytes_and_count_with_the_memory_that_they_take()
    {
        var buffer = new OutputBuffer();
        byte[][] values = [.. from size in (int[])[40_000, 40_001, 100_000, 3] select Enumerable.Repeat((byte)size, size).ToArray()];
        foreach (byte[] value in values) buffer.Add(new OutputRecord("t", null, value, 0, [], 0));
        Assert.InRange(buffer.Bytes, 180_004, 240_000);

        buffer.Truncate(1);
        Assert.InRange(buffer.Bytes, 40_000, 70_000);
        foreach (byte[] value in values[1..]) buffer.Add(new OutputRecord("t", null, value, 0, [], 0));
        Assert.All(values, (value, index) => Assert.True(buffer[index].Value!.Value.Span.SequenceEqual(value)));
    }

    [Theory]
    [InlineData(new[] { 65_530, 6 }, 2, 65_536)]
    [InlineData(new[] { 65_530, 7 }, 2, 65_543)]
    [InlineData(new[] { 65_530, 7, 65_530 }, 3, 196_602)]
    [InlineData(new[] { 65_530, 7, 65_530 }, 1, 65_536)]
    [InlineData(new[] { 65_537, 1 }, 2, 65_538)]
    [InlineData(new[] { 65_537, 1 }, 0, 0)]
    public void A_buffered_record_begins_a_chunk_if_its_key_and_value_do_not_fit_into_the_last(int[] sizes, int kept, long bytes)
    {
        var buffer = new OutputBuffer();
        buffer.Add(new OutputRecord("of the last commit", null, new byte[70_000], 0, [], 0));
        buffer.Clear();
        Assert.Equal(0, buffer.Bytes);
        foreach (int size in sizes) buffer.Add(new OutputRecord("t", new byte[1], new byte[size - 1], 0, [], WindowBytes: 8));

        buffer.Truncate(kept);

        Assert.Equal(bytes, buffer.Bytes - (40 * kept));
        Assert.All(sizes[..kept], (size, index) => Assert.Equal((size - 1, 8), (buffer[index].Value?.Length, buffer[index].WindowBytes)));
    }

    [Fact]
    public void A_buffer_takes_the_memory_of_earlier_commits_from_the_pool()
    {
        var buffer = new OutputBuffer();
        OutputRecord large = new("t", null, new byte[65_536], 0, [], 0), empty = large with { Value = null };

        // A garbage collection can trim the pool at any time, so the best commit counts.
        Assert.InRange(Enumerable.Range(0, 5).Min(_ => CountAllocatedBytes()), 0, 10_000);

        long CountAllocatedBytes()
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int index = 0; index < 1500; index++) buffer.Add(index == 0 ? large : empty);
            buffer.Clear();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public async Task The_changelog_of_another_kind_of_store_stops_the_application()
    {
        CommittedStore store = TaskState.InMemory([Windows], time: TimeProvider.System).Stores[0];
        ConsumeResult<byte[], byte[]>[] records = [new() { Key = [1], Value = new byte[8] }];

        var failure = await Assert.ThrowsAsync<KafkaException>(async () =>
            await store.ApplyAsync(records, store.Position with { Offset = 1 }, TestContext.Current.CancellationToken));

        Assert.Equal(("SLU5331", true), (failure.Error.Id, failure.IsFatal));
    }

    private static Task<IReadOnlyList<AdminResult<TopicPartition, PartitionOffset>>> Offsets(IEnumerable<TopicPartition> all, long at) =>
        Stub.List(all.Select(id => new AdminResult<TopicPartition, PartitionOffset>(id, new(at, null, 0))));
}
