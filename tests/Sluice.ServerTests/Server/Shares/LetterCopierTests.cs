using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using Sluice.Base.Buffers;
using Sluice.Coordination.SharePartitions;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Records;
using Sluice.Server.Shares.DeadLetters;
using Sluice.Tests.Storage.Logs;
using Xunit;

namespace Sluice.Tests.Server.Shares;

/// <summary>The records at the offsets 1 and 2 need dead letters, and are stored in the formats of Kafka before 0.11.</summary>
public sealed class LetterCopierTests
{
    [Theory]
    [InlineData("format 0", "01 02", "")]
    [InlineData("format 1", "01 02", "")]
    [InlineData("compressed", "01 02", "")]
    [InlineData("too large for the memory", " ", "")]
    [InlineData("wrong checksum", "02", "1")]
    [InlineData("wrong length of the value", "02", "1")]
    public void Old_messages_are_copied_and_a_damaged_one_holds_up_only_its_own_letter(string stored, string values, string refused)
    {
        byte[][] messages = stored switch
        {
            "compressed" => [LegacyMessages.Compressed(3, CompressionType.Gzip, new long[4])],
            "too large for the memory" => [LegacyMessages.Compressed(49, CompressionType.Gzip, new long[50])],
            _ => [.. Enumerable.Range(0, 4).Select(i => LegacyMessages.Message((byte)(stored == "format 0" ? 0 : 1), i, 0, 0, [(byte)i]))],
        };
        if (stored == "wrong checksum") messages[1][^1]++;
        if (stored == "wrong length of the value")
        {
            messages[1][^2]++;
            BinaryPrimitives.WriteUInt32BigEndian(messages[1].AsSpan(12), Crc32.HashToUInt32(messages[1].AsSpan(16)));
        }

        byte[] log = [.. messages.SelectMany(static message => message)];
        var target = new LetterTarget(new("dlq", 0), new Uuid(1, 1), MaxBytes: 10_000, NeedsKeys: false, default, HasCopies: true);
        using var letters = new LetterBatch("g", new("t", 0), target, [new(1, 1, true), new(2, 1, true)], Batches.NowMs);
        using var scratch = new BoundedBuffer(1_000);
        using var file = new FileOfBytes(log);

        new LetterCopier(letters, scratch).Copy(new FileRegion(file, 0, log.Length));

        var copies = Batches.Read(letters.Build()).Select(static letter => Convert.ToHexString(Encoding.UTF8.GetBytes(letter.Value)));
        Assert.Equal((values, refused), (string.Join(' ', copies), string.Concat(letters.Refused)));
    }

    private sealed class FileOfBytes(byte[] content) : IFileLease
    {
        public int Descriptor => -1;

        public int ReadAt(long position, Span<byte> into)
        {
            int length = (int)Math.Min(into.Length, content.Length - position);
            content.AsSpan((int)position, length).CopyTo(into);
            return length;
        }

        public bool IsCached(long position, long length) => true;

        public IFileLease Share() => this;

        public void Dispose()
        {
        }
    }
}
