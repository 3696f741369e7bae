using Sluice.Coordination.ShareStates;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Storage.Disks.Memory;
using Sluice.Storage.Logs;
using Sluice.Storage.Remote;
using Xunit;

namespace Sluice.Tests.Server.Cluster;

/// <summary>What clients and operators see of tiered storage (KIP-405, KIP-950).</summary>
public sealed class TieredStorageTests
{
    private const string Metric = "kafka_server_brokertopicmetrics_";

    private SteppedCluster _cluster = null!;
    private SteppedClient _client = null!;
    private Uuid _topicId;

    private MemoryStore Store => _cluster.Store;

    private int StoredSegments => Store.Objects.Keys.Count(static key => key.EndsWith(ObjectNames.Segment, StringComparison.Ordinal));

    private SteppedMember? Leader => _cluster.Members.FirstOrDefault(one => one.Broker?.View.Topics.Find("t")?[0]?.Leader is not null);

    private PartitionLog Log => LogOf(Leader!)!;

    [Fact]
    public void Remote_records_are_still_there_after_a_move_to_another_directory_and_a_power_cut()
    {
        Start(1, "a", "b");
        string target = Log.Directory.Path == "/data" ? "/more" : "/data";
        var moved = new AlterReplicaLogDirsRequestDir { Path = target, Topics = [new() { Name = "t", Partitions = [0] }] };
        _client.Call<AlterReplicaLogDirsResponse>(ApiKey.AlterReplicaLogDirs, 2, new AlterReplicaLogDirsRequest { Dirs = [moved] });
        RunUntil(() => Log.Directory.Path == target);

        Leader!.Crash(CrashPolicies.LoseUnsynced);
        StartAgain(_cluster.Members[0]);

        Assert.Equal("ab", Read());
        Assert.Equal(2, Leader.Metrics()[Metric + "remotefetchrequests_total{topic=\"t\"}"]);
    }

    [Fact]
    public void Offsets_are_found_in_both_tiers()
    {
        Start(1);
        Assert.Equal([0, 0, -1, 0], Offsets(-2, -4, -5, -6));
        foreach (long ms in new[] { -50, -10, -30 }) Tier(Batches.Of(new RecordBatchSettings(), Batches.NowMs + ms, "a"));
        Alter(("local.retention.ms", "-2"));
        _client.Produce("t", 0, Batches.Of(new RecordBatchSettings(), Batches.NowMs - 20, "b"));

        Assert.Equal([4, 0, 1, 3, 2, 3], Offsets(-1, -2, -3, -4, -5, -6));
        Assert.Equal([0, 1, -1], Offsets(0, Batches.NowMs - 25, Batches.NowMs));
        _client.DeleteRecords("t", 0, 2);
        Assert.Equal([2, 3, 3], Offsets(0, Batches.NowMs - 25, -3));
    }

    [Fact]
    public void An_open_transaction_stays_local_and_an_aborted_one_is_hidden_although_its_marker_is_in_another_segment()
    {
        Start(1);
        TransactionRequests producer = _client.InitTransactions();
        Assert.Equal(ErrorCode.None, _client.Ask(producer.Produce("t", 0, 0, "aborted")));
        RunFor(1_000);
        Assert.Equal((2, 0), (Log.SegmentCount, StoredSegments));

        Assert.Equal(ErrorCode.None, _client.Ask(producer.End(isCommit: false)));
        RunUntil(() => Log.LocalStartOffset == 2);

        FetchResponsePartition fetched = _client.Fetch(CommittedReads.Fetch("t", 0, 0)).Responses[0].Partitions[0];
        Assert.Single(Batches.Headers(fetched.Records));
        Assert.Equal(producer.Producer.Id, Assert.Single(fetched.AbortedTransactions!).ProducerId);
    }

