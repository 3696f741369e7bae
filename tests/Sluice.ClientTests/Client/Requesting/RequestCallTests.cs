using System.Text;
using Sluice.Protocol;
using Sluice.Requesting;
using Sluice.Tests.Client.WithCluster;
using Xunit;

namespace Sluice.Tests.Client.Requesting;

/// <summary>What a call sends, and what it makes of the replies that the test writes.</summary>
public sealed class RequestCallTests : ClusterTest
{
    private const string Replies = "orders.replies";

    [Fact]
    public async Task A_request_has_its_own_address_for_the_reply_and_each_reply_is_judged_by_itself()
    {
        await using var requests = Kafka.ConsumeAsync<string>(Topic, from: StartFrom.Beginning).GetAsyncEnumerator(Token);
        string[] address = [ReplyHeaders.CorrelationId, ReplyHeaders.Topic, ReplyHeaders.Partition];
        var passedOn = new Headers(address.Select(static name => new Header(name, "old")));
        var options = new RequestOptions { Headers = passedOn.Add("tenant", "a"), Timeout = TimeSpan.FromDays(49) };

        Assert.Equal(new Quote(5), await AnswerAsync(Kafka.RequestAsync<string, Quote>(Topic, "k", "ask", options), """{"price":5}"""));
        Headers sent = requests.Current.Headers;
        Assert.Equal(["tenant", .. address], sent.Select(static one => one.Key));
        Assert.Equal(("k", Replies, 0), (requests.Current.Key, sent.GetString(ReplyHeaders.Topic), ReplyHeaders.FindPartition(sent)));

        Assert.Null(await AnswerAsync(Call(), null, new Header("event-type", "Other")));

        var wrong = await Assert.ThrowsAsync<DeserializationException>(() => AnswerAsync(Call(), "{}", new Header("event-type", "Other")));
        Assert.Equal((null, "{}", false), (wrong.Record.Key, Encoding.UTF8.GetString(wrong.Record.Value!), wrong.IsRetriable));

        var refusal = await Assert.ThrowsAsync<RequestFailedException>(
            () => AnswerAsync(Call(), null, new Header(ReplyHeaders.Error, ReplyHeaders.NoResult)));
        Assert.Contains("\"orders\" has skipped", refusal.Message, StringComparison.Ordinal);

        Cluster.Faults.On(ApiKey.Produce).FailWith(ErrorCode.InvalidRecord);
        await Assert.ThrowsAsync<ProduceException>(Call);

        Task<Quote> Call() => Kafka.RequestAsync<string, Quote>(Topic, "k", "ask", new RequestOptions { Timeout = Patience }, Token);

        async Task<Quote> AnswerAsync(Task<Quote> call, string? reply, params Header[] headers)
        {
            await requests.MoveNextAsync();
            requests.Current.Headers.TryGetLast(ReplyHeaders.CorrelationId, out Header id);
            await Kafka.ProduceAsync(Replies, null, reply, new Headers(headers).Add(id), Token);
            return await call;
        }
    }

    [Fact]
    public async Task A_call_that_cannot_work_fails_with_the_reason_and_sends_nothing()
    {
        await Assert.ThrowsAsync<ArgumentNullException>("options", () => CallAsync(Topic, null!));
        await Assert.ThrowsAsync<ArgumentException>("topic", () => CallAsync("no spaces", new() { ReplyTopic = Replies }));
        await Assert.ThrowsAsync<ArgumentException>("options", () => CallAsync(Topic, new() { ReplyTopic = Topic }));
        Cluster.Faults.On(ApiKey.ListOffsets).Times(int.MaxValue).FailWith(ErrorCode.NotLeaderOrFollower);

        var late = await Assert.ThrowsAsync<KafkaTimeoutException>(() => CallAsync(Topic, new() { Timeout = TimeSpan.FromTicks(1) }));

        Assert.Matches("to \"orders\" was not sent.*where \"orders.replies\" ends", late.Message);
        Assert.Equal((true, 1), (late.IsRetriable, late.Attempts));

        Task CallAsync(string topic, RequestOptions options) => Kafka.RequestAsync<string, string>(topic, null, "ask", options, Token);
    }

    internal sealed record Quote(int Price);
}
