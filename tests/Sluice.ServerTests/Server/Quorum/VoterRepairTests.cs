using Microsoft.Extensions.Logging;
using Sluice.Metadata.Images;
using Sluice.Metadata.Records;
using Sluice.Metadata.Snapshots;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Protocol.Wire;
using Sluice.Replication.Raft;
using Sluice.Server.Quorum;
using Sluice.Storage.Checkpoints;
using Xunit;

namespace Sluice.Tests.Server.Quorum;

/// <summary>A controller gets damaged metadata back from the quorum, and keeps what it has promised meanwhile.</summary>
[Trait("Category", "Slow")]
public sealed class VoterRepairTests
{
    private const string User = "alice";
    private const string Promises = $"/data/{VoterPromisesFile.Name}";
    private const int LongEnoughMs = 12_000;

    private SteppedCluster _quorum = null!;

    public static MatrixTheoryData<MetadataHarm, bool> Harms => new(Enum.GetValues<MetadataHarm>(), [false, true]);

    [Theory]
    [MemberData(nameof(Harms))]
    public void A_voter_gets_its_metadata_back_and_votes_again(MetadataHarm harm, bool isDynamic)
    {
        (SteppedMember leader, SteppedMember harmed, _) = Run(isDynamic);
        harmed.Kill();
        MetadataHarms.Do(harmed, harm);
        _quorum.Log.Clear();

        harmed.Start();

        WaitFor(() => CountLines("is complete, up to offset") == 1);
        Assert.Equal(1, CountLines(harm == MetadataHarm.DiskGone ? "it is new, or its disk is" : "is repaired from the quorum"));
        Assert.Equal(0, MetadataHarms.CountStrays(harmed));
        leader.Kill();
        Change(2);
        WaitFor(() => ValueAt(harmed) == 2);
    }

    [Theory]
    [InlineData(MetadataHarm.BitInRecords, false)]
    [InlineData(MetadataHarm.CutBetweenBatches, false)]
    [InlineData(MetadataHarm.CutInLastBatch, true)]
    [InlineData(MetadataHarm.FolderGone, true)]
    [InlineData(MetadataHarm.DiskGone, false)]
    [InlineData(MetadataHarm.DiskGone, true)]
    public void A_voter_does_not_elect_one_that_lacks_what_it_has_acknowledged_even_after_a_restart(MetadataHarm harm, bool isDynamic)
    {
        (SteppedMember leader, SteppedMember harmed, SteppedMember behind) = Run(isDynamic);
        behind.Kill();
        Change(2);
        leader.Kill();
        harmed.Kill();
        MetadataHarms.Do(harmed, harm);
        behind.Start();

        for (int i = 0; i < 2; i++)
        {
            harmed.Kill();
            harmed.Start();
            Assert.False(_quorum.RunUntil(() => _quorum.Leader is not null, LongEnoughMs));
        }

        Assert.NotEqual(0, CountLines("It waits for an active controller"));
        leader.Start();
        WaitFor(() => _quorum.Members.All(one => ValueAt(one) == 2));
    }

    [Fact]
    public void A_voter_whose_new_disk_has_lost_its_first_snapshot_does_not_elect_one_that_is_behind()
    {
        (SteppedMember leader, SteppedMember harmed, SteppedMember behind) = Run(isDynamic: true);
        behind.Kill();
        Change(2);
        leader.Kill();
        harmed.Kill();
        harmed.ReplaceDisk();
        harmed.Disk.DeleteFile($"/data/{MetadataLog.Partition}/{SnapshotName.Of(SnapshotName.Bootstrap)}");

        behind.Start();
        harmed.Start();

        Assert.False(_quorum.RunUntil(() => _quorum.Leader is not null, LongEnoughMs));
        leader.Start();
        WaitFor(() => _quorum.Members.All(one => ValueAt(one) == 2));
    }

