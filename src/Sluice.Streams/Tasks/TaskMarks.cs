using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Sluice.Streams.Tasks;

/// <summary>Keeps the marks of a task in the metadata of its offsets, so that they commit with everything else.</summary>
/// <remarks>
/// The format is Java's, big-endian and in Base64: the byte 2, the partition's time (int64), the number of marks (int32), and for each the
/// length of its name (int32), the name, and the value (int64). Names are hashed, because brokers take only 4,096 characters by default.
/// </remarks>
internal sealed class TaskMarks
{
    /// <summary>Each store causes at most two marks. Those of 80 stores take 3,908 characters.</summary>
    public const int MaxStores = 80;

    private const byte Version = 2;
    private const int HeaderBytes = 1 + sizeof(long) + sizeof(int);
    private const int NameBytes = 6;
    private const int MarkBytes = sizeof(int) + NameBytes + sizeof(long);
    private const string SequenceName = "number";

    private readonly Dictionary<string, Mark> _marks = new() { [SequenceName] = new() };
    private Mark[] _all = [];

    /// <summary>Returns the value of a mark in an offset's metadata, or -1.</summary>
    public static long Find(string? metadata, string name)
    {
        var marks = new TaskMarks();
        Mark mark = marks.Get(name);
        marks.Read(metadata);
        return mark.Value;
    }

    public Mark Get(string name)
    {
        string hash = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..NameBytes];
        if (_marks.TryGetValue(hash, out Mark? mark)) return mark;
        _marks[hash] = mark = new Mark();
        _all = [.. _all, mark];
        return mark;
    }

    public void Save()
    {
        foreach (Mark mark in _all) mark.Saved = mark.Value;
    }

    public void Undo()
    {
        foreach (Mark mark in _all) mark.Value = mark.Saved;
    }

    public string Write(long partitionTime)
    {
        _marks[SequenceName].Value++;
        Span<byte> bytes = stackalloc byte[HeaderBytes + (_marks.Count * MarkBytes)];
        bytes[0] = Version;
        BinaryPrimitives.WriteInt64BigEndian(bytes[1..], partitionTime);
        BinaryPrimitives.WriteInt32BigEndian(bytes[(1 + sizeof(long))..], _marks.Count);
        Span<byte> rest = bytes[HeaderBytes..];
        foreach ((string name, Mark mark) in _marks)
        {
            BinaryPrimitives.WriteInt32BigEndian(rest, NameBytes);
            Encoding.ASCII.GetBytes(name, rest[sizeof(int)..]);
            BinaryPrimitives.WriteInt64BigEndian(rest[(sizeof(int) + NameBytes)..], mark.Value);
            rest = rest[MarkBytes..];
        }
        return Convert.ToBase64String(bytes);
    }

    /// <summary>Takes over the marks, and returns the partition's time. That is -1 if a tool has committed the offset.</summary>
    public long Read(string? metadata)
    {
        byte[] bytes = new byte[metadata?.Length ?? 0];
        if (!Convert.TryFromBase64String(metadata ?? "", bytes, out int length) || length <= sizeof(long) || bytes[0] != Version) return -1;
        Dictionary<string, long> found = [];
        for (int at = HeaderBytes; at + MarkBytes <= length; at += MarkBytes)
        {
            ReadOnlySpan<byte> entry = bytes.AsSpan(at, MarkBytes);
            if (BinaryPrimitives.ReadInt32BigEndian(entry) != NameBytes) break;
            string name = Encoding.ASCII.GetString(entry.Slice(sizeof(int), NameBytes));
            found[name] = BinaryPrimitives.ReadInt64BigEndian(entry[^sizeof(long)..]);
        }

        // After a change of the topology, inputs can come from different tasks, or have an old commit. The newest one counts.
        bool isNewest = found.GetValueOrDefault(SequenceName, -1) > _marks[SequenceName].Value;
        foreach ((string name, long value) in found)
        {
            if (_marks.TryGetValue(name, out Mark? mark) && (isNewest || mark.Value < 0)) mark.Value = value;
        }
        return BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(1));
    }
}
