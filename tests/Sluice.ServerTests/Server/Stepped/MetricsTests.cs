using Sluice.Protocol;
using Sluice.Protocol.Errors;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Wire;
using Sluice.Server.Metrics;
using Xunit;

namespace Sluice.Tests.Server.Stepped;

public sealed class MetricsTests
{
    private const string Topic = "kafka_server_brokertopicmetrics_";

    private readonly SteppedNode _node = SteppedNode.Running(
        options: SteppedOptions.With(("offsets.topic.replication.factor", "1"), ("offsets.topic.num.partitions", "1")));

    private readonly SteppedClient _client;

    public MetricsTests() => _client = _node.Connect();

    [Fact]
    public void Traffic_is_counted_for_each_topic_and_for_all()
    {
        _client.CreateTopic("t", 2);
        byte[] batch = Batches.Of("a", "b", "c");
        _client.Produce("t", 0, batch);
        _client.Produce("t", 1, Batches.Of("d"));
        _client.Fetch("t", 0, 0);
        Dictionary<string, double> metrics = _node.Metrics();
        Assert.Equal(4, metrics[Topic + "messagesin_total{topic=\"t\"}"]);
        Assert.Equal(4, metrics[Topic + "messagesin_total"]);
        Assert.Equal(batch.Length, metrics[Topic + "bytesout_total{topic=\"t\"}"]);
        Assert.Equal(2, metrics[Topic + "totalproducerequests_total{topic=\"t\"}"]);
        Assert.Equal(batch.Length, metrics["kafka_log_log_size{topic=\"t\",partition=\"0\"}"]);
        Assert.Equal(3, metrics["kafka_log_log_logendoffset{topic=\"t\",partition=\"0\"}"]);
    }

    [Fact]
    public void Totals_do_not_decrease_when_a_topic_is_deleted()
    {
        _client.CreateTopic("t");
        _client.Produce("t", 0, Batches.Of("a"));
        _client.DeleteTopic("t");
        _client.Settle();
        Dictionary<string, double> metrics = _node.Metrics();
        Assert.Equal(1, metrics[Topic + "messagesin_total"]);
        Assert.DoesNotContain(Topic + "messagesin_total{topic=\"t\"}", metrics.Keys);
    }

    [Fact]
    public void Requests_are_counted_by_version_and_error()
    {
        _client.CreateTopic("t");
        _client.Produce("t", 0, Batches.Of("a"), version: 9);
        _client.Produce("t", 7, Batches.Of("a"), version: 10);
        _client.Call<DeleteTopicsResponse>(ApiKey.DeleteTopics, 6, new DeleteTopicsRequest
        {
            Topics = [new DeleteTopicsRequestTopic { Name = "missing" }, new DeleteTopicsRequestTopic { Name = "t" }],
            TimeoutMs = 1000,
        });
        Dictionary<string, double> metrics = _node.Metrics();
        const string type = "kafka_network_requestmetrics_";
        Assert.Equal(1, metrics[type + "requests_total{request=\"Produce\",version=\"9\"}"]);
        Assert.Equal(1, metrics[type + "requests_total{request=\"Produce\",version=\"10\"}"]);
        Assert.Equal(1, metrics[type + "errors_total{request=\"Produce\",error=\"NONE\"}"]);
        Assert.Equal(1, metrics[type + "errors_total{request=\"Produce\",error=\"UNKNOWN_TOPIC_OR_PARTITION\"}"]);
        Assert.Equal(1, metrics[type + "errors_total{request=\"DeleteTopics\",error=\"UNKNOWN_TOPIC_OR_PARTITION\"}"]);
        Assert.Equal(1, metrics[type + "errors_total{request=\"DeleteTopics\",error=\"NONE\"}"]);
        Assert.Equal(2, metrics[type + "totaltimems_count{request=\"Produce\"}"]);
    }

