using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Storage.Ages;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Epochs;
using Sluice.Storage.Journal;
using Sluice.Storage.Logs;
using Sluice.Storage.Remote;
using Sluice.Storage.Segments;
using Sluice.Tests.Storage.Crashes;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Storage.Remote;

/// <summary>Replicas with different segments and histories share a store that fails.</summary>
public sealed class TieringStepsTests : IDisposable
{
    private readonly MemoryStore _store = new();
    private readonly List<TieredLog> _logs = [];

    /// <summary>The offsets of the segments in the store, complete or not.</summary>
    private string Stored => string.Join(' ', _store.Objects.Keys
        .Select(static key => SegmentName.Parse(Path.GetFileName(key), ObjectNames.Segment)).OfType<SegmentName>()
        .Select(static name => $"{name.BaseOffset}-{name.EndOffset}"));

    public void Dispose()
    {
        _logs.ForEach(static log => log.Dispose());
        _store.Dispose();
    }

    [Fact]
    public void A_folder_that_is_made_again_still_says_that_its_first_records_are_in_the_store()
    {
        TieredLog leader = Replica("11|1").Lead(1).DeleteLocal();
        string path = $"{leader.Log.Path}/{LocalStartFile.Name}";
        byte[] before = Assert.IsType<byte[]>(AtomicFile.Read(leader.Disk, path));

        leader.Disk.DeleteDirectory(leader.Log.Path);
        leader.Log.Roll(TieredLog.NowMs);

        Assert.Equal(before, AtomicFile.Read(leader.Disk, path));
    }

    [Fact]
    public void A_new_leader_goes_on_in_the_middle_of_its_own_segment()
    {
        Replica("11|11").Lead(1);
        TieredLog next = Replica("1|1112|2").DeleteLocal();
        Assert.Equal(1, next.Log.LocalStartOffset);

        next.Lead(2).DeleteLocal();

        Assert.Equal(("0-2 2-5", 5, "111122"), (Stored, next.Log.LocalStartOffset, next.ReadAll()));
    }

    [Theory]
    [InlineData(nameof(StoreFault.Torn), ObjectNames.Segment)]
    [InlineData(nameof(StoreFault.Unconfirmed), ObjectNames.Segment)]
    [InlineData(nameof(StoreFault.Late), ObjectNames.Segment)]
    [InlineData(nameof(StoreFault.Late), ObjectNames.Done)]
    public void A_failed_upload_frees_no_local_segment_and_leaves_no_orphan(string fault, string suffix)
    {
        TieredLog leader = Replica("11|1");
        FailToLead(leader, Enum.Parse<StoreFault>(fault), suffix);
        Assert.Equal(0, leader.DeleteLocal().Log.LocalStartOffset);

        leader.Lead(1);
        _store.DeliverLate();

        Assert.Equal(("111", "0-2"), (leader.Lead(1).DeleteLocal().ReadAll(), Stored));
    }

    [Fact]
    public void The_upload_of_a_former_leader_may_complete_while_the_next_one_tidies_up()
    {
        FailToLead(Replica("11|1"), StoreFault.Late, ObjectNames.Done);
        TieredLog next = Replica("111");
        next.Steps.List();
        _store.DeliverLate();
        TieredLog follower = Replica("11|1").DeleteLocal();

        next.Steps.DeleteRemote(new ObjectAuthor(2, 100), static () => true);

        Assert.Equal((2, "111"), (follower.Log.LocalStartOffset, follower.ReadAll()));
    }

    [Fact]
    public void A_leader_that_is_replaced_counts_only_the_segments_that_it_has_deleted()
    {
        TieredLog leader = Replica("1|1|1|1").Lead(1);
        leader.Log.Remote!.Objects.Write(new StartMark(3, new ObjectAuthor(1, 100)));
        leader.Steps.List();
        int asked = 0;

        int count = leader.Steps.DeleteRemote(new ObjectAuthor(1, 100), () => asked++ == 0);

        Assert.Equal((1, "1-2 2-3"), (count, Stored));
    }

