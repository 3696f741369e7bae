using System.Text;
using Sluice.Base;
using Sluice.Protocol.Records;
using Sluice.Replication.Isr;
using Sluice.Server.Replicas.Partitions;
using Sluice.Stepped;
using Sluice.Storage.Corruption;
using Sluice.Storage.Logs;
using Xunit;
using static Sluice.Tests.Server.Cluster.DamagedCluster;

namespace Sluice.Tests.Server.Cluster;

/// <summary>A replica of a compacted log has the keys a and b, and is away while a is deleted.</summary>
public sealed class ReturningReplicaTests
{
    private const string CopiedAnew = "is copied anew";

    [Theory]
    [InlineData(0, "b c", 1)]
    [InlineData(86_400_000, "a a b c", 0)]
    public void It_copies_the_log_anew_only_if_the_tombstone_is_gone(int retentionMs, string keys, int copies)
    {
        (DamagedCluster cluster, SteppedMember away) = DeleteWhileAway(retentionMs);

        cluster.Start(away);
        cluster.WaitUntilSound();

        Assert.Equal((keys, copies), (Keys(away), cluster.CountLines(CopiedAnew)));
    }

    [Fact]
    public void A_leader_that_never_had_the_tombstone_knows_of_it_also_after_a_restart()
    {
        (DamagedCluster cluster, SteppedMember away) = DeleteWhileAway(retentionMs: 0);
        SteppedMember fresh = cluster.Replicas[1];
        cluster.Restart(fresh, fresh.ReplaceDisk);
        cluster.WaitFor(() => cluster.State().Isr.Contains(fresh.Id) && Replica(fresh).Log?.LogEndOffset == 4);
        cluster.Restart(fresh, static () => { });
        cluster.WaitFor(() => cluster.State().Isr.Contains(fresh.Id));
        cluster.Stop(cluster.Replicas[0]);

        cluster.Start(away);
        cluster.WaitFor(() => cluster.State().Isr.Contains(away.Id));

        Assert.Equal("b c", Keys(away));
    }

    [Fact]
    public void A_repair_that_gets_a_segment_without_its_tombstone_drops_the_deleted_value_too()
    {
        const string Lag = "min.compaction.lag.ms";
        var cluster = new DamagedCluster(replicas: 3, [.. Settings(retentionMs: 0), (Lag, "1000000000000")]);
        foreach ((string key, bool isTombstone, bool rolls) in
            ((string, bool, bool)[])[("a", false, false), ("b", false, true), ("a", true, false), ("c", false, true)])
        {
            Write(cluster, key, isTombstone);
            if (rolls) cluster.Roll();
        }
        cluster.WaitUntilSound();
        (SteppedMember source, SteppedMember harmed) = (cluster.Replicas[0], cluster.Replicas[2]);
        cluster.Nodes.Scheduler.Held = static lane => lane.Contains("repair", StringComparison.Ordinal);
        LogState state = Replica(harmed).Log!.State;
        using (state.Lock.EnterScope())
        {
            state.Damage.Add(new DamagedRange(2, 4, IsCertain: false));
            state.Damage.Suspect(state.Segments[1]);
        }
        source.Connect().AlterTopic(Topic, (Lag, "0"));
        cluster.WaitFor(() => Keys(source) == "b c");

        cluster.Nodes.Scheduler.Held = null;
        cluster.WaitUntilSound();

        Assert.Equal("b c", Keys(harmed));
        Assert.True(Replica(source).PostponesRemovals(cluster.Nodes.Scheduler.Now));
    }

    [Theory]
    [InlineData(10, 3, false)]
    [InlineData(9, 3, false)]
    [InlineData(11, 3, true)]
    [InlineData(0, 4, true)]
    public void A_repair_postpones_removals_only_while_it_gets_further_or_begins_again(long offset, int removalCount, bool postpones)
    {
        Partition source = Replica(new DamagedCluster().Replicas[1]);
        Instant first = default, later = first.PlusMs(PartitionLeader.CopyTimeoutMs);
        source.OnReadForRepair(10, removalCount: 3, first);

        source.OnReadForRepair(offset, removalCount, later);

        Assert.Equal(postpones, source.PostponesRemovals(later));
    }

    [Fact]
    public void A_leader_whose_clock_is_behind_lets_no_record_and_no_tombstone_look_old()
    {
        var cluster = new DamagedCluster(replicas: 3, [.. Settings(retentionMs: 60_000), ("message.timestamp.type", "LogAppendTime")]);
        SteppedMember leader = cluster.Leader();
        cluster.Pass(2_000);
        long beforeMs = cluster.Nodes.NowMs;
        leader.Process!.SetWallClock(TimeSpan.FromMinutes(-5), rate: 1);

        Write(cluster, "a", isTombstone: true);
        cluster.Roll();
        cluster.WaitFor(() => Replica(leader).Log!.CleanerOffset > 0);

        RecordBatchHeader header = Batches.Headers(Read(leader, 0))[0];
        Assert.InRange(header.MaxTimestamp, beforeMs - 1_000, cluster.Nodes.NowMs + 1_000);
        Assert.InRange(header.BaseTimestamp - 60_000, beforeMs - 1_000, cluster.Nodes.NowMs + 1_000); // the delete horizon
    }

    private static (string, string)[] Settings(int retentionMs) =>
        [("cleanup.policy", "compact"), ("delete.retention.ms", $"{retentionMs}"), ("min.cleanable.dirty.ratio", "0")];

    private static (DamagedCluster, SteppedMember) DeleteWhileAway(int retentionMs)
    {
        var cluster = new DamagedCluster(replicas: 3, Settings(retentionMs));
        SteppedMember away = cluster.Replicas[2];
        Write(cluster, "a");
        Write(cluster, "b");
        cluster.Stop(away);
        Write(cluster, "a", isTombstone: true);
        Write(cluster, "c");
        cluster.Roll();
        string left = retentionMs == 0 ? "b c" : "a b c";
        cluster.WaitFor(() => Keys(cluster.Replicas[0]) == left && Keys(cluster.Replicas[1]) == left);
        return (cluster, away);
    }

    private static void Write(DamagedCluster cluster, string key, bool isTombstone = false)
    {
        using var batch = new RecordBatchBuilder(new RecordBatchSettings());
        batch.Append(Batches.NowMs, Encoding.UTF8.GetBytes(key), isTombstone ? null : new byte[1]);
        Assert.Equal(0, cluster.Leader().Connect().Produce(Topic, 0, batch.Build()).ErrorCode);
    }

    private static string Keys(SteppedMember member)
    {
        List<string> keys = [];
        using LogReplay replay = Replica(member).Log!.Replay();
        while (replay.MoveNext())
        {
            RecordBatchView.TryRead(replay.Batch, out RecordBatchView batch);
            batch.OpenRecords(scratch: null, out RecordReader records);
            while (records.Read()) keys.Add(Encoding.UTF8.GetString(records.Key));
        }
        return string.Join(' ', keys.Order(StringComparer.Ordinal));
    }
}
