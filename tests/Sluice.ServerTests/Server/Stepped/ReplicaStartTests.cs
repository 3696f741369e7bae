using System.Text;
using Sluice.Metadata.Records;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Corruption;
using Sluice.Storage.Directories;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Segments;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>What a node does at its start with replicas that it finds, or that are missing.</summary>
public sealed class ReplicaStartTests : IDiskFaults
{
    private const long CheckpointsWrittenMs = 100_000;
    private const string MetadataFolder = "/meta/__cluster_metadata-0";

    private readonly SteppedNode _node;
    private string? _brokenDirectory;
    private string? _tooLongName;

    public ReplicaStartTests() => _node = SteppedNode.Running(options: new SteppedOptions
    {
        Faults = this,
        Properties = [("log.dirs", "/data/a,/data/b"), ("metadata.log.dir", "/meta")],
    });

    [Fact]
    public void Partitions_of_a_directory_that_fails_at_the_start_are_offline_until_it_is_repaired()
    {
        CreateTopicsWithRecords();
        _node.Stop();
        _brokenDirectory = "/data/a";
        _node.Start();

        foreach (string topic in Topics(_node))
        {
            bool isLost = _node.Node!.View.Topics.Find(topic)![0]!.Role == PartitionRole.Offline;
            ErrorCode error = (ErrorCode)_node.Connect().Produce(topic, 0, Batches.Of("more")).ErrorCode;
            Assert.Equal(isLost ? ErrorCode.KafkaStorageError : ErrorCode.None, error);
        }
        Assert.Equal(2, Offline().Count);

        List<string> lost = Offline();
        _node.Stop();
        _brokenDirectory = null;
        _node.Start();
        Assert.Empty(Offline());
        foreach (string topic in lost) Assert.Equal(["first"], _node.Connect().ReadAll(topic).Select(static record => record.Value));
    }

    [Fact]
    public void A_topic_that_is_created_again_while_its_directory_is_offline_keeps_only_its_new_records()
    {
        CreateTopicsWithRecords();
        _node.Stop();
        _brokenDirectory = "/data/a";
        _node.Start();
        string topic = Offline()[0];
        SteppedClient client = _node.Connect();
        client.DeleteTopic(topic);
        client.CreateTopic(topic);
        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce(topic, 0, Batches.Of("second")).ErrorCode);

