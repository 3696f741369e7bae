using Sluice.Server.Network;

namespace Sluice.Server.Replicas.Followers;

/// <content>
/// What only a fetcher does whose topics replicate through the object store. A download counts as a pending write. If it fails, the next
/// fetch names the same offsets and does not offer to read the store.
/// </content>
internal sealed partial class ReplicaFetcher
{
    /// <summary>Null unless this fetcher has only such topics, so that no other waits for its downloads.</summary>
    public StoredRecords? Stored { get; init; }

    private void BeginDownload()
    {
        if (Stored is not { AreAnyNoted: true } stored) return;
        _pendingWrites++;
        stored.Download(OnDownloaded, onAllDone: () =>
        {
            _pendingWrites--;
            Fetch();
        });
    }

    private void OnDownloaded(FollowedPartition followed, FetchedPartition fetched, PeerResponse? records)
    {
        // After an election, the leader's log may diverge from these records.
        if (records is not { } response || !followed.IsCurrent || followed.RequestedEpoch != followed.LeaderEpoch)
        {
            Join(followed);
            return;
        }
        followed.IsBusy = false;
        Append(followed, fetched, response);
    }
}