    [Fact]
    public void A_fetch_that_waits_is_shown_and_its_wait_is_remote_time()
    {
        _client.CreateTopic("t");
        FetchRequest request = SteppedRequests.FetchOf("t", (0, 0));
        request.MaxWaitMs = 500;
        _client.Send(ApiKey.Fetch, SteppedRequests.FetchVersion, request);
        _client.Settle();
        Assert.Equal(1, _node.Metrics()["kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation=\"Fetch\"}"]);
        _client.Receive<FetchResponse>(ApiKey.Fetch, SteppedRequests.FetchVersion);
        Dictionary<string, double> metrics = _node.Metrics();
        Assert.Equal(0, metrics["kafka_server_delayedoperationpurgatory_purgatorysize{delayedOperation=\"Fetch\"}"]);
        Assert.InRange(metrics["kafka_network_requestmetrics_remotetimems{request=\"FetchConsumer\",quantile=\"0.99\"}"], 400, 600);
        Assert.InRange(metrics["kafka_network_requestmetrics_totaltimems{request=\"FetchConsumer\",quantile=\"0.99\"}"], 400, 600);
        Assert.Equal(0, metrics["kafka_network_requestmetrics_localtimems{request=\"FetchConsumer\",quantile=\"0.99\"}"]);
    }

    [Fact]
    [TakesEffect("sluice.metrics.partitions.enable")]
    public void Without_series_of_partitions_the_page_has_their_sums_and_still_shows_one_that_is_stuck()
    {
        const string ofGroup = "{consumergroup=\"readers\",topic=\"t\"}";
        _client.CreateTopic("t", 3);
        byte[] batch = Batches.Of("a", "b", "c", "d", "e");
        for (int partition = 0; partition < 3; partition++) _client.Produce("t", partition, batch);
        Commit("readers", "t", partition: 0, offset: 1);
        Commit("readers", "t", partition: 1, offset: 1);
        Commit("readers", "t", partition: 2, offset: 4);
        Assert.DoesNotContain("sluice_group_topic_lag" + ofGroup, _node.Metrics().Keys);

        _client.AlterBrokers(("sluice.metrics.partitions.enable", "false"));
        Assert.Equal(0, _node.Metrics()["sluice_group_stuck_partitions" + ofGroup]);
        Commit("readers", "t", partition: 1, offset: 2);
        _node.Skip(5 * 60_000);

        Dictionary<string, double> metrics = _node.Metrics();
        Assert.DoesNotContain(metrics.Keys, static series => series.Contains("partition=", StringComparison.Ordinal));
        Assert.Equal(3 * batch.Length, metrics["sluice_topic_log_bytes{topic=\"t\"}"]);
        Assert.Equal((7, 8), (metrics["sluice_group_topic_offset" + ofGroup], metrics["sluice_group_topic_lag" + ofGroup]));
        Assert.Equal(1, metrics["sluice_group_stuck_partitions" + ofGroup]);
    }

    [Fact]
    public void The_lag_of_a_group_is_what_it_has_not_read()
    {
        _client.CreateTopic("t", 2);
        _client.Produce("t", 1, Batches.Of("a", "b", "c", "d", "e"));
        Commit("readers", "t", partition: 1, offset: 2);
        Dictionary<string, double> metrics = _node.Metrics();
        Assert.Equal(3, metrics["kafka_consumergroup_lag{consumergroup=\"readers\",topic=\"t\",partition=\"1\"}"]);
        Assert.Equal(2, metrics["kafka_consumergroup_current_offset{consumergroup=\"readers\",topic=\"t\",partition=\"1\"}"]);
        Assert.Equal(3, metrics["kafka_consumergroup_lag_sum{consumergroup=\"readers\",topic=\"t\"}"]);
        Assert.Equal(0, metrics["kafka_consumergroup_members{consumergroup=\"readers\"}"]);
        Assert.Equal(1, metrics["kafka_coordinator_group_groupmetadatamanager_numgroupsempty"]);
        Assert.Equal(1, metrics["kafka_server_group_coordinator_metrics_num_partitions{state=\"active\"}"]);
    }

