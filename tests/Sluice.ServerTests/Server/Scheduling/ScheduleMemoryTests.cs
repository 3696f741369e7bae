using Sluice.Base.Buffers;
using Sluice.Coordination.Scheduling;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Replicas.Partitions;
using Sluice.Server.Scheduling;
using Sluice.Tests.Coordination;
using Sluice.Tests.Server.Stepped;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>A broker accepts no more records than its memory holds, and delivers the accepted ones with any memory.</summary>
public sealed class ScheduleMemoryTests
{
    private const int Count = 7 * ScheduleReplay.MinKeptRecords / 2;
    private const string Overdue = "sluice_schedule_overdue_seconds{topic=\"later\"}";

    private readonly SchedulingNode _broker = new();
    private long _takenBytes;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Records_count_from_their_acceptance_behind_an_open_transaction_and_while_the_replay_lags(bool hasTransaction)
    {
        long othersBytes = _broker.Memory.NewScheduledRecords - (100 * PendingTable.BytesPerRecord);
        _broker.Memory.ScheduledRecords.Add(othersBytes);
        TransactionRequests producer = _broker.Client.InitTransactions();
        if (hasTransaction) Assert.Equal(ErrorCode.None, _broker.Client.Ask(OpenTransaction(producer)));
        else _broker.Node.Scheduler.Held = static lane => lane == "scheduler";

        int accepted = Enumerable.Range(0, 25)
            .Count(_ => _broker.TryProduce(Enumerable.Repeat(((string?)"k", "v", _broker.In(0)), 10)) == ErrorCode.None);

        Assert.Equal(10, accepted);
        _broker.Node.Scheduler.Held = null;
        if (hasTransaction) Assert.Equal(ErrorCode.None, _broker.Client.Ask(producer.End(false)));
        _broker.Node.RunFor(2_000);
        Assert.Equal(100, _broker.Delivered().Count);
        Assert.Equal(othersBytes, _broker.Memory.ScheduledRecords.UsedBytes);
    }

    [Fact]
    public void A_leader_without_memory_delivers_all_records_once_and_in_order()
    {
        int[] ranks = [.. Enumerable.Range(0, Count).Select(static i => i * 7919 % Count)];

        // The log must be long enough for the memory to run out before a replay reaches the notes about delivered records.
        string key = new('k', 400);
        long startMs = _broker.Node.NowMs + 5_000;
        foreach (int[] part in ranks.Chunk(250))
            _broker.Produce(part.Select(rank => ((string?)key, $"{rank}", ScheduleRecords.At(startMs + (rank / 100 * 100), $"{rank}"))));
        _broker.Produce(Cancel(ranks.Where(static rank => rank % 10 == 0), key));
        ReloadWithoutMemory();
        Assert.InRange(_broker.Memory.ScheduledRecords.UsedBytes, 1, ScheduleReplay.MinKeptRecords * PendingTable.BytesPerRecord);

        _broker.Node.RunFor(10_000);

        IEnumerable<int> expected = ranks.Where(static rank => rank % 10 != 0).OrderBy(static rank => rank / 100);
        Assert.Equal(expected.Select(static rank => $"{rank}"), _broker.Delivered());
    }

    [Theory]
    [InlineData("cancelled")]
    [InlineData("memory")]
    public void A_partly_loaded_partition_refuses_records_and_says_so_until_all_of_them_fit(string relief)
    {
        _broker.Produce(Enumerable.Range(0, Count).Select(i => ((string?)"k", "v", _broker.In(3_600_000, $"{i}"))));
        ReloadWithoutMemory();
        _broker.Memory.Groups.Release(relief == "memory" ? _takenBytes : 0);
        _broker.Node.RunFor(3_000);

        Assert.Equal(ErrorCode.PolicyViolation, _broker.TryProduce([("k", "v", _broker.In(0))]));
        Assert.True(_broker.Finding("schedule-refusing")!.IsProblem);
        Assert.Equal((Count, true), _broker.List(new() { Limit = 1 }).Scheduled is var page ? (page.PendingCount, page.HasMore) : default);
        Assert.Contains("can't list the others", FindLast().ErrorMessage, StringComparison.Ordinal);

        if (relief == "cancelled") _broker.Produce(Cancel(Enumerable.Range(0, Count - 1)));
        _broker.Node.RunFor(relief == "memory" ? 31_000 : 1_000);

        Assert.Single(FindLast().Scheduled.Records);
        if (relief == "cancelled") _broker.Memory.Groups.Release(_takenBytes);
        _broker.Produce(("k", "v", _broker.In(0)));

        DescribeProducersResponsePartition FindLast() => _broker.List(new() { Limit = 1, Offset = Count - 1 });
    }

