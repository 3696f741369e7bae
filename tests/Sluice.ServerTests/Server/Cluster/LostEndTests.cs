using Microsoft.Extensions.Logging;
using Sluice.Metadata.Health;
using Sluice.Server.Replicas.Losses;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Settings;
using Sluice.Stepped;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Journal;
using Sluice.Tests.Server.Partitions;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>Health names the records that a power cut has taken from a partition, but not those that replication brings back.</summary>
public sealed class LostEndTests
{
    private const string Topic = "t";

    private SteppedCluster _cluster = null!;

    private SteppedMember First => _cluster.Members[0];

    private SteppedMember? Leader => _cluster.Members.FirstOrDefault(
        static one => one.Broker?.View.Topics.Find(Topic)?[0]?.Leader is not null);

    private NodeFinding[] Findings =>
    [
        .. _cluster.Members.SelectMany(static one => one.Broker!.View.Standing.Findings)
            .Where(static finding => finding.Kind.StartsWith("records-", StringComparison.Ordinal)),
    ];

    /// <summary>In each case, the checkpoint says that ten records were committed.</summary>
    [Theory]
    [InlineData(4, null, "leads", "offsets 4-9")]
    [InlineData(12, 4L, "leads", "offsets 4-9")]
    [InlineData(12, 10L, "leads", "from offset 10")]
    [InlineData(4, null, "follows", "too early")]
    [InlineData(10, null, "follows", "too early")]
    [InlineData(4, null, "has caught up", "too early")]
    [InlineData(10, null, "has caught up", "healed")]
    [InlineData(12, 10L, "has caught up", "healed")]
    [InlineData(12, 10L, "has caught up and leads", "healed")]
    [InlineData(12, 6L, "has caught up", "offsets 6-9")]
    [InlineData(12, 11L, "has caught up but was last in sync", "from offset 11")]
    public void Records_are_lost_only_if_the_partition_goes_on_without_them(long end, long? newEpochStart, string replica, string expected)
    {
        var suspect = new SuspectEnd(EndOffset: 4, CommittedEnd: 10, LeaderEpoch: 1) { MayLackWrites = true, WasLastInSync = Is("last") };

        bool isKnown = suspect.TryJudge(new ReplicaProgress(end, newEpochStart, Is("leads"), Is("caught up")), out LostEnd? loss);

        Assert.Equal(expected, isKnown ? loss?.ToString() ?? "healed" : "too early");

        bool Is(string words) => replica.Contains(words, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, true, "records-lost", "t-0 (offsets 0-2)")]
    [InlineData(1, false, "records-maybe-lost", "t-0 (from offset 0)")]
    [InlineData(3, true, "records-lost", "t-0 (offsets 0-2)")]
    [InlineData(3, false, "records-maybe-lost", "t-0 (from offset 0)")]
    public void A_power_cut_of_all_replicas_is_reported_even_if_no_checkpoint_shows_it(int nodes, bool isNoted, string kind, string named)
    {
        Write(nodes, flushes: false, waitsForCheckpoint: isNoted);

        CutPower(_cluster.Members);

        Assert.NotEmpty(Findings);
        Assert.All(Findings, finding => Assert.Equal(kind, finding.Kind));
        Assert.All(Findings, finding => Assert.Contains(named, finding.Cause, StringComparison.Ordinal));
        Assert.Empty(Leader!.Connect().ReadAll(Topic));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_leader_that_copies_its_records_again_reports_nothing(bool waitsForCheckpoint)
    {
        Write(nodes: 3, flushes: false, waitsForCheckpoint);

        CutPower([Leader!]);

        Assert.Empty(Findings);
        Assert.Equal(3, Leader!.Connect().ReadAll(Topic).Count);
    }

    [Fact]
    public void A_node_that_flushes_reports_nothing()
    {
        Write(nodes: 1, flushes: true, waitsForCheckpoint: true);

        CutPower([First]);

        Assert.Empty(Findings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Turning_flushing_on_after_a_power_cut_does_not_make_the_loss_corruption(bool hasFlushedEarlier)
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: true, hasFlushedEarlier);
        First.Configure((OwnSettings.FlushBeforeAck, "true"));

        CutPower([First]);

        Assert.Contains("t-0 (offsets 0-2)", Assert.Single(Findings).Cause, StringComparison.Ordinal);
        Assert.Empty(First.Connect().ReadAll(Topic));
    }

    [Fact]
    public void A_second_power_cut_just_after_flushing_was_turned_on_does_not_make_the_loss_corruption()
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: true);
        First.Configure((OwnSettings.FlushBeforeAck, "true"));
        First.Crash(CrashPolicies.LoseUnsynced);
        First.Start();
        WaitFor(() => new FlushingFile(First.Disk, First.LogDirs[0]).Exists);

