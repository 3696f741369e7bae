namespace Sluice.Inspection;

/// <summary>Asks brokers for their disks and the sizes of replicas. If one doesn't respond, that is a warning.</summary>
public sealed class LogDirectoryReader(IAdminClient admin, Action<string> warn)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    /// <summary>The moves to such a broker go on when it is back. Until then, the others must not wait for it again and again.</summary>
    private readonly HashSet<int> _silentBrokers = [];

    /// <summary>Returns the directories by the ids of their brokers, with the replicas of some partitions.</summary>
    public async Task<ILookup<int, LogDirectoryDescription>> ReadAsync(
        IEnumerable<int> brokers, IReadOnlyCollection<TopicPartition> partitions, CancellationToken stop)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(Limit);
        var calls = brokers.Except(_silentBrokers)
            .ToDictionary(static id => id, id => admin.DescribeReplicaLogDirectoriesAsync([id], partitions, limit.Token));
        List<(int Broker, LogDirectoryDescription Directory)> found = [];
        foreach (var (broker, call) in calls)
        {
            try
            {
                found.AddRange((await call)[0].EnsureSuccess().Select(directory => (broker, directory)));
            }
            catch (Exception e) when (e is KafkaException or OperationCanceledException && !stop.IsCancellationRequested)
            {
                string reason = (e as KafkaException)?.Error.Reason ?? "It has not responded.";
                warn($"The sizes of the replicas on broker {broker} are unknown. {reason}");
                _silentBrokers.Add(broker);
            }
        }
        return found.ToLookup(static one => one.Broker, static one => one.Directory);
    }
}
