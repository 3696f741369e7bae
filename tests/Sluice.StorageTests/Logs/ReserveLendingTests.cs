using Sluice.Base;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Indexes;
using Sluice.Storage.Logs;
using Sluice.Storage.Space;
using Xunit;
using static Sluice.Tests.Storage.Crashes.CrashDirectory;

namespace Sluice.Tests.Storage.Logs;

/// <summary>A schedule topic must write before it can free space, so it may go on when other topics are refused.</summary>
public sealed class ReserveLendingTests
{
    private const long ReserveBytes = 1 << 20;

    [Theory]
    [InlineData("target", 2, ErrorCode.None)]
    [InlineData(null, 2, ErrorCode.KafkaStorageError)]
    [InlineData("target", 1, ErrorCode.KafkaStorageError)]
    [InlineData("target", 5, ErrorCode.KafkaStorageError)] // a quota, which the free space doesn't show
    public void After_a_write_has_found_no_space_only_a_schedule_topic_gets_half_of_the_reserve(
        string? target, int freeQuarters, ErrorCode error)
    {
        MemoryDisk disk = Formatted();
        var services = new LogDirectoryServices(disk, new FileLeases(disk, 8), new IndexBudget(1 << 20), new Prng(1))
        {
            Space = new SpaceRules(ReserveBytes, static _ => false),
        };
        using var directory = LogDirectory.Open(Root, services, new ExpectedIdentity(1, "c"), NowMs);
        using var log = PartitionLog.Open(directory, Partition, new() { ScheduleTarget = target }, new(TopicId, true, 0, 0, 0), NowMs);
        disk.CapacityBytes = disk.UsedBytes + (freeQuarters * ReserveBytes / 4);
        directory.Space.TryMakeRoom(1, SpaceNeed.Records);
        BatchAppend[] batches = [new Batch().Append()];

        log.Append(batches, 0, AppendOrigin.Client, NowMs);

        Assert.Equal(error, batches[0].Error);
    }
}
