using System.Buffers;
using Sluice.Streams.Tasks;

namespace Sluice.Streams.Runtime;

/// <summary>
/// The records that a task has written since its last commit. They reach the producer only then. So no transaction is open while a handler
/// runs, however slow that is, and one task can drop its work without the others.
/// </summary>
internal sealed class OutputBuffer
{
    private const int EntryBytes = 40;

    private Entry[] _entries = [];
    private byte[] _bytes = [];
    private int _used;

    public int Count { get; private set; }

    /// <summary>About the memory that the records take.</summary>
    public long Bytes => _used + ((long)Count * EntryBytes);

    /// <summary>Its bytes are valid until the buffer changes.</summary>
    public OutputRecord this[int index]
    {
        get
        {
            ref readonly Entry entry = ref _entries[index];
            ReadOnlyMemory<byte>? value = Slice(entry.Start + Math.Max(0, entry.KeyLength), entry.ValueLength);
            return new(entry.Topic, Slice(entry.Start, entry.KeyLength), value, entry.Timestamp, entry.Headers, entry.WindowBytes);
        }
    }

    public string GetTopic(int index) => _entries[index].Topic;

    public void Add(in OutputRecord record)
    {
        if (Count == _entries.Length) Grow(ref _entries, Count, Count + 1);
        int start = _used;
        int keyLength = Append(record.Key);
        int valueLength = Append(record.Value);
        _entries[Count++] = new Entry(record.Topic, record.Headers, record.Timestamp, start, keyLength, valueLength, record.WindowBytes);
    }

    /// <summary>Keeps only the first records.</summary>
    public void Truncate(int count)
    {
        if (count >= Count) return;
        _used = _entries[count].Start;
        Array.Clear(_entries, count, Count - count);
        Count = count;
    }

    /// <summary>Gives the memory back, because tasks take turns at being busy.</summary>
    public void Clear()
    {
        Truncate(0);
        ArrayPool<Entry>.Shared.Return(_entries);
        ArrayPool<byte>.Shared.Return(_bytes);
        (_entries, _bytes, _used) = ([], [], 0);
    }

    private static void Grow<T>(ref T[] array, int used, int needed)
    {
        T[] larger = ArrayPool<T>.Shared.Rent(Math.Max(needed, 1024));
        array.AsSpan(0, used).CopyTo(larger);
        ArrayPool<T>.Shared.Return(array, clearArray: typeof(T) != typeof(byte));
        array = larger;
    }

    private int Append(in ReadOnlyMemory<byte>? part)
    {
        if (part is not { } bytes) return -1;
        if (bytes.Length > _bytes.Length - _used) Grow(ref _bytes, _used, checked(_used + bytes.Length));
        bytes.Span.CopyTo(_bytes.AsSpan(_used));
        _used += bytes.Length;
        return bytes.Length;
    }

    private ReadOnlyMemory<byte>? Slice(int start, int length)
    {
        if (length < 0) return null;
        return new ReadOnlyMemory<byte>(_bytes, start, length);
    }

    /// <summary>A length of −1 stands for null.</summary>
    private readonly record struct Entry(
        string Topic, Headers Headers, long Timestamp, int Start, int KeyLength, int ValueLength, int WindowBytes);
}
