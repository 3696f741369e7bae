using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Tests.Storage.Corruption;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Recovery;

/// <summary>A follower is killed while it lets its log begin again, for example at the batch that holds its leader's log start.</summary>
public sealed class InterruptedNewStartTests
{
    private const long OldStart = 20;

    [Theory]
    [InlineData(19)]
    [InlineData(30)]
    public void An_empty_log_begins_at_the_old_or_the_new_offset_and_needs_no_repair(long newStart)
    {
        using var replica = new TestReplica();
        replica.Log.TruncateFullyAndStartAt(OldStart, LogFixture.Now);
        var kills = new Kills(replica.Disk);
        replica.Disk.Faults = kills;

        replica.Log.TruncateFullyAndStartAt(newStart, LogFixture.Now);

        var opening = new LogOpenState(LogFixture.TopicId, CleanShutdown: false, OldStart, LogStartOffset: 0, OldStart)
        {
            HasOtherReplicas = true,
            IsSameBoot = true,
        };
        Assert.NotEmpty(kills.Images);
        foreach (MemoryDisk image in kills.Images)
        {
            using var node = new LogFixture(disk: image);
            (node.Directory.InventoryId, node.Directory.ExpectsInventories) = ("id", true);
            using var log = PartitionLog.Open(node.Directory, LogFixture.Name, node.Settings, opening, LogFixture.Now);

            string files = string.Join(' ', image.List(log.Path).Select(static file => file.Name));
            Assert.False(log.NeedsRepair, files);
            Assert.Equal(log.LogStartOffset, log.LogEndOffset);
            Assert.Contains(log.LogStartOffset, (long[])[OldStart, newStart]);
        }
    }

    /// <summary>Keeps what the disk would have if the process ended before each operation.</summary>
    private sealed class Kills(MemoryDisk disk) : IDiskFaults
    {
        public List<MemoryDisk> Images { get; } = [];

        public DiskFault Before(in DiskOperation operation)
        {
            Images.Add(disk.CrashImage(CrashPolicies.KeepAll));
            return default;
        }
    }
}
