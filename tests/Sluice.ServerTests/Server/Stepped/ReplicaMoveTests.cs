using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Server.Replicas.Background;
using Sluice.Server.Replicas.Partitions;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Disks;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

/// <summary>Moves replicas from one log directory to another (AlterReplicaLogDirs) while the node works.</summary>
public sealed partial class ReplicaMoveTests : IDiskFaults
{
    private const string Topic = "t";

    private static readonly SteppedOptions Options = new()
    {
        Properties = [("log.dirs", "/a,/b,/c"), ("metadata.log.dir", "/meta")],
        InterleaveOneIn = 50,
    };

    private SteppedNode _node;
    private readonly List<string> _written = [];
    private SteppedClient _client;
    private string? _failing;
    private Action? _before; // called before each disk operation

    public ReplicaMoveTests()
    {
        _node = SteppedNode.Running(options: Options with { Faults = this });
        _client = _node.Connect();
        _client.CreateTopic(Topic, 1, ("segment.bytes", "2000000"));
        for (int i = 0; i < 4; i++) Produce(900_000);
        Assert.Equal("/a", Place);
    }

    private Partition Replica => _node.Node!.View.Topics.Find(Topic)![0]!;

    private string Place => Replica.Directory!.Path;

    [Fact]
    public void A_replica_is_moved_while_clients_write_and_read()
    {
        SteppedClient reader = _node.Connect("reader");
        Assert.Equal(ErrorCode.None, Move("/b"));

        for (long next = 0; Place == "/a"; next++)
        {
            Produce(1000);
            Assert.Equal(ErrorCode.None, (ErrorCode)reader.Fetch(Topic, 0, next).ErrorCode);
        }

        Verify();
        _node.RunUntil(() => _node.Node!.View.Image.Topics.Partition(Topic, 0)!.DirectoryOf(1) == Replica.Directory!.Id);
        _node.Stop();
        Restart();
        Assert.Equal("/b", Place);
        Verify();
    }

    [Fact]
    public void A_folder_that_is_moved_by_hand_does_not_get_the_log_start_that_its_new_directory_has_for_its_name()
    {
        _node.RunUntil(() => _node.Node!.View.Image.Topics.Partition(Topic, 0)!.DirectoryOf(1) == Replica.Directory!.Id);
        _node.Stop();
        _node.Disk.DeleteFile("/b/log-start-offset-checkpoint.crc");
        AtomicFile.Write(_node.Disk, "/b/log-start-offset-checkpoint", "0\n1\nt 0 3\n"u8);

        _node.Disk.CreateDirectory("/b/t-0");
        foreach (DiskEntry file in _node.Disk.List("/a/t-0"))
            AtomicFile.Write(_node.Disk, $"/b/t-0/{file.Name}", AtomicFile.Read(_node.Disk, $"/a/t-0/{file.Name}"));
        _node.Disk.DeleteDirectory("/a/t-0");
        Restart();

        Verify();
    }

    [Fact]
    public void After_a_move_nobody_reads_the_disk_under_the_lock_to_find_the_timestamps_of_records_without_one()
    {
        Assert.Equal(4, _client.Produce(Topic, 0, Batches.Of(new RecordBatchSettings(), -1, new string('x', 900_000))).BaseOffset);
        Move("/b");
        _node.RunUntil(() => Place == "/b");

        Assert.Equal(-1, _client.FindOffset(Topic, 0, timestampMs: long.MaxValue));
    }

    [Fact]
    [TakesEffect("replica.alter.log.dirs.io.max.bytes.per.second")]
    public void DescribeLogDirs_shows_how_far_a_move_is()
    {
        Limit(1);
        Move("/b");
        _node.RunFor(1_000);

        Assert.Equal([("/a", false, 0L), ("/b", true, 4L)], Describe().Select(static found => (found.Path, found.IsFuture, found.Lag)));
        Assert.InRange(Describe()[1].Size, 1, 2_000_000);

        Limit(long.MaxValue);
        _node.RunUntil(() => Describe() is [("/b", false, 0, > 3_600_000)]);
    }

    [Fact]
    public void A_move_to_the_current_directory_ends_a_move()
    {
        Limit(1);
        Move("/b");
        _node.RunFor(1_000);

        Assert.Equal(ErrorCode.None, Move("/a"));
        Limit(long.MaxValue);
        _node.RunFor(120_000);

        Assert.Equal([("/a", false)], Describe().Select(static found => (found.Path, found.IsFuture)));
        Assert.Empty(Folders("/b"));
        Verify();
    }

