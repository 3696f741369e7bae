using Sluice.Base;
using Sluice.Protocol;
using Sluice.Protocol.Messages;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Partitions;

namespace Sluice.Server.Replicas.Followers;

/// <content>What only a fetcher for moving replicas does (<see cref="FetcherPair"/>).</content>
internal sealed partial class ReplicaFetcher
{
    public bool Has(Partition partition) => _partitions.GetValueOrDefault(KeyOf(partition))?.Partition == partition;

    /// <summary>
    /// Gives a replica that has caught up to the ordinary fetcher. Its next fetch brings it into the ISR, and then producers wait for it.
    /// </summary>
    private bool TryPassOn(FollowedPartition followed)
    {
        if (moves is null || !followed.Partition.HasReachedLeader) return false;
        Check.That(!followed.IsBusy, "two fetchers never change one log");
        Stop(followed.Partition);
        moves.Successor.Follow(followed.Partition, followed.LeaderEpoch);
        return true;
    }

    /// <summary>Returns true if the connection must first be closed, measured, or replaced for another window.</summary>
    private bool TryPostponeFetch(MoveLink link, PeerConnection connection)
    {
        if (_partitions.Count == 0)
        {
            link.Pacer.OnIdle();
            if (!connection.IsOpen) return false;
            _isFetching = true;
            FetchRequest last = _session.Close();
            connection.Send(new PeerRequest<FetchResponse>(ApiKey.Fetch, _ => last, _ => ReplaceSoon(connection)));
            return true;
        }
        if (link.Pacer.NeedsRoundTrip)
        {
            _isFetching = true;
            link.MeasureRoundTrip(connection, hasResponded =>
            {
                if (_connection != connection) return;
                _isFetching = false;
                if (hasResponded) Fetch();
                else OnFailed();
            });
            return true;
        }
        if (!link.NeedsNewConnection) return false;
        _isFetching = true;
        ReplaceSoon(connection);
        return true;
    }

    /// <summary>Not at once, because the connection may be delivering a response. The new one opens only for its first request.</summary>
    private void ReplaceSoon(PeerConnection connection) => lane.Post(_ =>
    {
        if (_connection == connection) Connect(connection.Host, connection.Port);
    });
}
