using System.Text;
using Sluice.Metadata.Scheduling;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Sluice.Server.Scheduling;
using Sluice.Tests.Coordination;
using Xunit;

namespace Sluice.Tests.Server.Scheduling;

/// <summary>The leader finds pending records by their key or their id.</summary>
public sealed class ScheduleSearchTests
{
    private const int HourMs = 3_600_000;

    private readonly SchedulingNode _broker = new();

    [Fact]
    public void A_search_lists_only_pending_records_by_due_time_and_page_by_page()
    {
        _broker.Produce(
            ("ann", "third", _broker.In(3 * HourMs, "a")), ("bob", "other key", _broker.In(HourMs, "a")),
            ("ann", "replaced", _broker.In(HourMs, "b")), ("ann", "second", _broker.In(2 * HourMs, "b")),
            ("ann", "cancelled", _broker.In(HourMs, "c")), ("ann", "", "sluice-schedule-cancel=c"),
            ("ann", "delivered", _broker.In(0)), ("ann", "first", _broker.In(HourMs)), (null, "no key", _broker.In(HourMs)));
        _broker.Node.RunFor(1_000);

        DescribeProducersResponseScheduled first = _broker.List(ByKey("ann", limit: 2)).Scheduled;
        DescribeProducersRequestScheduled next = ByKey("ann", limit: 2);
        (next.AfterDueMs, next.AfterOffset) = (first.Records[^1].DueMs, first.Records[^1].Offset);
        DescribeProducersResponseScheduled second = _broker.List(next).Scheduled;

        Assert.Equal(["first", "second", "third"], [.. Values(first), .. Values(second)]);
        Assert.Equal((true, false, false), (first.HasMore, second.HasMore, second.HasEncodedKeys));
        Assert.Equal(["other key", "third"], Values(_broker.List(new() { Limit = 9, Search = new() { Id = [(byte)'a'] } }).Scheduled));
    }

    [Fact]
    public void A_record_is_found_once_while_it_has_a_copy_and_after_its_original_is_trimmed()
    {
        _broker.Produce(("ann", "lasting", _broker.In(HourMs)));
        for (int i = 0; i < 3; i++) _broker.Produce(("\0schema", new string('x', 700_000), _broker.In(0)));
        _broker.Node.RunFor(70_000);
        DescribeProducersResponseScheduled copied = _broker.List(ByKey("ann")).Scheduled;
        Assert.Equal((0, true), (Assert.Single(copied.Records).Offset, copied.HasEncodedKeys));
        Assert.False(_broker.List(ByKey("ann", limit: 1)).Scheduled.HasMore);

        _broker.Node.RunUntil(() => _broker.Log.LogStartOffset > 0);

        Assert.Equal(["lasting"], Values(_broker.List(ByKey("ann")).Scheduled));
    }

    [Fact]
    public void A_search_reads_the_log_once_and_holds_up_no_delivery()
    {
        foreach (int[] part in Enumerable.Range(0, 5_000).Chunk(100))
            _broker.Produce(part.Select(i => ((string?)$"{i}", new string('x', 200), _broker.In(HourMs + (i * 7919 % 5_000)))));
        _broker.Node.RunFor(100);
        long readBefore = _broker.Node.Meter!.ReadBytes;
        Assert.Equal(4_321, Assert.Single(_broker.List(ByKey("4321")).Scheduled.Records).Offset);
        Assert.InRange(_broker.Node.Meter.ReadBytes - readBefore, _broker.Log.SizeBytes, _broker.Log.SizeBytes * 5 / 4);

        _broker.Produce(("k", "due", _broker.In(1_000)));
        _broker.Node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);
        readBefore = _broker.Node.Meter.ReadBytes;
        _broker.Node.Connect().Send(ApiKey.DescribeProducers, 0, SchedulingNode.Ask(ByKey("4321")));
        _broker.Node.RunFor(1_100);