    [Fact]
    public void A_member_that_holds_records_without_a_commit_is_counted_and_hides_a_lag_of_zero()
    {
        _client.CreateTopic("t", 3);
        _client.Produce("t", 1, Batches.Of("a"));
        Commit("readers", "t", partition: 0, offset: 0);
        var join = new JoinGroupRequest
        {
            GroupId = "readers", SessionTimeoutMs = 60_000, RebalanceTimeoutMs = 1, ProtocolType = "consumer",
            Protocols = [new() { Name = "range" }],
        };
        string member = _client.Call<JoinGroupResponse>(ApiKey.JoinGroup, 3, join).MemberId;
        var assignment = new Sluice.Protocol.Wire.WireWriter();
        assignment.WriteInt16(0);
        new ConsumerProtocolAssignment { AssignedPartitions = [new() { Topic = "t", Partitions = [0, 1, 2, 99] }] }.Write(assignment, 0);
        var sync = new SyncGroupRequest { GroupId = "readers", MemberId = member, GenerationId = 1 };
        sync.Assignments.Add(new() { MemberId = member, Assignment = assignment.Written.ToArray() });
        Assert.Equal(0, _client.Call<SyncGroupResponse>(ApiKey.SyncGroup, 3, sync).ErrorCode);

        Dictionary<string, double> metrics = _node.Metrics();

        Assert.Equal(1, metrics["sluice_group_uncommitted_partitions{consumergroup=\"readers\",topic=\"t\"}"]);
        Assert.DoesNotContain("kafka_consumergroup_lag_sum{consumergroup=\"readers\",topic=\"t\"}", metrics.Keys);
    }

    [Fact]
    public void A_negative_offset_has_no_lag()
    {
        _client.CreateTopic("t", 3);
        for (int i = 0; i < 3; i++) Commit("readers", "t", partition: i, offset: i == 0 ? 0 : long.MinValue / 2);

        Dictionary<string, double> metrics = _node.Metrics();

        Assert.Equal(0, metrics["kafka_consumergroup_lag_sum{consumergroup=\"readers\",topic=\"t\"}"]);
        Assert.Single(metrics.Keys, static name => name.StartsWith("kafka_consumergroup_lag{", StringComparison.Ordinal));
    }

    [Fact]
    public void A_very_long_group_id_is_not_repeated_for_each_offset()
    {
        _client.CreateTopic("t");
        Commit(new string('g', 1_000), "t", partition: 0, offset: 0);

        Assert.DoesNotContain(_node.Metrics().Keys, static name => name.StartsWith("kafka_consumergroup_lag", StringComparison.Ordinal));
    }

    [Fact]
    public void A_group_has_no_sum_of_lags_while_one_of_its_partitions_is_offline()
    {
        _client.CreateTopic("t", 2);
        for (int i = 0; i < 2; i++)
        {
            _client.Produce("t", i, Batches.Of("a", "b", "c"));
            Commit("readers", "t", partition: i, offset: 1);
        }
        _node.Stop();
        _node.Disk.DeleteDirectory("/data/t-1");
        _node.Start();
        _node.RunUntilIdle();

        Dictionary<string, double> metrics = _node.Metrics();

        Assert.Equal(2, metrics["kafka_consumergroup_lag{consumergroup=\"readers\",topic=\"t\",partition=\"0\"}"]);
        Assert.DoesNotContain("kafka_consumergroup_lag_sum{consumergroup=\"readers\",topic=\"t\"}", metrics.Keys);
    }

    [Fact]
    public void A_replica_that_is_not_in_sync_does_not_know_the_lag_of_a_group()
    {
        _client.CreateTopic("t");
        Commit("readers", "t", partition: 0, offset: 0);
        MetricsReading reading = _node.Node!.Telemetry.Read(static () => { });
        _node.RunUntil(() => reading.IsComplete);
        IEnumerable<Sample> Lags() => MetricCatalog.All
            .Where(static metric => metric.Name.StartsWith("kafka_consumergroup_lag", StringComparison.Ordinal))
            .SelectMany(metric => metric.Read(reading));
        Assert.NotEmpty(Lags());

        PartitionReading[] partitions = reading.Node.Topics["t"].Partitions;
        partitions[0] = partitions[0] with { State = partitions[0].State with { Leader = 2, Isr = [2] } };

        Assert.Empty(Lags());
    }

