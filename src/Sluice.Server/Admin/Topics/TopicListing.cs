using Sluice.Base;
using Sluice.Base.Buffers;
using Sluice.Metadata.Images;

namespace Sluice.Server.Admin.Topics;

/// <summary>
/// The encoded topics of a Metadata response. Connections send them like a region of a file, so that no client needs a copy of its own.
/// Immutable, and any lane may use it. Whoever creates a listing has its first lease.
/// </summary>
internal sealed class TopicListing : IFileLease
{
    private const int BytesOfEntry = 12;

    private readonly EncodedTopic[] _topics;
    private readonly int[] _starts;
    private readonly MemoryAccount _memory;
    private int _leases = 1;

    public TopicListing(ClusterImage cluster, EncodedTopic[] topics, MemoryAccount memory)
    {
        Cluster = cluster;
        _topics = topics;
        _memory = memory;
        _starts = new int[topics.Length];
        for (int i = 0; i < topics.Length; i++)
        {
            _starts[i] = Length;
            Length = checked(Length + topics[i].Bytes.Length);
        }

        foreach (EncodedTopic topic in topics) topic.Hold(memory);
        memory.Add((long)topics.Length * BytesOfEntry);
    }

    /// <summary>The brokers at the time of the listing. The response must name these, or a leader could lack its address.</summary>
    public ClusterImage Cluster { get; }

    public ReadOnlySpan<EncodedTopic> Topics => _topics;

    public int Length { get; }

    int IFileSource.Descriptor => -1;

    /// <summary>Returns a lease on the listing of one client. <paramref name="adapt"/> returns null for a topic that is hidden.</summary>
    public TopicListing Adapt(Func<EncodedTopic, EncodedTopic?> adapt)
    {
        EncodedTopic[] adapted = [.. _topics.Select(adapt).OfType<EncodedTopic>()];
        return adapted.SequenceEqual(_topics) ? Share() : new TopicListing(Cluster, adapted, _memory);
    }

    public TopicListing Share()
    {
        int leases = Interlocked.Increment(ref _leases);
        Check.That(leases > 1);
        return this;
    }

    public void Dispose()
    {
        int left = Interlocked.Decrement(ref _leases);
        Check.That(left >= 0);
        if (left > 0) return;
        foreach (EncodedTopic topic in _topics) topic.Release(_memory);
        _memory.Release((long)_topics.Length * BytesOfEntry);
    }

    IFileLease IFileLease.Share() => Share();

    bool IFileSource.IsCached(long position, long length) => true;

    int IFileSource.ReadAt(long position, Span<byte> into)
    {
        if (position >= Length) return 0;
        int found = Array.BinarySearch(_starts, (int)position);
        int copied = 0;
        for (int i = found >= 0 ? found : ~found - 1; i < _topics.Length && copied < into.Length; i++)
        {
            ReadOnlySpan<byte> rest = _topics[i].Bytes.AsSpan((int)position + copied - _starts[i]);
            int count = Math.Min(rest.Length, into.Length - copied);
            rest[..count].CopyTo(into[copied..]);
            copied += count;
        }
        return copied;
    }
}
