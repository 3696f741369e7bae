using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Sluice.Connections;

namespace Sluice.Sharing;

/// <summary>
/// Reports the jobs that retention has deleted before the group finished them: in the log, and in the client's status. A consumer can hear
/// of one loss twice, because it looks before it joins, and Sluice's brokers also tell it.
/// </summary>
internal sealed class MissedJobReport(string group, Losses losses, ILogger log)
{
    private readonly ConcurrentDictionary<(TopicPartition Partition, long LogStart), bool> _foundBeforeJoining = [];

    public void OnFoundBeforeJoining(TopicPartition partition, long count, long logStart)
    {
        if (_foundBeforeJoining.TryAdd((partition, logStart), true)) Report(partition, count);
    }

    public void OnToldByBroker(TopicPartition partition, long count, long logStart)
    {
        if (!_foundBeforeJoining.TryRemove((partition, logStart), out _)) Report(partition, count);
    }

    private void Report(TopicPartition partition, long count)
    {
        losses.OnMissed(count);
        log.JobsWereMissed(count, partition, group);
    }
}
