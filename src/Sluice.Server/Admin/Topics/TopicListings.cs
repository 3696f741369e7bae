using System.Collections.Concurrent;
using Sluice.Base.Buffers;
using Sluice.Base.Lanes;
using Sluice.Metadata.Images;
using Sluice.Protocol.Wire;

namespace Sluice.Server.Admin.Topics;

/// <summary>
/// Keeps the newest listing of all topics in each format that clients ask for. The requests that wait for a newer listing encode it
/// together, one turn after the other, and only the topics that have changed. Only for the lanes of the pool, which may wait for a lock.
/// </summary>
internal sealed class TopicListings(MemoryAccount memory)
{
    private const int PartitionsPerTurn = 10_000;

    /// <summary>A listing keeps its metadata image alive, so it is dropped when nobody has asked for it for this long.</summary>
    private const int IdleMs = 60_000;

    private readonly ConcurrentDictionary<MetadataFormat, Source> _sources = [];

    /// <summary>Returns false if responses that clients don't receive hold all the memory for listings.</summary>
    public bool MakeRoom()
    {
        if (memory.HasRoom(0, MemoryNeed.Pressing)) return true;
        foreach (Source source in _sources.Values) source.Drop();
        return memory.Admits(0, MemoryNeed.Pressing);
    }

    /// <summary>Does one turn of work. Returns a lease on a listing at least as new as the image, or null if work is left.</summary>
    public TopicListing? TakeTurn(MetadataFormat format, MetadataImage image, Lane lane) =>
        _sources.GetOrAdd(format, static (key, account) => new Source(key, account), memory).TakeTurn(image, lane);

    private sealed class Source(MetadataFormat format, MemoryAccount memory) : LaneTimer
    {
        private readonly Lock _gate = new();
        private Dictionary<TopicImage, EncodedTopic> _encoded = [];
        private MetadataImage _listed = MetadataImage.Empty;
        private MetadataImage _newestWanted = MetadataImage.Empty;
        private TopicListing? _listing;
        private IEnumerator<int>? _turns;
        private bool _isWatched;
        private bool _wasUsed;

        public TopicListing? TakeTurn(MetadataImage image, Lane lane)
        {
            lock (_gate)
            {
                if (!_isWatched) lane.Arm(this, lane.Now.PlusMs(IdleMs));
                _isWatched = _wasUsed = true;
                if (image.Provenance.Offset > _newestWanted.Provenance.Offset) _newestWanted = image;
                if (!Covers(image))
                {
                    _turns ??= Encode(_newestWanted);
                    if (!_turns.MoveNext()) _turns = null;
                }
                return Covers(image) ? _listing!.Share() : null;
            }
        }

        public override void Fire(Lane lane)
        {
            lock (_gate)
            {
                _isWatched = _wasUsed;
                _wasUsed = false;
                if (_isWatched) lane.Arm(this, lane.Now.PlusMs(IdleMs));
                else Drop();
            }
        }

        public void Drop()
        {
            lock (_gate)
            {
                _listing?.Dispose();
                _listing = null;
                _turns = null;
                _encoded = [];
                _listed = _newestWanted = MetadataImage.Empty;
            }
        }

        private bool Covers(MetadataImage image)
        {
            if (_listing is null) return false;
            if (_listed.Provenance.Offset >= image.Provenance.Offset) return true;
            return ReferenceEquals(_listed.Topics, image.Topics) && ReferenceEquals(_listed.Cluster, image.Cluster);
        }

        /// <summary>Replaces the listing. Yields the work of each turn but the last.</summary>
        private IEnumerator<int> Encode(MetadataImage image)
        {
            // The bytes of a topic also say which of its brokers are offline.
            if (!ReferenceEquals(_listed.Cluster, image.Cluster)) _encoded = [];
            var encoded = new Dictionary<TopicImage, EncodedTopic>(image.Topics.Count, ReferenceEqualityComparer.Instance);
            var topics = new List<EncodedTopic>(image.Topics.Count);
            var scratch = new WireWriter();
            int work = 0;
            foreach (TopicImage topic in image.Topics.ByName.Values)
            {
                if (!_encoded.TryGetValue(topic, out EncodedTopic? bytes))
                {
                    bytes = new EncodedTopic(format.Describe(image, topic), format.Version, scratch);
                    work += topic.Partitions.Length;
                }
                encoded.Add(topic, bytes);
                topics.Add(bytes);
                if (++work < PartitionsPerTurn) continue;
                yield return work;
                work = 0;
            }

            var listing = new TopicListing(image.Cluster, [.. topics], memory);
            _listing?.Dispose();
            (_listing, _listed, _encoded) = (listing, image, encoded);
        }
    }
}
