using Sluice.Storage.Epochs;
using Sluice.Storage.Producers;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Storage.Remote;

/// <summary>Another program deletes the folder of a tiered log. That is damage of one replica, and no failure of the disk.</summary>
public sealed class DeletedFolderTests : IDisposable
{
    private readonly MemoryStore _store = new();
    private readonly TieredLog _leader;

    public DeletedFolderTests()
    {
        _leader = new TieredLog(_store, keepsInventories: true).Append("11|1").Lead(1);
        _leader.Steps.List();
        _leader.Log.Remote!.WantedLocalStart = 2;
        _leader.Steps.CompareCopies(trustsMarks: false);
    }

    public void Dispose()
    {
        _leader.Dispose();
        _store.Dispose();
    }

    [Fact]
    public void Local_retention_asks_for_a_repair_and_leaves_the_log_directory_online()
    {
        _leader.Disk.DeleteDirectory(_leader.Log.Path);

        int deleted = _leader.Steps.DeleteLocal(TieredLog.NowMs);

        Assert.False(_leader.Log.Directory.IsOffline);
        Assert.True(_leader.Log.NeedsRepair);
        Assert.Equal((0, 0), (deleted, _leader.Log.LocalStartOffset));
    }

    [Fact]
    public void Local_retention_computes_no_producer_snapshot_from_segments_that_wait_for_their_repair()
    {
        _leader.Disk.DeleteDirectory(_leader.Log.Path);
        _leader.Log.Repair(static repair => repair.SuspectShortEnds());

        int deleted = _leader.Steps.DeleteLocal(TieredLog.NowMs);

        Assert.False(ProducerSnapshots.IsValid(_leader.Log.State, 2));
        Assert.Equal((0, 0), (deleted, _leader.Log.LocalStartOffset));
    }

    [Fact]
    public void Local_retention_keeps_no_producer_snapshot_whose_computation_has_found_damage()
    {
        ProducerSnapshots.Delete(_leader.Log.State, 2);
        _leader.Disk.FlipBit($"{_leader.Log.Path}/00000000000000000000.log", 70, 0);

        int deleted = _leader.Steps.DeleteLocal(TieredLog.NowMs);

        Assert.False(ProducerSnapshots.IsValid(_leader.Log.State, 2));
        Assert.Equal((0, true), (deleted, _leader.Log.NeedsRepair));
    }

    [Fact]
    public void A_follower_that_skips_to_the_end_of_the_copies_makes_its_folder_again()
    {
        using TieredLog follower = new TieredLog(_store, keepsInventories: true).Append("1");
        follower.Disk.DeleteDirectory(follower.Log.Path);

        RemoteLogAuxState.Build(follower.Log.Remote!, logStart: 0, localStart: 2, new EpochEnd(1, 2)).Apply(TieredLog.NowMs);

        follower.Steps.List();
        Assert.Equal(("11", 2, false), (follower.ReadAll(), follower.Log.LocalStartOffset, follower.Log.NeedsRepair));
    }
}
