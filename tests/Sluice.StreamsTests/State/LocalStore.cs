using System.Text;
using Sluice.Streams.Sqlite;
using Sluice.Streams.State;

namespace Sluice.StreamsTests.State;

/// <summary>One store of texts with real files. Its changelog is a list, unless a test restores it from a cluster.</summary>
internal sealed class LocalStore : IChangelogWriter, IAsyncDisposable
{
    private static readonly ISerde<string> Texts = SerdeRegistry.Default.Get<string>();

    private readonly TemporaryDirectory _root = new();

    public LocalStore(bool isSqlite, StoreDescription? description = null)
    {
        Description = description ?? new StoreDescription("s", StoreKind.KeyValue);
        Folder = StateFolder.Open("app", _root.Path, isSqlite ? SqliteEngine.Open : null, Clock, Warnings);
        FilePath = Path.Combine(Folder.Path!, "s-0", isSqlite ? "state.db" : "snapshot");
        State = new TaskState(Folder, 0, [Description]);
    }

    public StoreDescription Description { get; set; }

    public ShiftedClock Clock { get; } = new();

    public Warnings Warnings { get; } = new();

    public StateFolder Folder { get; }

    public string FilePath { get; }

    public List<ConsumeResult<byte[], byte[]>> Changelog { get; } = [];

    public TaskState State { get; private set; }

    public CommittedStore Committed => State.Stores[0];

    public Store<string, string> Store => State.Get("s", Texts, Texts);

    /// <summary>The committed entries, as in "a=1 b=2".</summary>
    public string Content => string.Join(' ', Committed.QueryAll()
        .Select(static entry => $"{Encoding.UTF8.GetString(entry.Key)}={Encoding.UTF8.GetString(entry.Cell.Value!)}")
        .Order(StringComparer.Ordinal));

    /// <summary>Opens the files, and applies what they lack of the list.</summary>
    public async Task OpenAsync()
    {
        await State.OpenAsync(default);
        var end = new ChangelogPosition(new Uuid(7, 7), Changelog.Count, 0, 0);
        await Committed.ApplyAsync(Changelog.Skip((int)Committed.Position.Offset).ToArray(), end, default);
    }

    public async Task CloseAsync()
    {
        await State.DisposeAsync();
        State = new TaskState(Folder, 0, [Description]);
    }

    public void Commit()
    {
        State.WriteChanges(this);
        State.Commit(_ => Changelog.Count - 1);
        State.Maintain();
    }

    /// <summary>Lets a save fall due, and waits for it.</summary>
    public Task SaveAsync()
    {
        Clock.Shift += TimeSpan.FromSeconds(11);
        return Until.TrueAsync(() =>
        {
            State.Maintain();
            return Folder.ReadOffsets().GetValueOrDefault(("s", 0)) == Committed.Position.Offset;
        });
    }

    /// <summary>Closes the store, and puts its files back as they were before, which is how a kill leaves them.</summary>
    public async Task KillAsync()
    {
        Dictionary<string, byte[]> files = Directory.GetFiles(Path.GetDirectoryName(FilePath)!).ToDictionary(path => path, ReadOpenFile);
        await CloseAsync();
        foreach ((string path, byte[] bytes) in files) await File.WriteAllBytesAsync(path, bytes);
    }

    public void Write(TopicPartition changelog, ReadOnlyMemory<byte> key, byte[]? value, long timestamp) => Changelog.Add(new()
    {
        Key = key.ToArray(),
        Value = value?.ToArray(),
        Timestamp = new Timestamp(timestamp, default),
    });

    public async ValueTask DisposeAsync()
    {
        await State.DisposeAsync();
        Folder.Dispose();
        _root.Dispose();
    }

    private static byte[] ReadOpenFile(string path)
    {
        using FileStream file = File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        byte[] bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }
}
