using Microsoft.Extensions.Hosting;
using Sluice.ApplicationTests.Hosts;
using Sluice.Testing;

namespace Sluice.ApplicationTests.Workflows;

/// <summary>A host whose listener answers the requests in the topic "orders", and a caller outside of it.</summary>
public abstract class ReplyHost : TestHost
{
    protected const string Replies = "orders.replies";

    protected static RequestOptions Patient { get; } = new() { Timeout = TimeSpan.FromDays(30) };

    protected TestCluster Cluster { get; private set; } = null!;

    /// <summary>The cluster's faults don't affect this client, and it creates no topics.</summary>
    protected KafkaClient Caller { get; private set; } = null!;

    /// <summary>A client takes a second to conclude that a topic is missing, so only the tests of that case lack the reply topic.</summary>
    protected async Task PrepareAsync(string? user = null, bool hasReplyTopic = true)
    {
        Cluster = await UseClusterAsync(user, hasReplyTopic ? static options => options.Topic(Replies) : null);
        Caller = Cluster.CreateUndisturbedClient();
        Builder.AddSluice();
    }

    protected Task<string> AskAsync(string order) => Caller.RequestAsync<string, string>("orders", "k", order, Patient, Token);

    protected Task IdleAsync() => Cluster.WaitUntilIdleAsync(TimeSpan.FromMinutes(10), Token);

    protected async Task<IReadOnlyList<ConsumeResult<string?, string>>> WaitForAsync(string topic, int count) =>
        await Cluster.Topic(topic).WaitForAsync<string>(count, TimeSpan.FromMinutes(10), Token);
}
