using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Storage.Remote;

/// <summary>A cleanup job deletes both files which say that a log begins in the store. As a leader, it must not empty the store.</summary>
public sealed class LostLocalStartTests : IDisposable
{
    private readonly MemoryStore _store = new();
    private readonly TieredLog _log;

    public LostLocalStartTests() => _log = new TieredLog(_store, keepsInventories: true).Append("1|2|3");

    public void Dispose()
    {
        _log.Dispose();
        _store.Dispose();
    }

    [Theory]
    [InlineData(0, "123")]
    [InlineData(1, "23")]
    public void After_a_clean_shutdown_the_leader_epochs_say_where_the_log_began(long logStart, string expected)
    {
        _log.Lead(3).DeleteLocal().Log.AdvanceLogStart(logStart);
        _log.Directory.Stop();
        DeleteBothFiles();

        using var opened = new TieredLog(_store, _log.Disk, keepsInventories: true);
        using var crashed = new TieredLog(_store, opened.Disk.CrashImage(CrashPolicies.LoseUnsynced), keepsInventories: true);

        Assert.Equal(expected, crashed.Lead(4).ReadAll());
        Assert.Equal(expected, opened.Lead(4).ReadAll());
    }

    [Fact]
    public void A_running_log_writes_the_files_again_when_it_applies_retention()
    {
        _log.Lead(3).DeleteLocal();
        DeleteBothFiles();

        _log.Log.DeleteOldSegments(TieredLog.NowMs);

        using var crashed = new TieredLog(_store, _log.Disk.CrashImage(CrashPolicies.KeepAll), keepsInventories: true);
        Assert.Equal("123", crashed.Lead(4).ReadAll());
    }

    [Fact]
    public void A_log_whose_first_records_were_deleted_for_good_begins_with_its_first_segment()
    {
        _log.Log.AdvanceLogStart(2);
        _log.Log.DeleteOldSegments(TieredLog.NowMs);
        _log.Directory.Stop();

        using var opened = new TieredLog(_store, _log.Disk, keepsInventories: true);

        Assert.Equal((2, false), (opened.Log.LogStartOffset, opened.Log.BeginsRemotely));
    }

    private void DeleteBothFiles()
    {
        _log.Disk.DeleteFile($"{_log.Log.Path}/{LocalStartFile.Name}");
        _log.Disk.DeleteFile($"{_log.Log.Path}/{LocalStartFile.GuardName}");
    }
}
