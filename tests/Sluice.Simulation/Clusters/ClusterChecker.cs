using Sluice.Base;
using Sluice.Metadata.Images;
using Sluice.Protocol.Records;
using Sluice.Server.Lifecycle;
using Sluice.Server.Replicas.Partitions;
using Sluice.Simulation.Checkers;
using Sluice.Simulation.Runs;
using Sluice.Stepped;
using Sluice.Storage.Logs;

namespace Sluice.Simulation.Clusters;

/// <summary>
/// What must always hold for replicated partitions: there is one leader in each epoch, its high watermark never goes back, and each replica
/// that is in sync has all committed records. In the end, all replicas are equal.
/// </summary>
internal sealed class ClusterChecker(ClusterWorld world, IReadOnlyList<ClusterPartition> partitions)
{
    private readonly Dictionary<(string Partition, int Epoch), (int Leader, long HighWatermark)> _leaders = [];
    private readonly Dictionary<(string Partition, int Node), (int Life, long End)> _ends = [];
    private readonly Dictionary<string, int> _inSync = [];
    private readonly Dictionary<string, PartitionImage> _newest = [];
    private readonly Dictionary<string, int[]> _placed = []; // where partitions are while nobody moves them
    private readonly Dictionary<string, long> _committed = [];
    private readonly Dictionary<string, ExpiryChecker> _expiries = [];

    /// <summary>Checks all nodes as they are now.</summary>
    public void Check()
    {
        world.CheckNodes();
        foreach (SteppedMember member in world.Cluster.Members)
        {
            if (member.Broker is null) continue;
            foreach (ClusterPartition partition in partitions)
            {
                if (Find(member, partition) is not { Log: { } log } replica) continue;
                if (partition.Model.HasRetention) partition.Model.BeginDelete(log.LogStartOffset);
                Check(member, partition.Model.Name, replica, log);
            }
        }
        foreach (ClusterPartition partition in partitions) CheckInSync(partition);
        foreach (ClusterPartition partition in partitions.Where(static one => one.Model.HasRetention)) CheckExpiry(partition);
        if (!world.HasBadDisk && world.Cluster.Log.Errors.FirstOrDefault() is { } error)
            throw new ViolationException("error-logged", error);
    }

    /// <summary>
    /// True if every partition has a leader, all its replicas are in sync and have the same offsets, and no other broker has files of it.
    /// </summary>
    public bool AreInSync() => partitions.All(IsInSync);

    /// <summary>
    /// Compares all replicas, batch by batch. A replica can have records that were deleted on others, because a killed broker may forget
    /// where its logs begin.
    /// </summary>
    public void CompareReplicas()
    {
        LiveKeys.Compare(world);
        foreach (ClusterPartition partition in partitions)
        {
            if (partition.Model.IsCompact)
            {
                // Each replica compacts its log by itself.
                int compacted = world.Cluster.Members.Count(member => Find(member, partition)?.Log?.CleanerOffset > 0);
                world.Tally.Count(Counter.CompactedLogs, compacted);
                continue;
            }
            long start = world.Cluster.Members.Max(member => Find(member, partition)?.Log?.LocalStartOffset ?? 0);
            string? first = null;
            foreach (SteppedMember member in world.Cluster.Members)
            {
                if (Find(member, partition)?.Log is not { } log) continue;
                string content = Describe(log, start);
                first ??= content;
                if (content != first)
                    throw new ViolationException("different-replicas", $"{partition.Model.Name} on {member.Id}:\n{content}\nnot\n{first}");
            }
        }
    }

    /// <summary>Describes all partitions, also those that it does not check.</summary>
    public string Describe() => string.Join("\n",
        from topic in world.NewestImage?.Topics.ByName.Values ?? []
        from index in Enumerable.Range(0, topic.Partitions.Length)
        let partition = new ClusterPartition(topic.Name, index, Model: null!)
        select $"{topic.Name}-{index}: " + string.Join(", ", world.Brokers.Select(broker => Describe(broker, partition))));