        _node.Kill();
        _brokenDirectory = null;
        for (int start = 0; start < 2; start++)
        {
            _node.Start();
            Assert.Equal(["second"], _node.Connect().ReadAll(topic).Select(static record => record.Value));
            _node.Stop();
        }
    }

    [Fact]
    public void The_controller_knows_the_directory_of_each_replica()
    {
        CreateTopicsWithRecords();
        _node.RunFor(1_000);

        foreach (HostedTopic topic in _node.Node!.View.Topics.Topics)
        {
            Assert.Equal(topic[0]!.Directory!.Id, _node.Node.View.Image.Topics.Find(topic.Id)!.Partition(0)!.DirectoryOf(1));
        }
    }

    [Fact]
    public void A_folder_such_as_lost_found_is_ignored()
    {
        CreateTopicsWithRecords();
        _node.Stop();
        _node.Disk.CreateDirectory("/data/a/lost+found");

        _node.Start();

        Assert.Empty(Offline());
        Assert.Contains(_node.Log.Lines, static line => line.Contains("/data/a/lost+found", StringComparison.Ordinal));
    }

    [Fact]
    public void What_a_killed_node_had_not_flushed_is_flushed_at_a_start_that_turns_flushing_on()
    {
        SteppedClient client = _node.Connect();
        client.CreateTopic("t", 1, NoFlushing.OfTopic);
        client.Produce("t", 0, Batches.Of("a"));
        _node.Scheduler.Held = static lane => lane.StartsWith("flusher-", StringComparison.Ordinal);
        client.AlterTopic("t", (NoFlushing.OfTopic.Name, "true"));
        _node.Kill();

        _node.Start();
        _node.Crash(CrashPolicies.LoseUnsynced);
        _node.Start();

        Assert.Equal([(0, "a")], _node.Connect().ReadAll("t"));
    }

    [Fact]
    public void A_log_directory_within_another_is_left_alone()
    {
        SteppedNode outer = SteppedNode.Running(options: SteppedOptions.With(("log.dirs", "/data"), ("metadata.log.dir", "/data/meta-1")));
        outer.Connect().CreateTopic("t");
        outer.Stop();

        outer.Start();

        Assert.Equal(ErrorCode.None, (ErrorCode)outer.Connect().Produce("t", 0, Batches.Of("first")).ErrorCode);
        Assert.True(outer.Disk.DirectoryExists("/data/meta-1"));
        outer.Stop();
        outer.Start();
        Assert.Equal("first", Assert.Single(outer.Connect().ReadAll("t")).Value);
    }

    [Fact]
    public void A_copied_folder_with_a_leading_zero_in_its_number_does_not_replace_the_replica()
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        Partition partition = _node.Node!.View.Topics.Find(topic)![0]!;
        string copy = partition.Log!.Path + "0"; // topic-00
        _node.Stop();
        _node.Disk.CreateDirectory(copy);
        new PartitionMetadataFile(_node.Disk, $"{copy}/{PartitionMetadataFile.Name}").WriteUnsynced(partition.TopicId);

        _node.Start();
        _node.Connect().Produce(topic, 0, Batches.Of("second"));
        _node.Stop();
        _node.Start();

        Assert.Equal(["first", "second"], _node.Connect().ReadAll(topic).Select(static record => record.Value));
    }

    [Fact]
    public void A_replica_whose_folder_is_gone_is_offline_and_not_empty()
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        string path = _node.Node!.View.Topics.Find(topic)![0]!.Log!.Path;
        _node.Stop();
        _node.Disk.DeleteDirectory(path);

        _node.Start();

        Assert.Equal([topic], Offline());
    }

    [Fact]
    public void A_new_replica_whose_folder_is_lost_is_offline_even_if_its_records_were_never_flushed()
    {
        CreateTopicsWithRecords(NoFlushing.OfTopic);
        string topic = Topics(_node)[0];
        string path = _node.Node!.View.Topics.Find(topic)![0]!.Log!.Path;
        _node.RunFor(CheckpointsWrittenMs);
        _node.Kill();
        _node.Disk.DeleteDirectory(path);

        _node.Start();

        Assert.Equal([topic], Offline());
    }

    [Fact]
    public void A_replica_whose_folder_is_lost_together_with_the_high_watermarks_stays_offline()
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        string path = _node.Node!.View.Topics.Find(topic)![0]!.Log!.Path;
        _node.Stop();
        _node.Disk.DeleteDirectory(path);
        _node.Disk.DeleteFile($"{DiskPaths.ParentOf(path)}/{OffsetCheckpointFile.HighWatermarkName}");

        for (int start = 0; start < 2; start++)
        {
            _node.Start();
            Assert.Equal([topic], Offline());
            _node.Stop();
        }
    }

    [Fact]
    public void A_power_cut_that_takes_all_unflushed_records_leaves_the_new_replicas_online()
    {
        CreateTopicsWithRecords(NoFlushing.OfTopic);
        _node.RunFor(CheckpointsWrittenMs);

        _node.Crash(CrashPolicies.LoseUnsynced);
        _node.Start();

        Assert.Empty(Offline());
    }

    [Fact]
    public void The_folder_of_an_earlier_topic_does_not_replace_a_lost_one()
    {
        SteppedClient client = _node.Connect();
        Uuid oldId = client.CreateTopic("t");
        client.DeleteTopic("t");
        client.CreateTopic("t");
        client.Produce("t", 0, Batches.Of("new"));
        _node.RunFor(CheckpointsWrittenMs);
        Partition partition = _node.Node!.View.Topics.Find("t")![0]!;
        string path = partition.Log!.Path;
        string stray = $"{partition.Directory!.Path}/{PartitionDirectoryName.For(partition.Name, PartitionDirectoryKind.Stray, oldId)}";
        _node.Stop();
        _node.Disk.CreateDirectory(stray);
        new PartitionMetadataFile(_node.Disk, $"{stray}/{PartitionMetadataFile.Name}").WriteUnsynced(oldId);
        _node.Disk.DeleteDirectory(path);

        _node.Start();

        Assert.Equal(["t"], Offline());
    }

    [Theory]
    [InlineData("")]
    [InlineData("version: 0\ntopic_id: ?")]
    [InlineData(null)]
    public void A_replica_whose_topic_id_and_inventory_are_damaged_is_offline_until_it_is_repaired(string? content)
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        Partition partition = _node.Node!.View.Topics.Find(topic)![0]!;
        var file = new PartitionMetadataFile(_node.Disk, $"{partition.Log!.Path}/{PartitionMetadataFile.Name}");
        string inventory = $"{partition.Log.Path}/{InventoryFile.Name}";
        _node.Stop();
        _node.Disk.DeleteFile(inventory);
        _node.Disk.DeleteFile(file.Path);
        if (content is not null)
        {
            using IDiskFile damaged = _node.Disk.Open(file.Path, DiskOpenMode.CreateNew);
            damaged.WriteAt(0, Encoding.UTF8.GetBytes(content));
        }

        for (int start = 0; start < 3; start++)
        {
            _node.Start();
            Assert.Equal([topic], Offline());
            _node.RunFor(120_000);
            if (start == 1) _node.Kill();
            else _node.Stop();
        }
        Assert.Contains(_node.Log.Lines, line => line.Contains($"topic_id: {partition.TopicId}", StringComparison.Ordinal));

        file.WriteUnsynced(partition.TopicId);
        _node.Start();
        Assert.Empty(Offline());
        Assert.Equal(["first"], _node.Connect().ReadAll(topic).Select(static record => record.Value));
    }

    [Fact]
    public void A_replica_that_was_offline_since_a_crash_is_recovered_after_its_repair()
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        Partition partition = _node.Node!.View.Topics.Find(topic)![0]!;
        SteppedClient client = _node.Connect();
        client.Produce(topic, 0, Batches.Of("second"));
        Assert.Equal(ErrorCode.None, (ErrorCode)client.DeleteRecords(topic, 0, 1).ErrorCode);
        _node.RunFor(CheckpointsWrittenMs);
        _node.Kill();
        var file = new PartitionMetadataFile(_node.Disk, $"{partition.Log!.Path}/{PartitionMetadataFile.Name}");
        _node.Disk.DeleteFile(file.Path);
        _node.Disk.DeleteFile($"{partition.Log.Path}/{InventoryFile.Name}");

        _node.Start();
        _node.RunFor(CheckpointsWrittenMs);
        _node.Stop();

        Assert.Null(_node.Disk.Find($"{partition.Directory!.Path}/{CleanShutdownFile.Name}"));
        file.WriteUnsynced(partition.TopicId);
        _node.Start();
        Assert.Equal(1, _node.Node!.View.Topics.Find(topic)![0]!.LogStartOffset);
        Assert.Equal(["second"], _node.Connect().ReadAll(topic, from: 1).Select(static record => record.Value));
        _node.Stop();
        Assert.NotNull(_node.Disk.Find($"{partition.Directory!.Path}/{CleanShutdownFile.Name}"));
    }

    [Theory]
    [InlineData(PartitionDirectoryKind.Stray)]
    [InlineData(PartitionDirectoryKind.Deleted)]
    [InlineData(PartitionDirectoryKind.Future)]
    internal void A_replica_whose_folder_was_renamed_is_offline_and_not_empty(PartitionDirectoryKind kind)
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        Partition partition = _node.Node!.View.Topics.Find(topic)![0]!;
        string path = partition.Log!.Path;
        string renamed = $"{partition.Directory!.Path}/{PartitionDirectoryName.For(partition.Name, kind, partition.TopicId)}";
        _node.Stop();
        _node.Disk.Rename(path, renamed);

        _node.Start();

        Assert.Equal([topic], Offline());
    }

    [Fact]
    public void A_replica_whose_long_name_was_shortened_in_a_stray_folder_is_offline_and_not_empty()
    {
        string topic = new('l', 230);
        _node.Stop();
        Dictionary<string, byte[]> older = ReadMetadata();
        _node.Start();
        _node.Connect().CreateTopic(topic);
        Assert.Equal(0, _node.Connect().Produce(topic, 0, Batches.Of("first")).ErrorCode);
        _node.Stop();
        Dictionary<string, byte[]> newer = ReadMetadata();
        RestoreMetadata(older);
        _node.Start();
        _node.Stop();
        RestoreMetadata(newer);

        _node.Start();

        Assert.Equal([topic], Offline());
    }

    [Fact]
    public void A_node_whose_metadata_log_is_gone_does_not_start_without_its_topics()
    {
        CreateTopicsWithRecords();
        _node.Stop();
        _node.Disk.DeleteFile("/meta/__cluster_metadata-0/00000000000000000000.log");

        var refused = Assert.Throws<MetadataFaultException>(_node.BeginStart);
        Assert.Contains("is empty, but it had changes", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Records_that_an_older_copy_of_the_metadata_did_not_know_are_not_replaced_by_empty_logs()
    {
        _node.Stop();
        Dictionary<string, byte[]> older = ReadMetadata();
        _node.Start();
        CreateTopicsWithRecords();
        _node.Stop();
        Dictionary<string, byte[]> newer = ReadMetadata();
        RestoreMetadata(older);
        _node.Start();
        Assert.Empty(Topics(_node));
        _node.Stop();

        RestoreMetadata(newer);
        _node.Start();
        Assert.Equal(Topics(_node), Offline());

        _node.Stop();
        foreach (string directory in (string[])["/data/a", "/data/b"])
        {
            foreach (DiskEntry entry in _node.Disk.List(directory))
            {
                if (entry.IsDirectory) _node.Disk.Rename($"{directory}/{entry.Name}", $"{directory}/{entry.Name.Split('.')[0]}");
            }
        }
        _node.Start();
        foreach (string topic in Topics(_node)) Assert.Equal([(0, "first")], _node.Connect().ReadAll(topic));
    }

    [Fact]
    public void New_producers_get_no_ids_that_producers_had_before_an_older_copy_of_the_metadata_was_restored()
    {
        _node.Connect().CreateTopic("t");
        _node.Stop();
        Dictionary<string, byte[]> older = ReadMetadata();
        _node.Start();
        ProduceWithNewId("first");
        ProduceWithNewId("second");
        _node.Stop();
        RestoreMetadata(older);
        _node.Start();

        ProduceWithNewId("third");
        ProduceWithNewId("fourth");

        Assert.Equal([(0, "first"), (1, "second"), (2, "third"), (3, "fourth")], _node.Connect().ReadAll("t"));
    }

    [Fact]
    public void Clients_with_a_later_epoch_than_an_older_copy_of_the_metadata_hear_of_no_truncation()
    {
        _node.Connect().CreateTopic("t");
        _node.Stop();
        Dictionary<string, byte[]> older = ReadMetadata();
        for (int i = 0; i < 3; i++)
        {
            _node.Start();
            Assert.Equal(0, _node.Connect().Produce("t", 0, Batches.Of("a")).ErrorCode);
            if (i < 2) _node.Stop();
        }
        int epoch = _node.Node!.View.Topics.Find("t")![0]!.Log!.LatestEpoch;
        _node.Stop();
        RestoreMetadata(older);
        _node.Start();

        var asked = new OffsetForLeaderEpochRequestTopic { Topic = "t" };
        asked.Partitions.Add(new OffsetForLeaderEpochRequestPartition { CurrentLeaderEpoch = -1, LeaderEpoch = epoch });
        var response = _node.Connect().Call<OffsetForLeaderEpochResponse>(
            ApiKey.OffsetForLeaderEpoch, 4, new OffsetForLeaderEpochRequest { ReplicaId = -1, Topics = [asked] });

        OffsetForLeaderEpochResponsePartition end = response.Topics[0].Partitions[0];
        Assert.Equal((ErrorCode.None, 3L), ((ErrorCode)end.ErrorCode, end.EndOffset));
    }

    [Fact]
    public void Of_two_replicas_of_one_partition_the_one_with_the_records_stays()
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        string path = _node.Node!.View.Topics.Find(topic)![0]!.Log!.Path;
        Uuid id = _node.Node.View.Topics.Find(topic)!.Id;
        _node.Stop();
        string other = path.StartsWith("/data/a/", StringComparison.Ordinal) ? "/data/b" : "/data/a";
        string second = $"{other}/{topic}-0";
        _node.Disk.CreateDirectory(second);
        new PartitionMetadataFile(_node.Disk, $"{second}/{PartitionMetadataFile.Name}").WriteUnsynced(id);

        _node.Start();

        Assert.Equal(["first"], _node.Connect().ReadAll(topic).Select(static record => record.Value));
    }

    [Fact]
    public void An_older_copy_from_a_backup_does_not_replace_the_records_even_if_the_metadata_is_as_old()
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        string path = _node.Node!.View.Topics.Find(topic)![0]!.Log!.Path;
        _node.Stop();
        string checkpoint = $"{DiskPaths.ParentOf(path)}/{OffsetCheckpointFile.RecoveryPointName}";
        Dictionary<string, byte[]> older = _node.Disk.List(path).Select(file => $"{path}/{file.Name}").Append(checkpoint)
            .ToDictionary(static file => file, file => AtomicFile.Read(_node.Disk, file)!);
        _node.Start();
        Assert.Equal(ErrorCode.None, (ErrorCode)_node.Connect().Produce(topic, 0, Batches.Of("second")).ErrorCode);
        _node.Stop();
        string other = path.StartsWith("/data/a/", StringComparison.Ordinal) ? "/data/b" : "/data/a";
        _node.Disk.Rename(path, $"{other}/{topic}-0");
        _node.Disk.CreateDirectory(path);
        foreach ((string file, byte[] content) in older) AtomicFile.Write(_node.Disk, file, content);

        _node.Start();

        Assert.Equal([(0, "first"), (1, "second")], _node.Connect().ReadAll(topic));
    }

    [Fact]
    public void A_copy_is_not_served_while_the_directory_with_the_newer_records_is_offline()
    {
        CreateTopicsWithRecords();
        string topic = Topics(_node)[0];
        Partition partition = _node.Node!.View.Topics.Find(topic)![0]!;
        string broken = partition.Directory!.Path;
        _node.Stop();
        string copy = $"{(broken == "/data/a" ? "/data/b" : "/data/a")}/{topic}-0";
        _node.Disk.CreateDirectory(copy);
        new PartitionMetadataFile(_node.Disk, $"{copy}/{PartitionMetadataFile.Name}").WriteUnsynced(partition.TopicId);

        _brokenDirectory = broken;
        _node.Start();
        Assert.Contains(topic, Offline());
        _node.Stop();
        _brokenDirectory = null;
        _node.Start();

        Assert.Equal(["first"], _node.Connect().ReadAll(topic).Select(static record => record.Value));
    }

    [Fact]
    public void Checkpoints_stay_as_they_were_while_logs_are_being_opened()
    {
        CreateTopicsWithRecords();
        _node.Stop();
        string[] before = [.. ReadCheckpoints()];
        _node.Scheduler.Held = static name => name.StartsWith("recovery-", StringComparison.Ordinal);
        _node.BeginStart();
        _node.RunFor(120_000);
        Assert.Equal(before, ReadCheckpoints());

        _node.BeginStop();
        _node.RunFor(1_000);
        _node.Scheduler.Held = null;
        _node.RunUntil(() => _node.IsStopped);
        _node.FinishStop();
        Assert.Equal(before, ReadCheckpoints());

        _node.Start();
        Assert.Empty(Offline());
    }

    [Fact]
    public void What_has_the_name_of_a_new_replica_is_put_aside()
    {
        foreach (string directory in (string[])["/data/a", "/data/b"])
        {
            _node.Disk.Open($"{directory}/file-0", DiskOpenMode.CreateNew).Dispose();
            _node.Disk.CreateDirectory($"{directory}/folder-0/{SegmentFiles.Name(0, SegmentFiles.Log)}");
            _node.Disk.Open($"{directory}/folder-0/{PartitionMetadataFile.Name}", DiskOpenMode.CreateNew).Dispose();
        }
        SteppedClient client = _node.Connect();
        client.CreateTopic("file");
        client.CreateTopic("folder");

        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("file", 0, Batches.Of("first")).ErrorCode);
        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("folder", 0, Batches.Of("first")).ErrorCode);
    }

    [Fact]
    public void A_replica_whose_folder_cannot_have_its_name_is_offline_alone()
    {
        _tooLongName = "/long-0";
        SteppedClient client = _node.Connect();
        client.CreateTopic("long");
        client.CreateTopic("short");

        Assert.Equal(["long"], Offline());
        Assert.DoesNotContain(_node.Log.Lines, static line => line.Contains("Log directory", StringComparison.Ordinal));
        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("short", 0, Batches.Of("first")).ErrorCode);
    }

    DiskFault IDiskFaults.Before(in DiskOperation operation) =>
        _tooLongName is { } name && operation.Path.EndsWith(name, StringComparison.Ordinal) ? new DiskFault(DiskFailure.NameTooLong) :
        _brokenDirectory is { } broken && operation.Path.StartsWith(broken, StringComparison.Ordinal)
            ? new DiskFault(DiskFailure.Io)
            : default;

    private static string[] Topics(SteppedNode node) => [.. node.Node!.View.Topics.Topics.Select(static topic => topic.Name).Order()];

    private List<string> Offline() =>
        [.. Topics(_node).Where(name => _node.Node!.View.Topics.Find(name)![0]!.Role == PartitionRole.Offline)];

    private IEnumerable<string> ReadCheckpoints()
    {
        foreach (string directory in (string[])["/data/a", "/data/b"])
        {
            foreach (string name in (string[])[OffsetCheckpointFile.RecoveryPointName, OffsetCheckpointFile.HighWatermarkName])
            {
                Dictionary<TopicPartition, long> offsets = new OffsetCheckpointFile(_node.Disk, $"{directory}/{name}").Read();
                yield return string.Join(' ', offsets.Select(static entry => $"{entry.Key}:{entry.Value}").Order());
            }
        }
    }

    private Dictionary<string, byte[]> ReadMetadata() => _node.Disk.List(MetadataFolder)
        .ToDictionary(static file => file.Name, file => AtomicFile.Read(_node.Disk, $"{MetadataFolder}/{file.Name}")!);

    private void RestoreMetadata(Dictionary<string, byte[]> files)
    {
        foreach (DiskEntry file in _node.Disk.List(MetadataFolder)) _node.Disk.DeleteFile($"{MetadataFolder}/{file.Name}");
        foreach ((string name, byte[] content) in files) AtomicFile.Write(_node.Disk, $"{MetadataFolder}/{name}", content);
    }

    private void ProduceWithNewId(string value)
    {
        SteppedClient client = _node.Connect();
        var ids = client.Call<InitProducerIdResponse>(ApiKey.InitProducerId, 4, new InitProducerIdRequest { TransactionalId = null });
        Assert.Equal(ErrorCode.None, (ErrorCode)ids.ErrorCode);
        Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce("t", 0, Batches.Idempotent(ids.ProducerId, 0, 0, value)).ErrorCode);
    }

    private void CreateTopicsWithRecords(params (string, string)[] configs)
    {
        SteppedClient client = _node.Connect();
        for (int i = 0; i < 4; i++)
        {
            client.CreateTopic($"t{i}", 1, configs);
            Assert.Equal(ErrorCode.None, (ErrorCode)client.Produce($"t{i}", 0, Batches.Of("first")).ErrorCode);
        }
    }
}
