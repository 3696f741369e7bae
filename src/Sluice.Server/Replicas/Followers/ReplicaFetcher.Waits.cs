using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Server.Network;
using Sluice.Server.Runtime;

namespace Sluice.Server.Replicas.Followers;

/// <content>
/// The leader serves one fetch of a connection at a time. While that waits for records, so do the producers of each partition that it
/// lacks. This keeps such waits short.
/// </content>
internal sealed partial class ReplicaFetcher
{
    /// <summary>Brokers usually hear of an election within a few milliseconds of each other.</summary>
    private const int FirstMetadataRetryMs = 5;

    /// <summary>A fetch that is silent for so long waits for records. A busy leader responds sooner, and keeps its connection.</summary>
    private const int SilenceMs = 100;

    private (Instant SentAt, int MaxWaitMs, long ReceivedBytes) _lastFetch;
    private ActionTimer? _interruption;

    private int FindLongestWaitMs()
    {
        // Each request of an AuxStateBuilder waits behind a fetch. If that takes too long, the leader deletes its next local segment
        // meanwhile, and the follower has to begin again. A partition that is handed over or truncated waits behind a fetch, too.
        _awaited.RemoveAll(static followed => !followed.IsBusy);

        // After a failure, a quick response shows that the leader is reached again.
        int longestMs = _awaited.Count > 0 || _slot.IsWaiting ? MetadataRetryMs : int.MaxValue;
        return _paused.Count > 0 && _timer is { IsArmed: true } retry
            ? (int)Math.Clamp(retry.Due.MsSince(lane.Now) + 1, 1, longestMs)
            : longestMs;
    }

    private void RetryForMetadata(FollowedPartition followed)
    {
        followed.MetadataPauseMs = Math.Clamp(2 * followed.MetadataPauseMs, FirstMetadataRetryMs, MetadataRetryMs);
        RetryLater(followed, followed.MetadataPauseMs);
    }

    private void OnFetchSent(PeerConnection connection, int maxWaitMs)
    {
        _lastFetch = (lane.Now, maxWaitMs, connection.ReceivedBytes);
        if (_interruption is { IsArmed: true }) lane.Disarm(_interruption);
    }

    /// <summary>
    /// Only a new connection ends a wait, and it costs a new session. That is worth it if the wait is a long one, or after an election,
    /// when producers are waiting already.
    /// </summary>
    private void InterruptWait(FollowedPartition joining)
    {
        if (!_isFetching || _connection is not { } busy) return;
        if (_session.HasLongWait)
            Connect(busy.Host, busy.Port);
        else if (moves is null && joining.LeaderEpoch > 0 && !joining.IsInSession && _lastFetch.MaxWaitMs > SilenceMs)
            lane.Arm(_interruption ??= new ActionTimer(_ => ReconnectIfSilent()), _lastFetch.SentAt.PlusMs(SilenceMs));
    }

    /// <summary>A fetch that is overdue does not wait for records. It stays, so that its leader can be found to be sick.</summary>
    private void ReconnectIfSilent()
    {
        if (!_isFetching || lane.Now.MsSince(_lastFetch.SentAt) >= _lastFetch.MaxWaitMs) return;
        if (_connection is { IsOpen: true } open && open.ReceivedBytes == _lastFetch.ReceivedBytes) Connect(open.Host, open.Port);
    }
}
