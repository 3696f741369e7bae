using Sluice.Base.Buffers;
using Sluice.Protocol.Records;
using Sluice.Replication.Relay;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Relay;

namespace Sluice.Server.Replicas.Followers;

/// <content>
/// What only a fetcher does whose topics replicate through the object store. A download counts as a pending write. If it fails, the next
/// fetch names the same offsets and does not offer to read the store.
/// </content>
internal sealed partial class ReplicaFetcher
{
    private readonly List<(FollowedPartition Followed, FetchedPartition Fetched)> _stored = []; // of the last response
    private RelayDownload? _download;
    private bool _readsStore; // what the last fetch has offered

    /// <summary>True if this fetcher has only such topics, so that no other waits for its downloads.</summary>
    public bool IsForStore { get; init; }

    private bool OfferToReadStore()
    {
        _stored.Clear();
        return _readsStore = IsForStore && services.Relay.CanDownload && services.Relay.IsInOtherRack(leaderId);
    }

    /// <summary>Returns true if the records are in the store.</summary>
    private bool TryNoteStored(FollowedPartition followed, in FetchedPartition fetched)
    {
        if (!_readsStore) return false;
        if (fetched.Stored is null) services.Relay.Counters.Add(RelayRoute.Leader, fetched.RecordsLength);
        if (fetched.Stored is not [_, ..]) return false;

        // Consumers that read here should not wait for the download to see what is committed already.
        followed.Partition.OnLeaderOffsets(followed.LeaderEpoch, fetched.HighWatermark, fetched.LogStartOffset);
        _stored.Add((followed, fetched));
        return true;
    }

    private void BeginDownload()
    {
        List<RelayPointer> pointers = [];
        List<(FollowedPartition, FetchedPartition)> wanted = [];
        long bytes = 0;
        foreach ((FollowedPartition followed, FetchedPartition fetched) in _stored)
        {
            if (followed.IsBusy) continue; // a faulty leader has named it twice
            followed.IsBusy = true;
            long length = fetched.Stored!.Sum(static pointer => (long)pointer.Length);
            wanted.Add((followed, fetched with { RecordsStart = (int)bytes, RecordsLength = (int)length }));
            pointers.AddRange(fetched.Stored!);
            bytes += length;
        }
        if (wanted.Count == 0) return;
        _pendingWrites++;
        bool fits = bytes <= Math.Max(_settings.ResponseMaxBytes, RelayLimits.MaxObjectBytes);
        if (!fits || !pointers.TrueForAll(static pointer => pointer.IsPlausible))
        {
            services.Relay.Health.OnDownloadFailed("A leader has named bytes that no object can have.", lane.Now);
            OnDownloaded(wanted, records: null);
            return;
        }
        _download = new RelayDownload(services.Relay, lane, records => OnDownloaded(wanted, records));
        _download.Begin([.. pointers], buffers);
    }

    private void OnDownloaded(List<(FollowedPartition, FetchedPartition)> wanted, NativeBuffer? records)
    {
        _download = null;
        foreach ((FollowedPartition followed, FetchedPartition fetched) in wanted)
        {
            // After an election, the log may be about to diverge from these records.
            if (records is null || !followed.IsCurrent || followed.RequestedEpoch != followed.LeaderEpoch)
            {
                Join(followed);
                continue;
            }
            followed.IsBusy = false;
            var response = new PeerResponse(records.Whole, records, BodyStart: 0, Version: 0);
            Append(followed, SkipKnown(fetched, records.Span, followed.RequestedOffset), response);
        }
        _pendingWrites--;
        Fetch();
    }

    /// <summary>The first piece can begin with batches that have come in an earlier response.</summary>
    private static FetchedPartition SkipKnown(in FetchedPartition fetched, ReadOnlySpan<byte> records, long offset)
    {
        (int start, int end) = (fetched.RecordsStart, fetched.RecordsStart + fetched.RecordsLength);
        while (RecordBatchView.TryRead(records[start..end], out RecordBatchView batch) && batch.Header.LastOffset < offset)
            start += batch.Bytes.Length;
        return fetched with { RecordsStart = start, RecordsLength = end - start };
    }
}