    [Fact]
    public void After_an_unclean_election_only_the_common_records_of_a_segment_count()
    {
        Replica("1111|").Lead(1);
        TieredLog elected = Replica("11|11").DeleteLocal();
        elected.Log.TruncateTo(2, TieredLog.NowMs);

        Assert.Equal("11", Restart(Replica(""), elected.Lead(2)).ReadAll());
        Assert.Equal(2, elected.Append("22|2").DeleteLocal().Log.LocalStartOffset);
        Assert.Equal("11222", elected.Lead(2).DeleteLocal().ReadAll());
        Assert.Equal("1122", Restart(Replica(""), elected).ReadAll());
    }

    [Fact]
    public void What_a_deposed_leader_deletes_does_not_move_the_start_past_newer_records()
    {
        TieredLog zombie = Replica("11|11|").Lead(1);
        zombie.Log.AdvanceLogStart(4);
        zombie.Lead(1);

        TieredLog elected = Replica("1122|").Lead(2).DeleteLocal();

        Assert.Throws<IOException>(() => zombie.Lead(1));
        Assert.Equal("22", elected.ReadAll());
    }

    [Fact]
    public void A_truncation_into_remote_records_keeps_the_log_start()
    {
        TieredLog log = Replica("11|11|").Lead(1).DeleteLocal();

        log.Log.TruncateTo(3, TieredLog.NowMs);

        Assert.Equal((0, 0), (log.Log.LogStartOffset, log.Log.LogEndOffset));
    }

