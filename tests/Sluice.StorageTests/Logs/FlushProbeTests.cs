using Sluice.Base;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

public sealed class FlushProbeTests : IDiskFaults
{
    private readonly ManualTimeProvider _time = new();
    private readonly List<(long Position, long Length)> _writes = [];
    private readonly Queue<int> _flushesMs = [];

    /// <summary>The first flush creates the file, and flushes that are not listed take a millisecond.</summary>
    [Theory]
    [InlineData(new[] { 9 }, 21, 1)]
    [InlineData(new[] { 0, 150, 10, 90 }, 3, 90)]
    [InlineData(new[] { 300, 7 }, 1, 7)]
    public void The_median_of_21_overwrites_counts_but_a_slow_disk_gets_only_250_ms(int[] flushesMs, int rounds, int medianMs)
    {
        var disk = new MemoryDisk { Faults = this };
        Array.ForEach(flushesMs, _flushesMs.Enqueue);
        disk.CreateDirectory("/data");

        Assert.Equal(TimeSpan.FromMilliseconds(medianMs), new FlushProbe(disk, "/data", _time).Run());

        Assert.Equal(Enumerable.Repeat((0L, 4096L), 1 + rounds), _writes);
        Assert.Empty(disk.List("/data"));
    }

    [Fact]
    public void Each_overwrite_changes_the_block_and_leaves_no_zeros_because_a_file_system_could_skip_it()
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data");
        List<MemoryDisk> images = [];
        disk.Faults = new Watcher(
            one => images.AddRange(one.Kind == DiskOperationKind.Flush ? [disk.CrashImage(CrashPolicies.KeepAll)] : []));

        new FlushProbe(disk, "/data", _time).Run();

        Assert.Equal(
            Enumerable.Range(0, 22), images.Select(static image => (int)AtomicFile.Read(image, $"/data/{FlushProbe.FileName}")![^1]));
    }

    DiskFault IDiskFaults.Before(in DiskOperation operation)
    {
        if (operation.Kind == DiskOperationKind.Write) _writes.Add((operation.Position, operation.Length));
        if (operation.Kind == DiskOperationKind.Flush) _time.AdvanceMs(_flushesMs.TryDequeue(out int ms) ? ms : 1);
        return default;
    }
}
