using Microsoft.Extensions.Hosting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Workflows;

/// <summary>What the caller of <c>RequestAsync</c> can rely on.</summary>
public sealed class RequestTests : ReplyHost
{
    [Fact]
    public async Task New_clients_get_their_first_replies_from_a_topic_with_a_short_retention()
    {
        await PrepareAsync(hasReplyTopic: false);
        App.MapTopic("orders", static (Order order) => new Bill(order.Count * 2)).WithReply();
        await App.StartAsync(Token);

        Bill[] bills = await Task.WhenAll(Enumerable.Range(0, 5).Select(async count =>
        {
            await using KafkaClient kafka = Cluster.CreateClient();
            return await kafka.RequestAsync<Order, Bill>("orders", key: null, new Order(count), Patient, Token);
        }));

        Assert.Equal([0, 2, 4, 6, 8], bills.Select(static bill => bill.Euros));
        var settings = await Caller.Admin.DescribeConfigsAsync([ConfigTarget.Topic(Replies)], Token);
        Assert.Equal("3600000", settings[0].EnsureSuccess()["retention.ms"].Value);
    }

    [Fact]
    public async Task A_request_is_not_sent_before_the_caller_knows_where_the_replies_end()
    {
        await StartEchoAsync();
        FaultGate lookUp = Cluster.Faults.On(ApiKey.ListOffsets).FromClient("caller").Hold();
        await using KafkaClient kafka = Cluster.CreateClient(static config => config.ClientId = "caller");

        Task<string> call = kafka.RequestAsync<string, string>("orders", "k", "first", Patient, Token);
        await lookUp.Entered.WaitAsync(Token);
        Assert.Equal("re: second", await AskAsync("second"));
        Assert.Single(await Cluster.Topic("orders").ReadAsync<string>(Token));
        lookUp.Release();

        Assert.Equal("re: first", await call);
    }

    [Fact]
    public async Task A_first_reply_arrives_in_a_topic_that_another_has_created_and_the_broker_does_not_know_yet()
    {
        await PrepareAsync(hasReplyTopic: false);
        App.MapTopic("orders", static (string order) => $"re: {order}").WithReply();
        Cluster.Faults.On(ApiKey.CreateTopics).FromClient("caller").FailWith(ErrorCode.TopicAlreadyExists);
        await using KafkaClient kafka = Cluster.CreateClient(static config => config.ClientId = "caller");

        Task<string> call = kafka.RequestAsync<string, string>("orders", "k", "a", Patient, Token);
        await Task.WhenAny(call, WaitForAsync("orders", 1));
        await App.StartAsync(Token);

        Assert.Equal("re: a", await call);
    }

    [Fact]
    public async Task A_request_times_out_after_30_seconds_and_its_late_reply_reaches_no_other_call()
    {
        await PrepareAsync();
        App.MapTopic("orders", static (string order) => $"re: {order}").WithReply();
        await using KafkaClient kafka = Cluster.CreateClient();
        Task<string> call = kafka.RequestAsync<string, string>("orders", "k", "late", Token);
        await WaitForAsync("orders", 1);

        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(30), Token);

