using Sluice.Base;
using Sluice.Storage.Indexes;

namespace Sluice.Storage.Remote;

/// <summary>Reads and writes the objects of one partition. Calls to the store block, and throw <see cref="IOException"/>.</summary>
internal sealed class PartitionObjects(RemoteTier tier, string path)
{
    private long _readBytes;

    public string Path => path;

    /// <summary>Returns how many bytes of records were read since the last call.</summary>
    public long TakeReadBytes() => Interlocked.Exchange(ref _readBytes, 0);

    public RemoteListing List(RemoteListing? before) => new(tier.Store.List(path), before);

    /// <summary>Finds the segments that belong to a log. A trailer is read only if the segment's name does not settle that.</summary>
    public RemoteChain FindChain(RemoteListing listing, Lineage lineage, long logVersion)
    {
        foreach (RemoteSegment segment in listing.Complete)
        {
            if (segment.Epochs is null && lineage.MayHavePartOf(segment.Name)) segment.Epochs = ReadTrailer(segment.Name, out _).Epochs;
        }

        return new RemoteChain(listing, lineage, logVersion);
    }

    public void Write(SegmentName name, Stream content) => tier.Store.Write(path + name + ObjectNames.Segment, content);

    public void MarkDone(SegmentName name) => WriteMark(name + ObjectNames.Done);

    public void Write(StartMark mark) => WriteMark(mark.ToString());

    public void Delete(StartMark mark) => tier.Store.Delete(path + mark);

    public void Delete(SegmentName name)
    {
        tier.Store.Delete(path + name + ObjectNames.Done);
        tier.Store.Delete(path + name + ObjectNames.Segment);
    }

    public SegmentTrailer ReadTrailer(SegmentName name, out ReadOnlyMemory<byte> producers)
    {
        byte[] bytes = new byte[name.TotalBytes - name.RecordBytes];
        Read(name, name.RecordBytes, bytes);
        return SegmentTrailer.Parse(bytes, out producers) ?? throw Damaged(name, name.RecordBytes);
    }

    /// <summary>Returns the trailer from the cache, or brings it there.</summary>
    public SegmentTrailer LoadTrailer(RemoteSegment segment)
    {
        if (segment.Trailer is { } known) return known;
        SegmentTrailer trailer = ReadTrailer(segment.Name, out _);
        if (segment.Trailer is { } loadedMeanwhile) return loadedMeanwhile;
        tier.Cache.Reserve(trailer.HeldBytes);
        tier.Cache.Keep(segment, trailer);
        return trailer;
    }

    /// <summary>Returns a chunk from the cache, or brings it there. The caller disposes it.</summary>
    public RemoteChunk LoadChunk(RemoteSegment segment, SegmentTrailer trailer, int index)
    {
        if (Volatile.Read(ref trailer.Cached[index]) is { } known && known.TryLease()) return known;
        ChunkEntry entry = trailer.Chunks[index];
        long first = index == 0 ? 0 : trailer.Chunks[index - 1].EndOffset;
        AbortedTxn[] aborted = Array.FindAll(trailer.Aborted, one => one.LastOffset >= first && one.FirstOffset < entry.EndOffset);
        long bytes = RemoteChunk.EstimateMemory(entry.Bytes, aborted.Length);
        tier.Cache.Reserve(bytes);
        try
        {
            RemoteChunk chunk = ReadChunk(segment.Name, entry, aborted);
            Interlocked.Add(ref _readBytes, entry.Bytes);
            tier.Cache.Keep(segment, trailer, index, chunk, bytes);
            return chunk;
        }
        catch
        {
            tier.Cache.Release(bytes);
            throw;
        }
    }

    /// <summary>Reads a chunk without the cache.</summary>
    public RemoteChunk ReadChunk(SegmentName name, ChunkEntry entry, AbortedTxn[] aborted)
    {
        if (entry.Bytes > name.RecordBytes - entry.Position) throw Damaged(name, entry.Position);
        var chunk = new RemoteChunk(entry.Bytes, aborted);
        Read(name, entry.Position, chunk.Bytes);
        if (Crc32C.Compute(chunk.Bytes) != entry.Checksum) throw Damaged(name, entry.Position);
        chunk.BuildIndex();
        return chunk;
    }

    public IOException Missing(long offset) => new(
        $"The store has no object with offset {offset} in {path}. Check that all brokers have the same sluice.remote.storage.url as "
        + "before, or restore the objects. To give the records up instead, use kafka-delete-records.");

    public IOException Damaged(SegmentName name, int position) => new(
        $"The object {path}{name}{ObjectNames.Segment} is damaged behind byte {position}. Restore it, or give its records up with "
        + "kafka-delete-records.");

    private void Read(SegmentName name, int position, Span<byte> into)
    {
        if (tier.Store.Read(path + name + ObjectNames.Segment, position, into) != into.Length) throw Damaged(name, position);
    }

    /// <summary>Some stores take an empty object for a folder, so a mark has one byte.</summary>
    private void WriteMark(string name)
    {
        using var content = new MemoryStream([(byte)'\n']);
        tier.Store.Write(path + name, content);
    }
}
