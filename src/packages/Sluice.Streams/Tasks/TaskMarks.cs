using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Sluice.Base;

namespace Sluice.Streams.Tasks;

/// <summary>Keeps the marks of a task in the metadata of its offsets, so that they commit with everything else.</summary>
/// <remarks>
/// The format is big-endian and in Base64. It begins as Java's does: the byte 2, the partition's time (int64), and 0 (int32) for no
/// entries. Each mark follows with a hash of its name (int32) and its value (int64), because brokers take only 4,096 characters by default.
/// The marks behind the mark <c>/fed</c> name the internal topics that the task feeds, and those that earlier versions of the topology
/// fed. Once records have passed without such a topic, its value <c>v</c> becomes <c>-2 - v</c>.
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
    private readonly Dictionary<int, long> _fed = [];
    private readonly Dictionary<int, long> _fedEarlier = [];
    private Mark[] _all = [];

    /// <summary>Returns the value of a mark in an offset's metadata, or -1.</summary>
    public static long Find(string? metadata, string name)
    {
        var marks = new TaskMarks();
        Mark mark = marks.Get(name);
        marks.Read(metadata);
        return mark.Value;
    }

    /// <summary>If records have passed while an internal topic was not fed, returns the last value of the topic's mark.</summary>
    public static long? FindGap(string? metadata, string topic) => Find(metadata, topic) is < -1 and var value ? Flip(value) : null;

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

    /// <summary>Notes that the task feeds an internal topic. <see cref="Find"/> returns the value.</summary>
    public void SetFed(string topic, long value)
    {
        Check.That(value >= 0);
        _fed[Hash(topic)] = value;
        _fedEarlier.Remove(Hash(topic));
    }

    /// <summary>The internal topics that only an earlier version has fed have a gap from now on.</summary>
    public void OnRecordsPassed()
    {
        foreach ((int id, long value) in _fedEarlier) _fedEarlier[id] = Math.Min(value, Flip(value));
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
        List<KeyValuePair<int, long>> all = [.. _marks.Select(static one => KeyValuePair.Create(one.Key, one.Value.Value))];
        if (_fed.Count + _fedEarlier.Count > 0) all.AddRange([new(FedId, 0), .. _fed]);
        all.AddRange(_fedEarlier.Take(MaxMarks - all.Count));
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
        byte[] bytes = new byte[metadata?.Length ?? 0];
        if (!Convert.TryFromBase64String(metadata ?? "", bytes, out int length) || length <= sizeof(long) || bytes[0] != Version) return -1;
        Dictionary<int, long> found = [];
        for (int at = HeaderBytes; at + MarkBytes <= length; at += MarkBytes)
        {
            ReadOnlySpan<byte> entry = bytes.AsSpan(at, MarkBytes);
            (int id, long value) = (BinaryPrimitives.ReadInt32BigEndian(entry), BinaryPrimitives.ReadInt64BigEndian(entry[sizeof(int)..]));

            // A gap in any input counts, and gaps are negative.
            if (found.ContainsKey(FedId)) _fedEarlier[id] = Math.Min(value, _fedEarlier.GetValueOrDefault(id, value));
            found[id] = value;
        }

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

    private static long Flip(long value) => -2 - value;

    private static int Hash(string text) =>
        Hashes.GetOrAdd(text, static name => BinaryPrimitives.ReadInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(name))));

    private static StreamsFailedException LayoutChanged(string step, string layout) => new(new Error(
        ErrorCode.InvalidConfig,
        "SLU5360",
        $"The {step} now has {layout}, unlike the version of the application that has written its state. Its results would be wrong. "
        + "Undo the change. Or give it a new name, with which it begins empty, and add its old store to options.RetiredStores.",
        IsFatal: true));
}
