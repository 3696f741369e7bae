using Sluice.Base;
using Sluice.Base.Lanes;
using Sluice.Metadata.Images;

namespace Sluice.Server.Replicas.Tiering;

/// <summary>
/// Removes the objects of deleted topics: at the start, after a topic was deleted, and now and then for uploads that arrived later. Every
/// broker does this, because those that had the topic may never come back. Owned by the housekeeping lane.
/// </summary>
internal sealed class DeletedTopicSweep(TieredStorage tiering, long intervalMs)
{
    private readonly ListingPause _pause = new();
    private MetadataImage? _seen;
    private Instant _endedAt;
    private Instant _earliestAt;
    private bool _isWanted = true;

    public void BeginIfDue(MetadataImage image, Lane lane)
    {
        if (_seen is not null && !ReferenceEquals(_seen.Topics, image.Topics))
            _isWanted |= !_seen.Topics.ById.Keys.All(IsNeeded);
        if (_seen is not null && !ReferenceEquals(_seen.KeptTopics, image.KeptTopics))
            _isWanted |= !_seen.KeptTopics.ById.Keys.All(IsNeeded);
        _seen = image;
        if (lane.Now < _earliestAt) return;
        if (!_isWanted && !_pause.IsOver(lane.Now.MsSince(_endedAt), intervalMs, tiering.Tier.FolderCount)) return;
        _pause.OnListing(isIdle: !_isWanted);
        (_earliestAt, _isWanted) = (Instant.Never, false);
        tiering.Copiers.Run(() =>
        {
            int count = 0;
            bool succeeded = tiering.Attempts.Try(
                RemoteWork.Delete, partition: null,
                () => count = tiering.Tier.DeleteUnknownTopics(image.Provenance.Offset, IsNeeded));
            if (count > 0) tiering.Log.RemoteTopicsDeleted(count);
            lane.Post(_ =>
            {
                if (!tiering.Attempts.IsStopping) tiering.Attempts.Health.OnRoundEnded(partition: null, hasFailed: !succeeded);
                _isWanted |= !succeeded || count > 0;
                (_endedAt, _earliestAt) = (lane.Now, lane.Now.PlusMs(intervalMs));
            });
        });

        bool IsNeeded(Uuid id) => image.Topics.Find(id) is not null || image.KeptTopics.Find(id) is not null;
    }
}
