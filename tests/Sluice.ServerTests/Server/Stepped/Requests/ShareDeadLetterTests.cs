using System.Text;
using Sluice.Coordination.ShareStates;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Xunit;
using static Sluice.Stepped.SteppedLetters;
using Member = Sluice.Tests.Server.Stepped.Requests.ShareFetchRequestTests.Member;

namespace Sluice.Tests.Server.Stepped.Requests;

/// <summary>The dead letters of the share group "g". "1:b" stands for the letter of offset 1, with the value "b".</summary>
public sealed class ShareDeadLetterTests
{
    private const sbyte Accept = 1;
    private const sbyte Release = 2;
    private const sbyte Reject = 3;
    private const string Letters = "dlq.g";

    private readonly SteppedNode _node = SteppedNode.Running(1, SteppedOptions.With(
    [
        .. SteppedTransactions.Settings(), ("share.coordinator.state.topic.num.partitions", "1"), ("log.retention.ms", "-1"),
        ("share.coordinator.state.topic.replication.factor", "1"), ("share.coordinator.state.topic.min.isr", "1"),
        ("group.share.delivery.count.limit", "2"),
    ]));

    private readonly Uuid _topic;
    private SteppedClient _admin;
    private int _stateEpoch;
    private int _members;

    public ShareDeadLetterTests()
    {
        _admin = _node.Connect();
        _topic = _admin.CreateTopic("t");
        _admin.Produce("t", 0, Batches.Of("a", "b", "c"));
        var key = new FindCoordinatorRequest { KeyType = 2, CoordinatorKeys = [new ShareKey("g", _topic, 0).ToString()] };
        _admin.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 6, key);
        _node.RunFor(500);
        SetStart(0);
        Assert.Equal(ErrorCode.None, _admin.AlterGroup("g", (TopicSetting, Letters), (CopySetting, "true")));
    }

    [Fact]
    [TakesEffect(TopicSetting, CopySetting)]
    public void A_rejected_record_gets_a_letter_with_Kafkas_headers_and_a_copy_if_that_is_wanted()
    {
        CreateLetterTopic();
        Member member = Take("0-2#1");
        Say(member, 0, 1, Accept, Reject);
        _admin.AlterGroup("g", (CopySetting, "false"));
        Say(member, 2, 2, Reject);

        Assert.Equal("1:b 2:", ReadLetters());
        string[] headers = ["topic=t", "partition=0", "offset=1", "group=g", "delivery.count=1", "message=Offset rejected by client."];
        Assert.Equal(
            headers.Select(static header => $"__dlq.errors.{header}"),
            _admin.ReadLetters(Letters)[0].Headers.Select(static header => $"{header.Key}={header.Value}"));
        Assert.Equal((3, 0), ReadProgress());
        Assert.Equal(2, Metric("kafka_server_sharegroupmetrics_deadletterqueuerecordcount"));
    }

    [Fact]
    public void The_last_delivery_ends_in_a_letter_by_a_release_a_lost_member_or_the_end_of_the_lock_but_not_for_a_marker()
    {
        CreateLetterTopic();
        TransactionRequests producer = _admin.InitTransactions();
        Assert.Equal(ErrorCode.None, _admin.Ask(producer.Produce("t", 0, 0, "aborted")));
        _admin.Ask(producer.End(isCommit: false));
        _admin.AlterGroup("g", ("share.isolation.level", "read_committed"));
        Member first = Take("0-2#1 4-4#1");
        first.Client.Close();
        _node.RunFor(100);

        Say(Take("0-0#2", count: 1), 0, 0, Release);
        Member lost = Take("1-1#2", count: 1);
        Take("2-2#2 4-4#2");
        lost.Client.Close();
        _node.RunFor(31_000);

        Assert.Equal("0:a 1:b 2:c", ReadLetters());
        Assert.All(_admin.ReadLetters(Letters), static letter =>
            Assert.Equal(["2", "Offset delivery count exceeded the threshold."], letter.Headers.Values.TakeLast(2)));
        Assert.Equal((5, 0), ReadProgress());
    }

    [Fact]
    [TakesEffect(EnableSetting)]
    public void A_record_waits_as_lag_and_shows_its_cause_until_the_topic_takes_its_letter()
    {
        Say(Take("0-2#1"), 0, 2, Reject, Accept, Accept);
        _admin.Produce("t", 0, Batches.Of("d"));
        Say(Take("3-3#1"), 3, 3, Accept);

        Assert.Equal((0, 3), ReadProgress());
        AssertHeld("0-0", "does not exist");
        Assert.Equal(1, Metric("sluice_dead_letters_held"));
        _admin.CreateTopic(Letters, 1, ("cleanup.policy", "compact"));
        AssertHeld("0-0", $"Set its {EnableSetting}");
        _admin.AlterGroup("g", (CopySetting, "false"));
        _admin.AlterTopic(Letters, (EnableSetting, "true"));
        AssertHeld("0-0", "is compacted");
        _admin.AlterTopic(Letters, ("cleanup.policy", "delete"));

        Assert.Equal("0:", ReadLetters());
        Assert.Equal((4, 0), ReadProgress());
        Assert.Empty(Describe().HeldLetters);
    }

    [Fact]
    [TakesEffect("errors.deadletterqueue.topic.name.prefix", "errors.deadletterqueue.auto.create.topics.enable")]
    public void The_cluster_decides_which_names_are_allowed_and_whether_topics_are_created()
    {
        Assert.Equal(ErrorCode.InvalidConfig, _admin.AlterGroup("g", (TopicSetting, "__consumer_offsets")));
        _admin.AlterBrokers(
            ("errors.deadletterqueue.topic.name.prefix", "dead."), ("errors.deadletterqueue.auto.create.topics.enable", "true"));
        Say(Take("0-2#1"), 0, 0, Reject);
        AssertHeld("0-0", "must begin with \"dead.\"");

        _admin.AlterBrokers(("errors.deadletterqueue.topic.name.prefix", ""));

        Assert.Equal("0:a", ReadLetters());
    }

    [Fact]
    public void A_letter_that_is_too_large_lets_the_others_pass_and_follows_when_it_fits_exactly()
    {
        string large = new('x', 2_000);
        CreateLetterTopic(("max.message.bytes", "500"));
        _admin.Produce("t", 0, Batches.Of(large, "e"));
        Say(Take("0-4#1"), 0, 4, Reject);

        Assert.Equal("0:a 1:b 2:c 4:e", ReadLetters());
        AssertHeld("3-3", "Raise its max.message.bytes");
        string size = Describe().HeldLetters[0].Cause.Split(' ')[4];
        _admin.AlterTopic(Letters, ("max.message.bytes", size));

        Assert.Equal($"0:a 1:b 2:c 4:e 3:{large}", ReadLetters());
        Assert.Equal(size, $"{_admin.Fetch(Letters, 0, 4).Records!.Length}");
    }

    [Fact]
    public void Compressed_records_are_copied_unless_they_grow_beyond_the_limit_of_the_topic()
    {
        CreateLetterTopic(("max.message.bytes", "1000"), ("compression.type", "lz4"));
        _admin.Produce("t", 0, Batches.Of(new RecordBatchSettings { Codec = CompressionType.Gzip }, Batches.NowMs, new('x', 5_000), "e"));

        Say(Take("0-4#1"), 3, 4, Reject);

        Assert.Equal("3: 4:e", ReadLetters());
        Assert.Contains(_node.Log.Lines, static line => line.Contains("without key and value", StringComparison.Ordinal));
    }

    [Fact]
    public void A_record_that_is_deleted_while_it_waits_or_is_held_still_gets_a_letter()
    {
        Member member = Take("0-2#1");
        Say(member, 0, 0, Reject);
        _admin.DeleteRecords("t", 0, 2);
        Assert.Equal("", member.Fetch());
        Say(member, 1, 2, Reject);

        CreateLetterTopic();

        Assert.Equal("0: 1: 2:c", ReadLetters());
    }

    [Fact]
    public void Letters_are_written_after_a_restart_although_the_group_has_no_members()
    {
        Say(Take("0-2#1"), 0, 2, Accept, Reject, Reject);
        _node.Kill();
        _node.Start();
        _node.Disk.DropCaches();
        _admin = _node.Connect();
        AssertHeld("1-2", "does not exist");

        CreateLetterTopic();

        Assert.Equal("1:b 2:c", ReadLetters());
        Assert.Equal((3, 0), ReadProgress());
    }

    [Fact]
    public void A_rejection_at_the_last_delivery_keeps_its_reason_when_a_member_joins()
    {
        Say(Take("0-2#1"), 0, 2, Release, Accept, Accept);
        Say(Take("0-0#2"), 0, 0, Reject);
        Take("");

        CreateLetterTopic();

        Assert.Equal("0:a", ReadLetters());
        Assert.Equal(["2", "Offset rejected by client."], _admin.ReadLetters(Letters)[0].Headers.Values.TakeLast(2));
    }

    [Fact]
    public void An_operator_gives_up_only_waiting_records_among_the_chosen_offsets()
    {
        Member member = Take("0-2#1");
        Say(member, 0, 1, Reject);
        var request = new DeleteShareGroupOffsetsRequest
        {
            GroupId = "g",
            GiveUp = new() { Topic = "t", FirstOffset = 1, LastOffset = long.MaxValue },
        };

        Assert.Equal(1, _admin.Call<DeleteShareGroupOffsetsResponse>(ApiKey.DeleteShareGroupOffsets, 0, request).GivenUpCount);

        Assert.Equal((0, 1), ReadProgress());
        Assert.Equal(1, Metric("sluice_dead_letters_given_up_total"));
        Say(member, 2, 2, Reject);
        CreateLetterTopic();
        Assert.Equal("0:a 2:c", ReadLetters());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Records_stop_waiting_when_their_group_is_reset_or_wants_no_letters_any_more(bool resets)
    {
        Say(Take("0-2#1"), 0, 2, Reject);

        if (resets) SetStart(3);
        else _admin.AlterGroup("g", (TopicSetting, ""));

        Assert.Empty(Describe().HeldLetters);
        Assert.Equal((3, 0), ReadProgress());
    }

    [Fact]
    public void With_share_version_1_no_further_record_waits_and_the_broker_says_what_to_do()
    {
        Member member = Take("0-2#1");
        Say(member, 0, 0, Reject);
        var lower =
            new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = "share.version", MaxVersionLevel = 1, UpgradeType = 2 }] };
        Assert.Equal(0, _admin.Call<UpdateFeaturesResponse>(ApiKey.UpdateFeatures, 2, lower).ErrorCode);

        Say(member, 1, 2, Reject);

        Assert.Equal((0, 2), ReadProgress());
        Assert.Equal(["g"], Describe().GroupsWithoutLetters);
        Assert.Contains(_node.Log.Lines, static line => line.Contains("--feature share.version=2", StringComparison.Ordinal));
        CreateLetterTopic();
        Assert.Equal("0:a", ReadLetters());
    }

    [Fact]
    public void A_record_of_more_than_a_megabyte_is_copied()
    {
        string large = new('x', 1_100_000);
        CreateLetterTopic(("max.message.bytes", "2000000"));
        _admin.AlterTopic("t", ("max.message.bytes", "2000000"));
        Say(Take("0-2#1"), 0, 2, Accept);
        _admin.Produce("t", 0, Batches.Of(large));

        Say(Take("3-3#1"), 3, 3, Reject);

        Assert.Equal($"3:{large}", ReadLetters());
    }

    private void CreateLetterTopic(params (string, string)[] configs) =>
        _admin.CreateTopic(Letters, 1, [(EnableSetting, "true"), .. configs]);

    private Member Take(string expected, int count = 500)
    {
        var member = new Member(_node.Connect(), $"m{_members++}", _topic);
        Assert.Equal(expected, member.Fetch(new() { MaxRecords = count, ShareAcquireMode = 1 }));
        return member;
    }

    private void Say(Member member, long first, long last, params List<sbyte> types)
    {
        Assert.Equal(ErrorCode.None, member.Acknowledge(first, last, types));
        _node.RunFor(100);
    }

    private string ReadLetters()
    {
        _node.RunFor(5_000);
        return string.Join(' ', _admin.ReadLetters(Letters)
            .Select(static letter => $"{letter.Headers["__dlq.errors.offset"]}:{Encoding.UTF8.GetString(letter.Value ?? [])}"));
    }

    private DescribeLogDirsResponse Describe()
    {
        _node.RunFor(5_000);
        return _admin.Call<DescribeLogDirsResponse>(ApiKey.DescribeLogDirs, 4, new DescribeLogDirsRequest { IncludeStorage = true });
    }

    private void AssertHeld(string offsets, string cause)
    {
        DescribeLogDirsResponseHeldLetters held = Assert.Single(Describe().HeldLetters);
        Assert.Equal(offsets, $"{held.FirstOffset}-{held.LastOffset}");
        Assert.Contains(cause, held.Cause, StringComparison.Ordinal);
    }

    private double Metric(string name) => _node.Metrics().Single(metric => metric.Key.StartsWith(name, StringComparison.Ordinal)).Value;

    /// <summary>Returns the stored start offset, and how many records behind it are done. All others are lag.</summary>
    private (long Start, int Done) ReadProgress()
    {
        var request = new ReadShareGroupStateSummaryRequest { GroupId = "g", Topics = [new() { TopicId = _topic, Partitions = [new()] }] };
        var found = _admin.Call<ReadShareGroupStateSummaryResponse>(ApiKey.ReadShareGroupStateSummary, 1, request).Results[0].Partitions[0];
        return (found.StartOffset, found.DeliveryCompleteCount);
    }

    private void SetStart(long offset)
    {
        var request = new InitializeShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = _topic, Partitions = [new() { StateEpoch = ++_stateEpoch, StartOffset = offset }] }],
        };
        var response = _admin.Call<InitializeShareGroupStateResponse>(ApiKey.InitializeShareGroupState, 0, request);
        Assert.Equal(0, response.Results[0].Partitions[0].ErrorCode);
    }
}