    private void CheckExpiry(ClusterPartition partition)
    {
        string name = partition.Model.Name;
        if (!_expiries.TryGetValue(name, out ExpiryChecker? checker)) _expiries[name] = checker = new ExpiryChecker(partition.Model);
        IEnumerable<(int, PartitionLog)> replicas =
            from member in world.Cluster.Members let log = Find(member, partition)?.Log where log is not null select (member.Id, log);
        checker.Check([.. replicas], world.Cluster.NowMs);
    }

    private bool IsInSync(ClusterPartition partition)
    {
        PartitionImage state = _newest[partition.Model.Name];
        if (!state.HasLeader || state.IsReassigning || state.Isr.Length != state.Replicas.Length) return false;
        HashSet<(long End, long HighWatermark)> ends = [];
        foreach (SteppedMember broker in world.Brokers)
        {
            PartitionLog? log = Find(broker, partition)?.Log;
            bool isReplica = state.Replicas.Contains(broker.Id);
            if (!state.Equals(StateOn(broker, partition)) || isReplica != (log is not null)) return false;
            if (log is not null) ends.Add((log.LogEndOffset, log.HighWatermark));
            else if (HasFiles(broker, partition.Model.Name)) return false;
        }
        return ends is { Count: 1 } && ends.All(static one => one.End == one.HighWatermark);
    }

    /// <summary>True if there is a folder of the partition. One that was set aside at the start does not count.</summary>
    public static bool HasFiles(SteppedMember broker, string partition) =>
        broker.LogDirs.SelectMany(broker.Disk.List).Any(folder => folder.Name == partition
            || (folder.Name.StartsWith(partition + ".", StringComparison.Ordinal)
                && !folder.Name.EndsWith("-stray", StringComparison.Ordinal)));

    private static string Describe(SteppedMember member, ClusterPartition partition)
    {
        PartitionImage? state = StateOn(member, partition);
        PartitionLog? log = Find(member, partition)?.Log;
        return $"{member.Id} ({(member.IsServing ? "serving" : "not serving")}) has {log?.HighWatermark}/{log?.LogEndOffset}, "
            + (log is null ? "" : $"epochs from [{string.Join(' ', EpochStarts(log))}], ")
            + (log is { NeedsRepair: true } ? $"must repair [{string.Join(", ", log.Damage)}], " : "")
            + $"knows {(state is null ? "nothing" : state.Describe())}";
    }

    private static IEnumerable<string> EpochStarts(PartitionLog log) => Enumerable.Range(0, (int)Math.Min(log.LogEndOffset + 1, 100_000))
        .Where(offset => log.EpochAt(offset) != log.EpochAt(offset - 1)).Select(offset => $"{log.EpochAt(offset)}:{offset}");

    private static PartitionImage? StateOn(SteppedMember member, ClusterPartition partition) =>
        member.Broker?.View.Image.Topics.Find(partition.Topic)?.Partition(partition.Index);

    public static Partition? Find(SteppedMember member, ClusterPartition partition) =>
        member.Broker?.View.Topics.Find(partition.Topic) is { } topic && topic.Has(partition.Index) ? topic[partition.Index] : null;

    private static string Describe(PartitionLog log, long start)
    {
        var text = new System.Text.StringBuilder();
        using LogReplay replay = log.Replay();
        while (replay.MoveNext())
        {
            RecordBatchHeader.TryRead(replay.Batch, out RecordBatchHeader header);
            if (header.LastOffset < start) continue;
            text.Append(System.Globalization.CultureInfo.InvariantCulture,
                $"{header.BaseOffset}-{header.LastOffset} epoch {header.PartitionLeaderEpoch} {header.Crc:x8}; ");
        }
        return replay.IsDamaged ? throw new ViolationException("damaged-log", $"{log.Partition}") : text.ToString();
    }

    private void Check(SteppedMember member, string name, Partition replica, PartitionLog log)
    {
        CountChanges(member, name, log, replica);
        if (replica.Leader is not { } leader) return;
        if (_leaders.TryGetValue((name, leader.LeaderEpoch), out var known))
        {
            if (known.Leader != member.Id)
                throw new ViolationException("two-leaders", $"{known.Leader} and {member.Id} lead {name} in epoch {leader.LeaderEpoch}");
            if (leader.HighWatermark < known.HighWatermark)
                throw new ViolationException("high-watermark-falls", $"{name}: {known.HighWatermark}, then {leader.HighWatermark}");
        }
        else
        {
            world.Tally.Count(Counter.Elections);
        }
        _leaders[(name, leader.LeaderEpoch)] = (member.Id, leader.HighWatermark);
        _committed[name] = Math.Max(_committed.GetValueOrDefault(name), leader.HighWatermark);
    }