    [Fact]
    public void Damaged_records_are_not_uploaded_and_a_damaged_snapshot_is_made_again()
    {
        TieredLog log = Replica("11|11|");
        log.Disk.FlipBit(SegmentFiles.Path(log.Log.Path, 2, SegmentFiles.ProducerSnapshot), 20, 0);
        log.Disk.FlipBit(SegmentFiles.Path(log.Log.Path, 2, SegmentFiles.Log), 70, 0);
        log.Lead(1).Log.DeleteOldSegments(TieredLog.NowMs);

        Assert.Contains("offset 2", Assert.Throws<IOException>(() => log.Lead(1)).Message, StringComparison.Ordinal);
        Assert.Equal("0-2", Stored);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_batch_whose_leader_epoch_has_changed_on_the_disk_is_not_uploaded(int offset)
    {
        TieredLog log = Replica("112|");
        ChangeEpoch(log, offset);

        Assert.Contains($"offset {offset}", Assert.Throws<IOException>(() => log.Lead(2)).Message, StringComparison.Ordinal);
        Assert.Equal("", Stored);
    }

    [Fact]
    public void Damage_among_the_records_that_the_store_already_has_does_not_hold_up_the_rest_of_the_segment()
    {
        Replica("11|").Lead(1);
        TieredLog log = Replica("1122|");
        ChangeEpoch(log, offset: 1);

        log.Lead(2);

        Assert.Equal("0-2 2-4", Stored);
    }

    [Fact]
    public void The_gap_of_a_lost_file_is_not_uploaded()
    {
        using var log = new TieredLog(_store);
        log.Append("1|1|1").Directory.Stop();
        log.Disk.DeleteFile(SegmentFiles.Path(log.Log.Path, 1, SegmentFiles.Log));

        using var opened = new TieredLog(_store, log.Disk);

        Assert.Throws<IOException>(() => opened.Lead(1));
    }

    [Fact]
    public void No_changed_byte_of_an_object_reaches_a_reader()
    {
        TieredLog log = Replica("1|").Lead(1).DeleteLocal();
        byte[] bytes = _store.Objects.Values.MaxBy(static one => one.Length)!;
        for (int i = bytes.Length - 1; i >= 0; i--)
        {
            bytes[i] ^= 1;
            Assert.Throws<IOException>(log.ReadAll);
            bytes[i] ^= 1;
        }

        Assert.Equal("1", log.ReadAll());
    }

    [Fact]
    public void The_cache_drops_only_what_no_response_holds()
    {
        using var log = new TieredLog(_store, cacheBytes: 3 << 20);
        log.Append("111111|", bytes: 900_000).Lead(1).DeleteLocal();
        FileRegion[] held = [log.Read(0), log.Read(2)];

        Assert.Throws<IOException>(() => log.Read(4));
        Array.ForEach(held, static region => region.File.Dispose());
        Assert.Equal("111111", log.ReadAll());
        Assert.Equal(5, log.Log.SearchTimestamp(TieredLog.NowMs + 5).Run(log.Log.Remote)?.Offset);
    }

    [Fact]
    public void The_largest_timestamp_in_the_store_is_that_of_a_record_from_the_log_start_on()
    {
        using var log = new TieredLog(_store);
        log.Append("111|111|", stepMs: -1).Lead(1).DeleteLocal();
        log.Log.AdvanceLogStart(1);

        Assert.Equal(1, log.Log.SearchMaxTimestamp().Run(log.Log.Remote)?.Offset);
    }

    [Fact]
    public void Objects_of_an_unknown_topic_stay_until_the_metadata_is_as_new_as_they_are()
    {
        RemoteTier tier = Replica("1|").Lead(1).Tier;
        _store.Objects[$"{_store.Objects.Keys.First()}.copy"] = [];

        Assert.Equal(0, tier.DeleteUnknownTopics(99, static _ => false));
        Assert.Equal(0, tier.DeleteUnknownTopics(100, static _ => true));
        Assert.Equal(2, tier.DeleteUnknownTopics(100, static _ => false));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void A_power_cut_while_segments_leave_the_disk_loses_no_record_epoch_or_producer(bool isRestart, bool keepsInventories)
    {
        TieredLog leader = Replica("1|12|3|").Lead(3).DeleteLocal();
        using var log = new TieredLog(_store, keepsInventories: keepsInventories);
        Flush(log.Append(isRestart ? "1|1" : "1|12|3|")).Log.ListSegments();
        log.Directory.Checkpoint();
        var cuts = new PowerCuts(log.Disk);
        log.Disk.Faults = cuts;

        Assert.Equal(4, (isRestart ? Restart(log, leader) : log.DeleteLocal()).Log.LocalStartOffset);

        foreach (MemoryDisk image in cuts.Images)
        {
            using var recovered = new TieredLog(_store, image, keepsInventories: keepsInventories);
            string expected = isRestart && recovered.Log.LogEndOffset == 2 ? "11" : "1123";
            Assert.Equal(expected, recovered.ReadAll());
            Assert.Equal(expected, string.Concat(expected.Select((_, offset) => recovered.Log.EpochAt(offset))));
            Assert.Equal(expected.Length - 1, Assert.Single(recovered.Log.Producers).LastSequence);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_new_replica_that_is_in_sync_without_a_record_keeps_its_topic_id_in_a_power_cut(bool areRecordsRemote)
    {
        TieredLog log = Replica("");
        if (areRecordsRemote) Restart(log, Replica("11|").Lead(1).DeleteLocal());
        else log.Log.TruncateFullyAndStartAt(2, TieredLog.NowMs);

        MemoryDisk image = log.Disk.CrashImage(CrashPolicies.LoseUnsynced);

        Assert.Equal(CrashDirectory.TopicId, new PartitionMetadataFile(image, $"{log.Log.Path}/{PartitionMetadataFile.Name}").Read());
    }

    [Theory]
    [InlineData(LocalStartFile.Name)]
    [InlineData("leader-epoch-checkpoint")]
    public void One_damaged_file_does_not_hide_the_remote_records(string name)
    {
        using var log = new TieredLog(_store);
        log.Append("1|2|3").Lead(3).DeleteLocal().Directory.Stop();
        log.Disk.FlipBit($"{log.Log.Path}/{name}", 0, 0);

        using var opened = new TieredLog(_store, log.Disk);

        Assert.Equal("123", opened.ReadAll());
    }

    [Theory]
    [InlineData(LocalStartFile.Name, LeaderEpochCheckpointFile.Name)]
    [InlineData(LocalStartFile.Name, InventoryFile.Name)]
    [InlineData(LeaderEpochCheckpointFile.Name, InventoryFile.Name)]
    public void Each_of_the_three_files_with_leader_epochs_is_enough_to_find_the_remote_records(string lost, string alsoLost)
    {
        using var leader = new TieredLog(_store, keepsInventories: true);
        using var follower = new TieredLog(_store, keepsInventories: true);
        leader.Append("1|2|3|4").Lead(4).DeleteLocal();
        Restart(follower.Append("1"), leader);
        follower.Append("4");

        foreach (TieredLog replica in new[] { leader, follower })
        {
            replica.Directory.Stop();
            replica.Disk.DeleteFile($"{replica.Log.Path}/{lost}");
            replica.Disk.DeleteFile($"{replica.Log.Path}/{alsoLost}");

            using var opened = new TieredLog(_store, replica.Disk, keepsInventories: true);

            Assert.Equal("1234", opened.ReadAll());
        }
    }

    [Theory]
    [InlineData(LocalStartFile.Name, LeaderEpochCheckpointFile.Name)]
    [InlineData(LocalStartFile.Name, InventoryFile.Name)]
    [InlineData(LeaderEpochCheckpointFile.Name, InventoryFile.Name)]
    public void All_three_files_with_leader_epochs_are_durable_before_segments_leave_the_disk(string lost, string alsoLost)
    {
        using var log = new TieredLog(_store, keepsInventories: true);
        log.Append("1|1|1").Lead(1).DeleteLocal();

        using TieredLog opened = OpenAfterPowerCut(log, lost, alsoLost);

        Assert.Equal((2, "11"), (opened.Log.LocalStartOffset, opened.ReadAll()[..2]));
    }

    [Fact]
    public void A_truncation_of_the_first_local_segment_leaves_the_epochs_of_the_remote_records_in_the_inventory()
    {
        using var log = new TieredLog(_store, keepsInventories: true);
        log.Append("1|2|33").Lead(3).DeleteLocal().Log.TruncateTo(3, TieredLog.NowMs);

        using TieredLog opened = OpenAfterPowerCut(log, LocalStartFile.Name, LeaderEpochCheckpointFile.Name);

        Assert.Equal((2, "12"), (opened.Log.LocalStartOffset, opened.ReadAll()[..2]));
    }

    [Fact]
    public void Local_retention_goes_on_if_the_disk_has_no_room_for_the_leader_epoch_checkpoint()
    {
        using var log = new TieredLog(_store, keepsInventories: true);
        log.Append("1|1|1").Lead(1);
        log.Disk.CapacityFiles = log.Disk.UsedFiles + 3; // for local-log-start, its guard and the inventory

        log.DeleteLocal();

        Assert.Equal((2, false), (log.Log.LocalStartOffset, log.Log.Directory.IsOffline));
    }

    [Theory]
    [InlineData("12", false, LocalStartFile.Name)] // It has diverged, as after an unclean election.
    [InlineData("1", false, LocalStartFile.Name, LeaderEpochCheckpointFile.Name)]
    [InlineData("1|", true, LocalStartFile.Name)]
    public void A_replica_that_begins_again_behind_the_store_keeps_no_inventory_of_its_old_log(string old, bool stops, params string[] lost)
    {
        using var first = new TieredLog(_store, keepsInventories: true);
        first.Append(old).Directory.Stop();
        first.Disk.SyncAll();
        using var replica = new TieredLog(_store, first.Disk, keepsInventories: true);
        Restart(replica, Replica("11|33|55|").Lead(5).DeleteLocal());
        if (stops) replica.Directory.Stop();
        MemoryDisk disk = replica.Disk.CrashImage(CrashPolicies.LoseUnsynced);
        foreach (string name in lost) disk.DeleteFile($"{replica.Log.Path}/{name}");

        using var opened = new TieredLog(_store, disk, keepsInventories: true);

        Assert.Equal((6, "113355"), (opened.Log.LocalStartOffset, opened.ReadAll()));
    }

    [Theory]
    [InlineData(LocalStartFile.Name)]
    [InlineData(LocalStartFile.GuardName)]
    public void One_lost_file_does_not_empty_the_store_and_Kafka_is_kept_out_while_records_are_remote(string name)
    {
        using var log = new TieredLog(_store);
        log.Append("1|2|3").Lead(3).DeleteLocal().Directory.Stop();
        log.Disk.DeleteFile($"{log.Log.Path}/{name}");

        using var opened = new TieredLog(_store, log.Disk);

        Assert.Equal("123", opened.Lead(4).ReadAll());
        Assert.True(log.Disk.FileExists($"{log.Log.Path}/{LocalStartFile.GuardName}"));
        opened.Log.AdvanceLogStart(2);
        opened.Log.DeleteOldSegments(TieredLog.NowMs);
        Assert.False(LocalStartFile.BelongsTo(log.Disk.List(log.Log.Path)));
    }

    [Theory]
    [InlineData(0, 0, "1234")]
    [InlineData(0, 1, "1234")]
    [InlineData(1, 1, "234")]
    public void Uploaded_segments_that_were_deleted_by_hand_are_read_from_the_store(long logStart, long localStart, string expected)
    {
        using var log = new TieredLog(_store);
        log.Append("1|2|3|4").Lead(4).Log.DeleteOldSegments(TieredLog.NowMs);
        log.Log.AdvanceLogStart(logStart);
        log.Log.DeleteOldSegments(TieredLog.NowMs);
        log.DeleteLocalBefore(localStart).Directory.Stop();
        foreach (var file in log.Disk.List(log.Log.Path).Where(static one => SegmentFiles.TryParseOffset(one.Name, out long at) && at < 3))
            log.Disk.DeleteFile($"{log.Log.Path}/{file.Name}");

        using var opened = new TieredLog(_store, log.Disk);

        Assert.Equal(expected, opened.Lead(5).ReadAll());
    }

    [Fact]
    public void A_lost_segment_is_read_from_the_store_if_the_saved_epochs_begin_before_the_log_start()
    {
        TieredLog log = Replica("1|1|2").Lead(2);
        log.Log.BeginFlush(long.MaxValue)!.Run();
        log.Log.AdvanceLogStart(1);
        log.Log.DeleteOldSegments(TieredLog.NowMs);
        MemoryDisk image = log.Disk.CrashImage(CrashPolicies.KeepAll);
        image.DeleteFile(SegmentFiles.Path(log.Log.Path, 1, SegmentFiles.Log));

        using var opened = new TieredLog(_store, image);

        Assert.Equal("12", opened.Lead(3).ReadAll());
    }

    [Fact]
    public void Records_stay_on_the_disk_while_the_store_has_others_with_their_offsets_and_epochs()
    {
        Replica("1|12|").Lead(2);
        TieredLog setBack = Replica("1|1|").Append("2|", bytes: 30).Lead(2);

        string message = Assert.Throws<IOException>(setBack.DeleteLocal).Message;
        setBack.Steps.DeleteLocal(TieredLog.NowMs);

        Assert.Equal(1, setBack.Log.LocalStartOffset);
        _store.Delete(_store.Objects.Keys.Single(key => message.Contains(key, StringComparison.Ordinal)));
        Assert.Equal((3, "0-1 1-2 2-3"), (setBack.Lead(2).DeleteLocal().Log.LocalStartOffset, Stored));
    }

    [Fact]
    public void When_tiering_is_switched_off_the_log_start_leaves_the_store_after_the_last_segment()
    {
        TieredLog log = Replica("1|1|1").Lead(1);
        log.Log.AdvanceLogStart(1);
        log.Lead(1).Log.Settings = log.Log.Settings with { CopiesToRemote = false, DeletesRemote = true };

        log.Steps.List();
        log.Steps.DeleteRemote(new ObjectAuthor(1, 100), static () => true);
        Assert.EndsWith(ObjectNames.Start, Assert.Single(_store.Objects.Keys), StringComparison.Ordinal);

        log.Lead(1);
        Assert.Empty(_store.Objects);
    }

    [Fact]
    public void Remote_segments_expire_one_by_one_by_their_timestamps()
    {
        TieredLog log = Replica("").Append("1|1|1", stepMs: 1_000).Lead(1).DeleteLocal();
        log.Log.Settings = log.Log.Settings with { RetentionMs = 1_500 };

        log.Log.DeleteOldSegments(TieredLog.NowMs + 2_000);

        Assert.Equal((1, (1, 1_500)), (log.Log.LogStartOffset, log.Log.Remote!.Expired));
    }

    [Fact]
    public void An_active_segment_that_local_retention_wants_gone_is_sealed_with_flushed_indexes()
    {
        TieredLog log = Flush(Replica("11"));

        log.Log.DeleteOldSegments(TieredLog.NowMs);

        Assert.Equal((2, 2), (log.Log.State.Segments.Active.BaseOffset, log.Log.State.IndexedEnd));
    }

    [Fact]
    public void A_replica_that_begins_again_behind_the_store_first_voids_its_journal_and_its_inventory()
    {
        using var replica = new TieredLog(_store, keepsInventories: true);
        PartitionLog log = replica.Log;
        FlushJournal journal = log.Directory.StartJournal();
        log.Settings = log.Settings with { FlushBeforeAck = true };
        Flush(replica.Append("2|2")).Log.ListSegments();
        LogTail tail = LogTail.Of(replica.Append("2").Log.State)!.Value;
        Assert.True(journal.TryAdmit(tail));
        journal.Commit([tail]);
        replica.Disk.SyncAll();
        MemoryDisk? image = null;
        replica.Disk.Faults = new Watcher(one => image ??= one.Path.Contains(LocalStartFile.Name, StringComparison.Ordinal)
            ? replica.Disk.CrashImage(CrashPolicies.LoseUnsynced)
            : null);

        Restart(replica, Replica("11|11|").Lead(1).DeleteLocal());

        var inventory = InventoryFile.Read(image!, log.Path, image!.List(log.Path), log.Directory.InventoryId!);
        Assert.Equal((0, 0), (inventory.Segments.Count, inventory.Epochs.EndOffset));
        Assert.Contains(JournalName.List(image, CrashDirectory.Root), static file => file.Name.Kind == JournalFileKind.Revocation);
    }

    [Fact]
    public void A_replica_that_begins_again_behind_the_store_keeps_no_old_snapshot_and_no_old_ages()
    {
        PartitionLog log = Restart(Replica("1|1"), Replica("11|11|").Lead(1).DeleteLocal()).Log;

        Assert.Equal([new(4, RecordAge.UnknownMs)], log.State.Arrivals.List(0));
        Assert.True(log.State.Arrivals.IsCut);
        Assert.False(log.Directory.Disk.FileExists(SegmentFiles.Path(log.Path, 1, SegmentFiles.ProducerSnapshot)));
    }

    private static TieredLog Flush(TieredLog log)
    {
        FlushWork flush = log.Log.BeginFlush(long.MaxValue)!;
        flush.Run();
        log.Log.CompleteFlush(flush);
        return log;
    }

    private static TieredLog Restart(TieredLog follower, TieredLog leader)
    {
        long end = leader.Log.Remote!.CopiedEnd!.Value;
        var copied = new EpochEnd(leader.Log.EpochAt(end - 1), end);
        RemoteLogAuxState.Build(follower.Log.Remote!, leader.Log.LogStartOffset, leader.Log.LocalStartOffset, copied)
            .Apply(TieredLog.NowMs);
        return follower;
    }

    private static void ChangeEpoch(TieredLog log, long offset)
    {
        const int SecondLowestByteOfEpoch = 14;
        FileRegion batch = log.Read(offset);
        batch.File.Dispose();
        log.Disk.FlipBit(SegmentFiles.Path(log.Log.Path, 0, SegmentFiles.Log), batch.Position + SecondLowestByteOfEpoch, 2);
    }

    private TieredLog Replica(string epochs)
    {
        _logs.Add(new TieredLog(_store));
        return _logs[^1].Append(epochs);
    }

    private void FailToLead(TieredLog leader, StoreFault fault, string suffix)
    {
        _store.Faults = (_, key) => key.EndsWith(suffix, StringComparison.Ordinal) ? fault : StoreFault.None;
        Assert.Throws<IOException>(() => leader.Lead(1));
        _store.Faults = static (_, _) => StoreFault.None;
    }

    /// <summary>Keeps what the disk could have if the power failed before each operation.</summary>
    private sealed class PowerCuts(MemoryDisk disk) : IDiskFaults
    {
        private readonly ICrashPolicy[] _policies =
            [CrashPolicies.KeepAll, CrashPolicies.LoseUnsynced, CrashPolicies.Journaled(new Prng(1))];

        public List<MemoryDisk> Images { get; } = [];

        public DiskFault Before(in DiskOperation operation)
        {
            Images.AddRange(_policies.Select(disk.CrashImage));
            return default;
        }
    }

    private TieredLog OpenAfterPowerCut(TieredLog log, params string[] lostFiles)
    {
        MemoryDisk disk = log.Disk.CrashImage(CrashPolicies.LoseUnsynced);
        foreach (string name in lostFiles) disk.DeleteFile($"{log.Log.Path}/{name}");
        return new TieredLog(_store, disk, keepsInventories: true);
    }
}
