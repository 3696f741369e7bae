using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Storage.Checkpoints;

public sealed class FlushingFileTests
{
    [Fact]
    public void The_last_setting_outlasts_a_power_cut_unless_the_disk_was_full()
    {
        var disk = new MemoryDisk();
        disk.CreateDirectory("/data");
        disk.SyncAll();
        var file = new FlushingFile(disk, "/data");
        disk.Faults = new NthOperationFault(DiskOperationKind.Open, 1, new(DiskFailure.Full));

        Assert.Equal([false, true, true, false, false], ((bool[])[true, true, true, false, false]).Select(flushes =>
        {
            file.Write(flushes);
            disk.Crash(CrashPolicies.LoseUnsynced);
            return file.Exists;
        }));
    }
}
