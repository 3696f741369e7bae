using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Keeping;
using Sluice.Storage.Segments;
using Sluice.Tests.Server.Cluster;
using Xunit;
using static Sluice.Tests.Server.Cluster.DamagedCluster;

namespace Sluice.Tests.Server.Keeping;

/// <summary>
/// A follower loses records from the middle or the start of its log, at about the time when its compacted topic is deleted. After a
/// restore, the follower fetches from its log end offset, so the kept log must be truncated before the hole, or be repaired.
/// </summary>
public sealed class KeptLogRecoveryTests
{
    private const int CheckpointIntervalMs = 60_000;

    private readonly DamagedCluster _cluster = new(replicas: 3, ("cleanup.policy", "compact"), ("min.compaction.lag.ms", "86400000"));
    private readonly SteppedClient _client;
    private readonly SteppedMember _follower;
    private readonly Uuid _topicId;
    private string _folder = Folder;

    public KeptLogRecoveryTests()
    {
        _client = _cluster.Leader().Connect();
        _client.AlterBrokers(SteppedRestores.Setting);
        _follower = _cluster.Replicas[1];
        _topicId = Replica(_follower).TopicId;
        _cluster.Pass(CheckpointIntervalMs);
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
    public void A_log_whose_broker_is_killed_in_the_deletion_is_intact_only_if_it_has_all_its_batches(string loss, bool isIntact)
    {
        WriteTwoSegments();
        string keptFolder = KeptLog.PathOf(Replica(_follower).Log!.Directory, new(Topic, 0), _topicId);
        _client.Send(ApiKey.DeleteTopics, 6, new DeleteTopicsRequest { Topics = [new() { Name = Topic }], TimeoutMs = 1_000 });
        _cluster.WaitFor(() =>
        {
            _client.Pump();
            return _cluster.Nodes.Leader!.Metadata!.Image.KeptTopics.Find(_topicId) is not null;
        });
        _follower.Kill();
        if (loss == "the end of the first segment") Shorten(_follower, baseOffset: 0, batches: PerSegment - 1);
        if (loss == "the first segment") DeleteSegment(_follower, baseOffset: 0);
        if (loss == "a torn write")
        {
            byte[] active = Read(_follower, baseOffset: PerSegment);
            using IDiskFile file = _follower.Disk.Open(PathOf(PerSegment), DiskOpenMode.ReadWrite);
            file.WriteAt(active.Length, active.AsSpan(0, active.Length / 2));
        }

        _cluster.Start(_follower);

        Assert.Equal(isIntact ? 0 : -1, KeptLogFile.Read(_follower.Disk, keptFolder)!.IntactInEpoch);
        Assert.Equal(loss == "the end of the first segment" ? 1 : 0, _cluster.CountLines("does not continue in order there"));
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
            var log = Replica(_follower).Log!;
            _folder = KeptLog.PathOf(log.Directory, log.Partition, _topicId);
            KeptLogFile.Of(log).Write(_follower.Disk, Folder);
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
