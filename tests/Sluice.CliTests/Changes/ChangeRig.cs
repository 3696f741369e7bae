using System.Collections.Concurrent;
using Sluice.Operations.Changes;
using Sluice.Operations.Reporting;
using Sluice.Testing;
using Xunit;

namespace Sluice.CliTests.Changes;

/// <summary>
/// A cluster for each test, with the topic t of two partitions. A test fails if its change sends a request that ignores the context's
/// token, because the console ends a call that takes too long only through that token.
/// </summary>
public abstract class ChangeRig : IAsyncLifetime
{
    /// <summary>These short reads only add a remark or a name, and their callers have no token.</summary>
    private static readonly string[] Remarks = [nameof(IAdminClient.ListDeletedTopicsAsync)];

    private readonly ConcurrentBag<string> _uncancellable = [];

    protected TestCluster Cluster { get; private set; } = null!;

    /// <summary>The client of the test itself.</summary>
    protected KafkaClient Kafka { get; private set; } = null!;

    protected List<string> Warnings { get; } = [];

    protected CancellationTokenSource Stop { get; } = new();

    private protected ChangeContext Context { get; private set; } = null!;

    /// <summary>The calls that the subject of the tests finishes in any case.</summary>
    protected List<string> Unstoppable { get; } = [.. Remarks];

    public async ValueTask InitializeAsync()
    {
        Cluster = await TestCluster.StartAsync(options => Configure(options.Topic("t", 2)));
        Kafka = Cluster.CreateClient();
        Context = CreateContext(Kafka.Admin);
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await Kafka.DisposeAsync();
        await Cluster.DisposeAsync();
        Stop.Dispose();
        Assert.Empty(_uncancellable.Except(Unstoppable));
    }

    protected virtual void Configure(TestClusterOptions options) =>
        options.BrokerConfig["sluice.deleted.topic.retention.ms"] = "86400000";

    /// <summary>Its optional reads have no limit either, so that a slow machine changes no plan.</summary>
    private protected ChangeContext CreateContext(IAdminClient admin)
    {
        IAdminClient watched = WatchedAdmin.Around(admin, _uncancellable);
        return new ChangeContext(watched, Warnings.Add, Stop.Token) { Impatient = watched };
    }

    private protected static async Task<CommandFailedException> RefuseAsync(string reason, Func<Task> change)
    {
        CommandFailedException refusal = await Assert.ThrowsAsync<CommandFailedException>(change);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
        return refusal;
    }

    /// <summary>Also waits until the broker has heard of the change.</summary>
    private protected async Task<T> ApplyAsync<T>(T change) where T : IChange
    {
        await change.ApplyAsync();
        await SettleAsync();
        return change;
    }

    protected Task SettleAsync() => Cluster.WaitForBrokersAsync(CancellationToken.None);

    protected Task<TopicDescription> DescribeAsync(string topic = "t") => Kafka.Admin.DescribeTopicAsync(topic);

    /// <summary>Returns the description of the topic that was deleted.</summary>
    protected async Task<TopicDescription> ReplaceAsync(string topic = "t")
    {
        TopicDescription old = await DescribeAsync(topic);
        await Kafka.Admin.DeleteTopicAsync(topic);
        await Kafka.Admin.CreateTopicAsync(topic, old.Partitions.Count);
        await SettleAsync();
        return old;
    }

    protected async Task WriteAsync(params IEnumerable<ProducerRecord<string?, string?>> records)
    {
        await using var producer = Kafka.CreateProducer<string?, string?>();
        await producer.ProduceAllAsync(records);
    }
}
