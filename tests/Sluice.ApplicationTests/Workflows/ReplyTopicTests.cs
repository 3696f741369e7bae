using Microsoft.Extensions.Hosting;
using Sluice.Hosting;
using Sluice.Requesting;
using Xunit;

namespace Sluice.ApplicationTests.Workflows;

/// <summary>The settings of a reply topic, and how a pattern tells it from a user's own topic.</summary>
public sealed class ReplyTopicTests : ReplyHost
{
    private static readonly string[] OwnTopics = ["orders", "orders-forum", "orders-forum.replies", "orders-chat.replies"];

    [Fact]
    public async Task A_reply_topic_is_as_durable_as_the_topic_of_its_requests_but_has_its_own_size_limit()
    {
        await PrepareAsync();
        var settings = new Dictionary<string, string> { ["flush.messages"] = "1", ["max.message.bytes"] = "1000" };
        await Caller.Admin.CreateTopicAsync("claims", 1, -1, settings, Token);

        await ReplyTopics.EnsureAsync(Caller.Admin, "claims.replies", "claims", mayCreate: true, Token);

        var found = await Caller.Admin.DescribeConfigAsync(ConfigTarget.Topic("claims.replies"), Token);
        Assert.Equal("1", found["flush.messages"].Value);
        Assert.NotEqual(ConfigOrigin.Topic, found["max.message.bytes"].Origin);
    }

    [Theory]
    [InlineData("^orders.*", false, "orders orders-chat.replies orders-forum orders-forum.replies")]
    [InlineData("^orders.*", true, "orders orders-chat.replies orders-forum")]
    [InlineData(@"^.*\.replies$", false, "orders-chat.replies orders-forum.replies orders-web.replies orders.replies")]
    public async Task A_pattern_leaves_out_replies_but_not_a_topic_that_only_has_such_a_name(string pattern, bool replies, string read)
    {
        await PrepareAsync(hasReplyTopic: false);
        string[] replyTopics = ["orders.replies", "orders-web.replies"];
        var forAnHour = new Dictionary<string, string> { ["retention.ms"] = "3600000" };
        foreach (string topic in OwnTopics) await Caller.Admin.EnsureTopicAsync(topic, 1, -1, forAnHour, Token);
        foreach (string topic in replyTopics) await ReplyTopics.EnsureAsync(Caller.Admin, topic, "orders", mayCreate: true, Token);
        foreach (string topic in OwnTopics.Concat(replyTopics)) await Caller.ProduceAsync(topic, "text", Token);
        List<string> handled = [];
        ListenerBuilder listener = App.MapTopic(pattern, (ConsumeResult<string, string> record) =>
        {
            lock (handled) handled.Add(record.Topic);
            return record.Value;
        }).WithId("audit");
        if (replies) listener.WithReply();

        await App.StartAsync(Token);
        await IdleAsync();

        Assert.Equal(read, string.Join(' ', handled.Order(StringComparer.Ordinal)));
    }
}