    [Fact]
    public void Every_error_of_a_fetch_counts_as_a_failure()
    {
        var errors = default(ErrorTally);
        errors.Add((short)ErrorCode.UnknownServerError);
        errors.Add((short)ErrorCode.None);
        errors.Add((short)ErrorCode.OffsetOutOfRange);

        _node.Node!.Network.Loops[0].Counters.Of(ApiKey.Fetch).OnResponse(version: 12, requestBytes: 100, in errors);

        Assert.Equal(2, _node.Metrics()[Topic + "failedfetchrequests_total"]);
    }

    [Fact]
    public void Disk_space_is_the_last_that_was_measured_while_the_disk_stalls()
    {
        double Read(string name) =>
            _node.Metrics().Single(one => one.Key.StartsWith($"sluice_disk_{name}_bytes{{", StringComparison.Ordinal)).Value;
        _node.Scheduler.Held = static lane => lane == "housekeeping";
        _node.Disk.CapacityBytes = 1 << 30;
        Assert.Equal(long.MaxValue, Read("total"));

        _node.Scheduler.Held = null;
        _node.RunUntilIdle();

        Assert.Equal(1 << 30, Read("total"));
        Assert.Equal((1 << 30) - _node.Disk.UsedBytes, Read("usable"));
    }

    [Fact]
    public void A_node_shows_its_clock() => Assert.Equal(_node.NowMs / 1000.0, _node.Metrics()["sluice_time_seconds"]);

    [Fact]
    public void A_healthy_node_raises_no_alarm()
    {
        _client.CreateTopic("t", 3);
        Dictionary<string, double> metrics = _node.Metrics();
        Assert.Equal(3, metrics["kafka_server_kafkaserver_brokerstate"]);
        Assert.Equal(1, metrics["kafka_controller_kafkacontroller_activecontrollercount"]);
        Assert.Equal(1, metrics["kafka_server_raft_metrics_current_state{state=\"leader\"}"]);
        Assert.Equal(3, metrics["kafka_server_replicamanager_partitioncount"]);
        Assert.Equal(3, metrics["kafka_server_replicamanager_leadercount"]);
        string[] alarms =
        [
            "kafka_controller_kafkacontroller_offlinepartitionscount", "kafka_server_replicamanager_underreplicatedpartitions",
            "kafka_server_replicamanager_underminisrpartitioncount", "kafka_log_logmanager_offlinelogdirectorycount",
            "kafka_controller_controllerstats_uncleanleaderelections_total",
        ];
        Assert.All(alarms, alarm => Assert.Equal(0, metrics[alarm]));
    }

    [Fact]
    public void A_node_is_ready_while_it_serves_clients()
    {
        NodeTelemetry telemetry = _node.Node!.Telemetry;
        Assert.Null(telemetry.NotReadyReason);
        _node.BeginStop();
        Assert.Equal("The node is stopping.", telemetry.NotReadyReason);
        _node.RunUntil(() => _node.IsStopped);
        _node.FinishStop();
        _node.BeginStart();
        Assert.StartsWith("The node is starting", _node.Node!.Telemetry.NotReadyReason, StringComparison.Ordinal);
        _node.RunUntil(() => _node.IsRunning);
        Assert.Null(_node.Node!.Telemetry.NotReadyReason);
    }

    [Fact]
    public void A_node_lives_if_all_its_loops_answer()
    {
        bool hasAnswered = false;
        LaneProbe probe = _node.Node!.Telemetry.Probe(() => hasAnswered = true);
        Assert.Equal(["processor-0", "processor-1"], probe.Silent);
        _node.RunUntil(() => hasAnswered);
        Assert.Empty(probe.Silent);
    }

    /// <summary>Commits an offset without being a member, as tools do.</summary>
    private void Commit(string group, string topic, int partition, long offset)
    {
        _client.FindCoordinator(group);
        Assert.Equal(ErrorCode.None, _client.CommitOffset(group, topic, partition, offset));
    }
}
