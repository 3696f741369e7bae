using System.IO.Hashing;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;
using Xunit;

namespace Sluice.Tests.Storage.Logs;

/// <summary>What the search by time, the mirror, dead letters and <c>kafka-dump-log</c> find in a message of magic 0 or 1.</summary>
public sealed class LegacyUnpackingTests
{
    [Fact]
    public void An_uncompressed_message_contains_itself() => Assert.Equal([(7, 100)], Unpack(LegacyMessages.Message(1, 7, 0, 100, [1])));

    [Fact]
    public void Inner_offsets_of_magic_1_end_at_the_outer_offset() =>
        Assert.Equal([(6, 110), (7, 100)], Unpack(LegacyMessages.Compressed(7, CompressionType.Gzip, [110, 100])));

    [Fact]
    public void The_time_of_the_append_replaces_the_inner_timestamps() =>
        Assert.Equal([(6, 110), (7, 110)], Unpack(LegacyMessages.Compressed(7, CompressionType.Gzip, [110, 100], isLogAppendTime: true)));

    [Fact]
    public void Magic_0_keeps_its_inner_offsets_and_may_have_the_old_checksum_of_LZ4()
    {
        byte[] inner = [.. LegacyMessages.Message(0, 3, 0, 0, [1]), .. LegacyMessages.Message(0, 5, 0, 0, [2])];
        using var frame = new BoundedBuffer(1000);
        Assert.True(Codecs.Compress(CompressionType.Lz4, Codecs.DefaultLevel, inner, frame));
        frame.Written[6] = (byte)(XxHash32.HashToUInt32(frame.Written[..6]) >> 8);

        Assert.Equal([(3, -1), (5, -1)], Unpack(LegacyMessages.Message(0, 9, (int)CompressionType.Lz4, 0, frame.Written.ToArray())));
    }

    [Fact]
    public void Messages_beyond_the_limit_of_the_buffer_are_not_read()
    {
        using var scratch = new BoundedBuffer(50);
        var outer = new LegacyMessage(LegacyMessages.Compressed(7, CompressionType.Gzip, [110, 100]));

        Assert.Equal(CodecStatus.TooLarge, outer.Unpack(scratch, out LegacyMessageReader inner));
        Assert.False(inner.Read());
    }

    [Fact]
    public void Magic_0_needs_no_repair_with_another_codec()
    {
        using var packed = new BoundedBuffer(1000);
        Assert.True(Codecs.Compress(CompressionType.Snappy, Codecs.DefaultLevel, LegacyMessages.Message(0, 3, 0, 0, [1]), packed));

        Assert.Equal([(3, -1)], Unpack(LegacyMessages.Message(0, 3, (int)CompressionType.Snappy, 0, packed.Written.ToArray())));
    }

    [Theory]
    [InlineData("Lz4", 6, 0)]
    [InlineData("Lz4", 20, 1)]
    [InlineData("Gzip", 20, 1)]
    [InlineData("Snappy", 20, 1)]
    [InlineData("Zstd", 20, 1)] // this codec would take a missing value for one without messages
    public void A_value_that_is_too_short_or_cut_off_is_malformed(string codec, int valueBytes, int missingBytes)
    {
        using var scratch = new BoundedBuffer(1000);
        byte[] message = LegacyMessages.Message(0, 3, (int)Enum.Parse<CompressionType>(codec), 0, new byte[valueBytes]);

        Assert.Equal(CodecStatus.Malformed, new LegacyMessage(message.AsSpan(..^missingBytes)).Unpack(scratch, out _));
    }

    private static List<(long Offset, long TimestampMs)> Unpack(byte[] message)
    {
        // Callers use one buffer for many messages.
        using var scratch = new BoundedBuffer(1 << 20);
        Assert.True(scratch.TryWrite("left over"u8));
        Assert.Equal(CodecStatus.Ok, new LegacyMessage(message).Unpack(scratch, out LegacyMessageReader inner));
        List<(long, long)> found = [];
        while (inner.Read()) found.Add((inner.Offset, inner.TimestampMs));
        Assert.True(inner.IsAtEnd);
        return found;
    }
}
