using System.Buffers.Binary;
using Sluice.Protocol.Compression;

namespace Sluice.Storage.Segments;

/// <summary>
/// Finds records by timestamp in a message of magic 1, which brokers wrote before Kafka 0.11. A compressed message contains others:
/// <code>
/// int64 offset | int32 size of what follows | uint32 CRC | int8 magic = 1 | int8 attributes | int64 timestamp | int32 key length | key
/// int32 value length | value: the compressed messages, or that of the record
/// </code>
/// The outer offset is that of the last inner message; inner offsets only count up. Bits 0 to 2 of the attributes are the codec. If bit 3
/// is set, all inner messages have the outer timestamp, which is the time of the append. Messages of magic 0 have no timestamp.
/// </summary>
internal static class LegacyMessageSet
{
    private const int Overhead = 12;
    private const int AttributesAt = 17;
    private const int TimestampAt = 18;
    private const int KeyLengthAt = 26;
    private const int CodecMask = 7;
    private const int LogAppendTime = 8;

    /// <summary>
    /// Finds the first record from <paramref name="fromOffset"/> on whose timestamp is at least <paramref name="timestampMs"/>. Returns
    /// false if there is none. If the message cannot be read, it finds <paramref name="fromOffset"/>, so that no record is passed over.
    /// </summary>
    public static bool TryFind(
        ReadOnlySpan<byte> message, long fromOffset, long timestampMs, BoundedBuffer scratch, out long foundOffset, out long foundMs)
    {
        foundOffset = BinaryPrimitives.ReadInt64BigEndian(message);
        foundMs = BinaryPrimitives.ReadInt64BigEndian(message[TimestampAt..]);
        int attributes = message[AttributesAt];
        var codec = (CompressionType)(attributes & CodecMask);
        if (codec == CompressionType.None) return foundOffset >= fromOffset && foundMs >= timestampMs;
        if (!TryValue(message, out var compressed) || Codecs.Decompress(codec, compressed, scratch) != CodecStatus.Ok)
        {
            foundOffset = fromOffset;
            return true;
        }

        if (!TryLastOffset(scratch.Written, out long lastInner)) return false;
        long baseOffset = foundOffset - lastInner;
        long appendedMs = foundMs;
        for (ReadOnlySpan<byte> rest = scratch.Written; TryNext(ref rest, out var inner);)
        {
            foundOffset = baseOffset + BinaryPrimitives.ReadInt64BigEndian(inner);
            foundMs = (attributes & LogAppendTime) != 0 ? appendedMs : BinaryPrimitives.ReadInt64BigEndian(inner[TimestampAt..]);
            if (foundOffset >= fromOffset && foundMs >= timestampMs) return true;
        }

        return false;
    }

    private static bool TryLastOffset(ReadOnlySpan<byte> messages, out long offset)
    {
        offset = -1;
        while (TryNext(ref messages, out var message)) offset = BinaryPrimitives.ReadInt64BigEndian(message);
        return offset >= 0;
    }

    private static bool TryNext(ref ReadOnlySpan<byte> messages, out ReadOnlySpan<byte> message)
    {
        message = default;
        if (messages.Length < KeyLengthAt) return false;
        long size = BinaryPrimitives.ReadInt32BigEndian(messages[8..]) + (long)Overhead;
        if (size < KeyLengthAt || size > messages.Length) return false;
        message = messages[..(int)size];
        messages = messages[(int)size..];
        return true;
    }

    private static bool TryValue(ReadOnlySpan<byte> message, out ReadOnlySpan<byte> value)
    {
        value = default;
        long at = KeyLengthAt;
        for (int field = 0; field < 2; field++)
        {
            if (at + sizeof(int) > message.Length) return false;
            int length = Math.Max(0, BinaryPrimitives.ReadInt32BigEndian(message[(int)at..]));
            at += sizeof(int);
            if (at + length > message.Length) return false;
            value = message.Slice((int)at, length);
            at += length;
        }

        return true;
    }
}
