using Sluice.Metadata.Images;
using Sluice.Metadata.Keeping;

namespace Sluice.Inspection.Restoring;

/// <summary>
/// Gives a new topic as many partitions as the deleted one had. A producer never moves a batch to another partition. So it must use the
/// old count before the old topic is back. It can then also send what it has kept for the missing partitions, and end its transaction.
/// </summary>
internal static class PartitionGrowth
{
    private const int RefreshMs = 1_000;

    /// <summary>The group whose offset in partition 0 is the partition count that the topic had before.</summary>
    public static string GroupOf(TopicDescription topic) => KeepingRules.StagingPrefix + topic.Id;

    /// <summary>Returns the partition count that the topic had before the first call.</summary>
    public static async Task<int> RunAsync(RestoreCalls calls, TopicDescription topic, int partitions)
    {
        var stored = await calls.Admin.ListGroupOffsetsAsync(GroupOf(topic), [new(topic.Name, 0)], calls.Cancellation);
        int first = stored is [{ Offset: { IsSpecial: false } count }] ? (int)count.Value : topic.Partitions.Count;
        if (first >= partitions) return first;
        if (topic.Partitions.Count < partitions)
        {
            (await calls.Admin.AlterGroupOffsetsAsync(GroupOf(topic), [new(topic.Name, 0, first)], calls.Cancellation))[0].EnsureSuccess();
            await calls.Admin.CreatePartitionsAsync(topic.Name, partitions, cancellationToken: calls.Cancellation);
        }

        // A refused batch makes its producer fetch the metadata.
        await using (await RenewedHold.BeginAsync(calls, topic.Id, HoldScope.Records)) await calls.PauseAsync(RefreshMs);
        await calls.PauseAsync(2 * RefreshMs);
        return first;
    }
}
