using Sluice.Streams.Tasks;
using Sluice.Streams.Topologies;

namespace Sluice.Streams.Runtime;

/// <summary>
/// The partitions whose records have gone into the state, as far as this instance knows. Each committed offset names some of them, so
/// that the remaining offsets can tell a partition whose offset is gone from one that is new.
/// </summary>
/// <remarks>
/// The topics that feed state form a ring in ordinal order. An offset has a mark <c>/read/TOPIC</c> for four of them, from its own topic
/// or the next one on. So its size doesn't grow with the topology, and whichever topics lose their offsets, a remaining topic names one.
/// Bit i of a mark says that partition 63n + i has had a committed offset above 0. The offset's own partition is among these 63.
/// </remarks>
internal sealed class ReadPartitions(Topology topology)
{
    public const int MarksPerOffset = 4;

    private const int PartitionsPerMark = 63;

    private readonly string[] _ring = [.. topology.FindStateSources().Order(StringComparer.Ordinal)];
    private readonly Dictionary<(string Topic, int Block), long> _bits = [];
    private readonly HashSet<int> _inputMarks = [];
    private readonly Lock _lock = new(); // Tasks start in the background.
    private volatile int _version;

    /// <summary>Rises with each partition that becomes known.</summary>
    public int Version => _version;

    /// <summary>True if the partition feeds state, and one of the offsets says that it was read.</summary>
    public bool IsNamedBy(IEnumerable<TopicPartitionOffset> offsets, TopicPartition partition) => FeedsState(partition.Topic)
        && offsets.Any(offset =>
            FindBlock(offset.Partition) == FindBlock(partition.Partition)
            && (ReadBits(offset, partition.Topic) & FindBit(partition.Partition)) != 0);

    public bool Contains(TopicPartition partition) => (GetBits(partition.Topic, partition.Partition) & FindBit(partition.Partition)) != 0;

    public bool FeedsState(string topic) => Array.BinarySearch(_ring, topic, StringComparer.Ordinal) >= 0;

    /// <summary>Returns the marks of <see cref="FedTopics"/> for all topics that have fed state, also in earlier versions.</summary>
    public int[] ListInputMarks()
    {
        lock (_lock) return [.. _inputMarks];
    }

    /// <param name="committed">Offsets whose commit is confirmed.</param>
    public void Add(IEnumerable<TopicPartitionOffset> committed)
    {
        foreach (TopicPartitionOffset offset in committed)
        {
            lock (_lock) _inputMarks.UnionWith(FedTopics.ReadInputMarks(offset));
            if (offset.Offset.Value <= 0 || !FeedsState(offset.Topic)) continue;
            lock (_lock)
            {
                long known = GetBits(offset.Topic, offset.Partition);
                long bits = _bits[(offset.Topic, FindBlock(offset.Partition))] = known | FindBit(offset.Partition);
                if (bits != known) _version++;
            }
        }
    }

    /// <summary>True if the offsets have all the marks that they would get now.</summary>
    public bool AreUpToDate(IEnumerable<TopicPartitionOffset> offsets) => offsets.All(offset =>
        ListNeighbors(offset.Topic).All(topic => (GetBits(topic, offset.Partition) & ~ReadBits(offset, topic)) == 0));

    /// <summary>Sets the marks for the offset of an input.</summary>
    /// <param name="isReadNow">Says whether the same transaction commits an offset above 0 for a topic's partition of that number.</param>
    public void WriteMarks(TaskMarks marks, TopicPartition input, Func<string, bool> isReadNow)
    {
        foreach (string topic in ListNeighbors(input.Topic))
        {
            long bits = GetBits(topic, input.Partition) | (isReadNow(topic) ? FindBit(input.Partition) : 0);
            if (bits != 0) marks.Set(NameMark(topic), bits);
        }
    }

    /// <summary>Makes room for the marks of the task's next input.</summary>
    public void RemoveMarks(TaskMarks marks, TopicPartition input)
    {
        foreach (string topic in ListNeighbors(input.Topic)) marks.Set(NameMark(topic), -1);
    }

    private static string NameMark(string topic) => $"/read/{topic}";

    private static int FindBlock(int partition) => partition / PartitionsPerMark;

    private static long FindBit(int partition) => 1L << (partition % PartitionsPerMark);

    private static long ReadBits(TopicPartitionOffset offset, string topic) =>
        Math.Max(0, TaskMarks.Find(offset.Metadata, NameMark(topic)));

    private long GetBits(string topic, int partition)
    {
        lock (_lock) return _bits.GetValueOrDefault((topic, FindBlock(partition)));
    }

    private IEnumerable<string> ListNeighbors(string topic)
    {
        int place = Array.BinarySearch(_ring, topic, StringComparer.Ordinal);
        int first = place >= 0 ? place : ~place;
        for (int i = 0; i < Math.Min(MarksPerOffset, _ring.Length); i++) yield return _ring[(first + i) % _ring.Length];
    }
}
