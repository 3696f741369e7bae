using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Remote;
using Sluice.Tests.Storage.Disks;
using Xunit;

namespace Sluice.Tests.Storage.Remote;

/// <summary>Crashes and races. The contract of all stores is tested in Sluice.OperationsTests.</summary>
public sealed class FolderStoreTests : IDisposable
{
    private readonly MemoryDisk _disk = new();
    private readonly FolderStore _store;

    public FolderStoreTests()
    {
        _disk.CreateDirectory("/share");
        _disk.SyncAll();
        _store = new FolderStore(_disk, "/share/");
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Writes_and_deletions_survive_a_power_cut()
    {
        Write();
        _disk.Crash(CrashPolicies.LoseUnsynced);
        Assert.Equal([new RemoteEntry("c", 3)], _store.List("a/b/"));

        _store.Delete("a/b/c");
        _disk.Crash(CrashPolicies.LoseUnsynced);
        Assert.Empty(_store.List("a/b/"));
        Assert.Empty(_disk.List("/share"));
    }

    [Fact]
    public void An_object_that_was_listed_survives_a_power_cut_although_its_writer_has_failed()
    {
        _disk.Faults = new NthOperationFault(DiskOperationKind.SyncDirectory, 1, new DiskFault(DiskFailure.Io), "/b");
        Assert.Throws<IOException>(Write);
        RemoteEntry listed = Assert.Single(_store.List("a/b/"));

        _disk.Crash(CrashPolicies.LoseUnsynced);

        Assert.Equal([listed], _store.List("a/b/"));
    }

    [Fact]
    public void What_a_failed_write_leaves_looks_empty_and_can_be_deleted()
    {
        _disk.Faults = new NthOperationFault(DiskOperationKind.Flush, 1, new DiskFault(DiskFailure.Io));
        Assert.Throws<IOException>(Write);

        Assert.Equal([new RemoteEntry("c", 0)], _store.List("a/b/"));
        Assert.Equal(0, _store.Read("a/b/c", 0, new byte[3]));
        _store.Delete("a/b/c");
        Assert.Empty(_disk.List("/share"));
    }

    [Fact]
    public void An_interrupted_mark_has_its_final_name()
    {
        _disk.Faults = new NthOperationFault(DiskOperationKind.Flush, 1, new DiskFault(DiskFailure.Io));
        Assert.Throws<IOException>(() => _store.Write("mark", new MemoryStream([1])));

        Assert.Equal("mark", Assert.Single(_disk.List("/share")).Name);
    }

    [Fact]
    public void A_write_succeeds_if_somebody_removes_its_new_folder()
    {
        _disk.Interleave = () =>
        {
            if (!_disk.DirectoryExists("/share/a/b")) return;
            _disk.Interleave = null;
            _store.List("a/b/");
        };

        Write();

        Assert.Equal([new RemoteEntry("c", 3)], _store.List("a/b/"));
    }

    [Fact]
    public void Of_two_writers_of_a_key_the_first_wins_and_neither_disturbs_the_draft_of_a_third()
    {
        using var folder = new TemporaryFolder();
        using IConditionalStore store = new FolderStore(new PortableDisk(), folder.Path);
        File.WriteAllText($"{folder.Path}/.key.0.tmp", "rival");

        Assert.True(store.TryCreate("key", new MemoryStream("1"u8.ToArray())));
        Assert.False(store.TryCreate("key", new MemoryStream("22"u8.ToArray())));
        Assert.True(store.HonorsCondition("unused"));

        Assert.Equal(["rival", "1"], Directory.GetFiles(folder.Path).Order(StringComparer.Ordinal).Select(File.ReadAllText));
    }

    [Fact]
    public void A_shorter_mark_replaces_a_longer_one_whole()
    {
        _store.Write("mark", new MemoryStream([1, 2]));
        _store.Write("mark", new MemoryStream([3]));
        byte[] read = new byte[3];

        Assert.Equal([3], read[.._store.Read("mark", 0, read)]);
    }

    [Fact]
    public void A_share_that_is_not_mounted_gets_no_folder_and_a_closed_store_no_bytes()
    {
        using var unmounted = new FolderStore(_disk, "/missing");
        var refusal = Assert.Throws<IOException>(() => unmounted.TryCreate("key", new MemoryStream([1])));
        Assert.StartsWith("The folder /missing does not exist.", refusal.Message, StringComparison.Ordinal);

        _disk.Interleave = _store.Dispose;

        Assert.ThrowsAny<IOException>(Write);
    }

    [Theory]
    [InlineData("Open")]
    [InlineData("Write")]
    [InlineData("Flush")]
    public void A_failure_of_the_share_does_not_pass_for_a_rival_and_leaves_no_draft(string step)
    {
        _disk.Faults = new NthOperationFault(Enum.Parse<DiskOperationKind>(step), 1, new(DiskFailure.Io));

        using FolderStore store = WithLinks();
        var thrown = Assert.Throws<IOException>(() => store.TryCreate("key", new MemoryStream([1])));

        Assert.Equal((DiskFailure.Io, 0), (Assert.IsType<DiskException>(thrown.InnerException).Failure, _disk.List("/share").Count));
    }

    [Fact]
    public void An_object_that_was_created_survives_a_power_cut_and_needs_only_its_own_size()
    {
        using FolderStore store = WithLinks();
        _disk.CapacityBytes = 3;

        Assert.True(store.TryCreate("key", new MemoryStream([1, 2, 3])));
        _disk.Crash(CrashPolicies.LoseUnsynced);

        Assert.Equal([new RemoteEntry("key", 3)], _store.List(""));
    }

    [Fact]
    public void Writes_share_their_buffer() => Assert.InRange(
        Enumerable.Range(0, 20).Select(_ =>
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            Write();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }).Order().ElementAt(10),
        0,
        200_000);

    /// <summary>A disk in memory has no links, but a rename does the same for a key that is free.</summary>
    private FolderStore WithLinks() => new(
        _disk.Replacing(nameof(IDisk.Link), paths =>
        {
            _disk.Rename((string)paths[0]!, (string)paths[1]!);
            return null;
        }),
        "/share");

    private void Write() => _store.Write("a/b/c", new MemoryStream([1, 2, 3]));
}
