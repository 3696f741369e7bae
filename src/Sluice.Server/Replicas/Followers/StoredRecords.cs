using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Protocol.Records;
using Sluice.Replication.Relay;
using Sluice.Server.Network;
using Sluice.Server.Replicas.Relay;

namespace Sluice.Server.Replicas.Followers;

/// <summary>
/// Gets the records that a fetch response points to from the object store, and presents them as if they had been in the response. Owned
/// by a <see cref="ReplicaFetcher"/>.
/// </summary>
internal sealed class StoredRecords(FollowerServices services, int leaderId, Lane lane, BufferPool buffers)
{
    private readonly List<(FollowedPartition Followed, FetchedPartition Fetched)> _noted = []; // of the last response
    private RelayDownload? _download;
    private bool _hasOffered;

    public bool AreAnyNoted => _noted.Count > 0;

    /// <summary>A fetch begins. Returns true if it should offer to read the store.</summary>
    public bool Offer()
    {
        _noted.Clear();
        return _hasOffered = services.Relay.CanDownload && services.Relay.IsInOtherRack(leaderId);
    }

    /// <summary>Returns true if the partition's records are in the store.</summary>
    public bool TryNote(FollowedPartition followed, in FetchedPartition fetched)
    {
        if (!_hasOffered) return false;
        if (fetched.Stored is null) services.Relay.Counters.Add(RelayRoute.Leader, fetched.RecordsLength);
        if (fetched.Stored is not [_, ..]) return false;

        // Consumers that read here should not wait for the download to see what is committed already.
        followed.Partition.OnLeaderOffsets(followed.LeaderEpoch, fetched.HighWatermark, fetched.LogStartOffset);
        _noted.Add((followed, fetched));
        return true;
    }

    /// <summary>Makes the noted partitions busy, and calls back for each with its records, or with null after a failure.</summary>
    public void Download(Action<FollowedPartition, FetchedPartition, PeerResponse?> onDone, Action onAllDone)
    {
        List<RelayPointer> pointers = [];
        List<(FollowedPartition, FetchedPartition)> wanted = [];
        long bytes = 0;
        foreach ((FollowedPartition followed, FetchedPartition fetched) in _noted)
        {
            if (followed.IsBusy) continue; // a faulty leader has named it twice
            followed.IsBusy = true;
            long length = fetched.Stored!.Sum(static pointer => (long)pointer.Length);
            wanted.Add((followed, fetched with { RecordsStart = (int)bytes, RecordsLength = (int)length }));
            pointers.AddRange(fetched.Stored!);
            bytes += length;
        }
        _noted.Clear();
        bool fits = bytes > 0 && bytes <= Math.Max(services.Settings.Replication.ResponseMaxBytes, RelayLimits.MaxObjectBytes);
        if (fits && pointers.TrueForAll(static pointer => pointer.IsPlausible))
        {
            _download = new RelayDownload(services.Relay, lane, End);
            _download.Begin([.. pointers], buffers);
            return;
        }
        services.Relay.Health.OnDownloadFailed("A leader has named bytes that no object can have.", lane.Now);
        End(records: null);

        void End(NativeBuffer? records)
        {
            _download = null;
            PeerResponse? response = records is null ? null : new PeerResponse(records.Whole, records, BodyStart: 0, Version: 0);
            foreach ((FollowedPartition followed, FetchedPartition fetched) in wanted)
                onDone(followed, records is null ? fetched : SkipKnown(fetched, records.Span, followed.RequestedOffset), response);
            onAllDone();
        }
    }

    /// <inheritdoc cref="RelayDownload.Cancel"/>
    public void Cancel() => _download?.Cancel();

    /// <summary>The first piece can begin with batches that have come in an earlier response.</summary>
    private static FetchedPartition SkipKnown(in FetchedPartition fetched, ReadOnlySpan<byte> records, long offset)
    {
        (int start, int end) = (fetched.RecordsStart, fetched.RecordsStart + fetched.RecordsLength);
        while (RecordBatchView.TryRead(records[start..end], out RecordBatchView batch) && batch.Header.LastOffset < offset)
            start += batch.Bytes.Length;
        return fetched with { RecordsStart = start, RecordsLength = end - start };
    }
}
