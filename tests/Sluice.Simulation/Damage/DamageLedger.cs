using Sluice.Metadata.Images;
using Sluice.Protocol.Records;
using Sluice.Stepped;

namespace Sluice.Simulation.Damage;

/// <summary>Remembers what was damaged since all replicas were last found sound, so that each record keeps a good copy.</summary>
internal sealed class DamageLedger
{
    private readonly List<SpoiltRange> _spoilt = [];
    private readonly Dictionary<(TopicPartition Partition, int Broker), (Uuid TopicId, long Offset)> _committed = [];
    private readonly HashSet<int> _forgetful = [];
    private readonly Dictionary<int, bool> _hasWrongLogStarts = []; // false if only the files that verify them were harmed
    private readonly List<(int Broker, int Life, int Scrubs, byte[] Bytes)> _unchecked = [];

    /// <summary>True once any file was damaged.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>True from a damage until the next <see cref="Close"/>.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>How often all replicas were found sound.</summary>
    public int Scrubs { get; private set; }

    /// <summary>The one broker whose logs may end early, or null.</summary>
    public int? Loser { get; private set; }

    /// <summary>The processes under which a file was damaged that only a start reads.</summary>
    public HashSet<(SteppedMember Broker, int Life)> MustRestart { get; } = [];

    /// <summary>Returns true if a line of the log says that a replica or a checkpoint is damaged.</summary>
    public static bool IsAlarm(string line) =>
        line.Contains("Found damage", StringComparison.Ordinal) || line.Contains("-checkpoint: its checksum", StringComparison.Ordinal);

    /// <summary>
    /// Notes how far the replicas of the running brokers are committed. That stays true when a broker stops, but not for a later topic
    /// of the same name.
    /// </summary>
    public void Observe(IEnumerable<SteppedMember> brokers, MetadataImage newest)
    {
        foreach (SteppedMember broker in brokers)
        {
            foreach (var log in Scrub.LogsOf(broker))
            {
                Uuid topicId = broker.Broker!.View.Topics.Find(log.Partition.Topic)![log.Partition.Partition]!.TopicId;
                _committed[(log.Partition, broker.Id)] = (topicId, log.HighWatermark);
            }
        }
        foreach (var (replica, committed) in _committed)
        {
            if (newest.Topics.Find(replica.Partition.Topic)?.Id != committed.TopicId) _committed.Remove(replica);
        }
    }

    public long CommittedOn(int broker, TopicPartition partition) => _committed.GetValueOrDefault((partition, broker)).Offset;

    /// <summary>Returns true if each offset of a range has a good copy on one of some other brokers.</summary>
    public bool HaveCopies(SpoiltRange range, IEnumerable<int> others)
    {
        if (_forgetful.Contains(range.Broker)) return false;
        SpoiltRange[] spoilt = [.. _spoilt.Where(one => one.Partition == range.Partition)];
        IEnumerable<long> edges = spoilt.Select(static one => one.First).Concat(others.Select(EndOf)).Append(range.First).Where(range.Has);
        return edges.All(offset => others.Any(id => offset < EndOf(id) && !spoilt.Any(one => one.Broker == id && one.Has(offset))));

        // A log loses its end only while all replicas are in sync.
        long EndOf(int id) => range.End == SpoiltRange.Endless ? range.End : CommittedOn(id, range.Partition);
    }

    public bool HasSpoilt(int broker, TopicPartition partition, long first, long end) =>
        _spoilt.Exists(one => one.Broker == broker && one.Partition == partition && one.First < end && one.End > first);

    public void Add(SpoiltRange range)
    {
        _spoilt.Add(range);
        if (range.End == SpoiltRange.Endless) Loser = range.Broker;
    }

    /// <summary>Returns true if a broker may lose a file that says which records it must have. Then it keeps all of these.</summary>
    public bool TryForget(int broker)
    {
        if (_spoilt.Exists(one => one.Broker == broker)) return false;
        _forgetful.Add(broker);
        return true;
    }

    /// <summary>
    /// Allows damage either to a broker's log start checkpoint or to the files that verify the checkpoint, and returns false for the other.
    /// If both were damaged, the broker could not tell a changed digit from a log start that Apache Kafka has moved.
    /// </summary>
    public bool TryHarmLogStarts(int broker, bool isCheckpoint) =>
        _hasWrongLogStarts.TryAdd(broker, isCheckpoint) || _hasWrongLogStarts[broker] == isCheckpoint;

    public void OnHarmed() => HasBegun = IsOpen = true;

    /// <summary>A running process may send a batch that it has written or checked before it changed.</summary>
    public void OnChangedUnder(SteppedMember broker, byte[] beginning) => _unchecked.Add((broker.Id, broker.Life, Scrubs, beginning));

    /// <summary>Returns true if a process has sent a batch that was damaged under it, after so many clean scrubs.</summary>
    public bool Excuses(int broker, int life, int scrubs, ReadOnlySpan<byte> records)
    {
        foreach (var (_, _, _, bytes) in _unchecked.Where(one => one.Broker == broker && one.Life == life && one.Scrubs >= scrubs))
        {
            if ((bytes.Length > 0 && records.IndexOf(bytes) >= 0) || HasWrongChecksum(records)) return true;
        }
        return false;
    }

    /// <summary>All replicas were found sound.</summary>
    public void Close()
    {
        _spoilt.Clear();
        _forgetful.Clear();
        _hasWrongLogStarts.Clear();
        (IsOpen, Loser, Scrubs) = (false, null, Scrubs + 1);
    }

    private static bool HasWrongChecksum(ReadOnlySpan<byte> records)
    {
        for (; RecordBatchView.TryRead(records, out RecordBatchView batch); records = records[batch.Bytes.Length..])
        {
            if (!batch.ChecksumIsValid) return true;
        }
        return false;
    }
}
