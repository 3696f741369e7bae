using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Segments;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

public sealed class LeftBehindSpaceTests
{
    private const string Deleted = "/data/old-0.0123456789abcdef0123456789abcdef-delete/00000000000000000000.log";
    private const string Replaced = "/data/t-0/00000000000000000000.log.deleted";
    private const string Active = "/data/t-0/00000000000000000010.log";

    [Theory]
    [InlineData(100_000_000, true, true)]
    [InlineData(30_000_100, true, false)] // the folder may be the last copy of a moved replica, and the rest makes enough room
    [InlineData(300_100, false, false)]
    public void A_full_disk_loses_the_files_that_wait_for_their_deletion(long capacity, bool keepsFolder, bool keepsSegment)
    {
        var disk = new MemoryDisk { CapacityBytes = capacity };
        foreach (string path in (string[])[Deleted, Replaced, Active])
        {
            disk.CreateDirectory(path[..path.LastIndexOf('/')]);
            using IDiskFile file = disk.Open(path, DiskOpenMode.CreateNew);
            file.WriteAt(0, new byte[capacity > 1_000_000 ? 10_000_000 : 100_000]);
        }
        List<string> reported = [];
        LeftBehindSpace.FreeIfScarce(disk, "/data", reported.Add);
        Assert.Equal(keepsFolder ? [] : [DiskPaths.ParentOf(Deleted)!], reported);
        Assert.Equal((keepsFolder, true, true), (disk.FileExists(Deleted), disk.FileExists(Replaced), disk.FileExists(Active)));
        Assert.Equal(keepsSegment, disk.Find(Replaced)?.Length > 0);
    }

    [Fact]
    public void An_unfinished_compaction_gives_up_its_space_but_keeps_its_name()
    {
        const string Cleaned = "/data/t-0/00000000000000000000.log.cleaned";
        var disk = new MemoryDisk { CapacityBytes = 100_000 };
        disk.CreateDirectory("/data/t-0");
        using (IDiskFile file = disk.Open(Cleaned, DiskOpenMode.CreateNew)) file.WriteAt(0, new byte[100_000]);
        LeftBehindSpace.FreeIfScarce(disk, "/data");
        Assert.Equal((true, 0L), (disk.FileExists(Cleaned), disk.UsedBytes));
    }
}
