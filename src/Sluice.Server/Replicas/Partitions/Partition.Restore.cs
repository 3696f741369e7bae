using Sluice.Base.Lanes;
using Sluice.Metadata.Images;
using Sluice.Replication.Isr;

namespace Sluice.Server.Replicas.Partitions;

/// <content>What a replica of a restored topic does differently.</content>
internal sealed partial class Partition
{
    /// <summary>Null unless the topic was deleted and restored.</summary>
    public Restoration? Restoration { get; init; }

    /// <inheritdoc cref="TopicImage.FirstName"/>
    public string FirstTopicName => Restoration?.FirstName ?? Name.Topic;

    /// <summary>The replica must not serve without its missed transaction markers, for which its disk may have no room yet.</summary>
    private void LeadLater(int localId, PartitionAssignment assignment, int roleChange, Lane replicaLane, WakeList wake)
    {
        using (_lock.EnterScope())
        {
            _leader = null;
            _waiters.EndAll(ErrorCode.NotLeaderOrFollower, wake);
        }
        RestoredTransactions.RetryLater(replicaLane, lane =>
        {
            if (_roleChanges == roleChange && Role != PartitionRole.Offline) Lead(localId, assignment, lane);
        });
    }
}
