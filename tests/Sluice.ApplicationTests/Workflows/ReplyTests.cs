using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Protocol;
using Sluice.Testing;
using Xunit;

namespace Sluice.ApplicationTests.Workflows;

/// <summary>What a listener with <c>WithReply</c> writes, where, and when.</summary>
public sealed class ReplyTests : ReplyHost
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_is_committed_only_after_its_reply_or_failure_is_stored_and_the_next_one_does_not_wait(bool fails)
    {
        await PrepareAsync();
        App.MapTopic("orders", (string order) =>
        {
            See(order);
            return fails && order == "b" ? throw new InvalidOperationException() : order;
        }).WithGroup("g").WithRetry(1).WithReply().Configure(static options => options.Retry.WhenExhausted = ExhaustedAction.Skip);
        FaultGate write = Cluster.Faults.On(ApiKey.Produce).ForTopic(Replies).Hold();
        await (fails ? Caller.ProduceAsync("orders", "a", Token) : Caller.ProduceAsync("orders", null, "a", SpringRequest(), Token));
        Task<string> call = AskAsync("b");
        await App.StartAsync(Token);

        Assert.Equal(["a", "b"], await SeenAsync(2));
        await write.Entered.WaitAsync(Token);
        await Until.TrueAsync(async () => (await Cluster.Group("g").GetCommittedAsync(Token)).Any(one => one.Offset >= (fails ? 1 : 0)));
        Assert.Equal(fails ? 1 : 0, Assert.Single(await Cluster.Group("g").GetCommittedAsync(Token)).Offset.Value);
        write.Release();

        if (fails) await Assert.ThrowsAsync<RequestFailedException>(() => call);
        else Assert.Equal("b", await call);
        await Cluster.Group("g").WaitForLagAsync(0, TimeSpan.FromMinutes(10), Token);
    }

    [Fact]
    public async Task Requests_with_Springs_headers_are_answered_only_in_allowed_topics()
    {
        await PrepareAsync();
        await Caller.Admin.CreateTopicAsync("spring", partitions: 300, cancellationToken: Token);
        await Caller.Admin.CreateTopicAsync("payouts", cancellationToken: Token);
        App.MapTopic("orders", (string order) =>
        {
            See(order);
            return $"re: {order}";
        }).WithReply("spring");
        await App.StartAsync(Token);

        await Caller.ProduceAsync("orders", "plain", Token);
        await Caller.ProduceAsync("orders", null, "forbidden", SpringRequest("payouts"), Token);
        await Caller.ProduceAsync("orders", null, "exact", SpringRequest("spring", [0, 0, 1, 2]), Token);
        await Caller.ProduceAsync("orders", null, "beyond", SpringRequest("spring", [0, 1, 0, 0]), Token);
        await Caller.ProduceAsync("orders", null, "malformed", SpringRequest("spring", [1]), Token);

        Assert.Equal(["plain", "forbidden", "exact", "beyond", "malformed"], await SeenAsync(5));
        var replies = await WaitForAsync("spring", 3);
        Assert.Equal(258, replies.Single(static reply => reply.Value == "re: exact").Partition);
        Assert.All(replies, static reply => Assert.Equal([0xFF, 0, 7], Assert.Single(reply.Headers).Value.ToArray()));
        await IdleAsync();
        Assert.Empty(await Cluster.Topic("payouts").ReadAsync<string>(Token));
        Assert.Empty(await Cluster.Topic(Replies).ReadAsync<string>(Token));
        Assert.Contains(Warnings, static line => line.Contains("SLU5010", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_caller_can_name_another_topic()
    {
        await PrepareAsync(hasReplyTopic: false);
        App.MapTopic("orders", static (string order, Headers headers) => Task.FromResult(order + headers.GetString("tenant")))
            .WithReply("web");
        await App.StartAsync(Token);
        var options = new RequestOptions { ReplyTopic = "web", Timeout = Patient.Timeout, Headers = SpringRequest().Add("tenant", "b") };

        Assert.Equal("ab", await Caller.RequestAsync<string, string>("orders", "k", "a", options, Token));
        Assert.Single(await Cluster.Topic("web").ReadAsync<string>(Token));
    }

    [Theory]
    [InlineData("default")]
    [InlineData("retry topic")]
    [InlineData("share group")]
    public async Task A_request_that_is_given_up_is_kept_and_fails_its_caller_without_the_details(string kind)
    {
        await PrepareAsync();
        ListenerBuilder listener = App.MapTopic("orders", static (string order, MessageContext context) =>
            order == "bad" || context.Attempt == 1 ? throw new InvalidOperationException("secret") : $"attempt {context.Attempt}");
        listener.WithGroup("g").WithReply();
        if (kind == "retry topic") listener.WithRetry(1, TimeSpan.FromMilliseconds(1));
        if (kind == "share group") listener.WithShareGroup("g").WithRetry(2);
        await App.StartAsync(Token);

        var failure = await Assert.ThrowsAsync<RequestFailedException>(() => AskAsync("bad"));

        Assert.Equal("attempt 2", await AskAsync("good"));
        Assert.Equal("bad", Assert.Single(await Cluster.Topic("orders.g.DLT").ReadAsync<string>(Token)).Value);
        Assert.DoesNotContain("secret", failure.ToString(), StringComparison.Ordinal);
        var reply = (await WaitForAsync(Replies, 2))[0];
        Assert.Equal((null, 2, "given-up"), (reply.Value, reply.Headers.Count, reply.Headers.GetString("sluice-reply-error")));
    }

    [Fact]
    public async Task By_default_a_failing_record_that_asks_for_no_reply_keeps_its_place()
    {
        await PrepareAsync();
        App.MapTopic("orders", (string order, MessageContext context) =>
        {
            if (context.Attempt < 5) throw new InvalidOperationException();
            See(order);
            return order;
        }).WithReply().Configure(static options => options.Retry.InPlaceBackoff = TimeSpan.Zero);
        await Caller.ProduceAsync("orders", "plain", Token);
        await App.StartAsync(Token);

        Assert.Equal(["plain"], await SeenAsync(1));
    }

    [Fact]
    public async Task A_listener_that_may_not_write_dead_letters_goes_on_calling_its_handler()
    {
        await PrepareAsync(user: "alice");
        await Caller.Admin.CreateAclAsync(new("User:alice", AclOperation.Read, AclResourceType.Topic, "orders"), Token);
        await Caller.Admin.CreateAclAsync(new("User:alice", AclOperation.Read, AclResourceType.Group, "g"), Token);
        await Caller.Admin.CreateAclAsync(new("User:alice", AclOperation.Write, AclResourceType.Topic, Replies), Token);
        App.MapTopic("orders", static (MessageContext context) => context.Attempt < 3 ? throw new InvalidOperationException() : "at last")
            .WithGroup("g").WithRetry(1).WithReply();
        await App.StartAsync(Token);

        Assert.Equal("at last", await AskAsync("a"));
    }

    [Fact]
    public async Task A_request_that_is_unreadable_or_has_too_large_a_reply_fails_and_blocks_no_other()
    {
        await PrepareAsync();
        App.MapTopic("orders", static (int size) => new string('x', size)).WithReply();
        await App.StartAsync(Token);

        await Assert.ThrowsAsync<RequestFailedException>(() => AskAsync("no number"));
        var failure = await Assert.ThrowsAsync<RequestFailedException>(() => CallAsync(2 << 20));

        Assert.Contains("has handled the request", failure.Message, StringComparison.Ordinal);
        Assert.Equal("xx", await CallAsync(2));

        Task<string> CallAsync(int size) => Caller.RequestAsync<int, string>("orders", "k", size, Patient, Token);
    }

    [Fact]
    public async Task A_write_that_fails_is_repeated_without_the_handler()
    {
        await PrepareAsync();
        int calls = 0;
        App.MapTopic("orders", () => $"call {++calls}").WithReply();
        Cluster.Faults.On(ApiKey.Produce).ForTopic(Replies).Times(1).FailWith(ErrorCode.TopicAuthorizationFailed);
        await App.StartAsync(Token);

        Assert.Equal("call 1", await AskAsync("a"));
    }

    [Theory]
    [InlineData("batches")]
    [InlineData("keys")]
    public async Task Each_caller_gets_its_own_reply_from_batches_and_concurrent_handlers(string kind)
    {
        await PrepareAsync();
        await Caller.Admin.CreatePartitionsAsync("orders", 3, cancellationToken: Token);
        if (kind == "keys") App.MapTopic("orders", static (int number) => -number).WithConcurrency(4, Ordering.PerKey).WithReply();
        else App.MapTopic("orders", static (IReadOnlyList<int> all) => ValueTask.FromResult(all.Select(static one => -one))).WithReply();
        await Caller.ProduceAsync("orders", "0", 1000, null, Token); // asks for no reply
        IEnumerable<int> numbers = Enumerable.Range(0, 300);
        Task<int[]> calls = Task.WhenAll(numbers.Select(one => Caller.RequestAsync<int, int>("orders", $"{one}", one, Patient, Token)));
        await App.StartAsync(Token);

        Assert.Equal(numbers.Select(static one => -one), await calls);
    }

    [Fact]
    public async Task A_batch_with_too_few_replies_fails_instead_of_mixing_them_up()
    {
        await PrepareAsync();
        App.MapTopic("orders", static (IReadOnlyList<string> orders) => orders.Where(static order => order != "lost").ToList())
            .WithRetry(1).WithReply();
        Task<string> lost = AskAsync("lost");
        await WaitForAsync("orders", 1);
        Task<string> kept = AskAsync("kept");
        await WaitForAsync("orders", 2);
        await App.StartAsync(Token);

        await Assert.ThrowsAsync<RequestFailedException>(() => lost);
        Assert.Equal("kept", await kept);
    }

    [Fact]
    public async Task A_reply_leaves_only_after_the_middleware_has_succeeded_and_a_skipped_request_fails()
    {
        await PrepareAsync();
        App.MapTopic<string, string>("orders", static (_, context, _) =>
        {
            context.Reply($"attempt {context.Attempt}");
            return default;
        }).WithReply().Use(static async (call, next) =>
        {
            if (call.Value is "skip") return;
            await next(call);
            if (call.Context.Attempt == 1) throw new InvalidOperationException("The commit has failed.");
        });
        await App.StartAsync(Token);

        Assert.Equal("attempt 2", await AskAsync("a"));
        await Assert.ThrowsAsync<RequestFailedException>(() => AskAsync("skip"));
    }

    [Fact]
    public async Task Each_type_of_event_has_its_own_reply_and_a_pattern_leaves_the_replies_out()
    {
        await PrepareAsync(hasReplyTopic: false);
        App.MapEvents("^orders.*", static events => events.On(static (Buy buy) => buy.Count).On(static (Ask ask) => (string?)null))
            .WithId("shop").WithReply();
        await App.StartAsync(Token);

        Assert.Equal(2, await Caller.RequestAsync<Buy, int>("orders", "k", new(2), OfType("Buy"), Token));
        Assert.Null(await Caller.RequestAsync<Ask, string?>("orders", "k", new("?"), OfType("Ask"), Token));

        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(21), Token);
        Assert.Equal(["orders", Replies], (await Caller.Admin.ListTopicsAsync(false, Token)).Order(StringComparer.Ordinal));

        static RequestOptions OfType(string name) => new() { Timeout = Patient.Timeout, Headers = new() { { "event-type", name } } };
    }

    [Fact]
    public async Task What_cannot_reply_is_refused_at_the_start()
    {
        Builder.AddSluice().AddListener<Mute>();
        App.MapTopic("a", static (string order) => Task.CompletedTask).WithReply();
        App.MapTopic("b", static (IReadOnlyList<string> orders) => orders.Count).WithReply();
        App.MapTopic("c", static (string order, MessageContext context) => order).WithReply().WithManualAck();
        App.MapTopic("d", static (string order) => order).WithReply("d", "no spaces");
        App.MapTopic("e", static (IReadOnlyList<string> orders) => orders[0]).WithReply();
        App.MapTopic("f", static (string order) => default(Change<Buy>?)).WithReply();

        ConfigException failure = await FailToStartAsync();

        Assert.Equal(["a mute", "b e", "c", "d", "d", "f"], FindListeners(
            "returns nothing", "doesn't return a list", "AckMode is Manual", "its own replies in d", "can't be called \"no spaces\"",
            "is never null"));

        IEnumerable<string> FindListeners(params string[] texts) => texts.Select(text => string.Join(
            ' ',
            failure.Problems.Where(problem => problem.Message.Contains(text, StringComparison.Ordinal))
                .Select(static problem => problem.Key.Split(' ', ':')[^1]).Order(StringComparer.Ordinal)));
    }

    private static Headers SpringRequest(string topic = Replies, byte[]? partition = null)
    {
        var headers = new Headers { { "kafka_replyTopic", topic }, { "kafka_correlationId", new byte[] { 0xFF, 0, 7 } } };
        return partition is null ? headers : headers.Add("kafka_replyPartition", partition);
    }

    private sealed class Mute(Action<string> see)
    {
        [KafkaListener("orders", Id = "mute", SendsReplies = true)]
        public void Handle(string order) => see(order);
    }

    private sealed record Buy(int Count);

    private sealed record Ask(string Question);
}
