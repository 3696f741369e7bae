using Sluice.Storage.Remote;
using Sluice.TestKit;

namespace Sluice.Load.Servers;

/// <summary>An empty S3 bucket in SeaweedFS, behind a proxy that delays requests and counts those that a cloud would bill.</summary>
internal sealed class FarStore : IDisposable
{
    private readonly StoreServer _server = new("seaweed", TestKit.ServerProperties.FreePort());
    private long _puts;
    private long _gets;
    private long _listings;
    private long _deletes;

    private FarStore(int roundTripMs) => Proxy = new Proxy(_server.Port) { RoundTripMs = roundTripMs, BeforeRequest = Count };

    /// <summary>Counts the bytes, and can change the delay or lose requests.</summary>
    public Proxy Proxy { get; }

    public long Puts => Volatile.Read(ref _puts);

    /// <summary>The reads of objects, without the listings.</summary>
    public long Gets => Volatile.Read(ref _gets);

    public long Listings => Volatile.Read(ref _listings);

    public long Deletes => Volatile.Read(ref _deletes);

    /// <summary>The settings for a node of Sluice. They name the region and the credentials, so that it searches for neither.</summary>
    public string[] Settings
    {
        get
        {
            StoreAddress address = _server.Through(Proxy.Address);
            return
            [
                "remote.log.storage.system.enable=true",
                $"sluice.remote.storage.url={address}",
                $"sluice.remote.storage.endpoint={address.Endpoint}",
                "sluice.remote.storage.region=us-east-1",
                $"sluice.remote.storage.access.key.id={address.KeyId}",
                $"sluice.remote.storage.secret={address.Secret}",
            ];
        }
    }

    /// <exception cref="NotSupportedException">SeaweedFS is not installed.</exception>
    public static FarStore Start(int roundTripMs)
    {
        if (!File.Exists($"{StoreServer.Emulators}/seaweed/bin/weed"))
        {
            throw new NotSupportedException(
                "SeaweedFS is missing: run `micromamba create -p DIR/seaweed -c conda-forge seaweedfs=4.18`, and set SLUICE_EMULATORS=DIR");
        }

        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true"); // the nodes inherit it
        var store = new FarStore(roundTripMs);
        try
        {
            store.Restart();
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Kills SeaweedFS. The proxy then closes each new connection at once.</summary>
    public void Kill() => _server.Kill();

    /// <summary>Starts SeaweedFS with the address and the files that it had, and waits until it listens.</summary>
    public void Restart()
    {
        _server.Kill();
        _server.StartAsync().GetAwaiter().GetResult();
    }

    /// <summary>Returns the sizes of all objects by their keys, past the proxy.</summary>
    public Dictionary<string, long> List() => _server.ListAsync().GetAwaiter().GetResult();

    public void Dispose()
    {
        Proxy.Dispose();
        _server.Dispose();
    }

    /// <summary>A client sends a request only when it has the response before, so each request begins a piece.</summary>
    private void Count(ReadOnlySpan<byte> piece)
    {
        if (piece.StartsWith("PUT /"u8) || piece.StartsWith("POST /"u8)) Interlocked.Increment(ref _puts);
        else if (piece.StartsWith("DELETE /"u8)) Interlocked.Increment(ref _deletes);
        else if (piece.StartsWith("GET /"u8)) Interlocked.Increment(ref piece.IndexOf("list-type=2"u8) >= 0 ? ref _listings : ref _gets);
    }
}
