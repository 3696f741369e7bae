using Sluice.CloudStores;
using Sluice.Scenarios.Tiering;
using Sluice.Storage.Disks;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.OperationsTests.Tiering;

/// <summary>The contract of all stores. Those of clouds need emulators, which only <c>./campaign uploads</c> installs.</summary>
public sealed class RemoteStoreTests : IDisposable
{
    private StoreServer _server = null!;

    public static TheoryData<StoreKind> Kinds => StoreServer.Emulators is null ? [StoreKind.Folder] : [.. Enum.GetValues<StoreKind>()];

    public void Dispose() => _server.Dispose();

    [Theory, MemberData(nameof(Kinds))]
    public async Task An_object_is_read_in_parts_replaced_and_deleted(StoreKind kind)
    {
        using IRemoteStore store = Open(await StartAsync(kind));
        byte[] content = new byte[1_000_000];
        byte[] buffer = new byte[400_000];
        new Random(1).NextBytes(content);

        store.Write("a/b", new MemoryStream(content));

        Assert.Equal(content[7..400_007], buffer[..store.Read("a/b", 7, buffer)]);
        Assert.Equal(content[^3..], buffer[..store.Read("a/b", content.Length - 3, buffer)]);
        Assert.Equal(0, store.Read("a/b", content.Length + 1, buffer));
        store.Write("a/b", new MemoryStream([1, 2]));
        Assert.Equal([1, 2], buffer[..store.Read("a/b", 0, buffer)]);
        store.Delete("a/b");
        store.Delete("a/b");
        Assert.Throws<FileNotFoundException>(() => store.Read("a/b", 0, buffer));
        Assert.Empty(store.List(""));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_listing_has_all_that_is_directly_in_a_folder(StoreKind kind)
    {
        StoreAddress address = await StartAsync(kind);
        using IRemoteStore store = Open(kind == StoreKind.Azure ? address with { Secret = StoreServer.Signature } : address);
        int count = kind == StoreKind.Folder ? 3 : CloudStore.PageEntries + 3;
        RemoteEntry[] objects = [.. Enumerable.Range(0, count).Select(static number => new RemoteEntry($"{number:0000}", number % 3))];
        foreach (RemoteEntry one in objects) store.Write($"a/{one.Name}", new MemoryStream(new byte[one.Bytes]));
        store.Write("a/below/x", new MemoryStream([1]));
        store.Write("ab/x", new MemoryStream([1]));

        Assert.Equal([.. objects, new("below/", 0)], store.List("a/").OrderBy(static entry => entry.Name, StringComparer.Ordinal));
        Assert.Empty(store.List("none/"));
    }

    [Theory, MemberData(nameof(Kinds))]
    public async Task A_missing_or_closed_store_is_not_taken_for_an_empty_one(StoreKind kind)
    {
        StoreAddress address = await StartAsync(kind);
        using IRemoteStore missing = Open(address with { Place = $"{address.Place}-missing" });
        IRemoteStore closed = Open(address);
        closed.Dispose();

        Assert.All([missing, closed], static store =>
        {
            Assert.Throws<IOException>(() => store.Write("a/b", new MemoryStream([1])));
            Assert.Throws<IOException>(() => store.List("a/"));
            Assert.Throws<IOException>(() => store.Read("a/b", 0, new byte[1]));
            Assert.Throws<IOException>(() => store.Delete("a/b"));
        });
    }

    private static IRemoteStore Open(StoreAddress address) =>
        address.Kind == StoreKind.Folder ? new FolderStore(new PortableDisk(), address.Place) : new CloudStore(address);

    private async Task<StoreAddress> StartAsync(StoreKind kind)
    {
        _server = new StoreServer(kind, ServerProperties.FreePort());
        await _server.StartAsync();
        return _server.Address;
    }
}