    [Theory]
    [InlineData("stop")]
    [InlineData("kill")]
    [InlineData("power cut")]
    public void The_next_start_continues_an_unfinished_move(string end)
    {
        Limit(1);
        Move("/b");
        _node.RunFor(3_000);
        if (end == "stop") _node.Stop();
        else if (end == "kill") _node.Kill();
        else _node.Crash(CrashPolicies.KeepAll);

        Restart();
        Assert.Equal("/a", Place);
        Verify();
        Limit(long.MaxValue);

        _node.RunUntil(() => Place == "/b");
        Verify();
        _node.RunFor(120_000);
        Assert.Equal([], Folders("/a"));
        Assert.Equal(["t-0"], Folders("/b"));
    }

    [Fact]
    public void A_topic_can_be_deleted_and_created_again_while_it_is_moved()
    {
        Limit(1);
        Move("/b");
        _node.RunFor(1_000);

        _client.DeleteTopic(Topic);
        _written.Clear();
        _client.CreateTopic(Topic);
        Limit(long.MaxValue);
        _node.RunUntil(() => _node.Node!.View.Topics.Find(Topic)?[0] is { Role: PartitionRole.Leader });
        Produce(1000);
        _node.RunFor(120_000);

        Verify();
        Assert.Equal(["t-0"], [.. Folders("/a"), .. Folders("/b")]);
    }

    [Fact]
    public void A_replica_stays_if_the_other_disk_fails()
    {
        Limit(1);
        Move("/b");
        _failing = "/b";
        _node.RunFor(10_000);

        Assert.Equal("/a", Place);
        Produce(1000);
        Verify();
        Assert.Equal(ErrorCode.KafkaStorageError, Move("/b"));
        Assert.Equal(ErrorCode.KafkaStorageError, Move("/c")); // otherwise the next start would continue both moves
        Assert.Equal(ErrorCode.None, Move("/a"));
    }

    [Fact]
    public void A_move_from_a_disk_that_fails_continues_after_the_repair()
    {
        Limit(1);
        Move("/b");
        _node.RunFor(1_000);
        _failing = "/a";
        _node.RunFor(10_000);
        Assert.Equal(PartitionRole.Offline, Replica.Role);
        _node.Crash(CrashPolicies.LoseUnsynced);
        _failing = null;

        Restart();
        Limit(long.MaxValue);

        _node.RunUntil(() => Place == "/b");
        Verify();
    }

    [Fact]
    public void Several_replicas_are_moved_one_after_the_other()
    {
        string[] topics = ["u", "v", "w"];
        foreach (string topic in topics) _client.CreateTopic(topic);

        foreach (string topic in topics) Assert.Equal(ErrorCode.None, Move("/b", topic));
        Assert.Equal(ErrorCode.None, Move("/b"));

        string[] all = [Topic, .. topics];
        _node.RunUntil(() => all.All(topic => _node.Node!.View.Topics.Find(topic)![0]!.Directory!.Path == "/b"));
        Verify();
    }

    /// <summary>The metadata still says that the replica is in the first directory, which works.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_empty_replica_takes_the_place_of_a_moved_one_whose_disk_fails(bool isTopicNew)
    {
        if (isTopicNew)
        {
            _client.DeleteTopic(Topic);
            _client.CreateTopic(Topic);
            _written.Clear();
            Assert.Equal("/a", Place);
            Produce(1000);
        }

        _node.Scheduler.Held = static lane => lane == "metadata";
        Move("/b");
        _node.RunUntil(() => Place == "/b");
        _node.RunFor(10_000);
        _node.Kill();

        _failing = "/b";
        Restart();
        Assert.NotEqual(ErrorCode.None, (ErrorCode)_client.Produce(Topic, 0, Batches.Of("new")).ErrorCode);

        _node.Kill();
        _failing = null;
        Restart();
        Verify();
    }