        CutPower([First]);

        Assert.Equal(0, First.Connect().Produce(Topic, 0, Batches.Of("d")).BaseOffset);
    }

    [Fact]
    public void Turning_flushing_on_lowers_the_high_watermarks_only_of_the_topics_that_flush()
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: true);
        First.Connect().CreateTopic("unflushed", 1, NoFlushing.OfTopic);
        _cluster.RunUntil(static () => false, maxMs: 500);
        Assert.Equal(0, First.Connect().Produce("unflushed", 0, Batches.Of("a", "b")).ErrorCode);
        _cluster.RunUntil(static () => false, maxMs: 2_500);
        First.Configure((OwnSettings.FlushBeforeAck, "true"));
        First.Crash(CrashPolicies.LoseUnsynced);

        First.Start();
        WaitFor(() => new FlushingFile(First.Disk, First.LogDirs[0]).Exists);

        var offsets = new OffsetCheckpointFile(First.Disk, $"{First.LogDirs[0]}/{OffsetCheckpointFile.HighWatermarkName}").Read();
        Assert.Equal((0, 2), (offsets[new(Topic, 0)], offsets[new("unflushed", 0)]));
    }

    [Fact]
    public void Flushing_does_not_count_as_turned_on_while_the_disk_has_no_room_for_the_lower_high_watermarks()
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: true);
        First.Configure((OwnSettings.FlushBeforeAck, "true"));
        First.Crash(CrashPolicies.LoseUnsynced);
        First.Disk.Faults = new NoRoomFor($"{OffsetCheckpointFile.HighWatermarkName}.");

        First.Start();
        WaitFor(() => First.Broker!.View.Topics.Find(Topic)?[0]?.Directory is { IsOffline: false });

        Assert.False(new FlushingFile(First.Disk, First.LogDirs[0]).Exists);
    }

    [Fact]
    public void A_power_cut_after_a_clean_stop_is_no_reason_to_suspect_a_loss()
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: false);
        First.BeginStop();
        WaitFor(() => First.HasStopped);

        CutPower([First]);

        Assert.Empty(Findings);
    }

    [Fact]
    public void A_follower_with_an_empty_folder_copies_the_records_again_and_reports_no_missing_replica()
    {
        Write(nodes: 3, flushes: true, waitsForCheckpoint: true);
        SteppedMember follower = _cluster.Members.First(one => one != Leader);
        follower.Kill();
        follower.Disk.DeleteDirectory($"{follower.LogDirs[0]}/t-0");
        follower.Disk.CreateDirectory($"{follower.LogDirs[0]}/t-0");

        Start([follower]);

        Assert.Equal(3, follower.Broker!.View.Topics.Find(Topic)![0]!.Log?.LogEndOffset);
        Assert.DoesNotContain(follower.Broker.View.Standing.Findings, static finding => finding.Kind == "replica-missing");
    }

    [Fact]
    public void A_node_that_did_flush_goes_on_after_the_committed_offsets_that_it_lacks()
    {
        Write(nodes: 1, flushes: true, waitsForCheckpoint: true);
        First.Crash(CrashPolicies.LoseUnsynced);
        JournalName.Delete(First.Disk, First.LogDirs[0], JournalName.List(First.Disk, First.LogDirs[0]));

        Start([First]);

        Assert.Equal(3, First.Connect().Produce(Topic, 0, Batches.Of("d")).BaseOffset);
    }

    [Fact]
    public void A_killed_process_has_lost_nothing_and_a_restart_ends_the_finding()
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: true);
        CutPower([First]);
        Assert.NotEmpty(Findings);

        First.Kill();
        Start([First]);

        Assert.Empty(Findings);
    }

    [Fact]
    public void The_finding_ends_with_its_topic()
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: true);
        CutPower([First]);

        First.Connect().DeleteTopic(Topic);

        WaitFor(() => Findings.Length == 0);
    }

    [Fact]
    public void The_finding_ends_after_a_day()
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: true);
        CutPower([First]);
        Pass(TimeSpan.FromHours(23));
        Assert.NotEmpty(Findings);

        Pass(TimeSpan.FromHours(1));

        Assert.Empty(Findings);
    }

    [Theory]
    [InlineData(9, false, true)]
    [InlineData(10, false, false)]
    [InlineData(10, true, true)]
    public void A_log_is_watched_if_it_is_shorter_than_was_committed_or_may_lack_writes(long end, bool mayLackWrites, bool isWatched) =>
        Assert.Equal(isWatched, new SuspectEnd(end, CommittedEnd: 10, LeaderEpoch: 1) { MayLackWrites = mayLackWrites }.NeedsWatching);

    [Theory]
    [InlineData(10, "t-9 (offsets 3-6).")]
    [InlineData(12, "t-9 (offsets 3-6) and 2 more, which the node's log names.")]
    public void A_finding_names_ten_partitions_and_those_of_users_first(int count, string ending)
    {
        using var fixture = new PartitionFixture();
        Partition[] partitions = [.. Enumerable.Range(0, count).Reverse().Select(index => new Partition(
            new(index < 10 ? Topic : "__consumer_offsets", index), default, log: null, fixture.Partition.Services))];

        NodeFinding lost = Assert.Single(LossFindings.Of([.. partitions.Select(static one => (one, new LostEnd(3, 7)))], nodeId: 5));
        NodeFinding missing = Assert.Single(LossFindings.OfMissing(partitions, nodeId: 5));

        Assert.EndsWith(ending, lost.Cause, StringComparison.Ordinal);
        Assert.EndsWith(count == 10 ? "t-8, t-9." : "t-7 and 2 more, which the node's log names.", missing.Cause, StringComparison.Ordinal);
        Assert.Equal((5, false, "replica-missing", true), (lost.NodeId, lost.IsProblem, missing.Kind, missing.IsProblem));
    }

    [Theory]
    [InlineData(true, "These topics flush now.")]
    [InlineData(false, "To prevent this, remove")]
    public void A_possible_loss_is_a_warning_whose_advice_depends_on_whether_the_topics_flush(bool flushes, string advice)
    {
        using var fixture = new PartitionFixture(flushBeforeAck: flushes);

        NodeFinding finding = Assert.Single(LossFindings.Of([(fixture.Partition, new LostEnd(3, null))], nodeId: 5));

        Assert.Equal(("records-maybe-lost", false), (finding.Kind, finding.IsProblem));
        Assert.EndsWith("flushed: t-0 (from offset 3).", finding.Cause, StringComparison.Ordinal);
        Assert.StartsWith("The node can't tell", finding.Effect, StringComparison.Ordinal);
        Assert.Contains(advice, finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "t-0 has lost committed records (offsets 0-2).")]
    [InlineData(false, "t-0 may have lost acknowledged records that were not flushed (from offset 0).")]
    public void The_log_of_the_node_names_each_loss_once(bool isNoted, string line)
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: isNoted);
        _cluster.Log.Level = LogLevel.Information;

        CutPower([First]);

        Assert.Single(_cluster.Log.Lines, one => one.StartsWith(line, StringComparison.Ordinal));
    }

    [Fact]
    public void An_only_replica_without_its_folder_is_reported_until_its_topic_is_deleted()
    {
        Write(nodes: 1, flushes: true, waitsForCheckpoint: true);
        First.Kill();
        First.Disk.DeleteDirectory($"{First.LogDirs[0]}/t-0");
        First.Start();
        WaitFor(() => First.IsServing && IsReported());

        First.Connect().DeleteTopic(Topic);

        WaitFor(() => !IsReported());

        bool IsReported() => First.Broker!.View.Standing.Findings.Any(static finding => finding.Kind == "replica-missing");
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public void A_node_that_flushes_after_each_record_suspects_no_loss(int flushMessages, int findings)
    {
        Write(nodes: 1, flushes: false, waitsForCheckpoint: false);
        First.Connect().AlterTopic(Topic, ("flush.messages", $"{flushMessages}"));

        CutPower([First]);

        Assert.Equal(findings, Findings.Length);
    }

    private void Write(int nodes, bool flushes, bool waitsForCheckpoint, bool hasFlushedEarlier = false)
    {
        (string, string)[] settings =
        [
            (OwnSettings.FlushBeforeAck, flushes ? "true" : "false"),
            ("replica.high.watermark.checkpoint.interval.ms", waitsForCheckpoint ? "1000" : "600000"),
        ];
        _cluster = new(nodes, seed: 1, properties: settings, rolesOf: static _ => ProcessRoles.Broker | ProcessRoles.Controller);
        if (hasFlushedEarlier)
        {
            First.Configure((OwnSettings.FlushBeforeAck, "true"));
            First.Start();
            WaitFor(() => First.IsServing);
            First.Kill();
            First.Configure(settings);
        }

        foreach (SteppedMember member in _cluster.Members) member.Start();
        ClusterFixture.WaitForBrokers(_cluster);

        // A checkpoint that flushed the whole volume for the new folder would save the records too.
        foreach (SteppedMember member in _cluster.Members) member.Disk.MinFoldersToFlushAll = int.MaxValue;
        First.Connect().CreateTopic(Topic, partitions: 1, (short)nodes);
        WaitFor(() => Leader is not null);
        foreach (string value in (string[])["a", "b", "c"])
            Assert.Equal(0, Leader!.Connect().Produce(Topic, 0, Batches.Of(value)).ErrorCode);
        _cluster.RunUntil(static () => false, maxMs: 2_500);
    }

    private void CutPower(IReadOnlyList<SteppedMember> members)
    {
        foreach (SteppedMember member in members) member.Crash(CrashPolicies.LoseUnsynced);
        Start(members);
    }

    private void Start(IReadOnlyList<SteppedMember> members)
    {
        foreach (SteppedMember member in members) member.Start();
        WaitFor(() => members.All(static one => one.IsServing)
            && Leader?.Broker!.View.Image.Topics.Partition(Topic, 0)!.Isr.Length == _cluster.Size);
        _cluster.RunUntil(static () => false, maxMs: 2_500);
    }

    private void Pass(TimeSpan time)
    {
        _cluster.Time.AdvanceMs((long)time.TotalMilliseconds);
        _cluster.RunUntil(static () => false, maxMs: 2_500);
    }

    private void WaitFor(Func<bool> condition) => Assert.True(_cluster.RunUntil(condition), string.Join('\n', _cluster.Log.Lines));

    private sealed class NoRoomFor(string inPath) : IDiskFaults
    {
        public DiskFault Before(in DiskOperation operation) =>
            operation.Kind == DiskOperationKind.Write && operation.Path.Contains(inPath, StringComparison.Ordinal)
                ? new(DiskFailure.Full)
                : default;
    }
}
