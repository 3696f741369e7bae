using Sluice.Base.Buffers;
using Sluice.Coordination.ShareStates;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Storage.Disks.Memory;
using Xunit;

namespace Sluice.Tests.Server.Stepped.Requests;

/// <summary>ShareFetch and ShareAcknowledge. "0-2#1" stands for the first delivery of three offsets.</summary>
public sealed class ShareFetchRequestTests
{
    private const sbyte Accept = 1;
    private const sbyte Release = 2;
    private const sbyte Renew = 4;

    private readonly SteppedNode _node = SteppedNode.Running(1, SteppedOptions.With(
    [
        .. SteppedTransactions.Settings(), ("share.coordinator.state.topic.num.partitions", "1"),
        ("share.coordinator.state.topic.replication.factor", "1"), ("share.coordinator.state.topic.min.isr", "1"),
        ("group.share.max.share.sessions", "3"), ("group.share.max.size", "3"), ("log.retention.ms", "-1"),
    ]) with
    {
        MetersDisk = true,
    });

    private readonly SteppedClient _admin;
    private readonly Uuid _topic;
    private int _stateEpoch;
    private int _members;

    public ShareFetchRequestTests()
    {
        _admin = _node.Connect();
        _topic = _admin.CreateTopic("t");
        _admin.Produce("t", 0, Batches.Of("a", "b", "c"));
        _admin.Produce("t", 0, Batches.Of("d", "e"));
        var key = new FindCoordinatorRequest { KeyType = 2, CoordinatorKeys = [new ShareKey("g", _topic, 0).ToString()] };
        _admin.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 6, key);
        _node.RunFor(500);
        SetStart(0);
    }

    [Fact]
    public void A_member_is_shown_as_a_share_consumer_of_the_topic()
    {
        const sbyte ShareConsumerRole = 2;
        Join().Fetch(new() { MaxRecords = 2 });

        var request = new DescribeProducersRequest { ActivityOfTopic = "t" };
        var clients = _admin.Call<DescribeProducersResponse>(ApiKey.DescribeProducers, 0, request).Activity.Clients;
        Assert.Single(clients, static client => client is { Role: ShareConsumerRole, BytesPerSecond: > 0 });
    }

    [Fact]
    public void Members_get_different_records_and_only_the_batches_that_have_them()
    {
        Assert.Equal("0-1#1", Join().Fetch(new() { MaxRecords = 2, ShareAcquireMode = 1 }));
        Member second = Join();
        Assert.Equal("2-2#1", second.Fetch(new() { MaxRecords = 1 }));
        Assert.Equal("abc", second.Values);
        Assert.Equal("3-4#1", second.Fetch(new() { MaxRecords = 1, MaxBytes = 1 }));
        Assert.Equal("de", second.Values);
        Assert.Equal(ErrorCode.InvalidRecordState, second.Acknowledge(1, 2, Accept));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_batch_that_is_only_on_the_disk_is_delivered_although_it_exceeds_the_limit(bool evictsAtOnce)
    {
        _admin.Produce("t", 0, Batches.Of(new string('x', 990_000)));
        SetStart(5);
        _node.RunFor(120_000);
        _node.Disk.DropCaches();
        if (evictsAtOnce) _node.Disk.Faults = new NoPageCache();

        Assert.Equal("5-5#1", Join().Fetch(new() { MaxRecords = 1, MaxBytes = 256 << 10, MaxWaitMs = 500 }));
    }

    [Theory]
    [InlineData(-1, 0, 1, ErrorCode.None)]
    [InlineData(-2, 0, 1, ErrorCode.InvalidRequest)]
    [InlineData(0, 1, 1, ErrorCode.InvalidRecordState)]
    [InlineData(0, 1, 0, ErrorCode.InvalidRequest)]
    [InlineData(0, 1, 2, ErrorCode.InvalidRecordState)]
    [InlineData(0, 1, 3, ErrorCode.InvalidRequest)]
    public void Odd_acknowledgements_of_a_part_of_a_batch_get_the_errors_of_Kafka(long first, long last, long next, ErrorCode expected)
    {
        Member member = Join();
        Assert.Equal("0-1#1", member.Fetch(new() { MaxRecords = 2, ShareAcquireMode = 1 }));

        Assert.Equal(expected, member.Acknowledge([Batch(first, last, [Accept]), Batch(next, next, [Accept])], isRenewal: false));
    }

    [Theory]
    [InlineData(2, ErrorCode.None)]
    [InlineData(0, ErrorCode.InvalidRequest)]
    public void The_acknowledgements_of_a_partition_that_is_named_twice_count_as_one_list(long second, ErrorCode expected)
    {
        Member member = Join();
        member.Fetch();

        Assert.Equal(expected, member.Acknowledge([Batch(1, 1, [Renew]), Batch(second, second, [Renew])], isRenewal: true));
    }

    [Fact]
    public void The_metrics_count_requests_errors_and_what_the_share_coordinator_does()
    {
        Member member = Join();
        member.Fetch();
        member.Acknowledge(1, 1, Accept);
        member.Acknowledge(1, 1, Accept);

        Dictionary<string, double> metrics = _node.Metrics();

        Assert.Equal(1, metrics["kafka_server_brokertopicmetrics_totalsharefetchrequests_total"]);
        Assert.Equal(0, metrics["kafka_server_brokertopicmetrics_failedsharefetchrequests_total"]);
        Assert.Equal(2, metrics["kafka_server_brokertopicmetrics_totalshareacknowledgementrequests_total"]);
        Assert.Equal(1, metrics["kafka_server_brokertopicmetrics_failedshareacknowledgementrequests_total"]);
        Assert.Equal(1, metrics["kafka_server_sharegroupmetrics_partitionloadtimems_count"]);
        const string coordinator = "kafka_server_share_coordinator_metrics_";
        Assert.Equal(1, metrics[coordinator + "write_total"]);
        Assert.Equal(1, metrics[coordinator + "num_partitions{state=\"active\"}"]);
        Assert.Equal(0, metrics[coordinator + "last_pruned_offset{topic=\"__share_group_state\",partition=\"0\"}"]);
    }

    [Fact]
    public void The_metrics_show_the_lag_of_a_group_without_members_and_leave_out_what_is_finished()
    {
        Member member = Join();
        member.Fetch();
        member.Acknowledge(0, 0, Accept);
        member.Epoch = -1;
        member.Acknowledge(2, 2, Accept);

        Dictionary<string, double> metrics = _node.Metrics();

        Assert.Equal(2, metrics["kafka_consumergroup_current_offset{consumergroup=\"g\",topic=\"t\",partition=\"0\"}"]);
        Assert.Equal(3, metrics["kafka_consumergroup_lag{consumergroup=\"g\",topic=\"t\",partition=\"0\"}"]);
        SetStart(-1);
        Assert.DoesNotContain(_node.Metrics().Keys, static name => name.StartsWith("kafka_consumergroup_", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Confirmed_acknowledgements_survive_a_kill_and_a_power_cut(bool isPowerCut)
    {
        Member member = Join();
        member.Fetch();
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 2, Accept, Release, Accept));

        if (isPowerCut) _node.Crash(CrashPolicies.LoseUnsynced);
        else _node.Kill();
        _node.Start();
        _node.Disk.DropCaches();

        Assert.Equal("1-1#2 3-4#1", Join().Fetch());
    }

    [Fact]
    public void An_acknowledgement_that_cannot_be_stored_fails_and_is_stored_later()
    {
        Member member = Join();
        member.Fetch();
        Assert.Equal(ErrorCode.None, _admin.AlterTopic("__share_group_state", ("max.message.bytes", "20")));
        Assert.NotEqual(ErrorCode.None, member.Acknowledge(1, 2, Accept));
        Assert.Equal("", Join().Fetch());

        _admin.AlterTopic("__share_group_state", ("max.message.bytes", null));
        _node.RunFor(2_000);
        _node.Kill();
        _node.Start();

        Assert.Equal("0-0#1 3-4#1", Join().Fetch());
    }

    [Fact]
    public void A_partition_that_leaves_the_session_keeps_its_locks()
    {
        Member member = Join();
        member.Fetch();
        member.Fetch(new() { ForgottenTopicsData = [new() { TopicId = _topic, Partitions = [0] }] });

        Assert.Equal("", Join().Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 4, Accept));
    }

    [Fact]
    public void A_waiting_member_gets_records_when_their_lock_ends_unless_it_was_renewed()
    {
        Member slow = Join();
        slow.Fetch();
        _node.RunFor(20_000);
        Assert.Equal(ErrorCode.None, slow.Acknowledge(0, 1, Renew));

        Assert.Equal("2-4#2", Join().Fetch(waitMs: 40_000));
        Assert.Equal(ErrorCode.None, slow.Acknowledge(0, 1, Accept));
    }

    [Fact]
    public void A_closed_connection_releases_its_records_on_whichever_loop_it_began()
    {
        Member[] members = [Join(), Join(), Join()];
        for (int i = 0; i < members.Length; i++)
        {
            Assert.Equal($"0-4#{i + 1}", members[i].Fetch());
            for (int more = 0; more < 5; more++) Assert.Equal("", members[i].Fetch());
            Assert.Equal(1, _node.Metrics()["kafka_server_sharesessioncache_sharepartitionscount"]);
            members[i].Client.Close();
        }
        _node.RunFor(100);

        Assert.Equal(0, _node.Metrics()["kafka_server_sharesessioncache_sharepartitionscount"]);
    }

    [Fact]
    public void New_records_go_to_the_member_that_has_waited_longest_and_wants_so_few_bytes()
    {
        SetStart(5);
        Member[] members = [Join(), Join(), Join()];
        foreach (Member member in members)
        {
            member.Send(new() { MaxRecords = 9, MinBytes = member == members[0] ? 1_000 : 1 }, waitMs: 5_000);
            _node.RunFor(100);
        }

        _admin.Produce("t", 0, Batches.Of("f"));
        Assert.Equal("5-5#1", members[1].Receive());
        Assert.Equal("", members[0].Receive() + members[2].Receive());
    }

    [Fact]
    public void A_fetch_that_wants_more_bytes_does_not_read_all_its_partitions_again_for_each_of_them()
    {
        const int count = 100;
        Uuid wide = _admin.CreateTopic("wide", partitions: count);
        for (int i = 0; i < count; i++)
        {
            _admin.Produce("wide", i, Batches.Of("a"));
            SetStart(0, wide, i);
        }
        var all = new ShareFetchRequestTopic { TopicId = wide };
        for (int i = 0; i < count; i++) all.Partitions.Add(new() { PartitionIndex = i });
        var request = new ShareFetchRequest { GroupId = "g", MemberId = "m", MaxRecords = count, MinBytes = 1 << 20, MaxWaitMs = 1_000 };
        request.Topics.Add(all);
        int before = _node.Meter!.Reads;

        var response = _admin.Call<ShareFetchResponse>(ApiKey.ShareFetch, 2, request);

        Assert.Equal(count, response.Responses[0].Partitions.Sum(static partition => partition.AcquiredRecords.Count));
        Assert.InRange(_node.Meter.Reads - before, count, 20 * count);
    }

    [Fact]
    public void The_latest_offset_is_chosen_only_once()
    {
        SetStart(-1);
        Assert.Equal("", Join().Fetch());
        _admin.Produce("t", 0, Batches.Of("f"));

        _node.Kill();
        _node.Start();

        Assert.Equal("5-5#1", Join().Fetch());
    }

    [Theory]
    [InlineData("earliest", "0-6#1")]
    [InlineData("by_duration:PT1M", "6-6#1")]
    [InlineData("by_duration:PT0.5S", "")]
    [TakesEffect("share.auto.offset.reset")]
    public void A_group_chooses_where_it_begins(string reset, string expected)
    {
        _node.RunFor(61_000);
        _admin.Produce("t", 0, Batches.Of(new RecordBatchSettings(), _node.NowMs - 61_000, "f"));
        _admin.Produce("t", 0, Batches.Of(new RecordBatchSettings(), _node.NowMs - 1_000, "g"));
        _admin.AlterGroup("g", ("share.auto.offset.reset", reset));
        SetStart(-1);
        Member member = Join();

        Assert.Equal(expected, member.Fetch());
        _admin.Produce("t", 0, Batches.Of("h"));
        Assert.Equal("7-7#1", member.Fetch());
    }

    [Fact]
    public void A_changed_start_offset_applies_although_a_former_member_has_kept_its_session()
    {
        Member former = Join();
        former.Fetch();
        former.Acknowledge(0, 4, Accept);
        SetStart(1);
        Member next = Join();
        Assert.Equal("1-4#1", next.Fetch());

        SetStart(2);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, next.Acknowledge(1, 4, Accept));
        Assert.Equal("2-4#1", next.Fetch());
    }

    [Theory]
    [InlineData(0, "0-4#1")]
    [InlineData(4, "4-4#1")]
    public void A_changed_start_offset_applies_to_a_former_member_that_comes_back_with_its_session(long start, string expected)
    {
        Member member = Join();
        member.Fetch(new() { MaxRecords = 1 });
        member.Acknowledge(0, 2, Accept);
        SetStart(start);
        _node.RunFor(1_500);

        Assert.Equal(expected, member.Fetch(waitMs: 0));
    }

    [Fact]
    public void A_start_offset_beyond_the_end_of_the_log_is_reported_once()
    {
        SetStart(5);
        Join().Fetch();
        Assert.Equal(0, CountWarnings());

        SetStart(6);
        Join().Fetch();
        Join().Fetch();

        Assert.Equal(1, CountWarnings());

        int CountWarnings() => _node.Log.Lines.Count(static line => line.Contains("the log ends at 5", StringComparison.Ordinal));
    }

    [Fact]
    [TakesEffect("share.isolation.level")]
    public void A_group_that_asks_for_it_gets_the_records_of_open_transactions()
    {
        _admin.AlterGroup("g", ("share.isolation.level", "read_uncommitted"));
        _admin.DeleteRecords("t", 0, 5);
        Assert.Equal(ErrorCode.None, _admin.Ask(_admin.InitTransactions().Produce("t", 0, 0, "open")));

        Assert.Equal("5-5#1", Join().Fetch());
    }

    [Fact]
    public void Deleted_and_aborted_records_are_passed_over()
    {
        _admin.DeleteRecords("t", 0, 4);
        TransactionRequests producer = _admin.InitTransactions();
        Assert.Equal(ErrorCode.None, _admin.Ask(producer.Produce("t", 0, 0, "aborted")));
        _admin.Produce("t", 0, Batches.Of("f"));
        Member member = Join();
        Assert.Equal("4-4#1", member.Fetch());

        _admin.Ask(producer.End(isCommit: false));

        Assert.Equal("6-7#1", member.Fetch());
    }

    [Theory]
    [InlineData(4, "4-4#1", 2)]
    [InlineData(5, "", 3)]
    [InlineData(2, "2-4#1", 0)]
    public void The_next_member_is_told_once_of_deleted_records_that_nobody_has_got(long logStart, string acquired, long missed)
    {
        Member member = Join();
        Assert.Equal("0-1#1", member.Fetch(new() { MaxRecords = 2, ShareAcquireMode = 1 }));

        _admin.DeleteRecords("t", 0, logStart);

        Assert.Equal((acquired, (missed, missed > 0 ? logStart : 0)), (member.Fetch(), member.Missed));
        string warning = $"{missed} offsets of t-0 were deleted before share group g had finished them";
        Assert.Equal(missed > 0, _node.Log.Lines.Any(line => line.Contains(warning, StringComparison.Ordinal)));
        _admin.Produce("t", 0, Batches.Of("f"));
        Assert.Equal(("5-5#1", (0L, 0L)), (member.Fetch(), member.Missed));
    }

    [Fact]
    public void A_waiting_member_hears_at_once_that_its_topic_is_deleted()
    {
        Member member = Join();
        member.Fetch();
        member.Send(new() { MaxRecords = 1 }, waitMs: 20_000);
        long before = _node.NowMs;

        _admin.DeleteTopic("t");

        Assert.Matches("UnknownTopicId|NotLeaderOrFollower", member.Receive());
        Assert.InRange(_node.NowMs - before, 0, 10_000);
        Assert.Equal(ErrorCode.UnknownTopicId, member.Acknowledge(0, 4, Accept));
    }

    [Fact]
    public void Sessions_have_epochs_and_a_limit()
    {
        Member member = Join();
        Assert.Equal(ErrorCode.InvalidShareSessionEpoch, member.Acknowledge(0, 0, Accept));
        Assert.Equal("ShareSessionNotFound", member.Fetch());
        member.Epoch = 0;
        member.Fetch();
        member.Epoch = 7;
        Assert.Equal("InvalidShareSessionEpoch", member.Fetch());
        Assert.Equal(["", "", "ShareSessionLimitReached"], Enumerable.Range(0, 3).Select(_ => Join().Fetch()).ToArray());

        member.Epoch = -1;
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 0, Accept));
        Assert.Equal("1-4#2", Join().Fetch());
    }

    [Fact]
    public void Unknown_partitions_get_memory_only_while_there_is_plenty()
    {
        var memory = _node.Node!.Telemetry.Broker!.Sharing.Memory;
        Member stranger = new(_node.Connect(), "stranger", new Uuid(1, 2));
        Assert.Equal("UnknownTopicId", stranger.Fetch());
        memory.Add(memory.LimitBytes(MemoryNeed.Optional));

        var request = new ShareFetchRequest { Topics = [new() { TopicId = _topic, Partitions = [new() { PartitionIndex = 9 }] }] };
        Assert.Equal("ShareSessionLimitReached", stranger.Fetch(request));
        Assert.Equal("0-4#1", Join().Fetch());
    }

    [Fact]
    [TakesEffect("share.delivery.count.limit", "share.renew.acknowledge.enable")]
    public void A_partition_that_is_being_read_follows_the_rules_of_its_group()
    {
        Member member = Join();
        Assert.Equal("0-4#1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 4, Renew));

        _admin.AlterGroup("g", ("share.delivery.count.limit", "2"), ("share.renew.acknowledge.enable", "false"));

        Assert.NotEqual(ErrorCode.None, member.Acknowledge(0, 4, Renew));
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 4, Release));
        Assert.EndsWith("#2", member.Fetch(), StringComparison.Ordinal);
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 0, Release));
        Assert.DoesNotContain("#3", member.Fetch(), StringComparison.Ordinal);
    }

    [Fact]
    [TakesEffect("share.record.lock.duration.ms", "share.partition.max.record.locks")]
    public void A_group_chooses_how_many_records_are_locked_and_for_how_long()
    {
        for (int i = 0; i < 3; i++) _admin.Produce("t", 0, Batches.Of([.. Enumerable.Repeat("x", 95)]));
        _admin.AlterGroup("g", ("share.record.lock.duration.ms", "15000"), ("share.partition.max.record.locks", "100"));

        Assert.Equal("0-99#1", Join().Fetch());
        Assert.Equal("", Join().Fetch());
        _node.RunFor(15_000);
        Assert.Equal("0-99#2", Join().Fetch());
    }

    [Fact]
    public void A_request_that_gets_no_session_is_not_kept_for_long()
    {
        for (int i = 0; i < 3; i++) Join().Fetch();
        long before = _node.NowMs;

        Assert.Equal("ShareSessionLimitReached", Join().Fetch(waitMs: 20_000));
        Assert.InRange(_node.NowMs - before, 500, 10_000);
    }

    [Fact]
    public void A_member_beyond_its_quota_gets_what_it_has_acquired_and_then_nothing()
    {
        _admin.SetQuota("client-id", "test", "consumer_byte_rate", 1);

        Assert.Equal("0-2#1", Join().Fetch());
        Assert.Equal("", Join().Fetch());
    }

    [Theory]
    [InlineData(1, "0-2#1 3-4#1", "0-2#2")]
    [InlineData(3, "0-2#1 3-4#1", "0-2#2")]
    [InlineData(4, "0-4#1", "0-4#2")]
    public void The_batch_size_divides_the_ranges_and_each_comes_again_as_a_whole(int batchSize, string first, string again)
    {
        Member member = Join();

        Assert.Equal(first, member.Fetch(new() { MaxRecords = 500, BatchSize = batchSize }));
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 4, Release));
        Assert.Equal(again, member.Fetch(new() { MaxRecords = 1, BatchSize = 1 }));
    }

    [Fact]
    public void A_strict_fetch_ignores_the_batch_size() =>
        Assert.Equal("0-3#1", Join().Fetch(new() { MaxRecords = 4, BatchSize = 1, ShareAcquireMode = 1 }));

    private Member Join() => new(_node.Connect(), $"m{_members++}", _topic);

    private static ShareAcknowledgeRequestPartition Batch(long first, long last, List<sbyte> types) =>
        new() { AcknowledgementBatches = [new() { FirstOffset = first, LastOffset = last, AcknowledgeTypes = types }] };

    private void SetStart(long offset, Uuid? topic = null, int index = 0)
    {
        InitializeShareGroupStateRequestPartition partition = new() { Partition = index, StateEpoch = ++_stateEpoch, StartOffset = offset };
        var request = new InitializeShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = topic ?? _topic, Partitions = [partition] }],
        };
        var response = _admin.Call<InitializeShareGroupStateResponse>(ApiKey.InitializeShareGroupState, 0, request);
        Assert.Equal(0, response.Results[0].Partitions[0].ErrorCode);
    }

    internal sealed class Member(SteppedClient client, string id, Uuid topic)
    {
        public SteppedClient Client => client;

        public int Epoch { get; set; }

        /// <summary>The values of all records in the last response.</summary>
        public string Values { get; private set; } = "";

        /// <summary>What the last response with the partition has said about deleted records.</summary>
        public (long Count, long LogStart) Missed { get; private set; }

        public string Fetch(ShareFetchRequest? request = null, int waitMs = 500)
        {
            Send(request ?? new() { MaxRecords = 500 }, waitMs);
            return Receive();
        }

        public void Send(ShareFetchRequest request, int waitMs)
        {
            (request.GroupId, request.MemberId, request.ShareSessionEpoch, request.MaxWaitMs) = ("g", id, Epoch, waitMs);
            if (Epoch++ == 0) request.Topics = [new() { TopicId = topic, Partitions = [new()] }];
            client.Send(ApiKey.ShareFetch, 2, request);
        }

        public string Receive()
        {
            var response = client.Receive<ShareFetchResponse>(ApiKey.ShareFetch, 2);
            if (response.ErrorCode != 0) return $"{(ErrorCode)response.ErrorCode}";
            if (response.Responses is not [{ Partitions: [var partition] }]) return "";
            if (partition.ErrorCode != 0) return $"{(ErrorCode)partition.ErrorCode}";
            Missed = (partition.MissedOffsets, partition.LogStartOffset);
            Values = string.Concat(Batches.Read(partition.Records).Select(static record => record.Value));
            return string.Join(' ', partition.AcquiredRecords.Select(one => $"{one.FirstOffset}-{one.LastOffset}#{one.DeliveryCount}"));
        }

        public ErrorCode Acknowledge(long first, long last, params List<sbyte> types) =>
            Acknowledge([Batch(first, last, types)], isRenewal: types.Contains(Renew));

        public ErrorCode Acknowledge(List<ShareAcknowledgeRequestPartition> partitions, bool isRenewal)
        {
            var response = client.Call<ShareAcknowledgeResponse>(ApiKey.ShareAcknowledge, 2, new ShareAcknowledgeRequest
            {
                GroupId = "g",
                MemberId = id,
                ShareSessionEpoch = Epoch++,
                IsRenewAck = isRenewal,
                Topics = [new() { TopicId = topic, Partitions = partitions }],
            });
            return (ErrorCode)(response.ErrorCode != 0 ? response.ErrorCode : response.Responses[0].Partitions[0].ErrorCode);
        }
    }
}