    [Fact]
    public void No_empty_replica_takes_the_place_of_one_whose_move_was_not_reported_in_two_runs()
    {
        _node.Scheduler.Held = static lane => lane == "metadata";
        Move("/b");
        _node.RunUntil(() => Place == "/b");
        _node.Kill();
        _node.Scheduler.Held = null;

        _node.BeginStart();
        _node.RunUntil(() => _node.Node!.View.Topics.Find(Topic)?[0] is not null);
        _node.Scheduler.Held = static lane => lane == "metadata";
        _node.RunFor(70_000);
        Assert.Contains(Folders("/a"), static folder => folder.StartsWith("t-0.", StringComparison.Ordinal));
        _node.Kill();
        _node.Scheduler.Held = null;

        _failing = "/b";
        Restart();
        Assert.NotEqual(ErrorCode.None, (ErrorCode)_client.Produce(Topic, 0, Batches.Of("new")).ErrorCode);

        _node.Kill();
        _failing = null;
        Restart();
        Verify();
        _node.RunUntil(() => !Folders("/a").Any(static folder => folder.StartsWith("t-0", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_old_folder_is_deleted_with_a_topic_whose_move_was_never_reported()
    {
        _node.Scheduler.Held = static lane => lane == "replicas";
        Move("/b");
        _node.RunUntil(() => Place == "/b");
        _client.Send(ApiKey.DeleteTopics, 5, new DeleteTopicsRequest { TopicNames = [Topic], TimeoutMs = 10_000 });
        _node.RunFor(1_000);

        _node.Scheduler.Held = null;
        _node.RunFor(70_000);

        Assert.Empty(Folders("/a").Concat(Folders("/b")));
    }

    /// <summary>No checkpoint knows the replica yet. Only the folder that the move left behind shows that it had records.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_empty_replica_takes_the_place_of_one_that_was_moved_soon_after_its_creation(bool flushesBeforeAck)
    {
        if (!flushesBeforeAck)
        {
            _node = SteppedNode.Running(
                options: Options with { Properties = [.. Options.Properties, ("sluice.log.flush.before.ack", "false")], Faults = this });
            _client = _node.Connect();
        }

        _client.CreateTopic("new");
        _client.Produce("new", 0, Batches.Of("a"));
        string origin = _node.Node!.View.Topics.Find("new")![0]!.Directory!.Path;
        string target = origin == "/b" ? "/c" : "/b";
        MemoryDisk? image = null;
        _before = () =>
        {
            if (!_node.Disk.DirectoryExists($"{origin}/new-0")) image ??= _node.Disk.CrashImage(CrashPolicies.LoseContents);
        };
        Move(target, "new");
        _node.RunUntil(() => image is not null);
        _before = null;
        _node.CrashTo(image!);
        _node.Disk.DeleteFile($"{origin}/replication-offset-checkpoint");

        _failing = target;
        for (int start = 0; start < 2; start++)
        {
            Restart();
            Assert.NotEqual(ErrorCode.None, (ErrorCode)_client.Produce("new", 0, Batches.Of("b")).ErrorCode);
            _node.RunFor(10_000);
            _node.Kill();
        }

        _failing = null;
        Restart();
        Assert.Equal(["a"], _client.ReadAll("new").Select(static record => record.Value));
    }

    [Fact]
    public void The_folder_that_a_move_left_behind_stays_while_the_new_directory_is_offline()
    {
        Move("/b");
        _node.RunUntil(() => Place == "/b");
        _node.Kill();

        _failing = "/b";
        Restart();
        _node.RunFor(10_000);
        string left = Assert.Single(Folders("/a"));
        Assert.Contains(_node.Disk.List($"/a/{left}"), static file => file.Length > 900_000);

        _node.Kill();
        _failing = null;
        Restart();
        _node.RunUntil(() => !Folders("/a").Any());
    }

    [Fact]
    public void The_folder_that_a_move_left_behind_stays_if_the_new_directory_fails_soon()
    {
        Move("/b");
        _node.RunUntil(() => Place == "/b");
        _failing = "/b";

        _node.RunFor(200_000);

        Assert.Single(Folders("/a"));
    }

    [Fact]
    public void The_folder_that_a_move_left_behind_stays_if_the_new_one_has_lost_records()
    {
        Move("/b");
        _node.RunUntil(() => Place == "/b");
        _node.Stop();
        using (IDiskFile file = _node.Disk.Open($"/b/{Topic}-0/00000000000000000002.log", DiskOpenMode.ReadWrite)) file.Truncate(0);

        Restart();
        _node.RunFor(10_000);

        Assert.EndsWith("-stray", Assert.Single(Folders("/a")), StringComparison.Ordinal);
    }

    /// <summary>The replica gets its first records in the new directory, before the metadata says that it is there.</summary>
    [Fact]
    public void No_empty_replica_takes_the_place_of_one_that_was_empty_when_it_was_moved()
    {
        _client.CreateTopic("new");
        Partition replica = _node.Node!.View.Topics.Find("new")![0]!;
        LogDirectory origin = replica.Directory!;
        string target = origin.Path == "/b" ? "/c" : "/b";
        _node.RunUntil(() => _node.Node!.View.Image.Topics.Partition("new", 0)!.DirectoryOf(1) == origin.Id);
        _node.Scheduler.Held = static lane => lane == "metadata";
        Move(target, "new");
        _node.RunUntil(() => replica.Directory != origin);
        Assert.Equal(ErrorCode.None, (ErrorCode)_client.Produce("new", 0, Batches.Of("a")).ErrorCode);
        _node.Crash(CrashPolicies.LoseContents);

        _failing = target;
        Restart();
        Assert.NotEqual(ErrorCode.None, (ErrorCode)_client.Produce("new", 0, Batches.Of("b")).ErrorCode);

        _node.Kill();
        _failing = null;
        Restart();
        Assert.Equal(["a"], _client.ReadAll("new").Select(static record => record.Value));
    }

    /// <summary>Without flushes, a power cut may take a new replica and keep what the move has left.</summary>
    [Fact]
    public void The_copy_of_a_cancelled_move_is_not_taken_for_a_lost_replica()
    {
        _node = SteppedNode.Running(
            options: Options with { Properties = [.. Options.Properties, ("sluice.log.flush.before.ack", "false")], Faults = this });
        _client = _node.Connect();
        _client.CreateTopic("new");
        for (int i = 0; i < 4; i++) _client.Produce("new", 0, Batches.Of(new string('x', 900_000)));
        string origin = _node.Node!.View.Topics.Find("new")![0]!.Directory!.Path;
        string target = origin == "/b" ? "/c" : "/b";
        Limit(1);
        Move(target, "new");
        _node.RunFor(1_000);
        Move(origin, "new");
        _node.RunUntil(() => Folders(target).Any(static name => name.EndsWith("-delete", StringComparison.Ordinal)));

        _node.Crash(CrashPolicies.KeepAll);
        _node.Disk.DeleteDirectory($"{origin}/new-0");
        _node.Disk.DeleteFile($"{origin}/replication-offset-checkpoint");
        Restart();

        Assert.Equal(ErrorCode.None, (ErrorCode)_client.Produce("new", 0, Batches.Of("a")).ErrorCode);
    }

    /// <summary>The metadata still says that the replica is in the first directory, which fails.</summary>
    [Fact]
    public void A_moved_replica_that_was_not_used_since_a_crash_is_recovered_when_it_is_used_again()
    {
        Assert.Equal(ErrorCode.None, (ErrorCode)_client.DeleteRecords(Topic, 0, 3).ErrorCode);
        _node.Scheduler.Held = static lane => lane == "metadata";
        Move("/b");
        _node.RunUntil(() => Place == "/b");
        _node.Kill();
        _failing = "/a";
        Restart();
        Assert.Equal(PartitionRole.Offline, Replica.Role);
        _node.RunFor(120_000); // the checkpoints are written
        _node.Stop();

        Assert.Null(_node.Disk.Find($"/b/{CleanShutdownFile.Name}"));
        _failing = null;
        Restart();
        Assert.Equal("/b", Place);
        Assert.Equal(3, Replica.LogStartOffset);
    }

    [Fact]
    public void A_topic_that_was_created_again_during_a_move_works_after_a_crash()
    {
        Limit(1);
        Move("/b");
        _node.RunFor(10_000);
        _node.Scheduler.Held = static lane => lane == "housekeeping"; // which would write checkpoints without the old replica
        _client.DeleteTopic(Topic);
        _client.CreateTopic(Topic);
        _node.Kill();
        _written.Clear();

        Restart();

        Produce(1000);
        Verify();
    }

    [Fact]
    public void A_power_cut_during_the_last_step_brings_no_deleted_records_back()
    {
        Assert.Equal(ErrorCode.None, (ErrorCode)_client.DeleteRecords(Topic, 0, 3).ErrorCode);
        LogDirectory source = Replica.Directory!;
        MemoryDisk? image = null;
        _node.Disk.Interleave = () =>
        {
            if (image is not null || Place != "/b") return;
            image = _node.Disk; // the checkpoints use the disk, too
            new CheckpointWriter([source, Replica.Directory!]).WriteRecoveryPoints([Replica.Log!]);
            image = _node.Disk.CrashImage(CrashPolicies.LoseUnsynced);
        };
        Move("/b");
        _node.RunUntil(() => image is not null);
        _node.Disk.Interleave = null;

        _node.CrashTo(image!);
        Restart();

        Assert.Equal(3, Replica.LogStartOffset);
    }

    /// <summary>Each time when the checkpoints are written, the log grows by more than the last step may copy.</summary>
    [Fact]
    public void A_replica_is_moved_although_much_is_written()
    {
        _node.Scheduler.Held = static lane => lane == "housekeeping";
        Move("/b");
        for (int round = 0; round < 3; round++)
        {
            _node.Scheduler.Held = static lane => lane == "housekeeping";
            _node.RunFor(100); // the move goes on as far as it can
            for (int i = 0; i < 12; i++) Produce(900_000);
            _node.Scheduler.Held = static lane => lane != "housekeeping";
            _node.RunUntilIdle();
        }

        Assert.Equal("/b", Place);
        _node.Scheduler.Held = null;
        Verify();
    }

    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public void A_power_cut_at_any_moment_of_a_move_takes_no_acknowledged_record(ulong seed)
    {
        var random = new Prng(seed);
        for (int life = 0; life < 5; life++)
        {
            int left = random.NextInt(150);
            MemoryDisk? image = null;
            Assert.Equal(ErrorCode.None, Move(Place == "/a" ? "/b" : "/a"));
            _before = () =>
            {
                if (left-- == 0) image = _node.Disk.CrashImage(CrashPolicies.Journaled(random));
            };
            while (image is null)
            {
                int known = _written.Count;
                Produce(random.NextInt(100_000));
                if (image is not null) _written.RemoveRange(known, 1); // it may be there nevertheless
            }

            _before = null;
            _node.CrashTo(image);
            Restart();
            Verify(mayHaveMore: true);
        }
    }

    DiskFault IDiskFaults.Before(in DiskOperation operation)
    {
        _before?.Invoke();
        return _failing is not null && operation.Path.StartsWith(_failing, StringComparison.Ordinal)
            ? new DiskFault(DiskFailure.Io)
            : default;
    }

    private void Restart()
    {
        _node.Start();
        _client = _node.Connect();
    }

    private void Produce(int bytes)
    {
        string value = $"{_written.Count} {new string('x', bytes)}";
        Assert.Equal(ErrorCode.None, (ErrorCode)_client.Produce(Topic, 0, Batches.Of(value)).ErrorCode);
        _written.Add(value);
    }

    private void Verify(bool mayHaveMore = false)
    {
        List<string> found = [.. _client.ReadAll(Topic).Select(static record => record.Value)];
        Assert.Equal(_written, found.Take(_written.Count), StringComparer.Ordinal);
        if (mayHaveMore) _written.AddRange(found.Skip(_written.Count));
        Assert.Equal(_written.Count, found.Count);
    }

    private ErrorCode Move(string directory, string topic = Topic)
    {
        var moved = new AlterReplicaLogDirsRequestDir { Path = directory, Topics = [new() { Name = topic, Partitions = [0] }] };
        AlterReplicaLogDirsResponse response = _client.Call<AlterReplicaLogDirsResponse>(
            ApiKey.AlterReplicaLogDirs, 2, new AlterReplicaLogDirsRequest { Dirs = [moved] });
        return (ErrorCode)Assert.Single(Assert.Single(response.Results).Partitions).ErrorCode;
    }

    private void Limit(long bytesPerSecond) => Assert.Equal(
        ErrorCode.None, _client.AlterBrokers(("replica.alter.log.dirs.io.max.bytes.per.second", $"{bytesPerSecond}")));

    private List<(string Path, bool IsFuture, long Lag, long Size)> Describe()
    {
        var request = new DescribeLogDirsRequest { Topics = [new() { Topic = Topic, Partitions = [0] }] };
        DescribeLogDirsResponse response = _client.Call<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, request);
        return
        [
            .. from directory in response.Results
               from topic in directory.Topics
               from partition in topic.Partitions
               select (directory.LogDir, partition.IsFutureKey, partition.OffsetLag, partition.PartitionSize),
        ];
    }

    private IEnumerable<string> Folders(string directory) =>
        _node.Disk.List(directory).Where(static entry => entry.IsDirectory).Select(static entry => entry.Name);
}
