using System.Text;
using Sluice.Base;
using Sluice.Metadata.Configs;
using Sluice.Metadata.Images;
using Sluice.Protocol.Records;
using Sluice.Server.Replicas.Background;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Stepped.Compaction;

/// <summary>Topics with <c>cleanup.policy=compact</c> on a whole node.</summary>
public sealed class LogCleanerTests
{
    private static readonly SteppedOptions Eager = SteppedOptions.With(
        ("log.cleaner.backoff.ms", "50"), ("log.cleaner.min.cleanable.ratio", "0.01"), ("log.cleaner.threads", "2"),
        ("log.roll.ms", "1000"), ("log.segment.delete.delay.ms", "10"));

    private readonly SteppedNode _node = SteppedNode.Running(options: Eager);
    private SteppedClient _client;
    private int _written;

    public LogCleanerTests() => _client = _node.Connect();

    [Fact]
    public void Old_values_of_a_key_disappear_and_the_newest_stays()
    {
        _client.CreateTopic("c", 1, ("cleanup.policy", "compact"));
        for (int i = 0; i < 30; i++) Write("c", $"k{i % 3}");
        _node.RunUntil(() => CleanerOffset() >= 28);
        List<(long Offset, string Value)> left = _client.ReadAll("c");
        Assert.Equal([(27L, "27"), (28L, "28"), (29L, "29")], left.TakeLast(3));
        Assert.True(left.Count <= 5, $"{left.Count} records are left");
        _node.AssertAlive();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60_000)]
    public void A_segment_that_is_put_back_after_its_neighbours_were_merged_hides_no_newer_records(int firstAheadMs)
    {
        _client.CreateTopic("c");
        using var first = new RecordBatchBuilder(new RecordBatchSettings());
        first.AppendSpans(_node.NowMs + firstAheadMs, "first"u8, "0"u8, valueIsNull: false);
        _client.Produce("c", 0, first.Build());
        _node.Node!.View.Topics.Find("c")![0]!.Log!.Roll(_node.NowMs);
        for (int i = 1; i < 12; i++) Write("c", $"k{i}");
        string folder = _node.Node!.View.Topics.Find("c")![0]!.Log!.Path;
        _node.Stop();
        string lost = _node.Disk.List(folder).Where(static file => Path.GetExtension(file.Name) == ".log").ElementAt(1).Name;
        _node.Disk.Rename($"{folder}/{lost}", "/lost");
        _node.Start();
        _node.Node!.Repairs.AcceptLoss(_node.Node.View.Topics.Find("c")![0]!);
        _node.Connect().AlterTopic("c", ("cleanup.policy", "compact"));
        _node.RunUntil(() => CleanerOffset() >= 10);
        _node.Stop();
        _node.Disk.Rename("/lost", $"{folder}/{lost}");
        _node.Start();

        Assert.Equal(Enumerable.Range(6, 6), _node.Connect().ReadAll("c", from: 6).Select(static record => (int)record.Offset));
        Assert.True(_node.Disk.FileExists($"{folder}/{lost}.covered"));
    }

    [Fact]
    public void A_topic_that_is_not_compacted_keeps_everything_until_its_policy_changes()
    {
        _client.CreateTopic("c");
        for (int i = 0; i < 12; i++) Write("c", "k");
        _node.RunFor(5000);
        Assert.Equal(12, _client.ReadAll("c").Count);
        Assert.Equal(ErrorCode.None, _client.AlterTopic("c", ("cleanup.policy", "compact,delete")));
        _node.RunUntil(() => CleanerOffset() >= 10);
        Assert.InRange(_client.ReadAll("c").Count, 1, 3);
    }

    [Fact]
    public void A_log_is_compacted_although_the_last_write_to_its_disk_was_slow()
    {
        _client.CreateTopic("c");
        for (int i = 0; i < 12; i++) Write("c", "k");
        Instant now = Clock.Now(_node.Time);
        _node.Node!.View.Topics.Find("c")![0]!.Directory!.Writes.OnEnded(now.PlusMs(-40), now);

        Assert.Equal(ErrorCode.None, _client.AlterTopic("c", ("cleanup.policy", "compact")));

        _node.RunUntil(() => CleanerOffset() >= 10);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Retention_goes_on_although_the_last_write_to_the_disk_was_slow()
    {
        _client.CreateTopic("c");
        Write("c", "k");
        Instant now = Clock.Now(_node.Time);
        _node.Node!.View.Topics.Find("c")![0]!.Directory!.Writes.OnEnded(now.PlusMs(-40), now);

        Assert.Equal(ErrorCode.None, _client.AlterTopic("c", ("retention.ms", "1")));
        _node.Skip(20 * 60_000);

        Assert.Equal(1, _node.Node!.View.Topics.Find("c")![0]!.LogStartOffset);
    }

    [Fact]
    public void The_checkpoint_survives_a_stop_and_a_kill()
    {
        _client.CreateTopic("c", 1, ("cleanup.policy", "compact"));
        for (int i = 0; i < 12; i++) Write("c", "k");
        _node.RunUntil(() => CleanerOffset() > 0);
        _node.RunFor(1000);
        long before = CleanerOffset();
        _node.Stop();
        _node.Start();
        Assert.Equal(before, CleanerOffset());
        _node.Kill();
        _node.Start();
        Assert.Equal(before, CleanerOffset());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_topic_can_be_deleted_and_created_again_while_it_is_compacted(int steps)
    {
        for (int round = 0; round < 4; round++)
        {
            _client.CreateTopic("c", 1, ("cleanup.policy", "compact"));
            for (int i = 0; i < 8; i++) Write("c", $"k{i % 2}");
            _node.RunFor(steps * 17);
            _client.DeleteTopic("c");
        }

        _client.CreateTopic("c", 1, ("cleanup.policy", "compact"));
        _node.RunFor(2000);
        Assert.Empty(_client.ReadAll("c"));
        Write("c", "k");
        Assert.Single(_client.ReadAll("c"));
        _node.AssertAlive();
    }

    [Fact]
    public void A_deleted_key_does_not_come_back_if_an_earlier_topic_of_the_same_name_was_compacted()
    {
        _client.CreateTopic("c", 1, ("cleanup.policy", "compact"));
        for (int i = 0; i < 12; i++) Write("c", "k");
        _node.RunUntil(() => CleanerOffset() > 2);
        SteppedClient client = Restart();
        client.DeleteTopic("c");
        client.CreateTopic(
            "c", 1, ("cleanup.policy", "compact"), ("delete.retention.ms", "0"), ("min.compaction.lag.ms", "1000000"));
        Write(_node, client, "c", "gone", "old value");
        Write(_node, client, "c", "gone", null);
        for (int i = 0; i < 20; i++) Write(_node, client, "c", "k", "new");

        client = Restart();
        _node.RunFor(160_000); // until the clock was compared
        client.AlterTopic("c", ("min.compaction.lag.ms", "0"));
        for (int i = 0; i < 8; i++) Write(_node, client, "c", "k", "new");

        Assert.DoesNotContain(client.ReadAll("c"), static record => record.Value != "new");
    }

    [Fact]
    public void A_tombstone_outlasts_a_weekend_but_not_a_week()
    {
        const long HourMs = 3_600_000;
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(
            ("log.cleaner.backoff.ms", "200"), ("log.initial.task.delay.ms", "0"), ("log.retention.check.interval.ms", "500")));
        SteppedClient client = node.Connect();
        client.CreateTopic("c", 1, ("cleanup.policy", "compact"), ("segment.ms", "1000"));
        Write(node, client, "c", "gone", "old value");
        Write(node, client, "c", "gone", null);
        Write(node, client, "c", "kept", "value");

        Assert.Equal([1, 2], ListOffsetsAfter(0));
        Assert.Equal([1, 2], ListOffsetsAfter(63 * HourMs));
        Assert.Equal([2], ListOffsetsAfter(5 * 24 * HourMs));

        long[] ListOffsetsAfter(long timeMs)
        {
            node.Time.Leap(timeMs);
            node.RunFor(10_000);
            return [.. client.ReadAll("c").Select(static record => record.Offset)];
        }
    }

    [Fact]
    public void A_deletion_stays_visible_while_the_clock_is_ahead()
    {
        const int EightDaysMs = 8 * 24 * 3600 * 1000; // delete.retention.ms is one week
        _client.CreateTopic("c", 1, ("cleanup.policy", "compact"));
        Write(_node, _client, "c", "gone", "old value");
        Write(_node, _client, "c", "gone", null);
        for (int i = 0; i < 10; i++) Write("c", "k");
        _node.RunFor(10_000);

        _node.Time.JumpWall(EightDaysMs);
        _node.Stop();
        _node.Start();
        _client = _node.Connect();
        _node.RunFor(400_000);
        long before = CleanerOffset();
        for (int i = 0; i < 6; i++) Write("c", "k");
        _node.RunUntil(() => CleanerOffset() > before);
        _node.Time.JumpWall(-EightDaysMs);

        Assert.Contains(_client.ReadAll("c"), static record => record.Offset == 1);
    }

    [Fact]
    public void Young_records_are_not_compacted_while_the_clock_is_ahead()
    {
        const int DayMs = 24 * 3600 * 1000;
        _client.CreateTopic("c", 1, ("cleanup.policy", "compact"), ("min.compaction.lag.ms", "43200000"));
        for (int i = 0; i < 10; i++) Write("c", "k");

        _node.Time.JumpWall(DayMs);
        _node.RunFor(400_000);
        _node.Time.JumpWall(-DayMs);

        Assert.Equal(10, _node.Connect().ReadAll("c").Count);
    }

    [Fact]
    public void A_deleted_key_does_not_come_back_with_a_backup_from_before_the_compaction()
    {
        _client.CreateTopic(
            "c", 1, ("cleanup.policy", "compact"), ("delete.retention.ms", "0"), ("min.compaction.lag.ms", "1000000"));
        Write(_node, _client, "c", "gone", "old value");
        Write(_node, _client, "c", "gone", null);
        for (int i = 0; i < 10; i++) Write(_node, _client, "c", "k", "new");
        _node.Stop();
        (string Name, byte[] Content)[] backup = [.. _node.Disk.List("/data/c-0").Select(file => (file.Name, Read(file.Name)))];
        _node.Start();
        _node.Connect().AlterTopic("c", ("min.compaction.lag.ms", "0"));
        _node.RunUntil(() => CleanerOffset() > 2);
        _node.Stop();

        _node.Disk.DeleteDirectory("/data/c-0");
        _node.Start();
        _node.Stop();
        _node.Disk.CreateDirectory("/data/c-0");
        foreach ((string name, byte[] content) in backup) AtomicFile.Write(_node.Disk, $"/data/c-0/{name}", content);
        _node.Start();
        _node.RunFor(160_000); // until the clock was compared
        SteppedClient client = _node.Connect();
        for (int i = 0; i < 8; i++) Write(_node, client, "c", "k", "new");

        Assert.DoesNotContain(client.ReadAll("c"), static record => record.Value != "new");

        byte[] Read(string name) => AtomicFile.Read(_node.Disk, $"/data/c-0/{name}")!;
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(40)]
    public void A_node_can_stop_while_it_compacts(int milliseconds)
    {
        _client.CreateTopic("c", 3, ("cleanup.policy", "compact"), NoFlushing.OfTopic);
        for (int i = 0; i < 20; i++) Write("c", "k");
        _node.RunFor(milliseconds);
        _node.Stop();
        Assert.DoesNotContain(_node.Disk.List("/data/c-0"), static file => file.Name.EndsWith(".cleaned", StringComparison.Ordinal));
        _node.Crash(CrashPolicies.LoseUnsynced);
        _node.Start();
        Assert.Equal("19", _node.Connect().ReadAll("c")[^1].Value);
    }

    [Fact]
    public void A_slow_cleaner_keeps_to_its_limit()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(
            ("log.cleaner.backoff.ms", "50"), ("log.cleaner.io.max.bytes.per.second", "1000000"), ("log.roll.ms", "1000")));
        SteppedClient client = node.Connect();
        client.CreateTopic("c", 1, ("cleanup.policy", "compact"), ("min.compaction.lag.ms", "10000"));
        for (int i = 0; i < 12; i++) Write(node, client, "c", "k", new string('x', 200_000));
        long begun = node.NowMs;
        Partition partition = node.Node!.View.Topics.Find("c")![0]!;
        node.RunUntil(() => partition.Log!.CleanerOffset >= 8);
        Assert.True(node.NowMs - begun > 3000, $"it took {node.NowMs - begun} ms");
    }

    [Theory]
    [InlineData("log.cleaner.backoff.ms", "86400000", "50")]
    [InlineData("log.cleaner.io.max.bytes.per.second", "1", "1000000")]
    [TakesEffect("log.cleaner.backoff.ms", "log.cleaner.io.max.bytes.per.second")]
    public void The_cleaner_follows_its_new_settings_at_once(string name, string before, string after)
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(
            ("log.roll.ms", "1000"), ("log.cleaner.backoff.ms", "50"), (name, before)));
        SteppedClient client = node.Connect();
        client.CreateTopic("c", 1, ("cleanup.policy", "compact"));
        for (int i = 0; i < 10; i++) Write(node, client, "c", "k", "v");
        Partition partition = node.Node!.View.Topics.Find("c")![0]!;
        Assert.Equal(0, partition.Log!.CleanerOffset);

        Assert.Equal(ErrorCode.None, client.AlterBrokers((name, after)));
        node.RunFor(3_000);
        Assert.NotEqual(0, partition.Log.CleanerOffset);
    }

    [Fact]
    public void Everything_that_is_left_stays_when_a_topic_is_not_compacted_any_more()
    {
        SteppedNode node = SteppedNode.Running(options: SteppedOptions.With(
            ("log.cleaner.backoff.ms", "50"), ("log.cleaner.io.max.bytes.per.second", "100000"), ("log.roll.ms", "1000")));
        SteppedClient client = node.Connect();
        client.CreateTopic("c", 1, ("cleanup.policy", "compact"), ("min.compaction.lag.ms", "10000"));
        for (int i = 0; i < 12; i++) Write(node, client, "c", "k", new string('x', 200_000));
        node.RunFor(15_000);

        Assert.Equal(ErrorCode.None, client.AlterTopic("c", ("cleanup.policy", "delete")));
        int left = client.ReadAll("c").Count;
        node.RunFor(120_000);

        Assert.InRange(left, 6, 12);
        Assert.Equal(left, client.ReadAll("c").Count);
    }

    [Fact]
    public void The_tables_of_keys_take_no_more_than_their_share_of_the_memory()
    {
        var defaults = new BrokerConfigLayers(ConfigsImage.Empty, nodeId: 1, new Dictionary<string, string>());

        Assert.Equal(8 << 20, CleanerSettings.Of(defaults, lanes: 2, maxTableBytes: 16 << 20).Limits.MapBytes);
        Assert.Equal(64 << 20, CleanerSettings.Of(defaults, lanes: 2, maxTableBytes: 1L << 30).Limits.MapBytes);
    }

    [Fact]
    public void A_log_whose_compaction_always_lacks_memory_does_not_starve_others()
    {
        SteppedNode node = SteppedNode.Running(options: new SteppedOptions
        {
            Properties = [.. Eager.Properties, ("log.cleaner.threads", "1")],
            Faults = new NoMemoryFor("/hungry-0/"),
        });
        SteppedClient client = node.Connect();
        foreach (string topic in (string[])["hungry", "c"])
        {
            client.CreateTopic(topic, 1, ("cleanup.policy", "compact"));
            for (int i = 0; i < 10; i++) Write(node, client, topic, "k", $"{i}");
        }

        node.RunFor(10_000);

        Assert.InRange(client.ReadAll("c").Count, 1, 3);
    }

    private long CleanerOffset()
    {
        long offset = -1;
        _node.Node!.View.Topics.Find("c")![0]!.UseLog(ref offset, static (log, _, ref found) => found = log.CleanerOffset);
        return offset;
    }

    private SteppedClient Restart()
    {
        _node.Stop();
        _node.Start();
        return _node.Connect();
    }

    private void Write(string topic, string key) => Write(_node, _client, topic, key, $"{_written++}");

    /// <summary>
    /// Writes a record 600 ms after the last one, so that every second one begins a new segment. Without a value, it deletes the key.
    /// </summary>
    private static void Write(SteppedNode node, SteppedClient client, string topic, string key, string? value)
    {
        using var builder = new RecordBatchBuilder(new RecordBatchSettings());
        node.RunFor(600);
        builder.AppendSpans(node.NowMs, Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value ?? ""), valueIsNull: value is null);
        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce(topic, 0, builder.Build()).ErrorCode);
    }

    private sealed class NoMemoryFor(string folder) : IDiskFaults
    {
        public DiskFault Before(in DiskOperation operation) =>
            operation.Kind == DiskOperationKind.Read && operation.Path.Contains(folder, StringComparison.Ordinal)
                ? throw new InsufficientMemoryException()
                : default;
    }
}
