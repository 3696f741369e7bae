using System.Buffers;
using System.Runtime.CompilerServices;
using Sluice.Streams.Assignment;
using Sluice.Streams.Operators;
using Sluice.Streams.Runtime;
using Sluice.Streams.State;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Queries;

/// <summary>Answers queries from the committed state of the tasks that run here.</summary>
internal sealed class StateStore<TKey, TValue> : IStateStore<TKey, TValue>
{
    private const int MaxPreparations = 8;

    private readonly StreamsContext _context;
    private readonly Func<StreamTask[]> _findTasks;
    private readonly Subtopology _part;
    private readonly StoreDescription _store;
    private readonly ISerde<TKey> _keys;
    private readonly ISerde<TValue> _values;
    private readonly string _changelog;

    public StateStore(StreamsContext context, string name, Func<StreamTask[]> findTasks)
    {
        var known = context.Topology.StoreSerdes;
        if (!known.TryGetValue(name, out var serdes))
            throw new ArgumentException($"{context.Id} has no state {name}. It has [{string.Join(", ", known.Keys)}].", nameof(name));
        (_context, _findTasks) = (context, findTasks);
        _keys = serdes.Keys as ISerde<TKey>
            ?? throw new ArgumentException($"The keys of the state {name} are not of the type {typeof(TKey)}.", nameof(name));
        _values = serdes.Values as ISerde<TValue>
            ?? throw new ArgumentException($"The values of the state {name} are not of the type {typeof(TValue)}.", nameof(name));
        (_part, _store) = context.Topology.Subtopologies.SelectMany(static part => part.Stores, static (part, store) => (part, store))
            .First(found => found.store.Name == name);
        _changelog = _store.ChangelogTopic(context.Id);
    }

    public IReadOnlyList<StateLocation> GetLocations() => [.. Enumerable.Range(0, CountPartitions()).Select(Locate)];

    public async ValueTask<StateLocation> LocateAsync(TKey key, CancellationToken cancellationToken = default) =>
        Locate(FindPartition(await SerializeAsync(key, cancellationToken).ConfigureAwait(false)));

    public async ValueTask<TValue?> GetAsync(TKey key, CancellationToken cancellationToken = default) =>
        await ReadKeyAsync(key, hasWindows: false, cancellationToken).ConfigureAwait(false) is [var cell]
            ? await WhenReadyAsync(() => ReadValue(cell), cancellationToken).ConfigureAwait(false)
            : default;

    public async ValueTask<bool> ContainsKeyAsync(TKey key, CancellationToken cancellationToken = default) =>
        (await ReadKeyAsync(key, hasWindows: false, cancellationToken).ConfigureAwait(false)).Count > 0;

    public async IAsyncEnumerable<KeyValuePair<TKey, TValue>> ScanAsync(
        int? partition = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ThrowIfOtherKind(hasWindows: false);
        foreach (RawEntry entry in Scan(partition)) yield return await ReadEntryAsync(entry, cancellationToken).ConfigureAwait(false);
    }

    public async IAsyncEnumerable<KeyValuePair<Windowed<TKey>, TValue>> GetWindowsAsync(
        TKey key,
        DateTimeOffset? from = null,
        DateTimeOffset? until = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        foreach (Cell cell in await ReadKeyAsync(key, hasWindows: true, cancellationToken).ConfigureAwait(false))
        {
            if (StartOf(cell) < from || StartOf(cell) > until) continue;
            yield return new(WindowOf(key, cell), await WhenReadyAsync(() => ReadValue(cell), cancellationToken).ConfigureAwait(false));
        }
    }

    public async IAsyncEnumerable<KeyValuePair<Windowed<TKey>, TValue>> ScanWindowsAsync(
        int? partition = null,
        DateTimeOffset? from = null,
        DateTimeOffset? until = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ThrowIfOtherKind(hasWindows: true);
        foreach (RawEntry entry in Scan(partition))
        {
            if (StartOf(entry.Cell) < from || StartOf(entry.Cell) > until) continue;
            (TKey key, TValue value) = await ReadEntryAsync(entry, cancellationToken).ConfigureAwait(false);
            yield return new(WindowOf(key, entry.Cell), value);
        }
    }

