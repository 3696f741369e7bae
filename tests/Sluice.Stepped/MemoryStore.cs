using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Storage.Remote;

namespace Sluice.Stepped;

/// <summary>A remote store in memory that several nodes share. It can do all that <see cref="IRemoteStore"/> warns of.</summary>
internal sealed class MemoryStore : IRemoteStore
{
    private readonly List<Action> _late = [];

    /// <summary>What a node needs to use it.</summary>
    public static (string, string)[] Settings { get; } =
        [("remote.log.storage.system.enable", "true"), ("sluice.remote.storage.url", "s3://memory")];

    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The objects without the presence marks of brokers.</summary>
    public SortedDictionary<string, byte[]> Records =>
        new(Objects.Where(static one => !IsOfPresence(one.Key)).ToDictionary(), StringComparer.Ordinal);

    /// <summary>Gets the name of a method and its key, and decides how the call ends.</summary>
    public Func<string, string, StoreFault> Faults { get; set; } = static (_, _) => StoreFault.None;

    /// <summary>Runs after a call has taken effect and before it returns.</summary>
    public Action? Interleave { get; set; }

    /// <summary>True if somebody has called while holding the lock of a partition.</summary>
    public bool WasUsedUnderLock { get; private set; }

    /// <summary>The listings of anything but presence marks.</summary>
    public int Listings { get; private set; }

    public int PresenceListings { get; private set; }

    public long ListedEntries { get; private set; }

    public long ReadBytes { get; private set; }

    public static bool IsOfPresence(string key) => key.Contains($"/{PresenceMark.FolderName}", StringComparison.Ordinal);

    public void Write(string key, Stream content)
    {
        byte[] bytes = new byte[content.Length];
        content.ReadExactly(bytes);
        Call(
            nameof(Write), key, () => Objects[key] = bytes, tear: () => Objects[key] = bytes[..(bytes.Length / 2)],
            damage: () => bytes[Crc32C.Compute(bytes) % bytes.Length] ^= 1);
    }

    public int Read(string key, long position, Span<byte> buffer)
    {
        byte[]? bytes = null;
        Call(nameof(Read), key, () => bytes = Objects.GetValueOrDefault(key));
        using var content = new MemoryStream(bytes ?? throw new FileNotFoundException($"There is no {key}.")) { Position = position };
        int count = content.Read(buffer);
        ReadBytes += count;
        return count;
    }

    public IReadOnlyList<RemoteEntry> List(string folder) => List(folder, "");

    public IReadOnlyList<RemoteEntry> List(string folder, string prefix)
    {
        RemoteEntry[] entries = [];
        string beginning = folder + prefix;
        IEnumerable<RemoteEntry> found =
            from one in Objects
            where one.Key.StartsWith(beginning, StringComparison.Ordinal)
            let name = one.Key[folder.Length..]
            select name.Contains('/') ? new RemoteEntry(name[..(name.IndexOf('/') + 1)], 0) : new RemoteEntry(name, one.Value.Length);
        Call(nameof(List), folder, () => entries = [.. found.Distinct().Reverse()]);
        if (IsOfPresence(folder)) PresenceListings++;
        else (Listings, ListedEntries) = (Listings + 1, ListedEntries + entries.Length);
        return entries;
    }

    public void Delete(string key) => Call(nameof(Delete), key, () => Objects.Remove(key));

    /// <summary>Lets the calls take effect that have failed with <see cref="StoreFault.Late"/>.</summary>
    public void DeliverLate()
    {
        _late.ForEach(static effect => effect());
        _late.Clear();
    }

    /// <summary>Does nothing, because other nodes go on.</summary>
    public void Dispose()
    {
    }

    private void Call(string method, string key, Action effect, Action? tear = null, Action? damage = null)
    {
        WasUsedUnderLock |= LeafLock.IsAnyHeldByCurrentThread;
        StoreFault fault = Faults(method, key);
        if (fault == StoreFault.Damaged) damage?.Invoke();
        if (fault is StoreFault.None or StoreFault.Unconfirmed or StoreFault.Damaged) effect();
        if (fault == StoreFault.Torn) tear?.Invoke();
        if (fault == StoreFault.Late) _late.Add(effect);
        Interleave?.Invoke();
        if (fault is not (StoreFault.None or StoreFault.Damaged)) throw new IOException($"{method} of {key} has failed: {fault}");
    }
}
