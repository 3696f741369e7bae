using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;

namespace Sluice.Streams.Tasks;

/// <summary>Keeps the marks of a task in the metadata of its offsets, so that they commit with everything else.</summary>
/// <remarks>
/// The format is big-endian and in Base64. It begins as Java's does: the byte 2, the partition's time (int64), and 0 (int32) for no
/// entries. Each mark follows with a hash of its name (int32) and its value (int64), because brokers take only 4,096 characters by default.
/// The marks of <see cref="Fed"/> come last, behind the mark <c>/fed</c>.
/// </remarks>
internal sealed class TaskMarks
{
    /// <summary>Each store causes at most three marks. Those of 80 stores take 3,892 characters.</summary>
    public const int MaxStores = 80;

    private const byte Version = 2;
    private const int HeaderBytes = 1 + sizeof(long) + sizeof(int);
    private const int MarkBytes = sizeof(int) + sizeof(long);
    private const int SequenceId = 0;
    private const int MaxMarks = ((4_096 / 4 * 3) - HeaderBytes) / MarkBytes;

    /// <summary>Names come from topologies, so there are few.</summary>
    private static readonly ConcurrentDictionary<string, int> Hashes = [];

    private static readonly int FedId = Hash("/fed");

    private readonly Dictionary<int, Mark> _marks = new() { [SequenceId] = new() };
    private readonly Dictionary<int, (string Step, string Layout)> _layouts = [];
    private Mark[] _all = [];

    /// <summary>Marks that belong to one input, and outlast the topology that has written them. They take the room that is left.</summary>
    public (int Id, long Value)[] Fed { get; set; } = [];

    /// <summary>Returns the value of a mark in an offset's metadata, or -1.</summary>
    public static long Find(string? metadata, string name)
    {
        var marks = new TaskMarks();
        Mark mark = marks.Get(name);
        marks.Read(metadata);
        return mark.Value;
    }

    /// <summary>Returns what <see cref="Fed"/> was when an offset's metadata was written.</summary>
    public static Dictionary<int, long> ReadFed(string? metadata) =>
        ListMarks(Decode(metadata)).SkipWhile(static mark => mark.Id != FedId).Skip(1).DistinctBy(static mark => mark.Id).ToDictionary();

    /// <summary>Returns the id of the mark with this name.</summary>
    public static int Hash(string text) =>
        Hashes.GetOrAdd(text, static name => BinaryPrimitives.ReadInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name))));

    public Mark Get(string name)
    {
        int hash = Hash(name);
        if (_marks.TryGetValue(hash, out Mark? mark)) return mark;
        _marks[hash] = mark = new Mark();
        _all = [.. _all, mark];
        return mark;
    }

    /// <summary>Adds a number that no step uses, for <see cref="Find"/>. The value -1 takes no room.</summary>
    public void Set(string name, long value)
    {
        if (value == -1) _marks.Remove(Hash(name));
        else _marks[Hash(name)] = new Mark { Value = value };
    }

    /// <summary>Makes <see cref="Read"/> refuse state that a step with this name has written in another layout.</summary>
    /// <param name="step">Both texts are stored as hashes, so their wording must never change.</param>
    public void RequireLayout(string step, string layout)
    {
        _marks[Hash(step)] = new Mark { Value = Hash(layout) };
        _layouts[Hash(step)] = (step, layout);
    }

    public void Save()
    {
        foreach (Mark mark in _all) mark.Saved = mark.Value;
    }

    public void Undo()
    {
        foreach (Mark mark in _all) mark.Value = mark.Saved;
    }

    /// <summary>Fills a list with the marks that have risen since <see cref="Save"/>.</summary>
    public void ListRaised(List<(Mark Mark, long Value)> into)
    {
        into.Clear();
        foreach (Mark mark in _all)
        {
            if (mark.Value > mark.Saved) into.Add((mark, mark.Value));
        }
    }

    public string Write(long partitionTime)
    {
        _marks[SequenceId].Value++;
        List<(int Id, long Value)> all = [.. _marks.Select(static one => (one.Key, one.Value.Value))];
        if (Fed.Length > 0) all.AddRange(Fed.Prepend((FedId, 0)).Take(MaxMarks - all.Count));
        Span<byte> bytes = stackalloc byte[HeaderBytes + (all.Count * MarkBytes)];
        bytes[0] = Version;
        BinaryPrimitives.WriteInt64BigEndian(bytes[1..], partitionTime);
        BinaryPrimitives.WriteInt32BigEndian(bytes[(1 + sizeof(long))..], 0);
        Span<byte> rest = bytes[HeaderBytes..];
        foreach ((int id, long value) in all)
        {
            BinaryPrimitives.WriteInt32BigEndian(rest, id);
            BinaryPrimitives.WriteInt64BigEndian(rest[sizeof(int)..], value);
            rest = rest[MarkBytes..];
        }
        return Convert.ToBase64String(bytes);
    }

    /// <summary>Takes over the marks, and returns the partition's time. That is -1 if a tool has committed the offset.</summary>
    public long Read(string? metadata)
    {
        byte[] bytes = Decode(metadata);
        if (bytes is []) return -1;
        Dictionary<int, long> found = [];
        foreach ((int id, long value) in ListMarks(bytes)) found[id] = value;

        // After a change of the topology, inputs can come from different tasks, or have an old commit. The newest one counts.
        bool isNewest = found.GetValueOrDefault(SequenceId, -1) > _marks[SequenceId].Value;
        foreach ((int id, long value) in found)
        {
            if (!_marks.TryGetValue(id, out Mark? mark)) continue;
            if (value != mark.Value && _layouts.TryGetValue(id, out var required)) throw LayoutChanged(required.Step, required.Layout);
            if (isNewest || mark.Value < 0) mark.Value = value;
        }
        return BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(1));
    }

    /// <summary>Returns no bytes if the metadata has another format.</summary>
    private static byte[] Decode(string? metadata)
    {
        byte[] bytes = new byte[metadata?.Length ?? 0];
        bool hasTime = Convert.TryFromBase64String(metadata ?? "", bytes, out int length) && length > sizeof(long);
        return hasTime && bytes[0] == Version ? bytes[..length] : [];
    }

    private static IEnumerable<(int Id, long Value)> ListMarks(byte[] bytes)
    {
        for (int at = HeaderBytes; at + MarkBytes <= bytes.Length; at += MarkBytes)
        {
            int id = BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(at));
            yield return (id, BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(at + sizeof(int))));
        }
    }

    private static StreamsFailedException LayoutChanged(string step, string layout) => new(new Error(
        ErrorCode.InvalidConfig,
        "SLU5360",
        $"The {step} now has {layout}, unlike the version of the application that has written its state. Its results would be wrong. "
        + "Undo the change. Or give it a new name, with which it begins empty, and add its old store to options.RetiredStores.",
        IsFatal: true));
}