    /// <summary>Calls a serde, which may first have to ask its schema registry.</summary>
    private static async ValueTask<T> WhenReadyAsync<T>(Func<T> call, CancellationToken cancellationToken)
    {
        for (int attempt = 0; ; attempt++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                return call();
            }
            catch (NotReadyException missing) when (attempt < MaxPreparations)
            {
                await missing.PrepareAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private DateTimeOffset StartOf(Cell cell) => EventTime.ToDate(_store.Kind == StoreKind.Session ? cell.Tag : cell.Time);

    /// <summary>The time of a session is its end, and it has no size.</summary>
    private Windowed<TKey> WindowOf(TKey key, Cell cell) =>
        new(key, StartOf(cell), EventTime.ToDate(cell.Time + _context.Topology.WindowSizesMs.GetValueOrDefault(_store.Name)));

    private TValue ReadValue(Cell cell) =>
        _values.Deserialize(cell.Value, false, new(MessageComponentType.Value, _changelog, Headers.Empty));

    private ValueTask<KeyValuePair<TKey, TValue>> ReadEntryAsync(RawEntry entry, CancellationToken cancellationToken) => WhenReadyAsync(
        () => KeyValuePair.Create(
            _keys.Deserialize(entry.Key, false, new(MessageComponentType.Key, _changelog, Headers.Empty)), ReadValue(entry.Cell)),
        cancellationToken);

    private ValueTask<ReadOnlyMemory<byte>> SerializeAsync(TKey key, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(key);
        return WhenReadyAsync(Serialize, cancellationToken);

        ReadOnlyMemory<byte> Serialize()
        {
            var bytes = new ArrayBufferWriter<byte>();
            _keys.Serialize(key, bytes, new(MessageComponentType.Key, _changelog));
            return bytes.WrittenMemory;
        }
    }

    private async ValueTask<List<Cell>> ReadKeyAsync(TKey key, bool hasWindows, CancellationToken cancellationToken)
    {
        ThrowIfOtherKind(hasWindows);
        ReadOnlyMemory<byte> bytes = await SerializeAsync(key, cancellationToken).ConfigureAwait(false);
        TaskRun run = FindRun(FindPartition(bytes));
        return Read(run, () => StoreOf(run).Query(bytes.Span));
    }

    private IEnumerable<RawEntry> Scan(int? partition)
    {
        int count = CountPartitions();
        if (partition < 0 || partition >= count)
            throw new ArgumentOutOfRangeException(nameof(partition), partition, $"The state {_store.Name} has {count} partitions.");
        TaskRun[] runs = partition is { } only ? [FindRun(only)] : [.. Enumerable.Range(0, count).Select(FindRun)];
        foreach (TaskRun run in runs)
        {
            using IEnumerator<RawEntry> entries = Read(run, () => StoreOf(run).QueryAll().GetEnumerator());
            Func<bool> moveNext = entries.MoveNext;
            while (Read(run, moveNext)) yield return entries.Current;
        }
    }

    /// <summary>The result counts only if the task still runs afterwards. A restore may have emptied its store meanwhile.</summary>
    private T Read<T>(TaskRun run, Func<T> read)
    {
        try
        {
            T result = read();
            if (run.Owner.Run == run) return result;
        }
        catch (StateException failure)
        {
            _context.Tally.LastError = failure; // The loop meets it too, and rebuilds the store.
        }
        throw RuntimeErrors.Unavailable(_store.Name, Locate(run.Owner.Partition));
    }

    private CommittedStore StoreOf(TaskRun run) => run.Owner.State.Stores.First(store => store.Description.Name == _store.Name);

    private TaskRun FindRun(int partition)
    {
        StateLocation location = Locate(partition);
        TaskRun? run = Array.Find(_findTasks(), task => task.Partition == partition && ReferenceEquals(task.Part, _part))?.Run;
        return location.IsLocal && run is not null ? run : throw RuntimeErrors.Unavailable(_store.Name, location);
    }

    private StateLocation Locate(int partition) =>
        _context.Assignor is { IsConfirmed: true, Orders: MemberOrders orders } && partition < orders.Endpoints.Length
            ? new StateLocation(partition, orders.Active.Contains(partition), orders.Endpoints[partition])
            : throw RuntimeErrors.Unavailable(_store.Name, null);

    private int FindPartition(ReadOnlyMemory<byte> key) =>
        _context.FindPartition(key.Span[..^((_keys as IWindowedSerde)?.WindowBytes ?? 0)], CountPartitions());

    private int CountPartitions() => _context.PartitionCounts is { Count: > 0 } counts
        ? _part.Sources.Where(static source => source.IsKeyed).DefaultIfEmpty(_part.Sources[0]).Max(source => counts[source.Name])
        : throw RuntimeErrors.Unavailable(_store.Name, null);

    private void ThrowIfOtherKind(bool hasWindows)
    {
        if (hasWindows == (_store.Kind != StoreKind.KeyValue)) return;
        throw new InvalidOperationException(hasWindows
            ? $"The state {_store.Name} has no windows. Call GetAsync or ScanAsync."
            : $"The state {_store.Name} has windows. Call GetWindowsAsync or ScanWindowsAsync.");
    }
}
