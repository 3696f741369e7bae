using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.DeletedTopics;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Segments;
using Sluice.Tests.Server.Cluster;
using Xunit;
using static Sluice.Tests.Server.Cluster.DamagedCluster;

namespace Sluice.Tests.Server.DeletedTopics;

/// <summary>
/// A follower loses records from the middle or the start of its log, at about the time when its compacted topic is deleted. After a
/// restore, the follower fetches from its log end offset, so the kept log must be truncated before the hole, or be repaired.
/// </summary>
public sealed class KeptLogRecoveryTests
{
    private readonly DamagedCluster _cluster =
        new(replicas: 3, ("cleanup.policy", "compact"), ("min.compaction.lag.ms", "86400000"), NoFlushing.OfTopic);

    private readonly SteppedClient _client;
    private readonly SteppedMember _follower;
    private readonly Uuid _topicId;
    private readonly string _keptFolder;
    private string _folder = Folder;

    public KeptLogRecoveryTests()
    {
        _client = _cluster.Leader().Connect();
        _client.AlterBrokers(SteppedRestores.Setting);
        _follower = _cluster.Replicas[1];
        _topicId = Replica(_follower).TopicId;
        _keptFolder = KeptLog.PathOf(Replica(_follower).Log!.Directory, new(Topic, 0), _topicId);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_lost_end_of_an_unflushed_segment_is_fetched_again_after_a_restore(bool isFolderRenamed)
    {
        WriteTwoSegments();
        int firstBatchBytes = Batches.Headers(Read(_follower, baseOffset: 0))[0].TotalSize;
        DeleteTopicAndCutPower(isFolderRenamed, areCheckpointsLost: false);
        using (IDiskFile file = _follower.Disk.Open(SegmentFiles.Path(_folder, 0, SegmentFiles.Log), DiskOpenMode.ReadWrite))
            file.Truncate(firstBatchBytes);

        StartFollowerAndRestoreTopic();

        DamageScenes.AssertEqual(_cluster);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_lost_first_segment_is_fetched_again_after_a_restore(bool isFolderRenamed, bool areCheckpointsLost)
    {
        WriteTwoSegments();
        DeleteTopicAndCutPower(isFolderRenamed, areCheckpointsLost);
        foreach (DiskEntry file in ((IDisk)_follower.Disk).List(_folder, SegmentFiles.Name(0, ".")))
            _follower.Disk.DeleteFile($"{_folder}/{file.Name}");

        StartFollowerAndRestoreTopic();

        DamageScenes.AssertEqual(_cluster);
    }

    [Fact]
    public void An_empty_log_that_is_found_at_the_start_is_sealed_as_intact()
    {
        _cluster.Stop(_follower);
        int epoch = _cluster.State().LeaderEpoch;
        _client.DeleteTopic(Topic);

        _cluster.Start(_follower);
        _cluster.WaitFor(() => KeptLogFile.Read(_follower.Disk, _keptFolder) is { IsSealed: true });

        Assert.Equal(epoch, KeptLogFile.Read(_follower.Disk, _keptFolder)!.IntactInEpoch);
    }

    [Fact]
    public void A_segment_that_is_found_missing_when_the_log_is_sealed_is_repaired_after_a_restore_without_a_restart()
    {
        WriteTwoSegments();
        _cluster.Stop(_follower);
        DeleteSegment(_follower, baseOffset: 0);
        _client.DeleteTopic(Topic);

        StartFollowerAndRestoreTopic();

        DamageScenes.AssertEqual(_cluster);
    }

    [Fact]
    public void A_first_segment_that_is_lost_after_a_kill_is_fetched_again_after_a_restore()
    {
        WriteTwoSegments();
        _follower.Kill();
        DeleteSegment(_follower, baseOffset: 0);
        _client.DeleteTopic(Topic);

        StartFollowerAndRestoreTopic();

        DamageScenes.AssertEqual(_cluster);
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("a torn write", true)]
    [InlineData("the end of the first segment", false)]
    [InlineData("the first segment", false)]
    [InlineData("the offset of the last batch", false)]
    public void A_log_whose_broker_is_killed_in_the_deletion_is_intact_only_if_it_has_all_its_batches(string loss, bool isIntact)
    {
        WriteTwoSegments();
        KillFollowerInDeletion(() => _cluster.Nodes.Leader!.Metadata!.Image.KeptTopics.Find(_topicId) is not null);
        if (loss == "the end of the first segment") Shorten(_follower, baseOffset: 0, batches: PerSegment - 1);
        if (loss == "the first segment") DeleteSegment(_follower, baseOffset: 0);
        if (loss == "the offset of the last batch") Flip(_follower, offset: PerSegment, position: 6);
        if (loss == "a torn write")
        {
            byte[] active = Read(_follower, baseOffset: PerSegment);
            using IDiskFile file = _follower.Disk.Open(PathOf(PerSegment), DiskOpenMode.ReadWrite);
            file.WriteAt(active.Length, active.AsSpan(0, active.Length / 2));
        }

        _cluster.Start(_follower);

        Assert.Equal(isIntact ? 0 : -1, KeptLogFile.Read(_follower.Disk, _keptFolder)!.IntactInEpoch);
        bool isTruncated = loss is "the end of the first segment" or "the offset of the last batch";
        Assert.Equal(isTruncated ? 1 : 0, _cluster.CountLines("does not continue in order there"));
    }

    [Fact]
    public void A_copy_of_a_compacted_log_keeps_its_last_batch_after_a_gap_if_its_broker_is_killed_before_the_seal()
    {
        foreach (int key in (int[])[0, 1, 1, 1, 1]) _cluster.WriteWithKey(key);
        _cluster.Roll();
        Assert.Equal(ErrorCode.None, _client.AlterTopic(Topic, ("min.compaction.lag.ms", "0")));
        _cluster.WaitFor(() => _cluster.Replicas.All(static replica => Replica(replica).Log!.CleanerOffset == PerSegment));
        _cluster.Restart(_follower, () => _follower.Disk.DeleteDirectory(Folder));
        _cluster.WaitUntilSound();
        _cluster.WaitFor(() => Replica(_follower).Log!.HighWatermark == PerSegment);
        Assert.Equal((1, 0), (Replica(_follower).Log!.SegmentCount, Replica(_follower).Log!.CleanerOffset));
        KillFollowerInDeletion(() => _follower.Disk.DirectoryExists(_keptFolder));
        Assert.False(KeptLogFile.Read(_follower.Disk, _keptFolder) is { IsSealed: true });

        _cluster.Start(_follower);

        KeptLogFile seal = KeptLogFile.Read(_follower.Disk, _keptFolder)!;
        Assert.Equal((PerSegment, 0), (seal.EndOffset, seal.IntactInEpoch));
    }

    [Fact]
    public void A_repair_does_not_give_up_doubted_offsets_because_their_topic_is_deleted()
    {
        WriteTwoSegments();
        _cluster.Stop(_follower);
        DeleteSegment(_follower, baseOffset: 0);
        ForgetFirstSegmentInInventory();
        _follower.Start();
        _follower.Process!.Held = static lane => lane == "cleaner-0"; // the repair begins, and waits for the cleaner
        _cluster.WaitFor(() => _follower.IsServing);
        Assert.Equal([new DamagedRange(0, PerSegment, IsCertain: false)], Replica(_follower).Log!.Damage);

        // The deletion cancels the repair only after housekeeping has written the checkpoints. Until then, it runs without its topic.
        _follower.Process.Held = static lane => lane is "cleaner-0" or "housekeeping";
        _client.DeleteTopic(Topic);
        _cluster.WaitFor(() => _follower.Broker!.View.Topics.Find(Topic) is null);
        _follower.Process.Held = static lane => lane == "housekeeping";
        _follower.RunUntilIdle();
        _follower.Process.Held = null;
        _cluster.WaitFor(() => KeptLogFile.Read(_follower.Disk, _keptFolder) is { IsSealed: true });

        Assert.Equal(-1, KeptLogFile.Read(_follower.Disk, _keptFolder)!.IntactInEpoch);
        _cluster.WaitFor(() => _client.TryRestore(_topicId, Topic) == ErrorCode.None);
        _cluster.WaitUntilSound();
        DamageScenes.AssertEqual(_cluster);
    }

    /// <summary>The start can then only doubt the missing offsets, and a repair gives them up if no other replica has them.</summary>
    private void ForgetFirstSegmentInInventory()
    {
        const string inventory = $"{Folder}/{InventoryFile.Name}";
        foreach (string line in NumberLine.ReadFile(_follower.Disk, inventory).Split('\n'))
        {
            if (line.Split(' ') is [_, "start" or "closed", ..] or [_, "segment", "0", ..])
                DamageScenes.Replace(_follower, inventory, $"{line}\n", "");
        }
    }

    private void KillFollowerInDeletion(Func<bool> isMoment)
    {
        _client.Send(ApiKey.DeleteTopics, 6, new DeleteTopicsRequest { Topics = [new() { Name = Topic }], TimeoutMs = 1_000 });
        _cluster.WaitFor(() =>
        {
            _client.Pump();
            return isMoment();
        });
        _follower.Kill();
    }

    private void WriteTwoSegments()
    {
        for (int i = 0; i < PerSegment; i++) _cluster.WriteWithKey();
        _cluster.Roll();
        _cluster.WriteWithKey();
        Assert.Equal((0, PerSegment + 1), (Replica(_follower).Log!.RecoveryPoint, Replica(_follower).Log!.LogEndOffset));
    }

    private void DeleteTopicAndCutPower(bool isFolderRenamed, bool areCheckpointsLost)
    {
        if (isFolderRenamed)
        {
            // These are the steps of a deletion that come before the flush.
            KeptLogFile.Of(Replica(_follower).Log!).Write(_follower.Disk, Folder);
            _folder = _keptFolder;
        }
        _follower.Crash(CrashPolicies.KeepAll);
        if (isFolderRenamed) _follower.Disk.Rename(Folder, _folder);
        if (areCheckpointsLost) _follower.Disk.DeleteFile("/data/recovery-point-offset-checkpoint");
        _client.DeleteTopic(Topic);
    }

    private void StartFollowerAndRestoreTopic()
    {
        _cluster.Start(_follower);
        _cluster.Pass(1_000);
        Assert.Equal(ErrorCode.None, _client.TryRestore(_topicId, Topic));
        _cluster.WaitUntilSound();
    }
}
