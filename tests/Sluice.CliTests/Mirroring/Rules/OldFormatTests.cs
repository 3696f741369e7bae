using Sluice.Operations.Fetching;
using Sluice.Operations.Reporting;
using Sluice.Protocol.Compression;
using Sluice.Protocol.Messages;
using Sluice.Protocol.Records;
using Xunit;
using static Sluice.Tests.Storage.Logs.LegacyMessages;

namespace Sluice.CliTests.Mirroring.Rules;

/// <summary>How the mirror and backups read the messages that brokers before Kafka 0.11 have stored.</summary>
public sealed class OldFormatTests
{
    /// <summary>Each record is shown as OFFSET@TIMESTAMP.</summary>
    [Theory]
    [InlineData(4, "4@9 5@10 6@11 7@12"), InlineData(6, "6@11 7@12")]
    public void Messages_become_batches_from_the_fetched_offset_on(long from, string records)
    {
        FetchedBatches fetched = Fetch([.. Message(1, 4, 0, 9, [1]), .. Compressed(7, CompressionType.Gzip, [10, 11, 12])], from);

        List<string> read = [];
        using var scratch = new BoundedBuffer(1000);
        foreach ((_, Memory<byte> bytes) in fetched.Batches)
        {
            Assert.True(RecordBatchView.TryRead(bytes.Span, out RecordBatchView batch));
            for (batch.OpenRecords(scratch, out RecordReader record); record.Read();) read.Add($"{record.Offset}@{record.Timestamp}");
        }
        Assert.Equal((records, 8), (string.Join(' ', read), fetched.End));
    }

    [Theory]
    [InlineData(3, true), InlineData(4, false)]
    public void Offsets_before_a_message_are_a_gap(long from, bool isGap) =>
        Assert.Equal(isGap, Fetch(Message(0, 4, 0, 0, [1]), from).HasGaps);

    [Theory]
    [InlineData("checksum"), InlineData("no gzip"), InlineData("order"), InlineData("rest")]
    public void A_damaged_message_is_refused_and_not_skipped(string damage)
    {
        byte[] first = Message(0, 0, 0, 0, [1]), second = Message(0, 1, 0, 0, [2]);
        byte[] message = damage switch
        {
            "checksum" => [.. first[..^1], 9],
            "no gzip" => Message(0, 1, (int)CompressionType.Gzip, 0, first),
            "order" => Wrap([.. first, .. first, .. second]),
            _ => Wrap([.. first, .. second, 0]),
        };

        Assert.Throws<CommandFailedException>(() => Fetch(message, from: 0));

        static byte[] Wrap(byte[] messages)
        {
            using var packed = new BoundedBuffer(1000);
            Assert.True(Codecs.Compress(CompressionType.Gzip, Codecs.DefaultLevel, messages, packed));
            return Message(0, 1, (int)CompressionType.Gzip, 0, packed.Written.ToArray());
        }
    }

    private static FetchedBatches Fetch(byte[] bytes, long from) =>
        new(new FetchResponsePartition { Records = bytes, HighWatermark = 8 }, from);
}
