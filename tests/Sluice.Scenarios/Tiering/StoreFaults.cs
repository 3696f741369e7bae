using System.Text;
using Sluice.Storage.Remote;

namespace Sluice.Scenarios.Tiering;

/// <summary>Kills nodes while they use the store, and takes the store away. Each node reaches a server through its own proxy.</summary>
internal sealed class StoreFaults : IDisposable
{
    private readonly StoreServer _store;
    private readonly Random _random;
    private readonly Dictionary<NodeProcess, Proxy> _proxies;

    public StoreFaults(StoreServer store, IEnumerable<NodeProcess> nodes, Random random)
    {
        (_store, _random) = (store, random);
        _proxies = nodes.ToDictionary(static node => node, _ => new Proxy(store.Port));
        foreach ((NodeProcess node, Proxy proxy) in _proxies)
            node.OwnSettings = [$"sluice.remote.storage.endpoint={store.Through(proxy.Address).Endpoint}"];
    }

    /// <summary>Kills a leader while it uploads a segment. Returns the proof of that, or null if the kill came too late.</summary>
    public async Task<string?> KillInUploadAsync(NodeProcess leader, int partition, bool atMark)
    {
        if (_store.Kind == StoreKind.Folder)
        {
            string ending = atMark ? ".segment" : ".segment.uploading";
            string file = await KillAtFileAsync(leader, partition, change =>
                change.ChangeType != WatcherChangeTypes.Deleted && change.FullPath.EndsWith(ending, StringComparison.Ordinal));
            string stem = file[..^ending.Length];
            return File.Exists($"{stem}.segment.uploading") ? "an unfinished file is left"
                : File.Exists($"{stem}.done") ? null : "a segment is left without its mark";
        }
        int pieces = _random.Next(2, 12);
        await KillAtRequestAsync(leader, text => atMark
            ? text.StartsWith("PUT ", StringComparison.Ordinal) && text.Contains(".done", StringComparison.Ordinal)
            : text.Contains(UploadRun.Filler, StringComparison.Ordinal) && Interlocked.Decrement(ref pieces) == 0);
        return atMark ? "the mark of a stored segment was held back" : "the rest of a segment was held back";
    }

    /// <summary>Kills a leader after it has begun to delete objects.</summary>
    public Task KillInDeletionAsync(NodeProcess leader, int partition)
    {
        int deletions = 2;
        return _store.Kind == StoreKind.Folder
            ? KillAtFileAsync(leader, partition, static change => change.ChangeType == WatcherChangeTypes.Deleted)
            : KillAtRequestAsync(
                leader, text => text.StartsWith("DELETE ", StringComparison.Ordinal) && Interlocked.Decrement(ref deletions) == 0);
    }

    /// <summary>Makes the store unavailable: a server stops responding, or a folder vanishes as if it were unmounted.</summary>
    public async Task TakeStoreAwayAsync(Loss loss, Func<Task> meanwhile)
    {
        string folder = _store.Address.Place;
        if (_store.Kind == StoreKind.Folder) Directory.Move(folder, $"{folder}-away");
        foreach (Proxy proxy in _proxies.Values) proxy.Loss = loss;
        await meanwhile();

        // The connections are not cut. The nodes have to give them up themselves.
        foreach (Proxy proxy in _proxies.Values) proxy.Heal();
        if (_store.Kind == StoreKind.Folder) Directory.Move($"{folder}-away", folder);
    }

    public void Dispose()
    {
        foreach (Proxy proxy in _proxies.Values) proxy.Dispose();
    }

    private async Task KillAtRequestAsync(NodeProcess node, Func<string, bool> isMoment)
    {
        var held = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Proxy proxy = _proxies[node];
        proxy.BeforeRequest = bytes =>
        {
            if (!isMoment(Encoding.Latin1.GetString(bytes))) return;
            proxy.Loss = Loss.Everything;
            held.TrySetResult();
        };
        await held.Task.WaitAsync(UploadRun.Patience);
        node.Kill();
        proxy.BeforeRequest = null;
        proxy.Cut();
        proxy.Heal();
    }

    private async Task<string> KillAtFileAsync(NodeProcess node, int partition, Func<FileSystemEventArgs, bool> isMoment)
    {
        var killed = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watcher = new FileSystemWatcher(_store.Address.Place) { IncludeSubdirectories = true };
        watcher.Created += OnChange;
        watcher.Renamed += OnChange;
        watcher.Deleted += OnChange;
        watcher.EnableRaisingEvents = true;
        return await killed.Task.WaitAsync(UploadRun.Patience);

        void OnChange(object sender, FileSystemEventArgs change)
        {
            if (killed.Task.IsCompleted || !StoreChecker.BelongsTo(change.FullPath, UploadRun.Topic, partition) || !isMoment(change))
                return;
            node.Kill();
            killed.SetResult(change.FullPath);
        }
    }
}
