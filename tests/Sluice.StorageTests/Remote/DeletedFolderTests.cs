using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Storage.Remote;

/// <summary>Another program deletes the folder of a tiered log. That is damage of one replica, and no failure of the disk.</summary>
public sealed class DeletedFolderTests
{
    [Fact]
    public void Local_retention_asks_for_a_repair_and_leaves_the_log_directory_online()
    {
        using var store = new MemoryStore();
        using var leader = new TieredLog(store, keepsInventories: true);
        leader.Append("11|1").Lead(1);
        leader.Steps.List();
        leader.Log.Remote!.WantedLocalStart = 2;
        leader.Steps.CompareCopies(trustsMarks: false);
        leader.Disk.DeleteDirectory(leader.Log.Path);

        int deleted = leader.Steps.DeleteLocal(TieredLog.NowMs);

        Assert.False(leader.Log.Directory.IsOffline);
        Assert.True(leader.Log.NeedsRepair);
        Assert.Equal((0, 0), (deleted, leader.Log.LocalStartOffset));
    }
}
