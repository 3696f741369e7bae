using Sluice.Hosting;
using Sluice.Hosting.Listeners;
using Xunit;
using static Sluice.Hosting.ExhaustedAction;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>
/// What becomes of a record after its attempts in place. The brokers of a share group drop a job after its fifth delivery, keep it, or
/// write it to the group's own topic.
/// </summary>
public sealed class RetryPolicyTests
{
    private readonly IOException _cause = new();
    private AcknowledgeType? _acknowledged;

    [Theory]
    [InlineData(null, "drop", 1, "DeadLetter", false)]
    [InlineData(null, "keep", 1, "DeadLetter", false)]
    [InlineData(null, "own", 4, "Release", false)]
    [InlineData(null, "own", 5, "Release", true)]
    [InlineData(DeadLetter, "own", 1, "DeadLetter", false)]
    [InlineData(ExhaustedAction.Release, "drop", 4, "Release", false)]
    [InlineData(ExhaustedAction.Release, "drop", 5, "DeadLetter", false)]
    [InlineData(ExhaustedAction.Release, "keep", 5, "Release", true)]
    [InlineData(Skip, "drop", 5, "Skip", true)]
    public void A_job_is_kept_by_the_brokers_or_else_by_the_listener_unless_the_application_skips_it(
        ExhaustedAction? chosen, string brokers, int delivery, string step, bool endsWithoutLetter)
    {
        RetryOptions options = Choose(chosen, brokers);
        Job job = CreateFailedJob(brokers, delivery);

        Assert.Equal(endsWithoutLetter, RetryPolicy.WouldDrop(options, job, mayRetry: false, TimeSpan.Zero));
        Assert.Equal(step, $"{RetryPolicy.Apply(options, job, mayRetry: false, TimeSpan.Zero)}");
    }

    [Theory]
    [InlineData("keep", 300, "DeadLetter")]
    [InlineData("own", 60, "Release")]
    public void The_five_minutes_of_retries_are_shared_among_the_deliveries_before_the_letter(string brokers, int seconds, string then)
    {
        RetryOptions options = Choose(null, brokers);
        options.MaxBlockBackoff = TimeSpan.FromMilliseconds(500);
        Job job = CreateFailedJob(brokers);

        Assert.Equal(
            ["RetryLater", "RetryLater", "RetryLater blocked", "RetryLater blocked"], new[] { 0, 29.5, 30, seconds - 1 }.Select(FailAt));
        Assert.StartsWith(then, FailAt(seconds), StringComparison.Ordinal);

        string FailAt(double second)
        {
            job.Fail(_cause);
            FailureStep step = RetryPolicy.Apply(options, job, mayRetry: true, TimeSpan.FromSeconds(1000 + second));
            return job.BlockedBy is null ? $"{step}" : $"{step} blocked";
        }
    }

    [Theory]
    [InlineData(null, true, true, "DeadLetter")]
    [InlineData(null, false, true, "Block")]
    [InlineData(null, false, false, "DeadLetter")]
    [InlineData(Skip, false, true, "Skip")]
    [InlineData(BlockPartition, true, true, "Block")]
    public void By_default_a_listener_that_replies_gives_up_only_requests_and_hopeless_records(
        ExhaustedAction? chosen, bool isRequest, bool mayRetry, string step)
    {
        RetryOptions options = Choose(chosen, brokers: null);
        options.SendsReplies = true;
        Job job = CreateFailedJob(brokers: null, headers: new() { { "kafka_replyTopic", isRequest ? "t.replies" : "" } });

        Assert.Equal(step, $"{RetryPolicy.Apply(options, job, mayRetry, TimeSpan.Zero)}");
    }

    [Theory]
    [InlineData(null, null, false, "Block, writes again")]
    [InlineData(null, null, true, "Block, calls the handler")]
    [InlineData(DeadLetter, null, true, "Block, writes again")]
    [InlineData(null, "drop", false, "Block, calls the handler")]
    [InlineData(null, "keep", false, "Release")]
    [InlineData(DeadLetter, "keep", false, "Block, writes again")]
    public void A_record_depends_on_a_dead_letter_topic_only_if_the_application_has_asked_for_one(
        ExhaustedAction? chosen, string? brokers, bool sendsReplies, string expected)
    {
        RetryOptions options = Choose(chosen, brokers);
        options.SendsReplies = sendsReplies;
        Job job = CreateFailedJob(brokers);

        FailureStep step = RetryPolicy.OnWriteFailed(options, job, _cause, TimeSpan.Zero);

        string next = job.BlockedBy != _cause ? "" : job.Failure is null ? ", calls the handler" : ", writes again";
        Assert.Equal((expected, expected == "Release"), ($"{step}{next}", _acknowledged == AcknowledgeType.Release));
    }

    private static RetryOptions Choose(ExhaustedAction? chosen, string? brokers)
    {
        var options = new RetryOptions { IsShareGroup = brokers is not null };
        if (chosen is { } action) options.WhenExhausted = action;
        return options;
    }

    /// <param name="brokers">Null in a consumer group.</param>
    private Job CreateFailedJob(string? brokers, int delivery = 1, Headers? headers = null)
    {
        var dispatcher = new Dispatcher(new ListenerOptions(), isBatch: false);
        dispatcher.Partitions[new("t", 0)] = new(new("t", 0), new TopicRoute("t", "t", TimeSpan.Zero, null, "t.DLT"));
        var group = new ShareGroupSettings(5, HasOwnLetters: brokers == "own", KeepsExhausted: brokers != "drop", MayStartAtEnd: false);
        HeldRecord? held = brokers is null ? null : new(type => _acknowledged ??= type, delivery, group, TimeSpan.Zero);
        dispatcher.Add<int, int>([new() { Topic = "t", Headers = headers ?? [] }], [new(null, null, null, held)], null, default, default);
        Job job = dispatcher.Take()!;
        for (int attempt = 0; attempt < 3; attempt++) job.Fail(new FormatException());
        return job;
    }
}
