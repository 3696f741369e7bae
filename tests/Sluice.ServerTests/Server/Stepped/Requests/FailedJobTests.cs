using System.Text;
using Sluice.Coordination.ShareStates;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Settings;
using Xunit;
using Member = Sluice.Tests.Server.Stepped.Requests.ShareFetchRequestTests.Member;
using static Sluice.Stepped.SteppedLetters;

namespace Sluice.Tests.Server.Stepped.Requests;

/// <summary>The share group "g" has no settings, and its workers crash with the job "a" of the topic "t".</summary>
public sealed class FailedJobTests
{
    private const sbyte Reject = 3;
    private const string Letters = "dlq.sluice-failed.t";
    private const string KeepSetting = "sluice.share.keep.failed.jobs";

    private static readonly (string, string) NoCreation = ("errors.deadletterqueue.auto.create.topics.enable", "false");

    private readonly SteppedNode _node = SteppedNode.Running(1, SteppedOptions.With(
        ("share.coordinator.state.topic.num.partitions", "1"), ("log.retention.ms", "-1"),
        ("share.coordinator.state.topic.replication.factor", "1"), ("share.coordinator.state.topic.min.isr", "1")));

    private readonly Uuid _topic;
    private SteppedClient _admin;
    private int _members;

    public FailedJobTests()
    {
        _admin = _node.Connect();
        _topic = _admin.CreateTopic("t");
        _admin.Produce("t", 0, Batches.Of("a"));
        var key = new FindCoordinatorRequest { KeyType = 2, CoordinatorKeys = [new ShareKey("g", _topic, 0).ToString()] };
        _admin.Call<FindCoordinatorResponse>(ApiKey.FindCoordinator, 6, key);
        _node.RunFor(500);
        var start = new InitializeShareGroupStateRequest
        {
            GroupId = "g",
            Topics = [new() { TopicId = _topic, Partitions = [new() { StateEpoch = 1, StartOffset = 0 }] }],
        };
        _admin.Call<InitializeShareGroupStateResponse>(ApiKey.InitializeShareGroupState, 0, start);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_job_that_reaches_the_limit_gets_one_letter_that_never_expires_at_any_share_version(short level)
    {
        var update = new UpdateFeaturesRequest
        {
            FeatureUpdates = [new() { Feature = "share.version", MaxVersionLevel = level, UpgradeType = 2 }],
        };
        Assert.Equal(0, _admin.Call<UpdateFeaturesResponse>(ApiKey.UpdateFeatures, 2, update).ErrorCode);
        _admin.AlterBrokers(("log.retention.ms", "3600000"));

        Assert.Equal(5, CountDeliveries());

        Assert.Equal("a", ReadLetters());
        Assert.Equal(-1, _node.Node!.Parts.View.Current.TopicSettings.Of(Letters).RetentionMs);
        _node.RunFor(70_000);
        Assert.Equal(0, CountDeliveries());
    }

    [Fact]
    public void A_consumer_that_asks_for_the_letters_before_the_first_one_creates_a_topic_that_takes_them()
    {
        _admin.Metadata(Letters);
        _node.RunFor(1_000);
        Assert.True(HasLetterTopic());

        CountDeliveries();

        Assert.Equal("a", ReadLetters());
    }

    [Fact]
    public void A_rejected_job_is_done_without_a_letter()
    {
        var member = new Member(_node.Connect(), "m", _topic);
        Assert.Equal("0-0#1", member.Fetch());
        Assert.Equal(ErrorCode.None, member.Acknowledge(0, 0, Reject));

        Assert.Equal(0, CountDeliveries());
        Assert.False(HasLetterTopic());
    }

    [Fact]
    public void A_job_whose_letter_cannot_be_written_comes_again_after_a_minute_and_after_a_restart()
    {
        _admin.AlterBrokers(NoCreation);
        Assert.Equal(5, CountDeliveries());

        _node.RunFor(50_000);
        Assert.Equal(0, CountDeliveries());
        _node.RunFor(20_000);
        Assert.Equal(1, CountDeliveries());
        Restart();
        Assert.Equal(1, CountDeliveries());

        _admin.CreateTopic(Letters, 1, (EnableSetting, "true"));
        Assert.Equal("a", ReadLetters());
    }

    [Fact]
    public void A_limit_that_is_set_also_holds_while_the_letter_cannot_be_written()
    {
        _admin.AlterBrokers(NoCreation);
        _admin.AlterGroup("g", ("share.delivery.count.limit", "3"));
        Assert.Equal(3, CountDeliveries());

        _node.RunFor(70_000);
        Assert.Equal(0, CountDeliveries());
        Restart();
        Assert.Equal(0, CountDeliveries());

        _admin.AlterBrokers((NoCreation.Item1, "true"));
        Assert.Equal("a", ReadLetters());
    }

    [Theory]
    [InlineData(KeepSetting, "false")]
    [InlineData(TopicSetting, "")]
    [TakesEffect(KeepSetting)]
    public void A_group_can_ask_for_its_failed_jobs_to_be_dropped(string setting, string value)
    {
        Assert.Equal(ErrorCode.None, _admin.AlterGroup("g", (setting, value)));
        Assert.Equal(5, CountDeliveries());

        _node.RunFor(70_000);

        Assert.Equal(0, CountDeliveries());
        Assert.False(HasLetterTopic());
    }

    [Theory]
    [InlineData("sluice-failed.jobs", "jobs")]
    [InlineData("dlq.sluice-failed.j", "j")]
    [InlineData("sluice-failed.", null)]
    [InlineData("jobs-of-a-long-name", null)]
    public void The_name_of_a_topic_for_failed_jobs_says_whose_they_are(string name, string? source) =>
        Assert.Equal(source, FailedJobTopics.FindSource(name));

    [Theory]
    [InlineData(1 << 20, 32 << 20)]
    [InlineData(64 << 20, (64 << 20) + (64 << 10))]
    [InlineData(int.MaxValue, int.MaxValue)]
    public void A_topic_for_failed_jobs_has_one_partition_and_room_for_the_largest_record_with_its_headers(int recordBytes, int letterBytes)
    {
        CreateTopicsRequestTopic topic = FailedJobTopics.Describe("t", replicas: 2, recordBytes);

        Assert.Equal((1, 2, $"{letterBytes}"), (topic.NumPartitions, topic.ReplicationFactor, topic.Configs[^1].Value));
    }

    [Fact]
    public void The_topic_of_the_letters_takes_the_largest_job_that_its_source_takes()
    {
        _admin.AlterTopic("t", ("max.message.bytes", $"{64 << 20}"));

        CountDeliveries();

        Assert.Equal("a", ReadLetters());
        Assert.Equal((64 << 20) + (64 << 10), _node.Node!.Parts.View.Current.TopicSettings.Of(Letters).MaxMessageBytes);
    }

    [Fact]
    public void A_group_can_ask_for_letters_without_a_copy()
    {
        _admin.AlterGroup("g", (CopySetting, "false"));

        CountDeliveries();
        _node.RunFor(5_000);

        Assert.Null(Assert.Single(_admin.ReadLetters(Letters)).Value);
    }

    /// <summary>Starts one worker after the other, until one gets nothing. Each crashes after its fetch.</summary>
    private int CountDeliveries()
    {
        for (int count = 0; count < 20; count++)
        {
            var member = new Member(_node.Connect(), $"m{_members++}", _topic);
            string records = member.Fetch();
            member.Client.Close();
            _node.RunFor(10);
            if (records.Length == 0) return count;
        }
        return int.MaxValue;
    }

    private void Restart()
    {
        _node.Kill();
        _node.Start();
        _admin = _node.Connect();
        _node.RunFor(1_000);
    }

    private bool HasLetterTopic() => _node.Node!.Parts.View.Current.Image.Topics.Find(Letters) is not null;

    private string ReadLetters()
    {
        _node.RunFor(5_000);
        return string.Join(' ', _admin.ReadLetters(Letters).Select(static letter => Encoding.UTF8.GetString(letter.Value ?? [])));
    }
}
