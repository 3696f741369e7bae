using Sluice.Base;
using Sluice.Protocol.Errors;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>A stop must not wait for the disk once for each log, and must not touch logs that have not changed.</summary>
public sealed class ManyLogsStopTests : IDiskFaults
{
    private readonly List<DiskOperation> _operations = [];
    private readonly CrashPoint _crash = new();
    private readonly SteppedNode _node;
    private bool _failsSharedFlush;

    public ManyLogsStopTests() => _node = SteppedNode.Running(options: SteppedOptions.With(NoFlushing.OfNode) with { Faults = this });

    private IEnumerable<DiskOperation> OfTopic => _operations.Where(static one => one.Path.Contains("/t-", StringComparison.Ordinal));

    [Theory]
    [InlineData(120, 2)]
    [InlineData(1_100, 3)]
    [Trait("Category", "Slow")]
    public void Many_logs_share_few_flushes_and_lose_nothing_in_a_power_cut_afterwards(int partitions, int flushes)
    {
        Fill(partitions);

        Stop();

        Assert.DoesNotContain(OfTopic, IsFlush);
        Assert.Equal(flushes, _operations.Count(IsSharedFlush));
        _node.Crash(CrashPolicies.LoseUnsynced);
        StartAndRead(partitions, "a");
    }

    [Fact]
    public void After_a_failed_shared_flush_each_log_is_flushed_by_itself()
    {
        Fill(partitions: 3);
        (_node.Disk.MinFoldersToFlushAll, _failsSharedFlush) = (1, true);

        Stop();

        _node.Crash(CrashPolicies.LoseUnsynced);
        StartAndRead(partitions: 3, "a");
    }

    [Fact]
    public void A_power_cut_during_a_stop_with_shared_flushes_takes_no_record_that_a_checkpoint_or_an_inventory_counts_on()
    {
        _node.Disk.MinFoldersToFlushAll = 1;
        Fill(partitions: 2);
        _node.Stop();
        _node.Start();
        Produce(partitions: 2, "b", sequence: 1);
        MemoryDisk before = _node.Disk.CrashImage(CrashPolicies.KeepAll);
        _node.CrashTo(before.CrashImage(CrashPolicies.KeepAll));

        for (int operation = 1; ; operation += 3)
        {
            _node.Start();
            Produce(partitions: 2, "c", sequence: 2);
            _crash.Set(_node, operation, CrashPolicies.Random(new Prng((ulong)operation, "crash")));
            Stop();
            if (_crash.Image is not { } image) break;
            _crash.Clear();
            bool isClean = image.FileExists($"{_node.Settings.Disk.LogDirs[0]}/{CleanShutdownFile.Name}");
            _node.CrashTo(image);
            _node.Start();
            for (int i = 0; i < 2; i++)
            {
                string values = string.Concat(_node.Connect().ReadAll("t", i).Select(static one => one.Value));
                Assert.StartsWith(isClean ? "abc" : "a", values, StringComparison.Ordinal);
                Assert.Empty(_node.Node!.View.Topics.Find("t")![i]!.Log!.Damage);
            }
            _node.CrashTo(before.CrashImage(CrashPolicies.KeepAll));
        }
    }

    [Fact]
    public void Only_the_logs_that_have_changed_since_the_start_are_written()
    {
        Fill(partitions: 3);
        _node.Stop();
        _node.Start();
        Assert.Equal(0, _node.Connect().Produce("t", 2, Batches.Idempotent(7, 0, 1, "b")).ErrorCode);

        Stop();

        Assert.Contains(OfTopic, IsFlush);
        Assert.All(OfTopic, static one => Assert.Contains("/t-2", one.Path, StringComparison.Ordinal));
        _node.Crash(CrashPolicies.LoseUnsynced);
        StartAndRead(partitions: 2, "a");
        Assert.Equal(0, _node.Connect().Produce("t", 0, Batches.Idempotent(7, 0, 0, "a")).BaseOffset); // a duplicate
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_snapshot_of_a_log_without_idempotent_producers_is_only_renamed_unless_it_is_damaged(bool isDamaged)
    {
        string folder = $"{_node.Settings.Disk.LogDirs[0]}/t-0";
        _node.Connect().CreateTopic("t", 1);
        _node.Connect().Produce("t", 0, Batches.Of("a"));
        _node.Stop();
        byte[] empty = AtomicFile.Read(_node.Disk, $"{folder}/{1:D20}.snapshot")!;
        _node.Start();
        _node.Connect().Produce("t", 0, Batches.Of("b"));
        if (isDamaged) _node.Disk.FlipBit($"{folder}/{1:D20}.snapshot", position: 3, bit: 0);

        Stop();

        IEnumerable<DiskOperation> writes = OfTopic.Where(static one => one.Kind == DiskOperationKind.Write);
        Assert.Equal(isDamaged, writes.Any(static one => one.Path.EndsWith(".snapshot", StringComparison.Ordinal)));
        _node.Crash(CrashPolicies.LoseUnsynced);
        Assert.Equal(empty, AtomicFile.Read(_node.Disk, $"{folder}/{2:D20}.snapshot"));
    }

    [Fact]
    public void A_segment_that_is_lost_after_a_stop_that_wrote_nothing_is_found_missing()
    {
        Fill(partitions: 1);
        _node.Stop();
        _node.Start();
        Stop();
        Assert.Empty(OfTopic);

        _node.Disk.DeleteFile($"{_node.Settings.Disk.LogDirs[0]}/t-0/00000000000000000000.log");
        _node.Start();

        Assert.NotEmpty(_node.Node!.View.Topics.Find("t")![0]!.Log!.RecoveryLosses);
        Assert.Equal(1, _node.Connect().Produce("t", 0, Batches.Of("b")).BaseOffset);
    }

    DiskFault IDiskFaults.Before(in DiskOperation operation)
    {
        _operations.Add(operation);
        return _failsSharedFlush && IsSharedFlush(operation) ? new DiskFault(DiskFailure.Io) : _crash.Before(operation);
    }

    private static bool IsFlush(DiskOperation one) => one.Kind is DiskOperationKind.Flush or DiskOperationKind.SyncDirectory;

    private static bool IsSharedFlush(DiskOperation one) => IsFlush(one) && one.Path.EndsWith("/.lock", StringComparison.Ordinal);

    private void Fill(int partitions)
    {
        _node.Connect().CreateTopic("t", partitions);
        Produce(partitions, "a", sequence: 0);
    }

    private void Produce(int partitions, string value, int sequence)
    {
        SteppedClient client = _node.Connect();
        for (int i = 0; i < partitions; i++)
            Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("t", i, Batches.Idempotent(7, 0, sequence, value)).ErrorCode);
    }

    private void Stop()
    {
        _operations.Clear();
        _node.Stop();
    }

    private void StartAndRead(int partitions, string value)
    {
        Assert.True(_node.Disk.FileExists($"{_node.Settings.Disk.LogDirs[0]}/{CleanShutdownFile.Name}"));
        _node.Start();
        SteppedClient client = _node.Connect();
        for (int i = 0; i < partitions; i++) Assert.Equal([(0L, value)], client.ReadAll("t", i));
    }
}