        var timeout = await Assert.ThrowsAsync<KafkaTimeoutException>(() => call);
        Assert.Equal(TimeSpan.FromSeconds(30), timeout.Limit);
        Assert.Contains("may still be handled", timeout.Message, StringComparison.Ordinal);
        Task<string> next = kafka.RequestAsync<string, string>("orders", "k", "next", Patient, Token);
        await App.StartAsync(Token);
        Assert.Equal("re: next", await next);
    }

    [Fact]
    public async Task A_replier_with_Springs_headers_is_understood_and_only_its_first_reply_counts()
    {
        await PrepareAsync();
        await using KafkaClient kafka = Cluster.CreateClient();
        Task<string> call = kafka.RequestAsync<string, string>("orders", "k", "tea", Patient, Token);
        Headers request = (await WaitForAsync("orders", 1))[0].Headers;
        Assert.Equal(Replies, request.GetString("kafka_replyTopic"));
        Assert.Equal([0, 0, 0, 0], request.Single(static header => header.Key == "kafka_replyPartition").Value.ToArray());
        Header id = request.Single(static header => header.Key == "kafka_correlationId");

        await Caller.ProduceAsync(Replies, null, "nobody's", null, Token);
        await Caller.ProduceAsync(Replies, null, "another's", new Headers().Add(id.Key, new byte[16]), Token);
        await Caller.ProduceAsync(Replies, null, "first", [id], Token);
        await Caller.ProduceAsync(Replies, null, "repeated", [id], Token);

        Assert.Equal("first", await call);
    }

    [Fact]
    public async Task Replies_arrive_after_their_topic_has_grown_was_deleted_or_has_expired()
    {
        await StartEchoAsync();
        Assert.Equal("re: a", await AskAsync("a"));

        await Caller.Admin.CreatePartitionsAsync(Replies, 8, cancellationToken: Token);
        Assert.Equal("re: b", await AskAsync("b"));

        await Caller.Admin.DeleteTopicAsync(Replies, Token);
        await IdleAsync();
        Task<string> call = AskAsync("c");
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(11), Token);
        Assert.Equal("re: c", await call);

        await Cluster.AdvanceAsync(TimeSpan.FromHours(3), Token);
        Assert.Empty(await Cluster.Topic(Replies).ReadAsync<string>(Token));
        Assert.Equal("re: d", await AskAsync("d"));
    }

    [Fact]
    public async Task A_reply_of_the_wrong_type_fails_only_its_own_call()
    {
        await StartEchoAsync();

        await Assert.ThrowsAsync<DeserializationException>(() => Caller.RequestAsync<string, Bill>("orders", "k", "a", Patient, Token));

        Assert.Equal("re: b", await AskAsync("b"));
    }

    [Fact]
    public async Task A_caller_needs_no_permission_to_create_topics_and_sends_nothing_without_one_for_the_replies()
    {
        await PrepareAsync(user: "alice", hasReplyTopic: false);
        await using KafkaClient alice = Cluster.CreateClientFor("alice");
        var denial = await Assert.ThrowsAsync<KafkaException>(() => alice.RequestAsync<string, string>("orders", "k", "a", Patient, Token));
        Assert.True(denial.Error.IsAuthorizationFailure);
        Assert.Empty(await Cluster.Topic("orders").ReadAsync<string>(Token));

        await Caller.Admin.CreateAclAsync(new("User:alice", AclOperation.Write, AclResourceType.Topic, "orders"), Token);
        await Caller.Admin.CreateAclAsync(new("User:alice", AclOperation.Read, AclResourceType.Topic, Replies), Token);
        await IdleAsync();
        Task<string> call = alice.RequestAsync<string, string>("orders", "k", "b", Patient, Token);
        Headers request = (await WaitForAsync("orders", 1))[0].Headers;
        await Caller.Admin.CreateTopicAsync(Replies, cancellationToken: Token);
        await Caller.ProduceAsync(Replies, null, "re: b", request, Token);

        Assert.Equal("re: b", await call);
    }

    [Fact]
    public async Task A_call_fails_at_once_if_the_replies_cannot_be_read_and_a_later_call_reads_again()
    {
        await PrepareAsync(user: "alice");
        await Caller.Admin.CreateAclAsync(new("User:alice", AclOperation.Write, AclResourceType.Topic, "orders"), Token);
        await Caller.Admin.CreateAclAsync(new("User:alice", AclOperation.Describe, AclResourceType.Topic, Replies), Token);
        await IdleAsync();
        await using KafkaClient alice = Cluster.CreateClientFor("alice");

        var denial = await Assert.ThrowsAsync<KafkaException>(() => alice.RequestAsync<string, string>("orders", "k", "a", Patient, Token));

        Assert.Equal(("SLU2062", true), (denial.Error.Id, denial.Error.IsAuthorizationFailure));
        await Caller.Admin.CreateAclAsync(new("User:alice", AclOperation.Read, AclResourceType.Topic, Replies), Token);
        await IdleAsync();
        Task<string> call = alice.RequestAsync<string, string>("orders", "k", "b", Patient, Token);
        var request = await Caller.ConsumeAsync<string>("orders", null, StartFrom.Beginning, Token)
            .FirstAsync(static one => one.Value == "b", Token);
        await Caller.ProduceAsync(Replies, null, "re: b", request.Headers, Token);
        Assert.Equal("re: b", await call);
    }

    [Fact]
    public async Task A_call_ends_with_its_token_and_with_its_client()
    {
        await PrepareAsync();
        using var cancel = new CancellationTokenSource();
        Task canceled = Caller.RequestAsync<string, string>("orders", "k", "a", Patient, cancel.Token), open = AskAsync("b");
        await WaitForAsync("orders", 2);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled);
        await Caller.DisposeAsync();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => open);
    }

    [Theory]
    [InlineData("orders", 1)]
    [InlineData("no spaces", 1)]
    [InlineData(null, 0)]
    public async Task Options_that_cannot_work_are_refused(string? replyTopic, int seconds)
    {
        await using var kafka = new KafkaClient("127.0.0.1:1");
        var options = new RequestOptions { ReplyTopic = replyTopic, Timeout = TimeSpan.FromSeconds(seconds) };

        await Assert.ThrowsAnyAsync<ArgumentException>(() => kafka.RequestAsync<string, string>("orders", "k", "a", options, Token));
    }

    private async Task StartEchoAsync()
    {
        await PrepareAsync();
        App.MapTopic("orders", static (string order) => $"re: {order}").WithReply();
        await App.StartAsync(Token);
    }

    private sealed record Order(int Count);

    private sealed record Bill(int Euros);
}