    [Fact]
    public void A_voter_with_a_new_disk_does_not_help_a_deposed_leader_to_commit()
    {
        (SteppedMember deposed, SteppedMember harmed, SteppedMember other) = Run();
        deposed.Process!.IsPaused = true;
        Isolate(harmed);
        Isolate(other);
        WaitFor(() => _quorum.Leader != deposed);
        Change(2);
        harmed.Kill();
        harmed.ReplaceDisk();
        other.Process!.IsPaused = true;
        _quorum.Links.Repair(deposed.Host, harmed.Host);
        _quorum.Links.Repair(harmed.Host, deposed.Host);
        harmed.Start();
        var change = new QuotaChange(User, 3);
        Assert.True(deposed.Metadata!.TrySubmit(change));

        deposed.Process.IsPaused = false;

        Assert.False(_quorum.RunUntil(() => change.Error == ErrorCode.None, LongEnoughMs));
        Assert.Equal(VoterMemory.Lost, harmed.Metadata!.Node.Recovery.Memory);

        void Isolate(SteppedMember one)
        {
            _quorum.Links.Cut(deposed.Host, one.Host);
            _quorum.Links.Cut(one.Host, deposed.Host);
        }
    }

    [Fact]
    public void A_voter_with_a_new_disk_does_not_count_until_all_others_have_told_their_epochs()
    {
        (SteppedMember leader, SteppedMember harmed, SteppedMember other) = Run();
        harmed.Kill();
        harmed.ReplaceDisk();
        other.Kill();
        harmed.Start();
        WaitFor(() => ValueAt(harmed) == 1);
        var change = new QuotaChange(User, 2);
        Assert.True(leader.Metadata!.TrySubmit(change));

        Assert.False(_quorum.RunUntil(() => change.Error == ErrorCode.None, LongEnoughMs));

        Assert.NotEqual(0, CountLines($"for a response of the controllers {other.Id}."));
        other.Start();
        WaitFor(() => !harmed.Metadata!.Node.Recovery.IsUnderWay);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_complete_copy_repairs_two_damaged_ones(bool isDynamic)
    {
        (_, SteppedMember first, SteppedMember second) = Run(isDynamic);
        KillAll();
        MetadataHarms.Do(first, MetadataHarm.BitInRecords);
        MetadataHarms.Do(second, MetadataHarm.FolderGone);

        StartAll();

        WaitFor(() => _quorum.Members.All(one => ValueAt(one) == 1 && MetadataHarms.CountStrays(one) == 0));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Two_voters_with_new_disks_found_no_cluster_until_the_operator_lets_one_vote(bool isDynamic)
    {
        (_, SteppedMember first, SteppedMember second) = Run(isDynamic);
        KillAll();
        first.ReplaceDisk();
        second.ReplaceDisk();
        StartAll();
        Assert.False(_quorum.RunUntil(() => _quorum.Leader is not null, 2 * LongEnoughMs));
        Assert.NotEqual(0, CountLines($"delete {Promises}"));

        first.Kill();
        first.Disk.DeleteFile(Promises);
        first.Start();

        WaitFor(() => _quorum.Members.All(one => ValueAt(one) == 1 && !one.Metadata!.Node.Recovery.IsUnderWay));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voters_that_have_all_lost_their_logs_go_on_from_the_newest_sound_snapshot_when_the_operator_lets_them(bool isDynamic)
    {
        Run(isDynamic, 3, ("metadata.log.max.record.bytes.between.snapshots", "1"));
        OffsetAndEpoch[] ids = [ChangeAndSnapshot(2), ChangeAndSnapshot(3), ChangeAndSnapshot(4)];
        KillAll();
        foreach (SteppedMember one in _quorum.Members)
        {
            one.Disk.DeleteFile(MetadataHarms.SegmentOf(one));
            one.Disk.FlipBit(PathOf(one, ids[1]), 70, 0);
            one.Disk.Rename(PathOf(one, ids[2]), PathOf(one, ids[2] with { Offset = ids[2].Offset + 1 }));
        }
        StartAll();
        Assert.False(_quorum.RunUntil(() => _quorum.Leader is not null, LongEnoughMs));

        foreach (SteppedMember one in _quorum.Members.Take(2))
        {
            one.Kill();
            one.Disk.DeleteFile(Promises);
            one.Start();
        }

        WaitFor(() => CountLines("is complete, up to offset") == 3);
        Assert.All(_quorum.Members, static one => Assert.Equal((2, 1), (ValueAt(one), MetadataHarms.CountStrays(one))));
        KillAll();
        _quorum.Log.Clear();
        StartAll();
        Change(5);
        Assert.Equal(0, CountLines("damaged"));

        static string PathOf(SteppedMember one, OffsetAndEpoch id) => $"{MetadataHarms.FolderOf(one)}/{SnapshotName.Of(id)}";

        OffsetAndEpoch ChangeAndSnapshot(int value)
        {
            Change(value);
            OffsetAndEpoch end = _quorum.Leader!.Metadata!.Node.Log.End;
            WaitFor(() => _quorum.Members.All(one => one.Metadata!.Node.Log.LatestSnapshot == end));
            return end;
        }
    }

    [Fact]
    public void The_damaged_files_are_kept_while_no_other_copy_is_there()
    {
        (_, SteppedMember harmed, _) = Run();
        KillAll();
        MetadataHarms.Do(harmed, MetadataHarm.BitInRecords);
        byte[] damaged = AtomicFile.Read(harmed.Disk, MetadataHarms.SegmentOf(harmed))!;

        harmed.Start();
        _quorum.Scheduler.RunFor(LongEnoughMs, int.MaxValue);

        string kept = harmed.Disk.List("/data").Single(static entry => entry.Name.EndsWith("-stray", StringComparison.Ordinal)).Name;
        Assert.Equal(damaged, AtomicFile.Read(harmed.Disk, $"/data/{kept}/00000000000000000000.log"));
    }

    [Fact]
    public void One_of_two_voters_gets_a_new_disk()
    {
        (_, SteppedMember harmed, _) = Run(size: 2);
        KillAll();
        harmed.ReplaceDisk();

        StartAll();

        Change(2);
    }

    /// <summary>The voter must reach the end of the other one's log. That does not mean that its own log was ever flushed so far.</summary>
    [Fact]
    public void A_torn_write_is_no_damage_while_a_voter_with_a_new_disk_catches_up()
    {
        (SteppedMember other, SteppedMember late, _) = Run(size: 2);
        KillAll();
        late.ReplaceDisk();
        StartAll();
        WaitFor(() => late.Metadata!.Node.Recovery.OwedEnd is not null);
        Assert.Equal(0, late.Metadata!.Node.Log.EndOffset);
        late.Kill();
        byte[] halfHeader = AtomicFile.Read(other.Disk, MetadataHarms.SegmentOf(other))![..(RecordBatchHeader.Size / 2)];
        AtomicFile.Write(late.Disk, MetadataHarms.SegmentOf(late), halfHeader);

        late.Start();

        Assert.Equal((0, 0), (CountLines("is damaged"), MetadataHarms.CountStrays(late)));
        Assert.Equal(VoterMemory.Lost, late.Metadata!.Node.Recovery.Memory);
        WaitFor(() => ValueAt(late) == 1 && !late.Metadata!.Node.Recovery.IsUnderWay);
    }

    [Fact]
    public void A_voter_that_does_not_know_how_long_its_log_was_waits_for_a_leader()
    {
        (SteppedMember leader, SteppedMember harmed, SteppedMember other) = Run();
        KillAll();
        harmed.Disk.DeleteFile(Promises); // as after Apache Kafka
        MetadataHarms.Do(harmed, MetadataHarm.BitInRecords);
        harmed.Start();
        other.Start();
        Assert.False(_quorum.RunUntil(() => _quorum.Leader is not null, LongEnoughMs));

        leader.Start();

        WaitFor(() => ValueAt(harmed) == 1 && !harmed.Metadata!.Node.Recovery.IsUnderWay);
    }

    [Theory]
    [InlineData(20)]
    [InlineData(532)]
    public void A_changed_bit_in_the_promises_does_no_harm(int position)
    {
        Run();
        KillAll();
        foreach (SteppedMember one in _quorum.Members) one.Disk.FlipBit(Promises, position, 0);

        StartAll();

        Change(2);
        Assert.Empty(_quorum.Log.Errors);
    }

    [Fact]
    public void A_leader_does_not_pass_on_a_batch_with_a_changed_epoch()
    {
        (SteppedMember leader, SteppedMember late, _) = Run();
        late.Kill();
        late.ReplaceDisk();
        MetadataHarms.Do(leader, MetadataHarm.BitInEpoch);

        late.Start();

        WaitFor(() => ValueAt(late) == 1);
        Assert.Null(leader.Failure);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_writes_a_damaged_snapshot_again_when_another_node_needs_it(bool isGone)
    {
        (SteppedMember leader, SteppedMember late, _) = Run(false, 3, ("metadata.log.max.record.bytes.between.snapshots", "1"));
        late.Kill();
        late.ReplaceDisk();
        string path = $"{MetadataHarms.FolderOf(leader)}/{SnapshotName.Of(leader.Metadata!.Node.Log.LatestSnapshot!.Value)}";
        if (isGone) leader.Disk.DeleteFile(path);
        else leader.Disk.FlipBit(path, 70, 0);

        late.Start();

        WaitFor(() => ValueAt(late) == 1);
        Assert.Equal(1, CountLines("written again from memory"));
    }

    [Theory]
    [InlineData(MetadataHarm.BitInRecords, false)]
    [InlineData(MetadataHarm.BitInRecords, true)]
    [InlineData(MetadataHarm.CutBetweenBatches, true)]
    [InlineData(MetadataHarm.FolderGone, false)]
    public void The_only_voter_sets_nothing_aside_and_says_what_to_do(MetadataHarm harm, bool isDynamic)
    {
        (SteppedMember only, _, _) = Run(isDynamic, size: 1);
        only.BeginStop();
        WaitFor(() => only.HasStopped);
        only.Kill();
        MetadataHarms.Do(only, harm);

        Assert.Contains("from a backup", Assert.Throws<MetadataFaultException>(only.Start).Message, StringComparison.Ordinal);

        Assert.Equal(0, MetadataHarms.CountStrays(only));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_voter_whose_snapshot_was_renamed_fetches_the_metadata_again(bool wasFetched)
    {
        (_, SteppedMember harmed, _) = Run(false, 3, ("metadata.log.max.record.bytes.between.snapshots", "1"));
        if (wasFetched) StartWithNewDisk(harmed);
        OffsetAndEpoch id = harmed.Metadata!.Node.Log.LatestSnapshot!.Value;
        harmed.Kill();
        string folder = MetadataHarms.FolderOf(harmed);
        harmed.Disk.Rename($"{folder}/{SnapshotName.Of(id)}", $"{folder}/{SnapshotName.Of(id with { Offset = id.Offset + 1 })}");
        Change(2);

        harmed.Start();

        WaitFor(() => ValueAt(harmed) == 2);
        Assert.Equal(1, CountLines("was renamed"));
    }

    [Fact]
    public void A_snapshot_that_ends_inside_a_batch_is_no_damage_even_if_older_ones_are_deleted_before_a_leader_is_found()
    {
        (SteppedMember first, _, _) = Run(false, 3, ("metadata.max.retention.ms", "1"));
        WriteSnapshots(recordsLeft: 0);
        OffsetAndEpoch inside = KillAllWithSnapshotInsideBatch(new NoOpRecord());

        first.Start();
        Assert.True(_quorum.RunUntil(() => first.Metadata!.Node.Log.EarliestSnapshot == inside, 70_000));
        foreach (SteppedMember one in _quorum.Members.Where(one => one != first)) one.Start();

        Change(2);
        WaitFor(() => ValueAt(first) == 2);
        Assert.Equal(0, CountLines("damaged"));
    }

    [Fact]
    public void The_records_of_a_batch_that_a_snapshot_contains_are_not_applied_again()
    {
        Run(size: 1);
        var topic = new Uuid(5, 5);
        Append(MetadataRecord.V0(new TopicRecord { Name = "gone", TopicId = topic }));
        KillAllWithSnapshotInsideBatch(new RemoveTopicRecord { TopicId = topic });

        StartAll();

        Change(2);
    }

    [Fact]
    public void A_new_node_can_follow_a_leader_that_has_started_with_a_snapshot_inside_a_batch()
    {
        Run();
        KillAllWithSnapshotInsideBatch(new NoOpRecord());
        StartAll();
        Change(1);
        SteppedMember late = _quorum.Members.First(one => one != _quorum.Leader);

        StartWithNewDisk(late);

        Change(2);
        WaitFor(() => ValueAt(late) == 2);
    }

    private static double ValueAt(SteppedMember node) => QuotaChange.Read(node.Metadata!.Image, User);

    /// <summary>Starts a quorum in which all have the value 1, and returns the leader and two others, as far as there are any.</summary>
    private (SteppedMember, SteppedMember, SteppedMember) Run(bool isDynamic = false, int size = 3, params (string, string)[] settings)
    {
        _quorum = new SteppedCluster(size, seed: 1, isDynamic, [("metadata.max.idle.interval.ms", "0"), .. settings]);
        _quorum.Log.Level = LogLevel.Information;
        StartAll();
        WaitFor(() => _quorum.Members.All(one => one.Metadata!.Image.Cluster.Controllers.Count == size));
        foreach (int value in (int[])[7, 8, 9, 1]) Change(value);
        WaitFor(() => _quorum.Members.All(static one => ValueAt(one) == 1 && !one.Metadata!.Node.Recovery.IsUnderWay));
        SteppedMember[] members = [.. _quorum.Members.OrderBy(one => one != _quorum.Leader)];
        return (members[0], members[1 % size], members[^1]);
    }

    private void StartAll()
    {
        foreach (SteppedMember one in _quorum.Members) one.Start();
    }

    private void KillAll()
    {
        foreach (SteppedMember one in _quorum.Members) one.Kill();
    }

    private void StartWithNewDisk(SteppedMember node)
    {
        node.Kill();
        node.ReplaceDisk();
        node.Start();
        WaitFor(() => ValueAt(node) == 1 && !node.Metadata!.Node.Recovery.IsUnderWay);
    }

    /// <summary>Older releases of Apache Kafka may take a snapshot where a metadata transaction begins, also within a batch.</summary>
    private OffsetAndEpoch KillAllWithSnapshotInsideBatch(IMessage contained)
    {
        Append(MetadataRecord.V0(contained), MetadataRecord.V0(new NoOpRecord()));
        OffsetAndEpoch id = WriteSnapshots(recordsLeft: 1);
        KillAll();
        return id;
    }

    private OffsetAndEpoch WriteSnapshots(int recordsLeft)
    {
        MetadataImage image = _quorum.Leader!.Metadata!.Image;
        var id = new OffsetAndEpoch(image.Provenance.Offset + 1 - recordsLeft, image.Provenance.Epoch);
        var snapshot = new StoredSnapshot(id, new SnapshotContent(image.Provenance.TimeMs, null, [.. ImageWriter.Write(image)]));
        foreach (SteppedMember one in _quorum.Members) SnapshotFile.Write(one.Disk, MetadataHarms.FolderOf(one), snapshot, 0);
        return id;
    }

    private void Append(params MetadataRecord[] batch)
    {
        long last = _quorum.Leader!.Metadata!.Node.Log.EndOffset + batch.Length - 1;
        Assert.True(_quorum.Leader.Metadata.TrySubmit(new MetadataFixture.Outcome<string>(_ => new(batch, "done"))));
        WaitFor(() => _quorum.Members.All(one => one.Metadata!.Image.Provenance.Offset == last));
    }

    private void Change(double value)
    {
        WaitFor(() => _quorum.Leader is not null);
        var change = new QuotaChange(User, value);
        Assert.True(_quorum.Leader!.Metadata!.TrySubmit(change));
        WaitFor(() => change.Error is not null);
        Assert.Equal(ErrorCode.None, change.Error);
    }

    private int CountLines(string text) => _quorum.Log.Lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    private void WaitFor(Func<bool> condition) => Assert.True(_quorum.RunUntil(condition), string.Join('\n', _quorum.Log.Lines));
}