    [Fact]
    public void A_share_group_begins_by_time_in_the_store_and_gets_the_records_from_there()
    {
        Start(1, "a", "b");
        _client.AlterGroup("g", ("share.auto.offset.reset", "by_duration:PT1H"));
        var key = new FindCoordinatorRequest { KeyType = 2, CoordinatorKeys = [new ShareKey("g", _topicId, 0).ToString()] };
        _client.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 6, key);
        RunFor(500);
        _client.Call<InitializeShareGroupStateResponse>(ApiKey.InitializeShareGroupState, 0, new InitializeShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = _topicId, Partitions = [new() { StateEpoch = 1, StartOffset = -1 }] }],
        });
        var request = new ShareFetchRequest { GroupId = "g", MemberId = "m", MaxRecords = 10, MinBytes = 1, MaxWaitMs = 20_000 };
        request.Topics.Add(new() { TopicId = _topicId, Partitions = [new()] });
        long begunMs = _cluster.NowMs;

        foreach (string value in new[] { "a", "b" })
        {
            var response = _client.Call<ShareFetchResponse>(ApiKey.ShareFetch, 1, request);
            Assert.Equal(value, Assert.Single(Batches.Read(response.Responses[0].Partitions[0].Records)).Value);
            request.ShareSessionEpoch++;
        }

        Assert.InRange(_cluster.NowMs - begunMs, 0, 1_000);
    }

    [Fact]
    public void A_store_that_stalls_delays_only_the_records_that_are_in_it()
    {
        Start(1, "a");
        Leader!.Process!.Held = static lane => lane.StartsWith("remote-", StringComparison.Ordinal);
        _client.CreateTopic("local");
        _client.Produce("local", 0, Batches.Of("x"));
        FetchRequest both = SteppedRequests.FetchOf("t", (0, 0));
        both.Topics.AddRange(SteppedRequests.FetchOf("local", (0, 0)).Topics);
        long begunMs = _cluster.NowMs;

        Assert.Equal([0, 1], _client.Fetch(both).Responses.Select(static topic => Batches.Read(topic.Partitions[0].Records).Count));
        Assert.InRange(_cluster.NowMs - begunMs, 0, 100);
        Assert.Equal("", Read());
        Assert.Equal(ErrorCode.RequestTimedOut, (ErrorCode)ListOffset(0).ErrorCode);
        Leader.BeginStop();
        RunUntil(() => _cluster.Members[0].HasStopped);
    }

    [Fact]
    public void An_emptied_store_stops_consumers_and_local_retention_until_the_records_are_given_up()
    {
        Start(1, "a");
        Store.Objects.Clear();
        _client.Produce("t", 0, Batches.Of("b"));
        RunFor(1_000);

        Assert.Equal(("", 0, 1, 0), (Read(), Log.LogStartOffset, Log.LocalStartOffset, StoredSegments));
        Assert.Equal(ErrorCode.OffsetNotAvailable, (ErrorCode)ListOffset(0).ErrorCode);
        Assert.Contains(_cluster.Log.Lines, static line => line.Contains("no object with offset 0", StringComparison.Ordinal));
        Assert.Equal(1, Leader!.Metrics()[Metric + "remotecopylagsegments"]);
        _client.DeleteRecords("t", 0, 1);
        RunUntil(() => Log.LocalStartOffset == 2);
        Assert.Equal("b", Read());
    }

    [Fact]
    public void Retention_and_deletions_reach_the_store()
    {
        Start(1, "a", "b", "c", "d");

        _client.DeleteRecords("t", 0, 1);
        RunUntil(() => StoredSegments == 3);
        Alter(("retention.bytes", $"{2 * Batches.Of("a").Length}"));
        RunFor(1_000);
        Assert.Equal(("cd", 2), (Read(), StoredSegments));
        Alter(("retention.ms", "100"));
        RunUntil(() => Store.Objects.Count == 1);
        Assert.Equal(ErrorCode.OffsetOutOfRange, (ErrorCode)_client.Fetch("t", 0, 3).ErrorCode);
    }

    [Fact]
    public void A_topic_that_was_deleted_while_the_store_was_down_leaves_it_after_a_restart()
    {
        Start(1, "a");
        Store.Faults = static (_, _) => StoreFault.Refused;
        _client.DeleteTopic("t");
        _client.CreateTopic("t");
        _cluster.Members[0].Kill();
        Store.Faults = static (_, _) => StoreFault.None;

        StartAgain(_cluster.Members[0]);

        RunUntil(() => Store.Objects.Count == 0);
    }

    [Fact]
    public void Tiering_can_be_paused_and_ended_and_begun_again()
    {
        Start(1, "a");

        Alter(("remote.log.copy.disable", "true"), ("local.retention.ms", "-2"));
        for (int i = 0; i < 2; i++) _client.Produce("t", 0, Batches.Of(new string('x', 600_000)));
        RunFor(1_000);
        Assert.Equal((3, 1), (_client.ReadAll("t").Count, StoredSegments));
        Alter(("remote.storage.enable", "false"), ("remote.log.delete.on.disable", "true"));
        RunUntil(() => Store.Objects.Count == 0);
        Assert.Equal([1, -1], Offsets(-2, -5));
        Alter(("remote.storage.enable", "true"), ("remote.log.copy.disable", "false"), ("local.retention.ms", "1"));
        RunUntil(() => Log.LocalStartOffset == 3);
        Assert.Equal(2, _client.ReadAll("t", from: 1).Count);
    }

    [Fact]
    public void A_node_with_remote_records_does_not_start_without_its_store()
    {
        Start(1, "a");
        SteppedMember node = Leader!;
        node.Kill();
        node.Configure(("log.dirs", "/data,/more"));

        node.Start();

        RunUntil(() => node.Failure is not null);
        Assert.Contains("t-0 before offset 1 are only in tiered storage, which is off", node.Failure!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Quotas_limit_the_bytes_that_are_copied_and_read()
    {
        Start(1);
        _client.AlterBrokers(
            ("remote.log.manager.copy.max.bytes.per.second", "1000"), ("remote.log.manager.fetch.max.bytes.per.second", "1000"));
        long begunMs = _cluster.NowMs;

        for (int i = 0; i < 3; i++) Tier(Batches.Of(new string('x', 2_000)));
        Assert.InRange(_cluster.NowMs - begunMs, 3_000, 5_000);
        begunMs = _cluster.NowMs;
        Assert.Contains(3, Enumerable.Range(0, 20).Select(_ => _client.ReadAll("t").Count));
        Assert.InRange(_cluster.NowMs - begunMs, 3_000, 5_000);
    }

    [Fact]
    public void A_follower_that_passes_over_remote_records_can_lead_and_knows_their_producers()
    {
        Start(3, "a");
        SteppedMember former = Leader!;
        int next = former.Broker!.View.Image.Topics.Find("t")!.Partitions[0].Replicas[1];
        SteppedMember follower = _cluster.Members[next - 1];
        Stop(follower);
        byte[] batch = Batches.Idempotent(producerId: 7, epoch: 0, sequence: 0, "b");
        Tier(batch);

        StartAgain(follower);
        RunUntil(() => former.Broker.View.Image.Topics.Find("t")!.Partitions[0].Isr.Length == 3);
        Stop(former);
        RunUntil(() => Leader == follower);
        _client = follower.Connect();

        Assert.Equal(1, follower.Metrics()[Metric + "buildremotelogauxstaterequests_total"]);
        Assert.Equal(1, _client.Produce("t", 0, batch).BaseOffset);
        Assert.Equal("ab", Read());
    }

    private static PartitionLog? LogOf(SteppedMember member) => member.Broker?.View.Topics.Find("t")?[0]?.Log;

    /// <summary>Starts a cluster whose topic has each value in a remote segment of its own.</summary>
    private void Start(short nodes, params string[] values)
    {
        _cluster = ClusterFixture.Run(nodes, isDynamic: false,
        [
            .. MemoryStore.Settings, .. SteppedTransactions.Settings(), ("log.dirs", "/data,/more"), ("log.segment.bytes", "1048576"),
            ("remote.log.manager.task.interval.ms", "100"), ("log.retention.check.interval.ms", "100"), ("log.initial.task.delay.ms", "1"),
            ("share.coordinator.state.topic.num.partitions", "1"), ("share.coordinator.state.topic.replication.factor", "1"),
            ("share.coordinator.state.topic.min.isr", "1"),
        ]);
        _topicId = _cluster.Members[0].Connect().CreateTopic("t", 1, nodes, ("remote.storage.enable", "true"), ("local.retention.ms", "1"));
        RunUntil(() => Leader is not null);
        _client = Leader!.Connect();
        foreach (string value in values) Tier(Batches.Of(value));
    }

    private void StartAgain(SteppedMember member)
    {
        member.Start();
        RunUntil(() => member.IsServing && Leader is not null);
        _client = Leader!.Connect();
    }

    private void Stop(SteppedMember member)
    {
        member.BeginStop();
        RunUntil(() => member.HasStopped);
        member.Kill();
    }

    /// <summary>Writes a batch, and waits until no disk has it any more.</summary>
    private void Tier(byte[] batch)
    {
        Assert.Equal(0, _client.Produce("t", 0, batch).ErrorCode);
        RunUntil(() => _cluster.Members.All(one => LogOf(one) is not { } log || log.LocalStartOffset == Log.LogEndOffset));
    }

    private string Read() => string.Concat(_client.ReadAll("t", from: Log.LogStartOffset).Select(static record => record.Value));

    private long[] Offsets(params long[] timestamps) => [.. timestamps.Select(timestamp => ListOffset(timestamp).Offset)];

    private ListOffsetsResponsePartition ListOffset(long timestamp)
    {
        var request = new ListOffsetsRequest { ReplicaId = -1, TimeoutMs = 1_000 };
        request.Topics.Add(new() { Name = "t", Partitions = [new() { Timestamp = timestamp }] });
        return _client.Call<ListOffsetsResponse>(ApiKey.ListOffsets, 11, request).Topics[0].Partitions[0];
    }

    private void Alter(params (string Name, string? Value)[] settings) => Assert.Equal(ErrorCode.None, _client.AlterTopic("t", settings));

    private void RunUntil(Func<bool> condition) => Assert.True(_cluster.RunUntil(condition), string.Join('\n', _cluster.Log.Lines));

    private void RunFor(int milliseconds) => _cluster.Scheduler.RunFor(milliseconds, int.MaxValue);
}