    [Fact]
    public void Health_reports_a_broker_at_its_limit_and_a_paused_topic_with_records()
    {
        _broker.Produce(("k", "v", _broker.In(3_600_000)));
        _broker.Memory.ScheduledRecords.Add(_broker.Memory.NewScheduledRecords);
        _broker.Node.RunFor(3_000);
        Assert.Contains("later-0 has no memory", _broker.Finding("schedule-refusing")!.Cause, StringComparison.Ordinal);

        _broker.Memory.ScheduledRecords.Release(_broker.Memory.NewScheduledRecords);
        _broker.Node.RunFor(3_000);
        Assert.Null(_broker.Finding("schedule-refusing") ?? _broker.Finding("schedule-paused"));

        _broker.SetTarget(null);
        _broker.Restart();
        _broker.Node.RunFor(3_000);
        Assert.Contains("\"later\" is paused", _broker.Finding("schedule-paused")!.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void A_partition_that_can_not_be_loaded_does_not_look_punctual()
    {
        _broker.Produce(("k", "v", _broker.In(1_000)));
        _broker.SetTarget(null);
        _broker.Node.Skip(100_000);
        _broker.Node.Disk.FlipBit("/data/later-0/00000000000000000000.log", _broker.Log.SizeBytes - 1, bit: 0);

        _broker.SetTarget("due");
        _broker.Node.RunFor(70_000);

        Assert.InRange(_broker.Node.Metrics()[Overdue], 68, 71);
    }

    [Fact]
    public void A_batch_counts_until_the_replay_has_passed_it_even_if_the_replay_is_quicker_than_its_report()
    {
        var memory = MemoryAccount.Fixed();
        var backlog = new ScheduleBacklog(memory);
        backlog.OnAppended(endOffset: 3, records: 3);
        backlog.OnAppended(endOffset: 5, records: 2);

        backlog.ReleaseBelow(3);
        backlog.ReleaseBelow(0);
        backlog.OnAppended(endOffset: 3, records: 1);
        Assert.Equal(2 * PendingTable.BytesPerRecord, memory.UsedBytes);

        backlog.ReleaseBelow(5);
        Assert.Equal(0, memory.UsedBytes);
    }

    [Theory]
    [InlineData("pause")]
    [InlineData("deletion")]
    public void Records_behind_an_open_transaction_stop_counting_when_their_scheduler_ends(string end)
    {
        Assert.Equal(ErrorCode.None, _broker.Client.Ask(OpenTransaction(_broker.Client.InitTransactions())));
        _broker.Produce(("k", "v", _broker.In(0)));
        Assert.InRange(_broker.Memory.ScheduledRecords.UsedBytes, PendingTable.BytesPerRecord, 2 * PendingTable.BytesPerRecord);
        var backlogs = _broker.Node.Node!.View.Topics.Find("later")![0]!.Services.ScheduleBacklogs;

        if (end == "pause") _broker.SetTarget(null);
        else _broker.Client.DeleteTopic("later");
        _broker.Node.RunFor(100);

        Assert.Equal(0, _broker.Memory.ScheduledRecords.UsedBytes);
        Assert.True(end == "pause" || backlogs.IsEmpty);
    }

    [Fact]
    public void Pauses_are_one_warning_that_counts_only_the_topics_with_records()
    {
        foreach (string topic in (string[])["empty", "other"]) _broker.Client.CreateTopic(topic, 1, (ScheduleSettings.Target, "due"));
        _broker.Produce(("k", "v", _broker.In(3_600_000)));
        _broker.Client.Produce("other", 0, ScheduleRecords.Batch("k", "v", _broker.In(3_600_000), timestampMs: _broker.Node.NowMs));

        Assert.Equal([null, "because it has no target.", "because it has no target. In all, 2 are paused."],
            ((string[])["empty", "other", "later"]).Select(topic =>
            {
                _broker.Client.AlterTopic(topic, (ScheduleSettings.Target, null));
                _broker.Node.RunFor(3_000);
                return _broker.Finding("schedule-paused")?.Cause.Split(", ", 2)[1];
            }));
        Assert.False(_broker.Finding("schedule-paused")!.IsProblem);
    }

    [Fact]
    public void A_partly_loaded_partition_counts_all_records_and_says_that_a_search_may_have_more_matches()
    {
        _broker.Produce(Enumerable.Range(0, Count).Select(i => ((string?)"k", "v", _broker.In(3_600_000, $"{i}"))));
        ReloadWithoutMemory();
        _broker.Node.RunFor(1_000);
        DescribeProducersRequestScheduled[] queries =
        [
            new() { Limit = 0 }, new() { Limit = 9, Offset = 0 }, new() { Limit = 9, Key = [(byte)'k'], Id = [(byte)'0'] },
            new() { Limit = 9, Search = new() { Id = [(byte)'0'] } }, new() { Limit = Count },
        ];

        Assert.Equal(
            [(0, true), (1, false), (1, false), (1, true), (ScheduleReplay.MinKeptRecords, true)],
            queries.Select(query => _broker.List(query).Scheduled).Select(static page => (page.Records.Count, page.HasMore)));
        Assert.Equal(Count, _broker.Node.Metrics()["sluice_schedule_pending_records{topic=\"later\"}"]);
    }

    [Fact]
    public void A_leader_without_memory_reads_its_log_again_only_when_half_of_its_records_have_gone_and_not_at_once()
    {
        _broker.Produce(Enumerable.Range(0, Count).Select(i => ((string?)"k", "v", _broker.In(3_600_000, $"{i}"))));
        ReloadWithoutMemory();
        _broker.Produce(Cancel(Enumerable.Range(0, 499)));
        Assert.Equal(501, CountLoadedAfter(31_000));

        _broker.Produce(Cancel([499]));
        Assert.InRange(CountLoadedAfter(100), 500, 1_000);
        long readBefore = _broker.Node.Meter!.ReadBytes;
        _broker.Node.RunFor(25_000);

        Assert.InRange(_broker.Node.Meter.ReadBytes - readBefore, 0, _broker.Log.SizeBytes / 2);
        Assert.InRange(CountLoadedAfter(36_000), 501, 1_000);

        long CountLoadedAfter(int ms)
        {
            _broker.Node.RunFor(ms);
            return _broker.Memory.ScheduledRecords.UsedBytes / PendingTable.BytesPerRecord;
        }
    }

    [Fact]
    public void A_leader_whose_replay_runs_out_of_memory_frees_its_records_refuses_new_ones_and_loads_them_half_a_minute_later()
    {
        _broker.Produce(("k", "first", _broker.In(5_000)));
        _broker.Node.RunFor(100);
        var shortage = new MemoryShortage("/data/later-0") { HasBegun = true };
        _broker.Node.Disk.Faults = shortage;
        _broker.Produce(("k", "second", _broker.In(5_000)));
        _broker.Node.RunFor(100);
        shortage.HasBegun = false;

        _broker.Node.RunFor(29_000);
        Dictionary<string, double> metrics = _broker.Node.Metrics();
        Assert.Equal(0, metrics["sluice_schedule_pending_records{topic=\"later\"}"]);
        Assert.Equal(0, metrics["sluice_schedule_delivered_records_total{topic=\"later\",partition=\"0\"}"]);
        Assert.Equal(ErrorCode.PolicyViolation, _broker.TryProduce([("k", "v", _broker.In(0))]));
        Assert.Equal(ScheduleObstacle.NoMemory.Cause, _broker.List(new() { Limit = 1 }).ErrorMessage);
        Assert.NotNull(_broker.Finding("schedule-refusing"));
        Assert.Empty(_broker.Delivered());

        _broker.Node.RunFor(2_000);
        Assert.Equal(["first", "second"], _broker.Delivered());
        _broker.Produce(("k", "third", _broker.In(0)));
    }

    [Fact]
    public void A_listing_that_runs_out_of_memory_asks_the_client_to_try_again()
    {
        _broker.Produce(("k", "v", _broker.In(3_600_000)));
        _broker.Node.RunFor(100);
        _broker.Node.Disk.Faults = new MemoryShortage("/data/later-0") { HasBegun = true };

        DescribeProducersResponsePartition result = _broker.List(new() { Limit = 1 });

        Assert.Equal(
            (ErrorCode.CoordinatorLoadInProgress, "The broker has no memory to read the records."),
            ((ErrorCode)result.ErrorCode, result.ErrorMessage));
    }

    private static IEnumerable<(string?, string, string)> Cancel(IEnumerable<int> ids, string key = "k") =>
        ids.Select(id => ((string?)key, "", $"sluice-schedule-cancel={id}"));

    private ProduceRequest OpenTransaction(TransactionRequests producer)
    {
        ProduceRequest request = producer.Produce("later", 0, 0, "");
        request.TopicData[0].PartitionData[0].Records = ScheduleRecords.Batch(Cancel([0]), new()
        {
            ProducerId = producer.Producer.Id, ProducerEpoch = producer.Producer.Epoch, BaseSequence = 0, IsTransactional = true,
        }, _broker.Node.NowMs);
        return request;
    }

    /// <summary>A pause lets the leader replay its log, as a new leader does.</summary>
    private void ReloadWithoutMemory()
    {
        _broker.SetTarget(null);
        _broker.Node.RunFor(100);
        _takenBytes = _broker.Memory.Groups.LimitBytes(MemoryNeed.Pressing) - _broker.Memory.Groups.UsedBytes;
        _broker.Memory.Groups.Add(_takenBytes);
        _broker.SetTarget("due");
        _broker.Node.RunFor(100);
    }
}
