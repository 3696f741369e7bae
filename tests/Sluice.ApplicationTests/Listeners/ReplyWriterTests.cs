using Microsoft.Extensions.Hosting;
using Sluice.ApplicationTests.Hosts;
using Sluice.Hosting.Listeners;
using Sluice.Hosting.Replying;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Listeners;

/// <summary>When a reply counts as stored, and when its topic is created.</summary>
public sealed class ReplyWriterTests : PartFixture
{
    private static readonly OutgoingReply Reply = new("orders.replies", "orders", Partition: null, [], Value: [1]);

    private ReplyWriter Writer => field ??= new(Runtime);

    [Fact]
    public async Task The_reply_topic_of_a_match_comes_with_its_first_reply_and_is_then_kept_like_the_others()
    {
        await PrepareAsync();
        Options.ReplyTopics.Add("web");
        await Writer.PrepareAsync([], Token);
        Assert.Equal("orders", await ListTopicsAsync());
        await Writer.PrepareAsync(["orders", "match"], Token);
        Assert.Equal("orders orders.replies web", await ListTopicsAsync());

        Assert.True(await Writer.TryStoreAsync([Reply with { Topic = "match.replies", Source = "match" }]));
        await Other.Admin.DeleteTopicAsync("match.replies", Token);
        await Writer.PrepareAsync(["match"], Token);

        Assert.Equal("match.replies orders orders.replies web", await ListTopicsAsync());
        Assert.Equal(["match.replies", "orders.replies", "web"], Reserved.Order());
    }

    [Fact]
    public async Task A_topic_that_was_refused_is_logged_and_asked_for_again_only_by_a_reply()
    {
        await PrepareAsync();
        Cluster.Faults.On(ApiKey.CreateTopics).FailWith(ErrorCode.PolicyViolation);
        for (int look = 0; look < 2; look++) await Writer.PrepareAsync(["orders"], Token);
        Assert.Equal("orders", await ListTopicsAsync());
        Assert.Matches("billing .*create the topic orders.replies", Assert.Single(Log.All));

        Assert.True(await Writer.TryStoreAsync([Reply]));
    }

    [Fact]
    public async Task A_reply_reaches_its_partition_once_the_topic_has_that_and_any_other_before()
    {
        await PrepareWithReplyTopicAsync();
        Assert.True(await Writer.TryStoreAsync([Reply with { Partition = 1 }]));
        await Other.Admin.CreatePartitionsAsync(Reply.Topic, 9, cancellationToken: Token);

        Assert.True(await Writer.TryStoreAsync([Reply with { Partition = 1 }, Reply with { Partition = 8 }]));

        Assert.Equal([0, 1, 8], (await Cluster.Topic(Reply.Topic).ReadAsync<string>(Token)).Select(static one => one.Partition).Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replies_wait_for_a_topic_that_somebody_else_must_create_until_the_listener_stops(bool stops)
    {
        await PrepareAsync();
        Options = new() { CreatesTopics = false };
        Task<bool> storing = Writer.TryStoreAsync([Reply with { Topic = "orders" }, Reply]);
        await Until.TrueAsync(() => Runtime.LastError is not null);
        Assert.Equal(("SLU5011", false), ((Runtime.LastError as KafkaException)?.Error.Id, storing.IsCompleted));

        await (stops ? Writer.CloseAsync() : Other.Admin.EnsureTopicAsync(Reply.Topic, 1, cancellationToken: Token));

        Assert.Equal(!stops, await AdvanceUntilAsync(storing));
    }

    [Theory]
    [InlineData(1, "reply-rejected")]
    [InlineData(2, "")]
    public async Task A_rejected_reply_becomes_a_failure_and_a_rejected_failure_is_given_up(int rejections, string stored)
    {
        await PrepareWithReplyTopicAsync();
        Cluster.Faults.On(ApiKey.Produce).Times(rejections).FailWith(ErrorCode.InvalidRecord);

        Assert.True(await Writer.TryStoreAsync([Reply]));

        var replies = await Cluster.Topic(Reply.Topic).ReadAsync<string>(Token);
        Assert.Equal(stored, string.Concat(replies.Select(static one => one.Value + one.Headers.GetString("sluice-reply-error"))));
        Assert.Contains("write a reply to orders.replies", Log.All.First(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_a_failed_write_the_listener_pauses_and_makes_sure_of_the_topic_again()
    {
        await PrepareWithReplyTopicAsync();
        Cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.TopicAuthorizationFailed);

        Task<bool> storing = Writer.TryStoreAsync([Reply]);

        await Until.TrueAsync(() => !Pauses.IsEmpty || storing.IsCompleted);
        Reserved.Clear();
        Assert.Equal((true, 1, Reply.Topic), (await AdvanceUntilAsync(storing), Assert.Single(Pauses), Assert.Single(Reserved)));
    }

    [Fact]
    public async Task A_reply_waits_for_its_schema_and_is_serialized_only_once_whatever_the_client_does_with_bytes()
    {
        await PrepareWithReplyTopicAsync();
        Builder.AddSluice().ConfigureClient(static options => options.Serdes = new SerdeRegistry().Add(new MarkingSerde<byte[]>()));
        Serdes.Add(new MarkingSerde<int> { HasSchema = false });
        var replies = new Replies(Runtime);
        Job job = TakeJob<string>(new() { Topic = "orders", Headers = new() { { "kafka_replyTopic", Reply.Topic } } });

        Assert.True(await replies.Writer.TryStoreAsync(await replies.CreateAsync(job, new HandlerReplies<int>([7]), Token)));

        var reply = Assert.Single(await Cluster.Topic(Reply.Topic).ReadAsync<string>(Token));
        Assert.Equal((null, "marked 7", "Value=orders.replies"), (reply.Key, reply.Value, $"{Assert.Single(reply.Headers)}"));
    }

    [Fact]
    public async Task A_request_is_given_up_only_if_its_caller_is_told_before_the_partition_is_lost_or_the_listener_stops()
    {
        await PrepareWithReplyTopicAsync();
        var replies = new Replies(Runtime);
        var request = new Headers { { "kafka_replyTopic", Reply.Topic } };
        FaultGate write = Cluster.Faults.On(ApiKey.Produce).Hold();
        Assert.True(await replies.TryFailAsync(new() { { "kafka_replyTopic", "" } }, "orders", Token));

        Assert.False(await replies.TryFailAsync(request, "orders", new CancellationToken(canceled: true)));
        await write.Entered.WaitAsync(Token);
        Task<bool> failing = replies.TryFailAsync(request, "orders", Token);
        await replies.Writer.CloseAsync();

        Assert.False(await failing);
        Assert.Empty(Log.All);
        write.Release();
    }

    [Fact]
    public void Reply_topics_need_a_listener_that_replies()
    {
        Options.ReplyTopics.Add("no spaces");

        Assert.StartsWith("ReplyTopics is set", Assert.Single(Replies.FindProblems(Options)), StringComparison.Ordinal);
    }

    private async Task PrepareWithReplyTopicAsync()
    {
        await PrepareAsync();
        await Other.Admin.EnsureTopicAsync(Reply.Topic, 1, cancellationToken: Token);
    }
}
