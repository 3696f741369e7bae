using Xunit;

namespace Sluice.OperationsTests.Kubernetes;

/// <summary>Writes numbers with <c>acks=all</c>. Retries would hide a lack of in-sync replicas, so it watches those too.</summary>
internal sealed class SteadyWriter
{
    public const string Topic = "orders";
    public const int Partitions = 10;

    private readonly JudgedTopic _topic = new(Topic, Partitions, PlannedRecord.LeastBytes) { RoundRecords = 2, PauseMs = 200 };
    private volatile bool _isStopping;

    public SteadyWriter(KafkaClient client) => Work = _topic.WriteDuringAsync(client, () => WatchAsync(client.Admin));

    /// <summary>Ends early only if a write has failed, or would have without retries.</summary>
    public Task Work { get; }

    public int Written => _topic.Judge.Acknowledged;

    public Task StopAsync()
    {
        _isStopping = true;
        return Work;
    }

    public Task ReadBackAsync(KafkaClient client) => _topic.VerifyAsync(client);

    private async Task WatchAsync(IAdminClient admin)
    {
        for (; !_isStopping; await Task.Delay(300))
        {
            foreach (TopicDescription topic in await admin.DescribeAllTopicsAsync())
                Assert.All(topic.Partitions, partition => Assert.True(partition.InSync.Count >= 2, $"{topic.Name} can't be written."));
        }
    }
}
