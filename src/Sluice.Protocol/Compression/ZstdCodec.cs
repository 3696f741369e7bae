using System.Buffers;
using ZstdSharp;
using ZstdSharp.Unsafe;

namespace Sluice.Protocol.Compression;

/// <summary>
/// Zstandard, by ZstdSharp. A frame that fits into its window is decompressed in one call, directly into the buffer, so that no memory is
/// allocated for the window that it asks for.
/// </summary>
internal static unsafe class ZstdCodec
{
    private const int DefaultLevel = 3;

    /// <summary>Java's client refuses frames with a larger window.</summary>
    private const ulong MaxWindowSize = 1UL << 27;

    private const int MaxBlockSize = 128 * 1024;

    /// <summary>For large input, higher levels need up to 700 MB of memory.</summary>
    private const int HighestLevelForLarge = 12;
    private const int LargeInput = 4 << 20;

    /// <summary>The smallest block that contains anything: a header of three bytes and a byte that is repeated.</summary>
    private const int MinCompressedBlockSize = 4;

    public static CodecStatus Decompress(ReadOnlySpan<byte> source, BoundedBuffer into)
    {
        fixed (byte* start = source)
        {
            byte* frame = start;
            byte* end = start + source.Length;
            while (frame < end)
            {
                ZSTD_frameHeader header;
                if (Methods.ZSTD_getFrameHeader(&header, frame, (nuint)(end - frame)) != 0) return CodecStatus.Malformed;
                nuint size = Methods.ZSTD_findFrameCompressedSize(frame, (nuint)(end - frame));
                if (Methods.ZSTD_isError(size)) return CodecStatus.Malformed;
                if (header.frameType != ZSTD_frameType_e.ZSTD_skippableFrame)
                {
                    if (header.windowSize > MaxWindowSize) return CodecStatus.Malformed;
                    CodecStatus status = DecompressFrame(frame, size, header.windowSize, into);
                    if (status != CodecStatus.Ok) return status;
                }
                frame += size;
            }
        }
        return CodecStatus.Ok;
    }

    public static bool Compress(int level, ReadOnlySpan<byte> source, BoundedBuffer into)
    {
        int room = (int)Math.Min(Methods.ZSTD_compressBound((nuint)source.Length), (nuint)(into.Limit - into.Length));
        into.TryReserve(room);
        ZstdContexts contexts = ZstdContexts.Rent();
        nuint written;
        fixed (byte* from = source)
        fixed (byte* to = into.Free)
        {
            int effectiveLevel = level == Codecs.DefaultLevel ? DefaultLevel : level;
            if (source.Length > LargeInput) effectiveLevel = Math.Min(effectiveLevel, HighestLevelForLarge);
            written = Methods.ZSTD_compressCCtx(contexts.Compressor, to, (nuint)room, from, (nuint)source.Length, effectiveLevel);
        }
        ZstdContexts.Return(contexts);
        if (Methods.ZSTD_isError(written)) return false;
        into.Advance((int)written);
        return true;
    }

    private static CodecStatus DecompressFrame(byte* frame, nuint size, ulong windowSize, BoundedBuffer into)
    {
        // A frame can announce any content size. The size that its blocks can reach keeps a small frame from reserving much memory.
        ulong reachable = size / MinCompressedBlockSize * MaxBlockSize;
        ulong needed = Math.Min(Methods.ZSTD_decompressBound(frame, size), reachable);
        int room = (int)Math.Min(needed, (ulong)(into.Limit - into.Length));
        into.TryReserve(room);
        if ((ulong)room > windowSize) return DecompressThroughWindow(frame, size, room, isLimited: (ulong)room < needed, into);
        ZstdContexts contexts = ZstdContexts.Rent();
        nuint written;
        fixed (byte* to = into.Free) written = Methods.ZSTD_decompressDCtx(contexts.Decompressor, to, (nuint)room, frame, size);
        ZstdContexts.Return(contexts);
        if (Methods.ZSTD_isError(written)) return (ulong)room < needed ? CodecStatus.TooLarge : CodecStatus.Malformed;
        into.Advance((int)written);
        return CodecStatus.Ok;
    }

    /// <summary>
    /// Decompresses as Java's client does, which keeps only the window. In one call, a match could reach further back, and Java consumers
    /// would fail at a batch that was accepted. The context is new, because a used one may have room for a larger window.
    /// </summary>
    private static CodecStatus DecompressThroughWindow(byte* frame, nuint size, int room, bool isLimited, BoundedBuffer into)
    {
        using var decompressor = new Decompressor();
        var source = new ReadOnlySpan<byte>(frame, (int)size);
        Span<byte> free = into.Free[..room];

        // If the library gets the whole frame at once, it does without the window.
        decompressor.UnwrapStream(source[..1], free, out _, out _);
        OperationStatus status = decompressor.UnwrapStream(source[1..], free, out _, out int written);
        if (status == OperationStatus.DestinationTooSmall && isLimited) return CodecStatus.TooLarge;
        if (status != OperationStatus.Done) return CodecStatus.Malformed;
        into.Advance(written);
        return CodecStatus.Ok;
    }
}