        Assert.InRange(_broker.Node.Meter.ReadBytes - readBefore, 0, _broker.Log.SizeBytes / 10);
        Assert.Equal(1, _broker.Node.Node!.Parts.View.Current.Topics.Find("due")![0]!.Log!.LogEndOffset);
    }

    [Theory]
    [InlineData(0, "", true)]
    [InlineData(-1, "", true)]
    [InlineData(1, "3", true)]
    [InlineData(3, "314", true)]
    [InlineData(5, "31402", false)]
    public void A_page_has_the_records_that_are_due_first_and_says_whether_more_follow(int limit, string offsets, bool hasMore)
    {
        _broker.Produce(((int[])[3, 2, 3, 1, 2]).Select(hours => ((string?)"k", "v", _broker.In(hours * HourMs))));

        Assert.All([new() { Limit = limit }, ByKey("k", limit)], (DescribeProducersRequestScheduled query) =>
        {
            DescribeProducersResponseScheduled page = _broker.List(query).Scheduled;
            Assert.Equal((offsets, hasMore), (string.Concat(page.Records.Select(static one => one.Offset)), page.HasMore));
            Assert.Equal((true, true, 5, 0), (page.IsIncluded, page.IsSearched, page.PendingCount, page.HeldCount));
        });
    }

    [Fact]
    public void A_search_finds_a_record_by_its_offset_or_because_it_is_held()
    {
        _broker.Produce(("k", "small", _broker.In(HourMs)), ("k", new string('x', 2_000), _broker.In(1_000)));
        Assert.Equal(("", ""), (Find(new() { Search = new() { OnlyHeld = true } }), Find(new() { Offset = 2 })));
        _broker.Client.AlterTopic("due", ("max.message.bytes", "1000"));
        _broker.Node.RunFor(2_000);

        Assert.Equal(("1", "0"), (Find(new() { Search = new() { OnlyHeld = true } }), Find(new() { Offset = 0 })));
        Assert.Equal(("10", "0"), (Find(new() { Search = ByKey("k").Search }), Find(new() { Offset = 0, Search = ByKey("k").Search })));

        string Find(DescribeProducersRequestScheduled query)
        {
            query.Limit = 9;
            return string.Concat(_broker.List(query).Scheduled.Records.Select(static one => one.Offset));
        }
    }

    [Fact]
    public void A_listed_record_has_its_key_its_id_and_the_start_of_its_value()
    {
        _broker.Produce(("k", new string('x', 2_000), _broker.In(HourMs, "id")));
        _broker.Produce((null, "v", _broker.In(2 * HourMs)));

        Assert.Equal(
            [(1, 2, 1_024, 2_000, false), (null, null, 1, 1, false)],
            _broker.List(new() { Limit = 9 }).Scheduled.Records.Select(
                static one => (one.Key?.Length, one.Id?.Length, one.Value!.Length, one.ValueBytes, one.IsDelivering)));
    }

    [Fact]
    public void A_page_ends_when_its_records_have_eight_megabytes()
    {
        for (int i = 0; i < 10; i++) _broker.Produce(("k", new string('x', 1_000_000), _broker.In(HourMs)));

        DescribeProducersResponseScheduled page = _broker.List(ByKey("k")).Scheduled;

        Assert.Equal((9, true), (page.Records.Count, page.HasMore));
    }

    [Theory]
    [InlineData(16, ErrorCode.None)]
    [InlineData(17, ErrorCode.InvalidRequest)]
    public void A_search_may_name_sixteen_keys(int keys, ErrorCode error)
    {
        DescribeProducersResponsePartition result =
            _broker.List(new() { Limit = 1, Search = new() { Keys = [.. Enumerable.Repeat(ByKey("k").Search.Keys[0], keys)] } });

        Assert.Equal((error, true, false), ((ErrorCode)result.ErrorCode, result.Scheduled.IsIncluded, result.Scheduled.HasMore));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_listing_that_meets_a_corrupt_batch_is_refused_with_the_reason(bool isSearch)
    {
        _broker.Produce(("k", "v", _broker.In(HourMs)));
        _broker.Node.RunFor(100);
        _broker.Node.Disk.FlipBit("/data/later-0/00000000000000000000.log", _broker.Log.SizeBytes - 1, bit: 0);

        DescribeProducersResponsePartition result = _broker.List(isSearch ? ByKey("other") : new() { Limit = 1 });

        Assert.Equal(
            (ErrorCode.KafkaStorageError, ScheduleObstacle.OfRead(ErrorCode.CorruptMessage).Cause, true, 0),
            ((ErrorCode)result.ErrorCode, result.ErrorMessage, result.Scheduled.IsIncluded, result.Scheduled.Records.Count));
    }

    [Fact]
    public void Matches_from_all_parts_of_a_long_log_are_listed()
    {
        foreach (char key in "kxxkxk") _broker.Produce(($"{key}", new string('v', 600_000), _broker.In(HourMs)));

        Assert.Equal([0, 3, 5], _broker.List(ByKey("k")).Scheduled.Records.Select(static record => record.Offset));
    }

    [Theory]
    [InlineData("trim", false, ErrorCode.CoordinatorLoadInProgress)]
    [InlineData("trim", true, ErrorCode.CoordinatorLoadInProgress)]
    [InlineData("deletion", false, ErrorCode.NotLeaderOrFollower)]
    public void A_listing_whose_records_go_before_they_are_read_asks_the_client_to_try_again(string change, bool isSearch, ErrorCode error)
    {
        _broker.Produce(("k", "v", _broker.In(HourMs)));
        _broker.Node.Scheduler.Held = static lane => lane.StartsWith("pool-", StringComparison.Ordinal);
        SteppedClient client = _broker.Node.Connect();
        client.Send(ApiKey.DescribeProducers, 0, SchedulingNode.Ask(isSearch ? ByKey("k") : new() { Limit = 1 }));
        _broker.Node.RunFor(100);

        if (change == "trim") _broker.Client.DeleteRecords("later", 0, 1);
        else _broker.Client.DeleteTopic("later");
        _broker.Node.Scheduler.Held = null;

        var response = client.Receive<DescribeProducersResponse>(ApiKey.DescribeProducers, 0);
        Assert.Equal(error, (ErrorCode)response.Topics[0].Partitions[0].ErrorCode);
    }

    [Fact]
    public void A_reader_passes_over_records_whose_offsets_belong_to_others()
    {
        byte[] deltas = [0, 0, 9, 2, 1, 3];
        byte[] batch = ScheduleRecords.Batch(deltas.Select(static _ => ((string?)"k", "v", "")));
        int recordBytes = (batch.Length - RecordBatchHeader.Size) / deltas.Length;
        for (int i = 0; i < deltas.Length; i++) batch[RecordBatchHeader.Size + (i * recordBytes) + 3] = (byte)(2 * deltas[i]);
        RecordReader records = ScheduleRecords.Open(batch, out RecordBatchHeader header);
        List<long> offsets = [];

        for (long next = 0; ScheduleLog.ReadNext(in header, ref records, ref next);) offsets.Add(records.Offset);

        Assert.Equal([0, 2, 3], offsets);
    }

    [Fact]
    public void A_tombstone_is_listed_without_a_value()
    {
        _broker.Client.AlterTopic("later", (ScheduleSettings.Delay, $"{HourMs}"));
        using var batch = new RecordBatchBuilder(new RecordBatchSettings());
        batch.Append(_broker.Node.NowMs, [(byte)'k'], null, []);
        _broker.Client.Produce("later", 0, batch.Build());

        DescribeProducersResponseScheduledRecord listed = Assert.Single(_broker.List(ByKey("k")).Scheduled.Records);

        Assert.Equal((null, -1), (listed.Value, listed.ValueBytes));
    }

    [Fact]
    public void Pages_of_one_record_list_each_record_once_although_all_are_due_together()
    {
        _broker.Produce(Enumerable.Repeat(((string?)"k", "v", _broker.In(HourMs)), 3));
        var query = new DescribeProducersRequestScheduled { Limit = 1 };
        List<(long Offset, bool HasMore)> pages = [];

        for (int i = 0; i < 3; i++)
        {
            DescribeProducersResponseScheduled page = _broker.List(query).Scheduled;
            (query.AfterDueMs, query.AfterOffset) = (page.Records[0].DueMs, page.Records[0].Offset);
            pages.Add((query.AfterOffset, page.HasMore));
        }

        Assert.Equal([(0, true), (1, true), (2, false)], pages);
    }

    [Fact]
    public void A_record_is_found_by_its_key_and_id_only_if_it_also_has_the_offset_that_is_asked_for()
    {
        _broker.Produce(("k", "first", _broker.In(HourMs, "a")), ("k", "second", _broker.In(HourMs, "b")));

        Assert.Equal(
            ["second", "", "second"],
            ((long[])[-1, 0, 1]).Select(offset => string.Concat(
                Values(_broker.List(new() { Limit = 9, Key = [(byte)'k'], Id = [(byte)'b'], Offset = offset }).Scheduled))));
    }

    [Fact]
    public void A_listing_without_a_search_reads_only_the_batches_of_its_page()
    {
        _broker.ProduceLongLog();
        _broker.Node.RunFor(100);
        long readBefore = _broker.Node.Meter!.ReadBytes;

        Assert.Single(_broker.List(new() { Limit = 1 }).Scheduled.Records);

        Assert.InRange(_broker.Node.Meter.ReadBytes - readBefore, _broker.Log.SizeBytes / 2, _broker.Log.SizeBytes * 3 / 4);
    }

    [Fact]
    public void An_empty_page_says_that_more_follows_only_if_its_limit_has_left_out_a_record()
    {
        Assert.Equal((0, false), Describe(new() { Limit = 0 }));

        _broker.Produce(("k", "v", _broker.In(HourMs)));

        Assert.Equal([(0, true), (0, false)], [Describe(new() { Limit = 0 }), Describe(ByKey("other"))]);

        (int, bool) Describe(DescribeProducersRequestScheduled query)
        {
            DescribeProducersResponsePartition result = _broker.List(query);
            Assert.Equal(0, result.ErrorCode);
            return (result.Scheduled.Records.Count, result.Scheduled.HasMore);
        }
    }

    [Fact]
    public void One_record_is_listed_even_if_the_response_has_no_room_for_the_partition()
    {
        _broker.Produce(("k", "first", _broker.In(HourMs)), ("k", "second", _broker.In(HourMs)));
        var result = new DescribeProducersResponsePartition();
        bool isDone = false;

        _broker.Node.Node!.Parts.Schedules.List(
            _broker.Node.Node.View.Topics.Find("later")![0]!,
            new ScheduleListing(new() { Limit = 9 }, result, maxBytes: 0, static () => false, () => isDone = true));
        _broker.Node.RunUntil(() => isDone);

        Assert.Equal(("first", true), (Assert.Single(Values(result.Scheduled)), result.Scheduled.HasMore));
    }

    /// <summary>A search for one record remembers two. An empty page would claim that nothing else matches.</summary>
    [Theory]
    [InlineData("a", "b", ErrorCode.None)]
    [InlineData("ab", "", ErrorCode.CoordinatorLoadInProgress)]
    public void A_search_whose_first_matches_are_cancelled_meanwhile_passes_over_no_other(string cancelled, string listed, ErrorCode error)
    {
        _broker.Produce("abc".Select((id, i) => ((string?)"k", $"{id}", _broker.In((i + 1) * HourMs, $"{id}"))));
        _broker.ProduceLongLog();
        _broker.Hold("pool-");
        Func<DescribeProducersResponsePartition> listing = _broker.BeginList(ByKey("k", limit: 1));
        _broker.Hold("scheduler");
        _broker.Node.RunFor(100); // the pool searches the first part of the log

        _broker.Hold("pool-");
        _broker.Produce(cancelled.Select(static id => ((string?)"k", "", $"sluice-schedule-cancel={id}")));
        _broker.Node.RunUntilIdle();
        _broker.Hold(null);

        DescribeProducersResponsePartition result = listing();
        Assert.Equal(
            (error, listed, error == ErrorCode.None),
            ((ErrorCode)result.ErrorCode, string.Concat(Values(result.Scheduled)), result.Scheduled.HasMore));
    }

    private static DescribeProducersRequestScheduled ByKey(string key, int limit = 100) =>
        new() { Limit = limit, Search = new() { Keys = [new() { Bytes = Encoding.UTF8.GetBytes(key) }] } };

    private static string[] Values(DescribeProducersResponseScheduled page) =>
        [.. page.Records.Select(static record => Encoding.UTF8.GetString(record.Value!))];
}
