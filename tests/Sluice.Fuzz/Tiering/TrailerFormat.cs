using System.Buffers.Binary;
using Sluice.Base;
using Sluice.Fuzz.Engine;
using Sluice.Fuzz.Files;
using Sluice.Storage.Checkpoints;
using Sluice.Storage.Indexes;
using Sluice.Storage.Remote;

namespace Sluice.Fuzz.Tiering;

/// <summary>The trailer of a remote segment. If it is accepted, it must be written as it was, and searches must find its chunks.</summary>
internal sealed class TrailerFormat : FileFormat
{
    public override bool IsText => false;

    public override void Make(FuzzRandom random, CaseBytes into) => into.Raw(new SegmentTrailer(
        [.. Enumerable.Range(0, random.Size(20)).Select(static i => new ChunkEntry(10 * (i + 1), 100 * i, 100, LogImages.NowMs, 7))],
        [.. Enumerable.Range(0, random.Size(5)).Select(static i => new AbortedTxn(i, i, i + 5, -1))],
        [.. Enumerable.Range(0, random.Size(5)).Select(static i => new EpochEntry(i, 3 * i))]).Write(new byte[random.Below(20)]));

    public override void Seal(Span<byte> file)
    {
        if (file.Length >= 4) BinaryPrimitives.WriteUInt32LittleEndian(file[^4..], Crc32C.Compute(file[..^4]));
    }

    public override void Read(byte[] content, CaseMeter meter)
    {
        meter.Begin();
        var trailer = SegmentTrailer.Parse(content, out ReadOnlyMemory<byte> producers);
        meter.End();
        if (trailer is null) return;
        meter.Accept();
        meter.NoteSize(trailer.Chunks.Length);
        if (!trailer.Write(producers.Span).AsSpan().SequenceEqual(content)) throw new FuzzFinding("written otherwise than read");
        foreach (ChunkEntry chunk in trailer.Chunks)
        {
            int found = trailer.FindChunk(chunk.EndOffset);
            if (found < trailer.Chunks.Length && trailer.Chunks[found].EndOffset <= chunk.EndOffset)
                throw new FuzzFinding("a search has found a chunk that ends too early");
        }
    }
}
