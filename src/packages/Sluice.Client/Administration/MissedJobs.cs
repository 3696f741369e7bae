using Microsoft.Extensions.Logging;
using Sluice.Connections;
using Sluice.Sharing;

namespace Sluice.Administration;

/// <summary>
/// Finds the jobs that retention has deleted while a share group had no members. Apache Kafka moves the group past such jobs at its next
/// fetch, and tells nobody. So the first member looks before it joins.
/// </summary>
internal sealed class MissedJobs(IAdminClient admin, string group, TimeProvider time, ILogger log)
{
    /// <summary>A partition that is offline must not keep the consumer from the others.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public async Task FindAsync(IReadOnlyList<string> topics, MissedJobReport report, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stop);
        try
        {
            IReadOnlyList<ShareGroupOffset> offsets = await admin.ListShareGroupOffsetsAsync(group, either.Token).Stay();
            ShareGroupOffset[] behind = [.. offsets.Where(one => one.Lag > 0 && topics.Contains(one.Partition.Topic))];
            if (behind is []) return;

            // The ends are read last, so that records which arrive meanwhile can't look like a loss.
            Dictionary<TopicPartition, long> starts = await ListAsync(behind, OffsetSpec.Earliest, either.Token).Stay();
            Dictionary<TopicPartition, long> ends = await ListAsync(behind, OffsetSpec.Latest, either.Token).Stay();
            foreach ((TopicPartition partition, _, long? unfinished) in behind)
            {
                // The group's start can lie before jobs that are finished, so only the lag shows a loss.
                long missed = unfinished!.Value - (ends[partition] - starts[partition]);
                if (missed > 0) report.OnFoundBeforeJoining(partition, missed, starts[partition]);
            }
        }
        catch (Exception failure) when (failure is KafkaException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            log.MissedJobsAreUnknown(group, failure.Message);
        }
    }

    private async Task<Dictionary<TopicPartition, long>> ListAsync(ShareGroupOffset[] offsets, OffsetSpec at, CancellationToken stop) =>
        (await admin.ListOffsetsAsync(offsets.Select(static one => one.Partition), at, cancellationToken: stop).Stay())
        .ToDictionary(static one => one.Item, static one => one.EnsureSuccess().Offset.Value);
}
