using K4os.Compression.LZ4;

namespace Sluice.Protocol.Compression;

/// <summary>
/// Compresses and decompresses single LZ4 blocks with K4os.Compression.LZ4. A block is a series of sequences, the last of which has only
/// literals.
/// <code>
/// token: 4–7 number of literals, 0–3 length of the match − 4; 15 continues in bytes that are added up until one is not 255
/// [more of the number] | literals | uint16 distance of the match | [more of the length]
/// </code>
/// </summary>
internal static class Lz4Block
{
    private const int MaxDistance = 64 * 1024;
    private const int DefaultLevel = 9;

    /// <summary>K4os takes a block for damaged if there is less room behind the last match.</summary>
    private const int RoomBehindMatches = 12;

    /// <summary>
    /// Compresses <paramref name="source"/> and returns the size, or 0 if the result doesn't fit into <paramref name="into"/>. Like Java's
    /// client, it uses the fast algorithm at level 9, the default, and the slower one that compresses better at all other levels.
    /// </summary>
    public static int Compress(int level, ReadOnlySpan<byte> source, Span<byte> into)
    {
        LZ4Level blockLevel = level is DefaultLevel or Codecs.DefaultLevel
            ? LZ4Level.L00_FAST
            : (LZ4Level)Math.Clamp(level, (int)LZ4Level.L03_HC, (int)LZ4Level.L12_MAX);
        return Math.Max(0, LZ4Codec.Encode(source, into, blockLevel));
    }

    /// <summary>
    /// Appends the decompressed block, which is not larger than <paramref name="maxSize"/>. Its matches may refer to bytes of the buffer
    /// from <paramref name="historyStart"/> on. A match without a distance is refused only if <paramref name="isStrict"/> is true, but it
    /// never shows what the buffer held before.
    /// </summary>
    public static CodecStatus Decompress(ReadOnlySpan<byte> block, int maxSize, int historyStart, BoundedBuffer into, bool isStrict)
    {
        // K4os reports an error for a block without content.
        if (block is [< 0x10]) return CodecStatus.Ok;
        // No byte of a block yields more than 255 bytes.
        long needed = Math.Min(maxSize, (255L * block.Length) + RoomBehindMatches);
        int room = (int)Math.Min(needed, into.Limit - into.Length);
        into.TryReserve(room);
        ReadOnlySpan<byte> history = into.Written[Math.Max(historyStart, into.Length - MaxDistance)..];
        bool mayLackDistance = block.IndexOf("\0\0"u8) >= 0;
        if (mayLackDistance && !isStrict) into.Free[..room].Clear();
        int size = LZ4Codec.Decode(block, into.Free[..room], history);
        // K4os doesn't tell whether the block is damaged or the room too small.
        if (size < 0) return room < needed ? CodecStatus.TooLarge : CodecStatus.Malformed;
        if (mayLackDistance && isStrict && HasMatchWithoutDistance(block)) return CodecStatus.Malformed;
        into.Advance(size);
        return CodecStatus.Ok;
    }

    /// <summary>
    /// Returns true if a match has the distance 0, which is not allowed. K4os would leave old bytes of the buffer in its place, possibly
    /// records of somebody else. The block must be one that K4os has decompressed.
    /// </summary>
    private static bool HasMatchWithoutDistance(ReadOnlySpan<byte> block)
    {
        int at = 0;
        while (true)
        {
            int token = block[at++];
            int literals = ReadLength(block, ref at, token >> 4);
            at += literals;
            if (at == block.Length) return false;
            if (block[at] == 0 && block[at + 1] == 0) return true;
            at += sizeof(ushort);
            ReadLength(block, ref at, token & 15);
        }
    }

    private static int ReadLength(ReadOnlySpan<byte> block, ref int at, int firstPart)
    {
        int length = firstPart;
        if (firstPart < 15) return length;
        byte part;
        do
        {
            part = block[at++];
            length += part;
        }
        while (part == 255);
        return length;
    }
}