    /// <summary>A replica in the newest ISR that a controller has committed may become the leader at any time.</summary>
    private void CheckInSync(ClusterPartition partition)
    {
        string name = partition.Model.Name;
        foreach (SteppedMember member in world.Cluster.Members)
        {
            if (member.Metadata?.Image.Topics.Find(partition.Topic)?.Partition(partition.Index) is not { } state) continue;
            if (_newest.TryGetValue(name, out PartitionImage? known) && known.PartitionEpoch >= state.PartitionEpoch) continue;
            if (known is not null) CheckMoveEnd(name, known, state, DemotedBrokers.Of(member.Metadata.Image.Configs));
            _newest[name] = state;
            CountMove(name, state);
        }
        if (_newest.TryGetValue(name, out PartitionImage? newest)) CheckLeaderWaits(partition, newest);
        long committed = _committed.GetValueOrDefault(name);
        foreach (int id in _newest.GetValueOrDefault(name)?.Isr ?? [])
        {
            if (Find(world.Cluster.Members[id - 1], partition)?.Log is not { } log || log.LogEndOffset >= committed) continue;
            throw new ViolationException(
                "incomplete-in-sync-replica", $"{name} on {id} ends at {log.LogEndOffset}, but is in sync, and {committed} is committed");
        }
    }

    /// <summary>A leader waits for each replica that the controller takes for in sync, also before it hears of that (KIP-497).</summary>
    private void CheckLeaderWaits(ClusterPartition partition, PartitionImage state)
    {
        if (!state.HasLeader || Find(world.Cluster.Members[state.Leader - 1], partition)?.Leader is not { } leader) return;
        if (leader.LeaderEpoch != state.LeaderEpoch || leader.PartitionEpoch > state.PartitionEpoch) return;
        foreach (int id in state.Isr.Where(id => !leader.InSync.MayContain(id)))
            throw new ViolationException("unknown-in-sync-replica", $"{partition.Model.Name} has {state.Describe()}, but ignores {id}");
    }

    /// <summary>
    /// Unless it is cancelled, a move ends only when all new replicas are in sync. The same change may take a demoted one out of the ISR.
    /// </summary>
    private static void CheckMoveEnd(string name, PartitionImage before, PartitionImage after, DemotedBrokers demoted)
    {
        bool isEnd = before.IsReassigning && !after.IsReassigning && after.PartitionEpoch == before.PartitionEpoch + 1;
        if (!isEnd || !before.AddingReplicas.All(added => after.Replicas.Contains(added))) return;
        IEnumerable<int> inSync = after.Isr.Concat(before.Isr.Where(demoted.Contains));
        if (before.AddingReplicas.All(inSync.Contains)) return;
        throw new ViolationException("early-end-of-move", $"{name} had {before.Describe()}, and then {after.Describe()}");
    }

    private void CountMove(string name, PartitionImage state)
    {
        if (state.IsReassigning) return;
        int[] brokers = [.. state.Replicas.Order()];
        if (_placed.TryGetValue(name, out int[]? before) && !before.SequenceEqual(brokers)) world.Tally.Count(Counter.MovedPartitions);
        _placed[name] = brokers;
    }

    private void CountChanges(SteppedMember member, string name, PartitionLog log, Partition replica)
    {
        (int life, long end) = _ends.GetValueOrDefault((name, member.Id));
        _ends[(name, member.Id)] = (member.Life, log.LogEndOffset);
        if (life == member.Life && log.LogEndOffset < end) world.Tally.Count(Counter.Truncations);

        // While the follower was away, its leader has deleted the records that would come next.
        if (life == member.Life && end > 0 && log.LogStartOffset > end) world.Tally.Count(Counter.OutrunFollowers);
        if (replica.Leader is not { } leader) return;
        int inSync = leader.InSync.Committed.Length;
        if (_inSync.TryGetValue(name, out int before) && before != inSync) world.Tally.Count(Counter.IsrChanges);
        _inSync[name] = inSync;
    }
}
