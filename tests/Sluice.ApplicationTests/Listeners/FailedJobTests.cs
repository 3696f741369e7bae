using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>A record whose attempts are over is done only when another topic has it, and when its caller has been told.</summary>
public sealed class FailedJobTests : PartFixture, IDeadLetterObserver
{
    private const string Letters = "orders.g.DLT", Retries = "orders.g.retry.1s", Replies = "orders.replies";

    private readonly List<string> _observed = [];
    private AcknowledgeType? _acknowledged;

    private static ConsumeResult<string, string> Request => new()
    {
        Topic = "orders",
        Offset = 7,
        Timestamp = new(2000, TimestampType.CreateTime),
        Headers = new() { { "kafka_replyTopic", Replies }, { "sluice-original-timestamp", "1000" } },
    };

    private FailedRecords Failed => field ??= new(Runtime, new(Runtime), null!, this);

    [Theory]
    [InlineData("letter", false, "done 0 1", $"has written it to {Letters}.\n.* has thrown after the outcome")]
    [InlineData("retry", false, "done 1 0", $"has written it to {Retries}.$")]
    [InlineData("queue", false, "done 0 1 Reject", $"has written it to {Letters}.\n")]
    [InlineData("letter", true, "open 0 0", "is blocked at .*$")]
    [InlineData("queue", true, "done 0 0 Release", "in delivery 5, and has released it.*$")]
    public async Task A_record_is_done_and_counted_when_the_next_topic_has_it_or_the_brokers_keep_it(
        string kind, bool isRefused, string outcome, string logged)
    {
        Job job = await FailAsync(kind);
        if (isRefused) Cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.InvalidRecord);

        await Failed.HandleAsync(job);

        Assert.Equal((outcome, isRefused), (Describe(job), Runtime.LastError is KafkaException));
        Assert.Matches($"^The listener billing .*{logged}", string.Join('\n', Log.All));
        Assert.Equal(Runtime.DeadLettered, _observed.Count);
    }

    [Fact]
    public async Task After_a_failed_write_the_next_attempt_makes_sure_of_the_topic_again()
    {
        Job job = await FailAsync("letter");
        Cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.InvalidRecord);
        await Failed.HandleAsync(job);
        Reserved.Clear();

        await Failed.HandleAsync(job);

        Assert.Equal(("done 0 1", Letters), (Describe(job), Assert.Single(Reserved)));
    }

    [Fact]
    public async Task A_stop_during_the_write_leaves_the_record_to_the_next_owner_without_an_error()
    {
        Job job = await FailAsync("queue");
        FaultGate write = Cluster.Faults.On(ApiKey.Produce).Hold();
        Task handling = Failed.HandleAsync(job);
        await Task.WhenAny(write.Entered, handling);

        await job.Partition.Removal.CancelAsync();
        await Failed.CloseAsync();

        await handling.WaitAsync(Token);
        write.Release();
        Assert.Equal(("open 0 0", null), (Describe(job), Runtime.LastError));
        Assert.Empty(Log.All);
    }

    [Theory]
    [InlineData("skip", "open 0 0")]
    [InlineData("letter", "open 0 1")]
    [InlineData("retry", "done 1 0")]
    public async Task A_request_whose_caller_cannot_be_told_any_more_stays_open_unless_it_gets_another_attempt(string kind, string outcome)
    {
        Job job = await FailAsync(kind);
        await (Runtime.Replies = new(Runtime)).Writer.CloseAsync();

        await Failed.HandleAsync(job);

        Assert.Equal(outcome, Describe(job));
    }

    [Fact]
    public async Task A_job_that_is_kept_before_its_last_delivery_has_its_first_time_and_fails_its_caller()
    {
        Job job = await FailAsync("queue");
        await Other.Admin.EnsureTopicAsync(Replies, 1, cancellationToken: Token);
        Runtime.Replies = new(Runtime);
        Cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.InvalidRecord);

        Assert.Equal((false, null), (await Failed.TryKeepAsync(Request, job.Run.Bytes[0]), _acknowledged));
        Assert.Matches($"could not write the dead letter for .*7.* to {Letters}", Assert.Single(Log.All));
        Assert.Equal((true, AcknowledgeType.Reject), (await Failed.TryKeepAsync(Request, job.Run.Bytes[0]), _acknowledged));

        Assert.Equal(["offset 7, delivery 5, time 1000"], _observed);
        var replies = await Cluster.Topic(Replies).WaitForAsync<string>(1, SluiceProgram.Patience, Token);
        Assert.Equal("given-up", Assert.Single(replies).Headers.GetString("sluice-reply-error"));
    }

    [Fact]
    public async Task A_topic_that_may_not_be_created_is_logged_and_no_longer_awaited()
    {
        await PrepareAsync(user: "alice");
        Options.Retry.WhenExhausted = ExhaustedAction.DeadLetter;
        var topics = new FailureTopics(Runtime);

        await topics.PrepareAsync(Letters, "orders", Token);

        Assert.False(topics.IsPending(Letters));
        Assert.Contains($"could not create the topic {Letters}", Assert.Single(Log.All), StringComparison.Ordinal);
    }

    ValueTask IDeadLetterObserver.OnDeadLetterAsync(
        RawRecord record, Exception cause, MessageContext context, CancellationToken cancellationToken)
    {
        _observed.Add($"offset {context.Offset}, delivery {context.DeliveryCount}, time {record.Timestamp.UnixMilliseconds}");
        throw new InvalidOperationException("This must change nothing.");
    }

    /// <summary>Says whether the record is done, how many retries and dead letters were counted, and what a share group was told.</summary>
    private string Describe(Job job) =>
        $"{(job.Start == job.End ? "done" : "open")} {Runtime.Retries} {Runtime.DeadLettered} {_acknowledged}".TrimEnd();

    private async Task<Job> FailAsync(string kind)
    {
        await PrepareAsync();
        await Other.Admin.EnsureTopicAsync(kind == "retry" ? Retries : Letters, 1, cancellationToken: Token);
        (Options.Retry.InPlaceAttempts, Options.IsShareGroup) = (1, kind == "queue");
        if (kind == "retry") Options.Retry.TopicDelays.Add(TimeSpan.FromSeconds(1));
        if (kind == "letter") Options.Retry.WhenExhausted = ExhaustedAction.DeadLetter;
        if (kind == "skip") Options.Retry.WhenExhausted = ExhaustedAction.Skip;
        ShareGroupSettings group = ShareGroupSettings.Unknown with { KeepsExhausted = true };
        HeldRecord? held = kind == "queue" ? new(type => _acknowledged ??= type, deliveryCount: 5, group, TimeSpan.Zero) : null;
        Job job = TakeJob(Request, new(null, [1], [2], held));
        job.Fail(new FormatException());
        return job;
    }
}
